package dev.faultline.harness.simulation;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A liveness check that a bare majority can make progress on its own. All other nodes are paused in
 * the middle of their work until the majority has elected a leader and accepted a write. The check
 * starts just after faults have ended, when nodes are most likely to wait for each other forever.
 *
 * <p>Its time limit counts from when the majority's nodes are running and connected. An election
 * takes one to two election timeouts, and fails if two nodes campaign at once. With a bare majority
 * of slow nodes, that affects at worst half of the elections, so ten failures in a row indicate a
 * different problem.
 *
 * <p>If slow nodes are overloaded, the write may time out every time. The check still passes if a
 * single leader commits other writes during the second half of the time limit.
 */
final class QuorumLivenessCheck {

  private static final int TIME_LIMIT_ELECTION_TIMEOUTS = 10;
  private static final Duration MIN_TIME_LIMIT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** No workload uses this key, so writes to it need not appear in any history. */
  private static final String PROBE_KEY = "faultline-majority";

  private final Scheduler scheduler;
  private final SimulatedNetwork network;
  private final ClientFactory clients;
  private final List<SimulatedHost> majority;
  private final List<SimulatedHost> minority;
  private final Consumer<@Nullable String> onResult;
  private final long timeLimitNanos;
  private long healthySinceNanos;

  /** The majority's progress at half of the time limit, or null before then. */
  private @Nullable Progress halfwayProgress;

  private int writeAttempts;
  private boolean isFinished;

  /** The highest term among some nodes, and the highest commit index in that term. */
  private record Progress(long term, long commitIndex) {

    static Progress of(List<SimulatedHost> hosts) {
      return hosts.stream()
          .map(SimulatedHost::node)
          .filter(Objects::nonNull)
          .map(SimulatedNode::status)
          .map(status -> new Progress(status.term(), status.commitIndex()))
          .max(Comparator.comparingLong(Progress::term).thenComparingLong(Progress::commitIndex))
          .orElse(new Progress(0, 0));
    }

    /**
     * Returns whether the same leader has committed client requests since {@code earlier}. One
     * entry is not enough, because a new leader may commit an entry of its own.
     */
    boolean hasCommittedSince(Progress earlier) {
      return term == earlier.term && commitIndex > earlier.commitIndex + 1;
    }
  }

  /**
   * Creates the check without starting it.
   *
   * @param clients opens clients for the cluster's nodes
   * @param hosts all hosts of the cluster, of which the first ones form the majority
   * @param onResult called once with the result: null on success, or else a description of the
   *     nodes' states
   */
  QuorumLivenessCheck(
      SimulatedCluster cluster,
      ClientFactory clients,
      List<SimulatedHost> hosts,
      Duration electionTimeout,
      Consumer<@Nullable String> onResult) {
    this.scheduler = cluster.scheduler;
    this.network = cluster.network;
    this.clients = clients;
    this.majority = List.copyOf(hosts.subList(0, hosts.size() / 2 + 1));
    this.minority = List.copyOf(hosts.subList(majority.size(), hosts.size()));
    this.onResult = onResult;
    this.timeLimitNanos =
        Math.max(
            MIN_TIME_LIMIT.toNanos(),
            electionTimeout.multipliedBy(TIME_LIMIT_ELECTION_TIMEOUTS).toNanos());
  }

  void start() {
    healthySinceNanos = scheduler.nowNanos();
    minority.forEach(host -> host.setSuspended(true));
    pollProgressUntilTimeLimit();
    writeUntilAccepted();
  }

  private void pollProgressUntilTimeLimit() {
    if (isFinished) {
      return;
    }
    if (majority.stream().anyMatch(host -> host.condition() == NodeCondition.EXITED)) {
      finish(null); // The majority no longer exists, so there is nothing to check.
      return;
    }
    if (!majority.stream().allMatch(SimulatedHost::isUp) || !isMajorityConnected()) {
      healthySinceNanos = scheduler.nowNanos();
      halfwayProgress = null;
    } else if (halfwayProgress == null
        && scheduler.nowNanos() - healthySinceNanos > timeLimitNanos / 2) {
      halfwayProgress = Progress.of(majority);
    } else if (halfwayProgress != null
        && scheduler.nowNanos() - healthySinceNanos > timeLimitNanos) {
      finish(Progress.of(majority).hasCommittedSince(halfwayProgress) ? null : describeNodes());
      return;
    }
    scheduler.after(POLL_INTERVAL.toNanos(), this::pollProgressUntilTimeLimit);
  }

  private boolean isMajorityConnected() {
    return majority.stream()
        .allMatch(from ->
            majority.stream()
                .allMatch(to -> from == to || network.isHealthy(new Link(from.name, to.name))));
  }

  private void writeUntilAccepted() {
    if (isFinished) {
      return;
    }
    SimulatedHost target = majority.get(writeAttempts++ % majority.size());
    var unused =
        clients
            .open(target.name)
            .thenCompose(client ->
                client.invoke(probeOperation()).whenComplete((unused2, unused3) -> client.close()))
            .whenComplete((outcome, unused2) -> {
              if (outcome instanceof Outcome.Ok) {
                finish(null);
              } else {
                scheduler.after(POLL_INTERVAL.toNanos(), this::writeUntilAccepted);
              }
            });
  }

  private Operation probeOperation() {
    return clients.supports().contains(Operation.Write.class)
        ? new Operation.Write(PROBE_KEY, writeAttempts)
        : new Operation.Read(PROBE_KEY);
  }

  /** Resumes the other nodes and reports the result. */
  private void finish(@Nullable String violation) {
    if (!isFinished) {
      isFinished = true;
      minority.forEach(host -> host.setSuspended(false));
      onResult.accept(violation);
    }
  }

  /** Stops the check without a result because the run is over. */
  void abandon() {
    isFinished = true;
  }

  private String describeNodes() {
    return "after %d s %s; held back: %s"
        .formatted(
            Duration.ofNanos(timeLimitNanos).toSeconds(),
            majority.stream()
                .map(QuorumLivenessCheck::describeNode)
                .collect(Collectors.joining(", ")),
            minority.stream()
                .map(QuorumLivenessCheck::describeNode)
                .collect(Collectors.joining(", ")));
  }

  private static String describeNode(SimulatedHost host) {
    return host.name
        + " "
        + Optional.ofNullable(host.node()).map(SimulatedNode::describeState).orElse("does not run");
  }
}
