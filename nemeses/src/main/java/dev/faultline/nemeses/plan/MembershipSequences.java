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
import dev.faultline.nemeses.MemberRequest;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.fault.NodeSelector;
import dev.faultline.nemeses.fault.NodeSelector.TargetOf;
import dev.faultline.nemeses.fault.PartitionShape;
import java.util.random.RandomGenerator;

/**
 * Generates the sequence that replaces a member. It disturbs both the removal and the return, and
 * then makes the cluster depend on a node that may have the wrong configuration.
 *
 * <p>The faults of the removal end well before the node's disk is erased. Otherwise an empty node
 * that keeps its identity could elect one that has missed the removal, even in a correct system.
 */
record MembershipSequences(
    SequenceSteps steps,
    SequencePlan.Settings settings,
    CatchUpSequences catchUp,
    RandomGenerator random) {

  /** The step that removes a node, and the election timeouts until that node returns. */
  private record Removal(TargetOf node, double timeouts) {}

  /** Adds the sequence, and returns about how many election timeouts it takes. */
  double replaceMember(Trigger start) {
    Removal removal =
        switch (random.nextInt(settings.minority() > 1 ? 11 : 8)) {
          case 0, 1, 2 -> uncommittedRemoval(start);
          case 3 -> removalByNewLeader(start);
          case 4, 5 -> smallerCluster(start);
          case 6, 7 -> remove(start, FOLLOWER, 2);
          default -> missedRemoval(start);
        };
    return removal.timeouts()
        + switch (random.nextInt(6)) {
          case 0 -> uncommittedAddition(removal.node());
          case 1 -> interruptedJoin(removal.node());
          case 2, 3 -> lateJoin(removal.node());
          default -> missedAddition(removal.node());
        };
  }

  private Removal remove(Trigger trigger, NodeSelector node, double timeouts) {
    return new Removal(steps.add(trigger, steps.remove(node), timeouts), timeouts);
  }

  /**
   * Only the leader has the new configuration, while the others hold an election in the old one.
   */
  private Removal uncommittedRemoval(Trigger start) {
    Removal removal = remove(start, FOLLOWER, 6);
    isolateLeaderDuring(steps.atRequest(MemberRequest.REMOVE, removal.node()));
    return removal;
  }

  /**
   * The request may be forwarded, or wait for other entries, so the change need not be in the
   * leader's next sync.
   */
  private TargetOf isolateLeaderDuring(Trigger request) {
    if (random.nextInt(4) == 0) {
      return steps.add(request, steps.isolate(LEADER), 3.5);
    }
    TargetOf leader = atCall(request, Timing.BEFORE, SiteCall.FSYNC, LEADER);
    return steps.add(steps.afterStart(leader, 0), steps.isolate(leader), 3.5);
  }

  /** Adds a brief stall at one of a node's next calls, so that another fault can start there. */
  private TargetOf atCall(Trigger trigger, Timing timing, SiteCall call, NodeSelector node) {
    return steps.add(
        trigger,
        steps.failpoint(Action.STALL, timing, call, steps.oneOf(1, 2, 2, 3), node),
        BRIEFLY);
  }

  /** A new leader gets the change before it has committed an entry of its term. */
  private Removal removalByNewLeader(Trigger start) {
    TargetOf old = steps.add(start, steps.crash(LEADER), BRIEFLY);
    TargetOf next = steps.add(steps.on(ELECTED, old), steps.isolate(EVENT), steps.oneOf(0.7, 2.5));
    return new Removal(remove(steps.afterStart(next, 0), OTHER, 5).node(), 7);
  }

  /**
   * The remaining members are split in half or restarted. The removed node still runs, and must not
   * count towards a majority.
   */
  private Removal smallerCluster(Trigger start) {
    NodeSelector node = steps.oneOf(LEADER, FOLLOWER);
    Removal removal = remove(start, node, node == LEADER ? 8 : 6);
    Trigger removed = steps.afterStart(removal.node(), steps.moment());
    if (random.nextInt(3) == 0) {
      steps.add(removed, steps.crash(several(settings.nodes() - 1, OTHER)), BRIEFLY);
    } else {
      NodeSelector[] half = several(settings.minority(), FOLLOWER);
      half[0] = steps.oneOf(LEADER, FOLLOWER);
      steps.add(removed, steps.hold(PartitionShape.MAJORITY_MINORITY, half), 3.5);
    }
    return removal;
  }

  /** A node learns of the removal from the log or a snapshot. This needs five nodes. */
  private Removal missedRemoval(Trigger start) {
    TargetOf stale = steps.add(start, steps.crash(FOLLOWER), 2);
    Removal removal = remove(steps.afterStart(stale, 0), FOLLOWER, 12);
    TargetOf lagging = catchUp.lag(steps.afterStart(removal.node(), 0), steps.isolate(stale), 3);
    catchUp.takeOver(steps.afterEnd(lagging, 2), stale);
    return removal;
  }

  private double uncommittedAddition(TargetOf joining) {
    TargetOf leader = isolateLeaderDuring(additionOf(joining));
    if (random.nextBoolean()) {
      steps.add(steps.afterStart(leader, 1), steps.crash(leader), BRIEFLY);
    }
    return 7;
  }

  /** The new member or the leader fails while the member receives its first data. */
  private double interruptedJoin(TargetOf joining) {
    Trigger added = steps.atRequest(MemberRequest.ADD, joining);
    if (random.nextBoolean()) {
      TargetOf replying = atCall(added, Timing.AFTER, SiteCall.SEND, joining);
      steps.add(steps.afterStart(replying, 0), steps.depose(LEADER), 3);
      return 7;
    }
    TargetOf crashed = steps.add(steps.afterEnd(joining, 0), steps.crash(joining), BRIEFLY);
    return 3.5 + catchUp.takeOver(steps.afterEnd(crashed, 1.5), joining);
  }

  /** The new member is unreachable until the entry that added it has been compacted. */
  private double lateJoin(TargetOf joining) {
    return lagAndTakeOver(steps.atRequest(MemberRequest.PROMOTE, joining), joining);
  }

  /** A follower is cut off just before the entry that adds the member. */
  private double missedAddition(TargetOf joining) {
    TargetOf follower = atCall(additionOf(joining), Timing.BEFORE, SiteCall.SEND, FOLLOWER);
    return lagAndTakeOver(steps.afterStart(follower, 0), follower);
  }

  private double lagAndTakeOver(Trigger start, TargetOf node) {
    TargetOf cutOff = steps.add(start, steps.isolate(node), 2.5);
    double lag = settings.snapshotLag().isPresent() ? settings.lagInTimeouts() : 1;
    TargetOf lagging = catchUp.lag(steps.afterStart(cutOff, 0.5), steps.isolate(node), lag);
    return 4 + lag / 2 + catchUp.takeOver(steps.afterEnd(lagging, 3), node);
  }

  /** Which request changes the voters depends on the system. */
  private Trigger additionOf(TargetOf joining) {
    return steps.atRequest(
        steps.oneOf(MemberRequest.ADD, MemberRequest.PROMOTE, MemberRequest.PROMOTE), joining);
  }
}
