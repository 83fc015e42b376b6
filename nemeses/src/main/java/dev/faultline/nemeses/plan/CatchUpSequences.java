package dev.faultline.nemeses.plan;

import static dev.faultline.nemeses.fault.NodeSelector.ByState.FOLLOWER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.LEADER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.OTHER;
import static dev.faultline.nemeses.plan.SequenceSteps.BRIEFLY;
import static dev.faultline.nemeses.plan.SequenceSteps.several;

import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.NodeSelector;
import dev.faultline.nemeses.fault.NodeSelector.TargetOf;
import dev.faultline.nemeses.fault.PartitionShape;
import java.util.random.RandomGenerator;

/**
 * Generates the sequences that disturb a node while it catches up. Each method adds one, and
 * returns about how many election timeouts it takes.
 */
record CatchUpSequences(
    SequenceSteps steps, SequencePlan.Settings settings, RandomGenerator random) {

  // Globs for the usual names of functions. They omit the first letter, whose case varies.
  private static final String APPLYING = "*pply*";
  private static final String COMMITTING = "*ommit*";
  private static final String SNAPSHOTTING = "*napshot*";
  private static final String ANY_FUNCTION = "*";

  /** A former leader must also truncate its log, so it is the usual target. */
  double recovery(Trigger start) {
    TargetOf node =
        steps.add(
            start,
            steps.oneOf(
                steps.isolate(LEADER),
                steps.isolate(LEADER),
                steps.crash(LEADER),
                steps.crash(FOLLOWER)),
            3);
    return 3
        + interruptCatchUp(
            node,
            steps.oneOf(
                SiteCall.FSYNC,
                SiteCall.FSYNC,
                SiteCall.WRITE,
                SiteCall.RESIZE,
                SiteCall.RENAME,
                SiteCall.UNLINK));
  }

  double snapshot(Trigger start) {
    if (random.nextInt(4) == 0) {
      return overtakeSlowThread(start);
    }
    double lag = settings.lagInTimeouts();
    if (random.nextInt(5) == 0) {
      // The leader's snapshot overtakes one that the node is still writing.
      TargetOf writer =
          steps.add(
              start,
              steps.failpoint(Action.STALL, Timing.BEFORE, SiteCall.RENAME, 1, FOLLOWER),
              lag + 1);
      lag(steps.afterStart(writer, 0), steps.isolate(writer), lag);
      steps.add(steps.afterEnd(writer, 0.2), steps.crash(writer), BRIEFLY);
      return lag + 3;
    }
    TargetOf node;
    if (random.nextBoolean()) {
      node = lag(start, steps.oneOf(steps.crash(FOLLOWER), steps.isolate(FOLLOWER)), lag);
    } else {
      // The snapshot must replace entries that were never committed.
      TargetOf old = steps.add(start, steps.isolate(LEADER), 3);
      node =
          lag(steps.afterStart(old, 1), steps.oneOf(steps.crash(old), steps.isolate(old)), lag + 2);
      steps.endAtStartOf(old, node);
    }
    if (random.nextInt(4) == 0) {
      return lag + 1 + takeOver(steps.afterEnd(node, 1.5), node);
    }
    return lag
        + interruptCatchUp(
            node,
            steps.oneOf(
                SiteCall.RENAME,
                SiteCall.RENAME,
                SiteCall.CREATE,
                SiteCall.FSYNC,
                SiteCall.UNLINK));
  }

  /** Adds a fault that lasts until its node needs a snapshot, if it is known when that is. */
  TargetOf lag(Trigger trigger, Fault fault, double maxTimeouts) {
    TargetOf node = steps.add(trigger, fault, maxTimeouts);
    settings.snapshotLag().ifPresent(writes -> steps.endAt(node, writes));
    return node;
  }

  /**
   * Injects a second fault at one of the first calls of {@code node} after its fault. A change of
   * leader repairs a stuck follower, so only some variants have one.
   */
  private double interruptCatchUp(TargetOf node, SiteCall call) {
    Trigger healed = steps.afterEnd(node, 0);
    int number = steps.oneOf(1, 1, 1, 2, 2, 2, 3, 4);
    Timing timing = steps.oneOf(Timing.BEFORE, Timing.AFTER);
    switch (random.nextInt(6)) {
      case 0, 1 ->
          steps.add(
              healed,
              steps.failpoint(
                  steps.oneOf(Action.CRASH, Action.POWER_LOSS), timing, call, number, node),
              steps.oneOf(BRIEFLY, 1.0));
      case 2 -> // The leader waits for a reply that was lost.
          steps.add(
              healed,
              steps.failpoint(
                  steps.oneOf(Action.ERROR, Action.CRASH),
                  Timing.BEFORE,
                  SiteCall.SEND,
                  number,
                  node),
              BRIEFLY);
      case 3, 4 -> {
        // Retransmissions, or a new term, arrive while the node is still writing.
        TargetOf busy =
            steps.add(
                healed,
                steps.failpoint(Action.STALL, timing, call, number, node),
                random.nextDouble(0.5, 3));
        if (random.nextBoolean()) {
          steps.add(steps.afterStart(busy, 0), steps.depose(LEADER), 3);
        }
        return 3.5;
      }
      default -> {
        // The node must vote or lead with the state that it has just received.
        TargetOf old = steps.add(steps.afterEnd(node, steps.moment()), steps.depose(LEADER), 3);
        if (random.nextBoolean()) {
          steps.add(steps.afterStart(old, 0.2), steps.crash(node), BRIEFLY);
        }
        return 3.5;
      }
    }
    return 2;
  }

  /** The snapshot arrives while a thread is still working on the state that it replaces. */
  private double overtakeSlowThread(Trigger start) {
    double lag = settings.lagInTimeouts();
    TargetOf node = steps.add(start, steps.isolate(FOLLOWER), BRIEFLY);
    String functions =
        steps.oneOf(APPLYING, APPLYING, APPLYING, COMMITTING, SNAPSHOTTING, ANY_FUNCTION);
    stallThread(steps.afterEnd(node, 0), node, functions, lag + 3);
    // Work queues up for the thread first. The partition leaves the leader time to compact its log.
    TargetOf cutOff = steps.add(steps.afterEnd(node, 0.5), steps.isolate(node), lag / 2 + 1);
    lag(steps.afterStart(cutOff, 0), steps.isolate(node), lag);
    // Commits must now wait for the node, or else a second snapshot would repair it.
    Fault others =
        steps.hold(PartitionShape.MAJORITY_MINORITY, several(settings.minority(), FOLLOWER));
    steps.add(steps.afterStart(cutOff, lag / 2 + 0.4), others, lag / 2 + 2.5);
    return lag + 5;
  }

  private void stallThread(Trigger trigger, TargetOf node, String functions, double timeouts) {
    int number = 1 + random.nextInt(functions.equals(ANY_FUNCTION) ? 100 : 6);
    steps.add(trigger, steps.stallAtLock(functions, number, node), timeouts);
  }

  /**
   * Makes the cluster depend on the state that {@code node} has received. The leader first commits
   * with a bare majority that includes the node, and is then isolated. Of three nodes, only this
   * one can succeed it.
   */
  double takeOver(Trigger start, TargetOf node) {
    Trigger ready = start;
    boolean restarts = random.nextInt(3) == 0; // This tests the disk, but repairs the memory.
    if (restarts) {
      ready = steps.afterEnd(steps.add(start, steps.crash(node), BRIEFLY), 1);
    }
    NodeSelector[] order = several(settings.nodes(), OTHER);
    order[0] = node;
    order[1] = LEADER;
    TargetOf bridge = steps.add(ready, steps.hold(PartitionShape.BRIDGE, order), 2);
    if (random.nextInt(4) == 0) { // It is elected before it has applied the committed entries.
      stallThread(steps.afterStart(bridge, 0), node, APPLYING, 4);
    }
    steps.endAtStartOf(bridge, steps.add(steps.afterStart(bridge, 0.4), steps.isolate(LEADER), 4));
    return restarts ? 5.5 : 4.5;
  }
}
