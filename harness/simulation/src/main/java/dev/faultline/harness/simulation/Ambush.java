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
 * Hits a node with several faults together, when it has just reached a rare moment: it stands
 * still, is cut off or loses its power, often just as an earlier fault has ended. Faults of a plan
 * seldom meet at one node, while many bugs need just that, such as a leader that is paused and
 * comes back before it can hear of the next one.
 *
 * <p>As often the leader is hit, or any node: one comes back, and the next is gone.
 */
final class Ambush {

  private static final int POWER_ONE_IN = 4;
  private static final int ONLY_DEAF_ONE_IN = 3;

  /** A moment is long enough for a few messages, and for no election. */
  private static final int MOMENTS_IN_TIMEOUT = 20;

  /** How many election timeouts a fault stays at most. */
  private static final int LONGEST_TIMEOUTS = 4;

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final long electionNanos;

  /** How often each moment was reached, of which only single ones are asked for. */
  private final Map<String, Integer> known = new HashMap<>();

  private final Rarity messages = new Rarity();
  private final List<Scheduler.Timer> ahead = new ArrayList<>();
  private long restEndNanos;

  /** Whether the next leader that is cut off stands still meanwhile: every second one does. */
  private boolean sleeps;

  Ambush(SimulatedCluster cluster, Duration electionTimeout) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
    this.electionNanos = electionTimeout.toNanos();
  }

  /** Takes that a node has heard something; what is rare, such as a part of a snapshot, counts. */
  void heard(SimulatedHost host, Object message) {
    if (host.world().share(WorldFault.AMBUSH) > 0
        && messages.of(message.getClass()) == Rarity.MOST) {
      reached(host, message.getClass().getName());
    }
  }

  /** Takes that a node has reached a moment; the rarer that is, the likelier it is hit. */
  void reached(SimulatedHost host, String moment) {
    double share = host.world().share(WorldFault.AMBUSH);
    if (share == 0) {
      return;
    }
    int times = known.merge(moment, 1, Integer::sum);
    if (scheduler.nowNanos() >= restEndNanos && random.nextDouble() * Math.sqrt(times) < share) {
      hit(victim(host));
    }
  }

  /**
   * Lets any node stand still, from a moment when a request that is sent now is being worked on.
   * Nothing happens while another fault of these is under way.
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
        host.holdBack(true); // It will find the last answers to what it said, and nothing newer.
        after(random.nextLong(electionNanos / MOMENTS_IN_TIMEOUT), cut);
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
              host.flicker();
            }
          });
    }
  }

  /**
   * Draws when a fault begins: at once or later. Half of those that follow a cut wait until the
   * node is heard again, and let it say a few words.
   */
  private long begin(long joinedNanos) {
    if (joinedNanos > 0 && random.nextBoolean()) {
      return joinedNanos + random.nextLong(electionNanos / MOMENTS_IN_TIMEOUT);
    }
    return random.nextBoolean() ? 0 : random.nextLong(electionNanos);
  }

  /**
   * Waits until another node leads than the one that is cut off. If that one stands still as well,
   * it goes on first, alone, and may take itself for the leader.
   */
  private void relieve(SimulatedHost first, boolean asleep, long deadlineNanos) {
    Optional<SimulatedHost> next =
        cluster.hosts().stream().filter(host -> host != first && host.leads()).findFirst();
    if (next.isEmpty() && scheduler.nowNanos() < deadlineNanos) {
      after(electionNanos / MOMENTS_IN_TIMEOUT, () -> relieve(first, asleep, deadlineNanos));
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
   * Lets the next leader stand still just as the first comes back: the others have to tell whose
   * log is the right one.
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

  /** Lets a fault last, the shorter the likelier; returns when it ends. */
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

  /** Ends what is under way. */
  void end() {
    ahead.forEach(Scheduler.Timer::cancel);
    cluster.joinAll();
    cluster.hosts().forEach(host -> host.holdBack(false));
  }
}
