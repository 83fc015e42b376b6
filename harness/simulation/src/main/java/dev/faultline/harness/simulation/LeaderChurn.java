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

  private static final int MAX_IN_A_ROW = 5;

  /** How many times per election timeout the cluster is polled for a leader. */
  private static final int POLLS_PER_TIMEOUT = 50;

  /** The rest of a series is abandoned after this many election timeouts without a new leader. */
  private static final int LONGEST_TIMEOUTS = 4;

  /** The maximum gap between two series, in election timeouts. */
  private static final int REST_TIMEOUTS = 16;

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final long electionNanos;
  private Scheduler.@Nullable Timer next;

  LeaderChurn(SimulatedCluster cluster, Duration electionTimeout) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
    this.electionNanos = electionTimeout.toNanos();
  }

  /** Reconnects all nodes, and schedules the next series after a random delay. */
  void rest() {
    cluster.joinAll();
    int row = 2 + random.nextInt(MAX_IN_A_ROW - 1);
    after(random.nextLong(REST_TIMEOUTS * electionNanos), () -> awaitLeader(null, row, 0));
  }

  private void awaitLeader(@Nullable SimulatedHost deposed, int left, int polls) {
    Optional<SimulatedHost> leader =
        cluster.hosts().stream().filter(host -> host != deposed && host.leads()).findFirst();
    if (leader.isPresent()) {
      long reignNanos = (long) (electionNanos * Math.pow(random.nextDouble(), 4));
      after(reignNanos, left == 0 ? this::rest : () -> depose(leader.get(), left));
    } else if (polls < LONGEST_TIMEOUTS * POLLS_PER_TIMEOUT) {
      after(electionNanos / POLLS_PER_TIMEOUT, () -> awaitLeader(deposed, left, polls + 1));
    } else {
      rest();
    }
  }

  private void depose(SimulatedHost leader, int left) {
    cluster.isolate(leader, true, false);
    // It must not hear from the next leader, whose entries would overwrite its own.
    after(
        random.nextBoolean() ? 0 : electionNanos,
        () -> {
          cluster.isolate(leader, true, true);
          awaitLeader(leader, left - 1, 0);
        });
  }

  private void after(long nanos, Runnable task) {
    next = scheduler.after(nanos, task);
  }

  /** Cancels the current series and reconnects all nodes. */
  void end() {
    if (next != null) {
      next.cancel();
      cluster.joinAll();
    }
  }
}
