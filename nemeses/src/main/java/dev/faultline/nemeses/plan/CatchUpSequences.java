package dev.faultline.nemeses.plan;

import static dev.faultline.nemeses.fault.NodeSelector.ByState.EVENT;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.FOLLOWER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.LEADER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.OTHER;
import static dev.faultline.nemeses.plan.ProtocolEvent.ELECTED;
import static dev.faultline.nemeses.plan.SequenceSteps.BRIEFLY;
import static dev.faultline.nemeses.plan.SequenceSteps.several;

import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.NodeSelector.TargetOf;
import java.util.random.RandomGenerator;

/**
 * Generates the sequences that disturb a node while it catches up or joins. Each method adds one,
 * and returns about how many election timeouts it takes.
 */
record CatchUpSequences(
    SequenceSteps steps, SequencePlan.Settings settings, RandomGenerator random) {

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
  private TargetOf lag(Trigger trigger, Fault fault, double maxTimeouts) {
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

  double membership(Trigger start) {
    switch (random.nextInt(settings.minority() > 1 ? 6 : 4)) {
      case 0 -> {
        // The leader appends a change that it cannot commit, and must roll it back.
        TargetOf old = steps.add(start, steps.isolate(LEADER), 3);
        steps.add(steps.afterStart(old, 0), steps.remove(OTHER), 6);
      }
      case 1 -> {
        // A new leader gets a change before it has committed an entry of its term.
        TargetOf old = steps.add(start, steps.crash(LEADER), BRIEFLY);
        TargetOf next =
            steps.add(steps.on(ELECTED, old), steps.isolate(EVENT), steps.oneOf(0.7, 2.5));
        steps.add(steps.afterStart(next, 0), steps.remove(OTHER), 5);
      }
      case 2 -> {
        // The removed node still runs, and must not count towards a majority.
        TargetOf removed = steps.add(start, steps.remove(steps.oneOf(LEADER, FOLLOWER)), 6);
        steps.add(
            steps.afterStart(removed, steps.moment()),
            steps.oneOf(
                steps.depose(LEADER),
                steps.isolate(FOLLOWER),
                steps.crash(several(settings.nodes() - 1, OTHER))),
            steps.oneOf(BRIEFLY, 3.0));
      }
      case 3 -> {
        // The leader fails while the new member, whose disk is empty, catches up.
        TargetOf removed = steps.add(start, steps.remove(steps.oneOf(LEADER, FOLLOWER)), 3);
        steps.add(
            steps.oneOf(steps.afterStart(removed, 3 - steps.moment()), steps.afterEnd(removed, 0)),
            steps.oneOf(steps.depose(LEADER), steps.crash(removed)),
            3);
      }
      default -> {
        // A node misses the change, learns of it from the log or a snapshot, and then must use it.
        TargetOf stale = steps.add(start, steps.crash(FOLLOWER), 2);
        TargetOf removed = steps.add(steps.afterStart(stale, 0), steps.remove(FOLLOWER), 7);
        TargetOf lagging = lag(steps.afterStart(removed, 0), steps.isolate(stale), 3);
        steps.add(steps.afterEnd(lagging, 2), steps.depose(LEADER), 3);
      }
    }
    return 8;
  }
}
