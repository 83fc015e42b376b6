package dev.faultline.harness.run;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.nemesis.OwnFaults;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultDrawer;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * A cluster that is up for clients which the harness does not know, and that is broken and healed
 * by hand. Every method blocks. Safe for use by several threads; faults begin one after the other.
 */
public final class StandingCluster implements AutoCloseable {

  /** A fault stays until all is healed; a step wants a time all the same. */
  private static final Duration UNTIL_HEALED = Duration.ofDays(1);

  /** Most effects are seen within a second or two; a machine that is busy takes longer. */
  private static final Duration SEEN_WITHIN = Duration.ofSeconds(20);

  private final RunFiles files;
  private final RunDirectory directory;
  private final LocalEnvironment environment;
  private final ClusterStart start;
  private final ManagedCluster cluster;
  private final List<NodeExit> exits = new CopyOnWriteArrayList<>();
  private final CompletableFuture<NodeExit> firstExit = new CompletableFuture<>();
  private final FaultReporter log;
  private final OwnFaults own;
  private final FaultDrawer drawer;
  private PlanRunner nemesis;
  private int strikes;

  private StandingCluster(RunRequest request, Recorder recorder)
      throws EnvironmentException, IOException {
    this.files = new RunFiles(request, RunListener.SILENT);
    files.sweep();
    this.directory = files.createDirectory(Instant.now());
    this.environment = new LocalEnvironment(request, directory, new Interruptions());
    this.start =
        new ClusterStart(
            environment, new Exits(), request.scenario().startTimeout(), new CompletableFuture<>());
    try {
      this.cluster = environment.await(onLoop(start::start));
    } catch (EnvironmentException | IOException | RuntimeException e) {
      environment.close();
      throw e;
    }
    this.log =
        new FaultReporter(
            environment.scheduler(), recorder, environment::note, unused -> {}, unused -> {});
    this.own = request.ownFaults(environment.scheduler(), cluster, environment::note);
    this.drawer =
        new FaultDrawer(
            request.scenario().seed().fork("strikes").random(),
            cluster.nodes(),
            new SupportedFaults(cluster.nodes().size(), cluster.capabilities(), own.offers()));
    this.nemesis = nemesis();
  }

  /**
   * Starts the cluster of {@code request}, whose workload and plan are left aside, and waits until
   * it is ready.
   *
   * @param recorder is told of the faults, on a thread of the cluster's own
   * @throws EnvironmentException if it does not come up; nothing is left of it then
   * @throws IllegalArgumentException if it is a simulated one, which clients from outside cannot
   *     speak to
   */
  public static StandingCluster start(RunRequest request, Recorder recorder)
      throws EnvironmentException, IOException {
    if (request.scenario().cluster().kind() == ClusterKind.SIMULATED) {
      throw new IllegalArgumentException(
          "only Faultline's own clients can reach the nodes of a simulated cluster; use processes"
              + " or containers");
    }
    return new StandingCluster(request, recorder);
  }

  private final class Exits implements ClusterEvents {

    @Override
    public void exited(NodeExit exit) {
      exits.add(exit);
      firstExit.complete(exit);
    }

    /** Those who use the cluster notice at once, and the next start says why. */
    @Override
    public void lost(String why) {}
  }

  private <T> CompletionStage<T> onLoop(Supplier<CompletionStage<T>> task) {
    return CompletableFuture.completedFuture(task)
        .thenComposeAsync(Supplier::get, environment.scheduler()::post);
  }

  private static <T> T result(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private PlanRunner nemesis() {
    return new PlanRunner(environment.scheduler(), cluster, own, FaultPlan.EMPTY, log);
  }

  public List<String> nodes() {
    return cluster.nodes();
  }

  public Map<String, InetSocketAddress> addresses() {
    return Maps.transformValues(
        cluster.clientEndpoints(), endpoint -> ((ClientEndpoint.Address) endpoint).address());
  }

  public RunDirectory directory() {
    return directory;
  }

  public List<NodeExit> exits() {
    return List.copyOf(exits);
  }

  /** Asks all nodes who leads them now; empty if none claims to. */
  public Optional<String> leader() {
    return result(
            onLoop(() -> new ClusterWatch(environment.scheduler(), cluster).look())) // A look each.
        .leader()
        .map(NodeStatus::node);
  }

  /**
   * Begins a fault, which stays until all is {@linkplain #heal healed}, and waits until its effect
   * is known.
   *
   * @throws dev.faultline.nemeses.PlanException if the cluster cannot suffer that
   */
  public synchronized FaultRecord strike(FaultSpec spec) {
    Fault fault = drawer.draw(spec);
    strikes++;
    FaultStep step =
        new FaultStep("strike-" + strikes, new Trigger.At(Duration.ZERO), UNTIL_HEALED, fault);
    return result(onLoop(() -> nemesis.strike(step, SEEN_WITHIN)));
  }

  /**
   * Takes every fault away, and waits until the cluster is as ready as it was in the beginning.
   *
   * @return what is not in order; empty if all is well
   */
  public synchronized List<String> heal() {
    List<String> troubles = result(nemesis.healAll());
    nemesis = nemesis(); // One that has healed everything applies no more faults.
    return troubles.isEmpty() ? result(onLoop(this::missing)) : troubles;
  }

  /** A node that has ended by itself stays away: who waits for it is told at once. */
  private CompletionStage<List<String>> missing() {
    ClusterWatch watch = new ClusterWatch(environment.scheduler(), cluster);
    CompletionStage<List<String>> ready =
        start
            .ready(cluster, watch)
            .handle((unused, failure) ->
                failure == null
                    ? List.of()
                    : List.of(Throwables.getRootCause(failure).getMessage() + ""));
    return ready.applyToEither(
        firstExit.thenApply(exit -> List.of(exit.node() + " has exited")),
        missing -> {
          watch.abandon("it is known what is missing");
          return missing;
        });
  }

  /**
   * Ends the cluster; its logs stay.
   *
   * @throws IOException if something of it is left, which the next run takes away
   */
  @Override
  public synchronized void close() throws IOException {
    try (environment) {
      cluster.close();
    }
    files.deleteData(directory);
  }
}
