package dev.faultline.harness.simulation;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.NodeCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Injects targeted faults: several faults hit one node together, just after a rare coverage point
 * has been reached. The node is paused, partitioned or loses power, often just as an earlier fault
 * ends. Planned faults rarely coincide on one node, but many bugs require that, for example a
 * leader that is paused and resumes before it can learn of its successor.
 *
 * <p>The target is, with equal probability, the node that reached the coverage point, the leader,
 * or a random node. An old leader may return just as its successor is paused.
 */
final class TargetedFaults {

  private static final int POWER_ONE_IN = 4;
  private static final int ONLY_DEAF_ONE_IN = 3;

  /**
   * The election timeout divided by this is a short delay: long enough for a few messages, but not
   * for an election.
   */
  private static final int SHORT_DELAYS_PER_TIMEOUT = 20;

  /** The maximum duration of a fault, in election timeouts. */
  private static final int LONGEST_TIMEOUTS = 4;

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final long electionNanos;

  /** How often each coverage point was reached. Never iterated, so its order does not matter. */
  private final Map<String, Integer> known = new HashMap<>();

  private final Rarity messages = new Rarity();
  private final List<Scheduler.Timer> ahead = new ArrayList<>();
  private long restEndNanos;

  /** Whether the next isolated leader is also paused. This alternates. */
  private boolean sleeps;

  TargetedFaults(SimulatedCluster cluster, Duration electionTimeout) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
    this.electionNanos = electionTimeout.toNanos();
  }

  /**
   * Called when a node receives a message. A rare message type, such as a snapshot chunk, counts as
   * a coverage point.
   */
  void heard(SimulatedHost host, Object message) {
    if (host.world().rate(SimulatorFault.TARGETED_FAULTS) > 0
        && messages.of(message.getClass()) == Rarity.MOST) {
      reached(host, message.getClass().getName());
    }
  }

  /**
   * Called when a node reaches a coverage point. The rarer the point, the more likely it triggers
   * faults.
   */
  void reached(SimulatedHost host, String point) {
    double share = host.world().rate(SimulatorFault.TARGETED_FAULTS);
    if (share == 0) {
      return;
    }
    int times = known.merge(point, 1, Integer::sum);
    if (scheduler.nowNanos() >= restEndNanos && random.nextDouble() * Math.sqrt(times) < share) {
      hit(victim(host));
    }
  }

  /**
   * Pauses a random node, starting at about the time when a request sent now is being processed.
   * Does nothing while another targeted fault is in progress.
   */
  void hitAny() {
    if (scheduler.nowNanos() < restEndNanos) {
      return;
    }
    List<SimulatedHost> hosts = cluster.hosts();
    SimulatedHost host = hosts.get(random.nextInt(hosts.size()));
    long beginNanos = random.nextLong(2 * host.world().hopNanos() + host.world().syncNanos());
    ahead.clear();
    after(beginNanos, () -> host.holdBack(true));
    after(beginNanos + random.nextLong(2 * LONGEST_TIMEOUTS * electionNanos), () -> release(host));
  }

  private SimulatedHost victim(SimulatedHost host) {
    List<SimulatedHost> hosts = cluster.hosts();
    return switch (random.nextInt(3)) {
      case 0 -> host;
      case 1 -> hosts.stream().filter(SimulatedHost::leads).findFirst().orElse(host);
      default -> hosts.get(random.nextInt(hosts.size()));
    };
  }

  private void hit(SimulatedHost host) {
    ahead.clear();
    if (host.leads() && random.nextBoolean()) {
      Runnable cut = () -> cluster.isolate(host, true, true);
      if (sleeps) {
        // On resuming, it receives the replies to its last messages, but nothing newer.
        host.holdBack(true);
        after(random.nextLong(electionNanos / SHORT_DELAYS_PER_TIMEOUT), cut);
      } else {
        cut.run();
      }
      relieve(host, sleeps, scheduler.nowNanos() + LONGEST_TIMEOUTS * electionNanos);
      sleeps = !sleeps;
      return;
    }
    boolean cut = random.nextBoolean();
    long joinedNanos = 0;
    if (cut) {
      boolean mute = random.nextInt(ONLY_DEAF_ONE_IN) > 0;
      boolean deaf = !mute || random.nextBoolean();
      joinedNanos = between(begin(0), () -> cluster.isolate(host, mute, deaf), cluster::joinAll);
    }
    if (!cut || random.nextBoolean()) {
      between(begin(joinedNanos), () -> host.holdBack(true), () -> release(host));
    }
    if (random.nextInt(POWER_ONE_IN) == 0) {
      after(
          begin(joinedNanos),
          () -> {
            if (host.condition() == NodeCondition.RUNNING) {
              host.powerCycle();
            }
          });
    }
  }

  /**
   * Chooses the delay before a fault begins, which may be zero. After a partition, half of the
   * faults wait until it has healed and the node has sent a few messages.
   */
  private long begin(long joinedNanos) {
    if (joinedNanos > 0 && random.nextBoolean()) {
      return joinedNanos + random.nextLong(electionNanos / SHORT_DELAYS_PER_TIMEOUT);
    }
    return random.nextBoolean() ? 0 : random.nextLong(electionNanos);
  }

  /**
   * Waits until a node other than the isolated one is leader, then heals the partition. If the old
   * leader is also paused, it first resumes while still isolated, and may believe that it still
   * leads.
   */
  private void relieve(SimulatedHost first, boolean asleep, long deadlineNanos) {
    Optional<SimulatedHost> next =
        cluster.hosts().stream().filter(host -> host != first && host.leads()).findFirst();
    if (next.isEmpty() && scheduler.nowNanos() < deadlineNanos) {
      after(electionNanos / SHORT_DELAYS_PER_TIMEOUT, () -> relieve(first, asleep, deadlineNanos));
      return;
    }
    after(
        random.nextLong(electionNanos),
        () -> {
          if (asleep) {
            release(first);
            after(random.nextLong(electionNanos), () -> join(next));
          } else {
            join(next);
          }
        });
  }

  /**
   * Heals the partition and pauses the new leader at the same time, so that the other nodes must
   * decide whose log is correct.
   */
  private void join(Optional<SimulatedHost> next) {
    cluster.joinAll();
    next.ifPresent(leader -> {
      leader.holdBack(true);
      after(
          electionNanos + random.nextLong(LONGEST_TIMEOUTS * electionNanos), () -> release(leader));
    });
  }

  private void release(SimulatedHost host) {
    cluster.goesOn(host);
    host.holdBack(false);
  }

  /**
   * Schedules a fault with a random duration that is biased towards short ones. Returns the delay
   * until it ends.
   */
  private long between(long beginNanos, Runnable begin, Runnable end) {
    long mostNanos = 1 + random.nextLong(LONGEST_TIMEOUTS * electionNanos);
    long endNanos = beginNanos + 1 + random.nextLong(mostNanos);
    after(beginNanos, begin);
    after(endNanos, end);
    return endNanos;
  }

  private void after(long nanos, Runnable task) {
    ahead.add(scheduler.after(nanos, task));
    restEndNanos = Math.max(restEndNanos, scheduler.nowNanos() + nanos + 2 * electionNanos);
  }

  /** Cancels and heals all targeted faults. */
  void end() {
    ahead.forEach(Scheduler.Timer::cancel);
    cluster.joinAll();
    cluster.hosts().forEach(host -> host.holdBack(false));
  }
}
