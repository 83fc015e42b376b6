package dev.faultline.harness.simulation;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkEffect;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in virtual time, as created by a {@link Simulator}. This class applies planned faults
 * to the nodes and the network; a subclass supplies the nodes. Unlike a real cluster, it is
 * confined to the thread that runs the scheduler.
 */
public abstract class VirtualCluster implements ManagedCluster {

  /** A node, as the target of planned faults. Every operation is idempotent. */
  public interface Node {

    /** Returns whether the node is running, paused or down. */
    NodeCondition condition();

    /** Starts the node with its existing data. */
    void start() throws IOException;

    /** Stops the node immediately. */
    void kill() throws IOException;

    /** Suspends the node if it is running. */
    void pause();

    /** Resumes the node if it is paused. */
    void resume();

    /** Disconnects the node from its peers and clients, or reconnects it. */
    void unplug(boolean isUnplugged);

    /** Returns whether the node is disconnected. */
    boolean isUnplugged();

    /** Returns the node's clock, which persists across restarts. */
    SimulatedClock clock();

    /** Applies a disk fault from the fault plan. */
    void setDisk(DiskState state);

    /** Returns the disk state that the fault plan has set. */
    DiskState disk();

    /** Returns when the latest random stall of a program's disk ends. */
    default long stalledUntilNanos() {
      return Long.MIN_VALUE;
    }
  }

  /** An operation on a node. */
  protected interface Action {
    void run() throws IOException;
  }

  protected final Scheduler scheduler;
  protected final SimulatedNetwork network;

  protected final ClusterEvents events;

  /** The first failure of the simulator itself, or null if there was none. */
  private @Nullable IOException failure;

  protected VirtualCluster(Scheduler scheduler, SimulatedNetwork network, ClusterEvents events) {
    this.events = events;
    this.scheduler = scheduler;
    this.network = network;
  }

  /** Returns the node called {@code name}, which must exist. */
  protected abstract Node node(String name);

  /** Called before a node is killed, paused or disconnected, and before the links change. */
  protected void beforeFault() {}

  /** Enables background faults. Called when the cluster is up and clients are about to start. */
  public abstract void startBackgroundFaults();

  /**
   * Stops all background faults of unmodified programs, while planned faults continue. Idempotent.
   * In-process nodes have {@link QuorumLivenessCheck} instead.
   */
  public void stopBackgroundFaults() {}

  /**
   * Returns until when messages of in-process nodes were dropped or delayed; {@link Long#MIN_VALUE}
   * if none was.
   */
  public long messageFaultsUntilNanos() {
    return network.messageFaultsUntilNanos();
  }

  /** Returns when the last stall of a program's disk ends; {@link Long#MIN_VALUE} if none began. */
  public long stalledUntilNanos() {
    return nodes().stream().mapToLong(name -> node(name).stalledUntilNanos()).max().orElseThrow();
  }

  /** Stops background faults on machines. Called just before all planned faults are healed. */
  public abstract void stopMachineFaults();

  /** Returns the work that the cluster has done so far. */
  public abstract ClusterWorkStats workStats();

  /**
   * Returns a runner for test commands, which run in the cluster's virtual time and reach its nodes
   * as clients do.
   *
   * @throws EnvironmentException if this host cannot simulate such programs
   * @throws UnsupportedOperationException unless the nodes are {@linkplain Simulator#runsPrograms
   *     programs}
   */
  public CommandRunner commands(CommandFiles files) throws EnvironmentException, IOException {
    throw new UnsupportedOperationException("the nodes have no sockets for test commands");
  }

  /**
   * Creates the launcher of the run's client program. It is closed with the cluster at the latest.
   */
  public ClientLauncher clientLauncher() throws EnvironmentException, IOException {
    throw new EnvironmentException(
        "a client program cannot connect to nodes that are simulated in process",
        "Use --cluster process.");
  }

  /**
   * Sets the version that {@link #install} selects.
   *
   * @throws UnsupportedOperationException unless the nodes are programs
   */
  public void prepareUpgrade(Upgrade upgrade) {
    throw new UnsupportedOperationException("the nodes have no program to replace");
  }

  /**
   * Returns whether {@code node} was stopped because it violated an invariant or detected a
   * violation.
   */
  public boolean hasViolatedInvariant(String node) {
    return false;
  }

  /** Returns whether a node is running, paused or down, without asking whether it is a member. */
  public final NodeCondition processCondition(String name) {
    return node(name).condition();
  }

  /**
   * Takes the stacks of a node's threads, and writes its core files into {@code directory}, unless
   * that is null. The run should not continue afterwards.
   */
  public NodeSnapshot snapshot(String node, @Nullable Path directory) throws IOException {
    return NodeSnapshot.EMPTY;
  }

  /**
   * Copies the files of a node, including unsynced changes, to the new directory {@code target}.
   */
  public abstract void copyData(String node, Path target) throws IOException;

  /**
   * Keeps the nodes' files available to {@link #copyData} after the cluster is closed, until the
   * result is closed too.
   */
  public Closeable retainData() {
    return () -> {};
  }

  /** Returns why {@code node} exited unexpectedly, if it did and has no log file to say so. */
  public Optional<String> exitReason(String node) {
    return Optional.empty();
  }

  /**
   * Returns the call sites that unmodified programs reached in the main phase, the rarest first.
   */
  public List<SiteCount> callSites() {
    return List.of();
  }

  /** Returns the random stalls of the threads of unmodified programs, in order. */
  public List<ThreadStall> threadStalls() {
    return List.of();
  }

  /** Returns how often the nodes have reached each coverage point. */
  public SortedMap<String, Long> coverageCounts() {
    return new TreeMap<>();
  }

  /**
   * Returns the time at which each pair of coverage points first occurred in close succession,
   * keyed by both names.
   */
  public SortedMap<String, Long> coveragePairs() {
    return new TreeMap<>();
  }

  /**
   * Returns a task that fails the node whose code the loop's thread is stuck in, or empty if that
   * is not possible. May be called from any thread.
   *
   * @param trace the stack trace of the loop's thread
   */
  public Optional<Runnable> failHungNode(StackTraceElement[] trace) {
    return Optional.empty();
  }

  /**
   * Runs {@code action}, and returns its outcome as a completed stage.
   *
   * <p>An exception is a failure of the simulator, never of the system, so it aborts the run. The
   * node's data may be in a state that no real crash produces. All later actions therefore fail
   * too, so that no node restarts with such data.
   *
   * @param description describes the action, such as "kill n1"
   */
  protected final CompletionStage<Void> perform(String description, Action action) {
    if (failure == null) {
      try {
        action.run();
        return CompletableFuture.completedFuture(null);
      } catch (IOException | RuntimeException e) {
        String message = "the simulator failed to " + description + ": " + e;
        failure = new IOException(message, e);
        events.lost(message);
      }
    }
    return CompletableFuture.failedFuture(failure);
  }

  @Override
  public CompletionStage<Void> startAll() {
    return perform(
        "start the nodes",
        () -> {
          for (String name : nodes()) {
            node(name).start();
          }
        });
  }

  @Override
  public CompletionStage<Void> start(String name) {
    return perform("start " + name, node(name)::start);
  }

  @Override
  public final CompletionStage<Void> kill(String name) {
    beforeFault();
    return perform("kill " + name, node(name)::kill);
  }

  @Override
  public final CompletionStage<Void> pause(String name) {
    beforeFault();
    return perform("pause " + name, node(name)::pause);
  }

  @Override
  public CompletionStage<Void> resume(String name) {
    return perform("resume " + name, node(name)::resume);
  }

  @Override
  public final CompletionStage<Void> disconnect(String name) {
    beforeFault();
    return perform("disconnect " + name, () -> node(name).unplug(true));
  }

  @Override
  public final CompletionStage<Void> reconnect(String name) {
    return perform("reconnect " + name, () -> node(name).unplug(false));
  }

  @Override
  public final CompletionStage<Void> setClock(String name, ClockState state) {
    return perform(
        "set the clock of " + name, () -> node(name).clock().setState(state, scheduler.nowNanos()));
  }

  @Override
  public final CompletionStage<ClockReading> readClock(String name) {
    return CompletableFuture.completedFuture(node(name).clock().read(scheduler.nowNanos()));
  }

  @Override
  public final CompletionStage<Void> setDisk(String name, DiskState state) {
    return perform("change the disk of " + name, () -> node(name).setDisk(state));
  }

  @Override
  public final CompletionStage<DiskState> probeDisk(String name) {
    return CompletableFuture.completedFuture(node(name).disk());
  }

  @Override
  public final CompletionStage<Long> shapeLinks(Map<Link, LinkState> states) {
    beforeFault();
    network.setLinkStates(states);
    return CompletableFuture.completedFuture(0L);
  }

  /**
   * Probes a link. Unlike a normal message, a probe is exempt from background faults, so it
   * reflects only the link's planned state.
   */
  @Override
  public final CompletionStage<Long> probe(Link link, int payloadBytes) {
    return network.probe(
        link, payloadBytes, () -> isReachable(link.to()) && isReachable(link.from()));
  }

  @Override
  public final OptionalLong affectedMessages(Link link, LinkEffect effect) {
    return OptionalLong.of(network.affectedMessages(link, effect));
  }

  @Override
  public final Optional<CallInjector> callInjector() {
    return Optional.of(network.callInjector());
  }

  @Override
  public final void interceptMessages(@Nullable Function<Link, CompletableFuture<?>> interceptor) {
    network.heldMessages().setInterceptor(interceptor);
  }

  private boolean isReachable(String name) {
    Node node = node(name);
    return node.condition() == NodeCondition.RUNNING && !node.isUnplugged();
  }
}
