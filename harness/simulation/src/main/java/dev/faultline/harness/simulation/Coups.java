package dev.faultline.harness.simulation;

import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Deposes several leaders in a row, so that logs part and nodes lead for a second time:
 *
 * <ol>
 *   <li>No node hears the leader any more. It goes on taking entries, in half of the cases also
 *       those that its followers hand on.
 *   <li>Another node leads, mostly for no more than a few messages.
 *   <li>That one is cut off in its turn, and the first is heard again before it was told anything.
 * </ol>
 *
 * <p>Then the cluster has some election timeouts to itself, so that clients get answers.
 */
final class Coups {

  private static final int MOST_IN_A_ROW = 5;

  /** How often in an election timeout it is looked at who leads. */
  private static final int LOOKS_IN_TIMEOUT = 50;

  /** After so many election timeouts without another leader the rest of a row is given up. */
  private static final int LONGEST_TIMEOUTS = 4;

  /** How many election timeouts pass between two rows at most. */
  private static final int REST_TIMEOUTS = 16;

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final long electionNanos;
  private Scheduler.@Nullable Timer next;

  Coups(SimulatedCluster cluster, Duration electionTimeout) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
    this.electionNanos = electionTimeout.toNanos();
  }

  /** Lets all nodes be heard, and begins a row after a while. */
  void rest() {
    cluster.joinAll();
    int row = 2 + random.nextInt(MOST_IN_A_ROW - 1);
    after(random.nextLong(REST_TIMEOUTS * electionNanos), () -> awaitLeader(null, row, 0));
  }

  private void awaitLeader(@Nullable SimulatedHost deposed, int left, int looks) {
    Optional<SimulatedHost> leader =
        cluster.hosts().stream().filter(host -> host != deposed && host.leads()).findFirst();
    if (leader.isPresent()) {
      long reignNanos = (long) (electionNanos * Math.pow(random.nextDouble(), 4));
      after(reignNanos, left == 0 ? this::rest : () -> depose(leader.get(), left));
    } else if (looks < LONGEST_TIMEOUTS * LOOKS_IN_TIMEOUT) {
      after(electionNanos / LOOKS_IN_TIMEOUT, () -> awaitLeader(deposed, left, looks + 1));
    } else {
      rest();
    }
  }

  private void depose(SimulatedHost leader, int left) {
    cluster.isolate(leader, true, false);
    // It must not hear of the next leader, whose entries would take the place of its own.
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

  /** Ends what is under way. */
  void end() {
    if (next != null) {
      next.cancel();
      cluster.joinAll();
    }
  }
}
