package dev.faultline.harness.simulation;

import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Injects leader churn: deposes several leaders in a row, so that logs diverge and nodes become
 * leader a second time.
 *
 * <ol>
 *   <li>The leader's outgoing messages are dropped. It keeps appending entries, in half of the
 *       cases including those that its followers forward.
 *   <li>Another node becomes leader, usually for only a few messages.
 *   <li>That leader is isolated in turn, and the first is reconnected before it has learned of the
 *       change.
 * </ol>
 *
 * <p>The cluster is then left alone for several election timeouts, so that clients get responses.
 */
final class LeaderChurn {

  private static final int MAX_SERIES_LENGTH = 5;

  /** How many times per election timeout the cluster is polled for a leader. */
  private static final int POLLS_PER_TIMEOUT = 50;

  /** The rest of a series is abandoned after this many election timeouts without a new leader. */
  private static final int MAX_LEADERLESS_TIMEOUTS = 4;

  /** The maximum gap between two series, in election timeouts. */
  private static final int MAX_GAP_TIMEOUTS = 16;

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final long electionTimeoutNanos;
  private Scheduler.@Nullable Timer timer;

  LeaderChurn(SimulatedCluster cluster, Duration electionTimeout) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
    this.electionTimeoutNanos = electionTimeout.toNanos();
  }

  /** Reconnects all nodes, and schedules the next series after a random delay. */
  void scheduleNextSeries() {
    cluster.endIsolation();
    int seriesLength = 2 + random.nextInt(MAX_SERIES_LENGTH - 1);
    scheduleNextStep(
        random.nextLong(MAX_GAP_TIMEOUTS * electionTimeoutNanos),
        () -> pollForLeaderToDepose(null, seriesLength, 0));
  }

  private void pollForLeaderToDepose(
      @Nullable SimulatedHost previousLeader, int leadersLeftToDepose, int leaderlessPolls) {
    Optional<SimulatedHost> leader =
        cluster.hosts().stream()
            .filter(host -> host != previousLeader && host.claimsLeadership())
            .findFirst();
    if (leader.isPresent()) {
      long leadershipNanos = (long) (electionTimeoutNanos * Math.pow(random.nextDouble(), 4));
      scheduleNextStep(
          leadershipNanos,
          leadersLeftToDepose == 0
              ? this::scheduleNextSeries
              : () -> depose(leader.get(), leadersLeftToDepose));
    } else if (leaderlessPolls < MAX_LEADERLESS_TIMEOUTS * POLLS_PER_TIMEOUT) {
      scheduleNextStep(
          electionTimeoutNanos / POLLS_PER_TIMEOUT,
          () -> pollForLeaderToDepose(previousLeader, leadersLeftToDepose, leaderlessPolls + 1));
    } else {
      scheduleNextSeries();
    }
  }

  private void depose(SimulatedHost leader, int leadersLeftToDepose) {
    cluster.isolate(leader, true, false);
    // It must not hear from the next leader, whose entries would overwrite its own.
    scheduleNextStep(
        random.nextBoolean() ? 0 : electionTimeoutNanos,
        () -> {
          cluster.isolate(leader, true, true);
          pollForLeaderToDepose(leader, leadersLeftToDepose - 1, 0);
        });
  }

  private void scheduleNextStep(long nanos, Runnable task) {
    timer = scheduler.after(nanos, task);
  }

  /** Cancels the current series and reconnects all nodes. */
  void stop() {
    if (timer != null) {
      timer.cancel();
      cluster.endIsolation();
    }
  }
}
