package dev.faultline.nemeses.plan;

import static dev.faultline.nemeses.fault.NodeSelector.ByState.EVENT;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.FOLLOWER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.LEADER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.OTHER;
import static dev.faultline.nemeses.plan.ProtocolEvent.COMMITTED;
import static dev.faultline.nemeses.plan.SequenceSteps.BRIEFLY;
import static dev.faultline.nemeses.plan.SequenceSteps.UNTIL_EVENT;
import static dev.faultline.nemeses.plan.SequenceSteps.several;

import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.NodeSelector.TargetOf;
import dev.faultline.nemeses.fault.PartitionShape;
import java.util.random.RandomGenerator;

/**
 * Generates the sequences that test durability. Replication repairs a node that has lost data, so
 * they leave no intact copy within reach. Each method adds one sequence, and returns about how many
 * election timeouts it takes.
 */
record CrashSequences(SequenceSteps steps, SequencePlan.Settings settings, RandomGenerator random) {
  /** A fault must last until the next step has selected its nodes among those without a fault. */
  static final double DOWNTIME = 0.2;

  /**
   * Makes a node repair its files, append to them and crash. A faulty repair, such as a torn record
   * that stays in the log, does its harm only at that later crash.
   */
  double crashAfterRepair(Trigger start) {
    if (random.nextInt(3) > 0) {
      return 2 + relyOnDiskOf(steps.add(start, interruptedWrite(), DOWNTIME));
    }
    // A deposed leader must truncate its log, or replace it with a snapshot.
    TargetOf old = steps.add(start, steps.isolate(LEADER), 3);
    return 3.5 + relyOnDiskOf(steps.add(steps.afterEnd(old, 0.3), steps.isolate(old), DOWNTIME));
  }

  /**
   * Leaves a torn record, a header without its body, or a record that is only in the page cache.
   */
  private Fault interruptedWrite() {
    int call = random.nextInt(1, 5);
    return random.nextInt(4) > 0
        ? steps.failpoint(Action.POWER_LOSS, Timing.INSIDE, SiteCall.WRITE, call, FOLLOWER)
        : steps.failpoint(Action.CRASH, Timing.AFTER, SiteCall.WRITE, call, FOLLOWER);
  }

  /**
   * Lets a smallest majority that includes {@code node} commit, and cuts that node's power. It then
   * forms a majority with those that were down. The power loss counts the node's messages, so that
   * it follows the restart however long that takes, and usually precedes the next compaction.
   */
  double relyOnDiskOf(TargetOf node) {
    int minority = settings.minority();
    TargetOf stale =
        steps.add(steps.afterStart(node, 0), steps.crash(several(minority, FOLLOWER)), UNTIL_EVENT);
    TargetOf crashed =
        steps.add(
            steps.afterStart(stale, 2 * DOWNTIME),
            steps.failpoint(
                Action.POWER_LOSS, Timing.AFTER, SiteCall.SEND, steps.oneOf(8, 16, 32), node),
            DOWNTIME);
    TargetOf rest =
        steps.add(
            steps.afterStart(crashed, 0),
            steps.hold(PartitionShape.MAJORITY_MINORITY, several(minority, OTHER)),
            UNTIL_EVENT);
    steps.endAtStartOf(stale, rest);
    steps.endAt(rest, COMMITTED);
    return 4;
  }

  /**
   * Cuts the power of all nodes twice. Replicas write, compact and switch files at about the same
   * time, so a call on one node often finds the others with the same unsynced changes.
   */
  double fullOutage(Trigger start) {
    Fault duringSync =
        steps.failpoint(
            Action.POWER_LOSS, Timing.DURING, SiteCall.FSYNC, 1, steps.oneOf(LEADER, FOLLOWER));
    TargetOf first =
        outage(start, steps.oneOf(steps.powerLoss(LEADER), steps.powerLoss(LEADER), duringSync));
    if (random.nextInt(3) == 0) {
      outage(steps.on(COMMITTED, first), steps.powerLoss(EVENT));
    } else {
      SiteCall call =
          steps.oneOf(SiteCall.RENAME, SiteCall.RENAME, SiteCall.UNLINK, SiteCall.CREATE);
      // A short stall marks the call. Writes that depend on it are acknowledged before the outage.
      TargetOf changed =
          steps.add(
              steps.on(COMMITTED, first),
              steps.failpoint(Action.STALL, Timing.AFTER, call, random.nextInt(1, 3), EVENT),
              BRIEFLY);
      outage(steps.afterEnd(changed, steps.oneOf(steps.moment(), 0.5)), steps.powerLoss(changed));
    }
    return 7;
  }

  /** Follows {@code crash} with a power loss of all other nodes, which may return first. */
  private TargetOf outage(Trigger trigger, Fault crash) {
    TargetOf first = steps.add(trigger, crash, steps.oneOf(DOWNTIME, 2.5));
    return steps.add(
        steps.afterStart(first, 0),
        steps.powerLoss(several(settings.nodes() - 1, OTHER)),
        DOWNTIME);
  }
}
