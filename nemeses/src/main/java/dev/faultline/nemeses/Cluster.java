package dev.faultline.nemeses;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which faults are injected into a cluster, verified and healed.
 *
 * <p>No method blocks or sleeps, and stages may complete on any thread. A stage completes
 * exceptionally, with the reason as its message, if the action could not be performed. Every action
 * is idempotent. Callers apply their own timeout to every stage.
 */
public interface Cluster {

  /** Returns the names of all nodes, in a fixed order. */
  List<String> nodes();

  /** Returns the roles of the nodes. By default, all nodes are alike. */
  default Roles roles() {
    return Roles.single(nodes());
  }

  /** Returns the capabilities of this cluster. */
  Set<Capability> capabilities();

  /** Kills {@code node} immediately, without a graceful shutdown. Completes when it has exited. */
  CompletionStage<Void> kill(String node);

  /**
   * Starts {@code node} with its existing data. Completes when its process is running, which may be
   * before it is ready.
   */
  CompletionStage<Void> start(String node);

  /**
   * Erases the data of {@code node}, which is down, and starts it as it was started the first time.
   * Unlike other actions, this is not idempotent.
   *
   * @throws UnsupportedOperationException in the stage, if the cluster does not own the node's data
   */
  default CompletionStage<Void> startEmpty(String node) {
    return failedAsUnsupported("erase the data of " + node);
  }

  /** Suspends {@code node}. Completes when it has been observed to be stopped. */
  CompletionStage<Void> pause(String node);

  /** Resumes a paused {@code node}. */
  CompletionStage<Void> resume(String node);

  /**
   * Sets every link to the given state; links without an entry become {@link LinkState#HEALTHY}.
   * The changes are as close to simultaneous as possible. The result is the time between the first
   * and the last link's change, in nanoseconds.
   */
  CompletionStage<Long> shapeLinks(Map<Link, LinkState> states);

  /** Observes and returns the current condition of {@code node}'s process. */
  CompletionStage<NodeCondition> condition(String node);

  /** Queries the status of {@code node} over a new connection. */
  CompletionStage<NodeStatus> status(String node);

  /**
   * Sends a probe over {@code link}, on the same path as peer traffic. Completes with the
   * round-trip time in nanoseconds, or exceptionally if there is no response.
   *
   * @param payloadBytes the size of the payload sent in the link's direction, all of which the
   *     receiver reads before it responds; 0 for the smallest possible probe
   */
  CompletionStage<Long> probe(Link link, int payloadBytes);

  /**
   * Returns the links whose state affects a probe of {@code link}. That is {@code link} itself,
   * plus the reverse link if network faults also apply to the response.
   */
  default Set<Link> probePath(Link link) {
    return Set.of(link);
  }

  /**
   * Returns how many of the system's messages on {@code link} have suffered {@code effect} from a
   * fault so far, not counting probes. Empty if the cluster does not see the messages, as only a
   * simulator does.
   */
  default OptionalLong affectedMessages(Link link, LinkEffect effect) {
    return OptionalLong.empty();
  }

  /**
   * Disconnects {@code node} from its network, so that it can communicate with neither peers nor
   * clients. Its process is not affected. The node stays disconnected if it is killed and
   * restarted.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#DISCONNECT}
   */
  default CompletionStage<Void> disconnect(String node) {
    return failedAsUnsupported("disconnect " + node);
  }

  /**
   * Sets the clocks of {@code node} to {@code state}. Killing and restarting the node may reset
   * them.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#CLOCK_SET} or {@link Capability#CLOCK_RATE}, whichever {@code state} needs
   */
  default CompletionStage<Void> setClock(String node, ClockState state) {
    return failedAsUnsupported("set the clocks of " + node);
  }

  /**
   * Reads the clocks of {@code node}.
   *
   * @throws UnsupportedOperationException in the stage, unless clocks can be set
   */
  default CompletionStage<ClockReading> readClock(String node) {
    return failedAsUnsupported("read the clocks of " + node);
  }

  /**
   * Removes {@code node} from the cluster's membership, which requires a majority of the other
   * members. Completes once they have agreed. The node is then {@link NodeCondition#ABSENT} until
   * it {@linkplain #join joins} again. Fails if they do not agree within several seconds.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#MEMBERS}
   */
  default CompletionStage<Void> leave(String node) {
    return failedAsUnsupported("remove the member " + node);
  }

  /**
   * Adds {@code node}, which was asked to {@linkplain #leave leave}, back as a new member with an
   * empty disk, and starts it. Completes once it is a voter. Requests are retried until the other
   * members agree, however long that takes.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#MEMBERS}
   */
  default CompletionStage<Void> join(String node) {
    return failedAsUnsupported("add the member " + node);
  }

  /**
   * Calls {@code listener} on the event loop just before each attempt to change a node's
   * membership. Does nothing unless the cluster declares {@link Capability#HOLD}. Must precede the
   * first {@link #leave}.
   */
  default void observeMemberRequests(BiConsumer<String, MemberRequest> listener) {}

  /**
   * Returns whether {@link #listMembers} works, and members have been replaced and have all
   * rejoined.
   */
  default boolean canCompareMembers() {
    return false;
  }

  /** Asks {@code node} for the members of its cluster. */
  default CompletionStage<Set<String>> listMembers(String node) {
    return failedAsUnsupported("list the members of " + node);
  }

  /**
   * Sets the disk of {@code node} to {@code state}. A node that exits because of an injected disk
   * error is {@link NodeCondition#DOWN}, not {@link NodeCondition#EXITED}.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#DISK}
   */
  default CompletionStage<Void> setDisk(String node, DiskState state) {
    return failedAsUnsupported("make the disk of " + node + " fail");
  }

  /**
   * Probes the disk of {@code node} with a write and an fsync, and returns the observed state. The
   * loss of unsynced writes is observable only while the node is down.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#DISK}
   */
  default CompletionStage<DiskState> probeDisk(String node) {
    return failedAsUnsupported("probe the disk of " + node);
  }

  /**
   * Reconnects {@code node} to its network.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#DISCONNECT}
   */
  default CompletionStage<Void> reconnect(String node) {
    return failedAsUnsupported("reconnect " + node);
  }

  /**
   * Asks {@code node} to shut down, as SIGTERM does, and does not wait for it. After its exit, the
   * node is {@link NodeCondition#DOWN}. The caller must {@linkplain #kill kill} it in any case.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#UPGRADE}
   */
  default CompletionStage<Void> terminate(String node) {
    return failedAsUnsupported("shut " + node + " down");
  }

  /**
   * Returns how long {@code node} may take to {@linkplain #terminate shut down}, if its system
   * defines that.
   */
  default Optional<Duration> stopGracePeriod(String node) {
    return Optional.empty();
  }

  /**
   * Selects the version with which {@code node}, which is down, starts from now on. Its data stays.
   *
   * @param upgraded true for the new version, false for the original one
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#UPGRADE}
   */
  default CompletionStage<Void> install(String node, boolean upgraded) {
    return failedAsUnsupported("change the version of " + node);
  }

  /** Queries the software version of {@code node}. Empty if it does not report one. */
  default CompletionStage<Optional<String>> version(String node) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Completes exceptionally if the system has a health check and {@code node} fails it. */
  default CompletionStage<Void> checkHealth(String node) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Lets {@code corruption} back up the data of {@code node}, which may be running.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#REWRITE_FILES}
   */
  default CompletionStage<Void> backUp(String node, Corruption corruption) {
    return failedAsUnsupported("read the data of " + node);
  }

  /**
   * Damages the data of {@code node}, which is down. Completes with the damage, or empty if the
   * node has no suitable file. Unlike other actions, this is not idempotent.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#CORRUPT}
   */
  default CompletionStage<Optional<Damage>> corrupt(String node, Corruption corruption) {
    return failedAsUnsupported("damage the data of " + node);
  }

  /**
   * Returns the injector of call faults; empty unless the cluster declares {@link
   * Capability#CALLS}.
   */
  default Optional<CallInjector> callInjector() {
    return Optional.empty();
  }

  /**
   * Arms a failpoint on {@code nodes}, until one of them makes its call or it is {@linkplain
   * #disarm disarmed}. The stage needs no timeout, and completes on the run's event loop. By then
   * the node has crashed, or its call has failed or is stalled.
   *
   * @throws UnsupportedOperationException in the stage, unless the cluster declares {@link
   *     Capability#FAILPOINTS}
   */
  default CompletionStage<FailpointHit> arm(String id, Failpoint failpoint, List<String> nodes) {
    return failedAsUnsupported("arm a failpoint");
  }

  /** Removes a failpoint, and lets the thread that it stalls continue. */
  default void disarm(String id) {}

  /** Removes a failpoint unless it has begun to act, and returns whether it did. */
  default boolean withdraw(String id) {
    return false;
  }

  /**
   * Reports the link of each message that is about to arrive, unless a fault holds that link. The
   * message is delivered once the returned stage has completed, which must happen on the event
   * loop. Does nothing unless the cluster declares {@link Capability#HOLD}.
   *
   * @param interceptor replaces the previous one; null for none
   */
  default void interceptMessages(@Nullable Function<Link, CompletableFuture<?>> interceptor) {}

  private static <T> CompletionStage<T> failedAsUnsupported(String action) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("this cluster cannot " + action));
  }
}
