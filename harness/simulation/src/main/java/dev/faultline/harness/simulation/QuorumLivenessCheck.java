package dev.faultline.harness.simulation;

import dev.faultline.checkers.recovery.Judgment;
import dev.faultline.checkers.recovery.LivenessJudge;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * <p>If slow nodes are overloaded, the write may time out every time. The check fails only if the
 * {@link LivenessJudge} finds no such excuse.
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
  private final LivenessJudge judge;
  private int writeAttempts;
  private boolean isFinished;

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
    // The limit must be exceeded, not just reached. A new leader commits one entry of its own.
    this.judge =
        new LivenessJudge(
            scheduler.nowNanos(), Duration.ofNanos(timeLimitNanos + 1), /* ownEntries= */ 1);
  }

  void start() {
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
      judge.disturbed(scheduler.nowNanos());
    } else {
      observeMajority();
    }
    Judgment judgment = judge.judgeService(scheduler.nowNanos());
    if (!judgment.isConverging()) {
      finish(judgment.excuse().isPresent() ? null : describeNodes());
      return;
    }
    scheduler.after(POLL_INTERVAL.toNanos(), this::pollProgressUntilTimeLimit);
  }

  private void observeMajority() {
    Map<String, Long> commits = new LinkedHashMap<>();
    long term = 0;
    for (SimulatedHost host : majority) {
      SimulatedNode node = host.node();
      if (node != null) {
        NodeStatus status = node.status();
        commits.put(host.name, status.commitIndex());
        term = Math.max(term, status.term());
      }
    }
    judge.observe(scheduler.nowNanos(), commits, 0, term);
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
    var _ =
        clients
            .open(target.name)
            .thenCompose(
                client -> client.invoke(probeOperation()).whenComplete((_, _) -> client.close()))
            .whenComplete((outcome, _) -> {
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
