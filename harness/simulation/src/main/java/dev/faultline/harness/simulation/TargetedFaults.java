package dev.faultline.harness.simulation;

import dev.faultline.checkers.faults.BackgroundFault;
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

  private static final int POWER_LOSS_ONE_IN = 4;
  private static final int DROP_INCOMING_ONLY_ONE_IN = 3;

  /**
   * The election timeout divided by this is a short delay: long enough for a few messages, but not
   * for an election.
   */
  private static final int SHORT_DELAYS_PER_TIMEOUT = 20;

  /** The maximum duration of a fault, in election timeouts. */
  private static final int MAX_FAULT_TIMEOUTS = 4;

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final long electionTimeoutNanos;

  /** How often each coverage point was reached. Never iterated, so its order does not matter. */
  private final Map<String, Integer> hitCounts = new HashMap<>();

  private final MessageRarity messageRarity = new MessageRarity();
  private final List<Scheduler.Timer> timers = new ArrayList<>();

  /** The earliest time at which another targeted fault may be triggered. */
  private long cooldownEndNanos;

  /** Whether the next isolated leader is also paused. This alternates. */
  private boolean pauseNextLeader;

  TargetedFaults(SimulatedCluster cluster, Duration electionTimeout) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.random = cluster.random;
    this.electionTimeoutNanos = electionTimeout.toNanos();
  }

  /**
   * Called when a node receives a message. A rare message type, such as a snapshot chunk, counts as
   * a coverage point.
   */
  void onMessage(SimulatedHost host, Object message) {
    if (host.faultRates().rate(SimulatorFault.TARGETED_FAULTS) > 0
        && messageRarity.recordAndGetRarity(message.getClass()) == MessageRarity.MAX_RARITY) {
      onCoveragePoint(host, message.getClass().getName());
    }
  }

  /**
   * Called when a node reaches a coverage point. The rarer the point, the more likely it triggers
   * faults.
   */
  void onCoveragePoint(SimulatedHost host, String point) {
    double rate = host.faultRates().rate(SimulatorFault.TARGETED_FAULTS);
    if (rate == 0) {
      return;
    }
    int hitCount = hitCounts.merge(point, 1, Integer::sum);
    if (scheduler.nowNanos() >= cooldownEndNanos
        && random.nextDouble() * Math.sqrt(hitCount) < rate) {
      injectFaults(chooseTarget(host));
    }
  }

  /**
   * Pauses a random node, starting at about the time when a request sent now is being processed.
   * Does nothing while another targeted fault is in progress.
   */
  void pauseRandomNode() {
    if (scheduler.nowNanos() < cooldownEndNanos) {
      return;
    }
    List<SimulatedHost> hosts = cluster.hosts();
    SimulatedHost host = hosts.get(random.nextInt(hosts.size()));
    long startDelayNanos =
        random.nextLong(2 * host.faultRates().maxLatencyNanos() + host.faultRates().maxSyncNanos());
    timers.clear();
    scheduleAndExtendCooldown(startDelayNanos, () -> setPaused(host, true));
    scheduleAndExtendCooldown(
        startDelayNanos + random.nextLong(2 * MAX_FAULT_TIMEOUTS * electionTimeoutNanos),
        () -> resume(host));
  }

  private SimulatedHost chooseTarget(SimulatedHost triggeringHost) {
    List<SimulatedHost> hosts = cluster.hosts();
    return switch (random.nextInt(3)) {
      case 0 -> triggeringHost;
      case 1 ->
          hosts.stream().filter(SimulatedHost::claimsLeadership).findFirst().orElse(triggeringHost);
      default -> hosts.get(random.nextInt(hosts.size()));
    };
  }

  private void injectFaults(SimulatedHost host) {
    timers.clear();
    if (host.claimsLeadership() && random.nextBoolean()) {
      Runnable partition = () -> cluster.isolate(host, true, true);
      if (pauseNextLeader) {
        // On resuming, it receives the replies to its last messages, but nothing newer.
        setPaused(host, true);
        scheduleAndExtendCooldown(
            random.nextLong(electionTimeoutNanos / SHORT_DELAYS_PER_TIMEOUT), partition);
      } else {
        partition.run();
      }
      healAfterNewLeader(
          host, pauseNextLeader, scheduler.nowNanos() + MAX_FAULT_TIMEOUTS * electionTimeoutNanos);
      pauseNextLeader = !pauseNextLeader;
      return;
    }
    boolean partition = random.nextBoolean();
    long healDelayNanos = 0;
    if (partition) {
      boolean dropsOutgoing = random.nextInt(DROP_INCOMING_ONLY_ONE_IN) > 0;
      boolean dropsIncoming = !dropsOutgoing || random.nextBoolean();
      healDelayNanos =
          scheduleFault(
              chooseStartDelay(0),
              () -> cluster.isolate(host, dropsOutgoing, dropsIncoming),
              cluster::endIsolation);
    }
    if (!partition || random.nextBoolean()) {
      scheduleFault(
          chooseStartDelay(healDelayNanos), () -> setPaused(host, true), () -> resume(host));
    }
    if (random.nextInt(POWER_LOSS_ONE_IN) == 0) {
      scheduleAndExtendCooldown(
          chooseStartDelay(healDelayNanos),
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
  private long chooseStartDelay(long healDelayNanos) {
    if (healDelayNanos > 0 && random.nextBoolean()) {
      return healDelayNanos + random.nextLong(electionTimeoutNanos / SHORT_DELAYS_PER_TIMEOUT);
    }
    return random.nextBoolean() ? 0 : random.nextLong(electionTimeoutNanos);
  }

  /**
   * Waits until a node other than the isolated one is leader, then heals the partition. If the old
   * leader is also paused, it first resumes while still isolated, and may believe that it still
   * leads.
   */
  private void healAfterNewLeader(SimulatedHost oldLeader, boolean isPaused, long deadlineNanos) {
    Optional<SimulatedHost> newLeader =
        cluster.hosts().stream()
            .filter(host -> host != oldLeader && host.claimsLeadership())
            .findFirst();
    if (newLeader.isEmpty() && scheduler.nowNanos() < deadlineNanos) {
      scheduleAndExtendCooldown(
          electionTimeoutNanos / SHORT_DELAYS_PER_TIMEOUT,
          () -> healAfterNewLeader(oldLeader, isPaused, deadlineNanos));
      return;
    }
    scheduleAndExtendCooldown(
        random.nextLong(electionTimeoutNanos),
        () -> {
          if (isPaused) {
            resume(oldLeader);
            scheduleAndExtendCooldown(
                random.nextLong(electionTimeoutNanos), () -> healAndPauseLeader(newLeader));
          } else {
            healAndPauseLeader(newLeader);
          }
        });
  }

  /**
   * Heals the partition and pauses the new leader at the same time, so that the other nodes must
   * decide whose log is correct.
   */
  private void healAndPauseLeader(Optional<SimulatedHost> newLeader) {
    cluster.endIsolation();
    newLeader.ifPresent(leader -> {
      setPaused(leader, true);
      scheduleAndExtendCooldown(
          electionTimeoutNanos + random.nextLong(MAX_FAULT_TIMEOUTS * electionTimeoutNanos),
          () -> resume(leader));
    });
  }

  private void setPaused(SimulatedHost host, boolean isPaused) {
    if (host.isSuspended() != isPaused) {
      cluster.record(BackgroundFault.PAUSE, host, /* isEnd= */ !isPaused);
    }
    host.setSuspended(isPaused);
  }

  private void resume(SimulatedHost host) {
    cluster.beforeResume(host);
    setPaused(host, false);
  }

  /**
   * Schedules a fault with a random duration that is biased towards short ones. Returns the delay
   * until it ends.
   */
  private long scheduleFault(long startDelayNanos, Runnable begin, Runnable end) {
    long maxNanos = 1 + random.nextLong(MAX_FAULT_TIMEOUTS * electionTimeoutNanos);
    long endNanos = startDelayNanos + 1 + random.nextLong(maxNanos);
    scheduleAndExtendCooldown(startDelayNanos, begin);
    scheduleAndExtendCooldown(endNanos, end);
    return endNanos;
  }

  private void scheduleAndExtendCooldown(long delayNanos, Runnable task) {
    timers.add(scheduler.after(delayNanos, task));
    cooldownEndNanos =
        Math.max(cooldownEndNanos, scheduler.nowNanos() + delayNanos + 2 * electionTimeoutNanos);
  }

  /** Cancels and heals all targeted faults. */
  void stop() {
    timers.forEach(Scheduler.Timer::cancel);
    cluster.endIsolation();
    cluster.hosts().forEach(host -> setPaused(host, false));
  }
}
