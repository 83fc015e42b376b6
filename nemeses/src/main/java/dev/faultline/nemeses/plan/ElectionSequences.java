package dev.faultline.nemeses.plan;

import static dev.faultline.nemeses.fault.NodeSelector.ByState.EVENT;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.FOLLOWER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.LEADER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.OTHER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.PEER;
import static dev.faultline.nemeses.plan.ProtocolEvent.CAMPAIGNING;
import static dev.faultline.nemeses.plan.ProtocolEvent.COMMITTED;
import static dev.faultline.nemeses.plan.ProtocolEvent.ELECTED;
import static dev.faultline.nemeses.plan.ProtocolEvent.VOTED;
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
 * Generates the sequences that test elections and commitment. Each method adds one, and returns
 * about how many election timeouts it takes. Sections refer to the extended Raft paper.
 */
record ElectionSequences(
    SequenceSteps steps, SequencePlan.Settings settings, RandomGenerator random) {

  /**
   * Reconnects each deposed leader at the moment when its successor is deposed. Half of the time,
   * the first two successors are timed as in figure 8: one replicates nothing, and the next is
   * stopped at its first commit.
   */
  double leaderChurn(Trigger start) {
    boolean isFigure8 = random.nextBoolean();
    int successors = random.nextInt(2, 5);
    TargetOf deposed = steps.add(start, steps.depose(LEADER), UNTIL_EVENT);
    for (int i = 0; i < successors; i++) {
      TargetOf next =
          isFigure8 && i < 2
              ? steps.add(
                  steps.on(i == 0 ? ELECTED : COMMITTED, deposed),
                  steps.isolate(EVENT),
                  UNTIL_EVENT)
              : steps.add(steps.earlyInNextTerm(deposed), steps.depose(EVENT), UNTIL_EVENT);
      steps.endAtStartOf(deposed, next);
      deposed = next;
    }
    steps.endAt(deposed, COMMITTED);
    return 2.0 * (successors + 1);
  }

  /**
   * Deposes a leader whose followers do not know of its last commit, and delays the first commit of
   * its successor, which must not serve reads until then (section 8).
   */
  double slowTakeover(Trigger start) {
    TargetOf lagging = steps.add(start, steps.isolate(FOLLOWER), 0.5);
    TargetOf old = steps.add(steps.on(COMMITTED, lagging), steps.depose(EVENT), 4);
    if (random.nextBoolean()) {
      steps.add(
          steps.on(ELECTED, old),
          steps.hold(PartitionShape.DEAF, EVENT),
          random.nextDouble(0.5, 2));
    } else {
      // Heartbeats may still confirm the leadership while a sync is pending.
      Fault slowSync =
          steps.failpoint(
              Action.STALL, Timing.BEFORE, SiteCall.FSYNC, 1, steps.oneOf(OTHER, OTHER, EVENT));
      steps.add(steps.on(ELECTED, old), slowSync, random.nextDouble(0.5, 2));
    }
    return 4.5;
  }

  /**
   * Restarts the voters before they hear from the winner. The old leader has missed the election
   * and returns first, so it asks them for a second vote in the same term (section 5.2).
   */
  double voterCrash(Trigger start) {
    TargetOf old = steps.add(start, steps.crash(LEADER), UNTIL_EVENT);
    if (random.nextInt(3) == 0) {
      TargetOf voter =
          steps.add(
              steps.on(steps.oneOf(VOTED, VOTED, CAMPAIGNING), old), steps.crash(EVENT), BRIEFLY);
      steps.endAtStartOf(old, voter);
      steps.add(steps.on(ELECTED, voter), steps.isolate(EVENT), 3);
    } else {
      TargetOf winner = steps.add(steps.on(ELECTED, old), steps.isolate(EVENT), 3);
      TargetOf voters =
          steps.add(
              steps.afterStart(winner, 0),
              steps.crash(several(voterCount(), OTHER)),
              steps.oneOf(BRIEFLY, 0.7, 0.7));
      steps.endAtStartOf(old, voters);
    }
    return 5;
  }

  /**
   * Returns how many voters to restart: all, unless they are half of the nodes, which no kill is.
   */
  private int voterCount() {
    int voters = settings.nodes() - 2;
    return 2 * voters == settings.nodes() ? voters - 1 : voters;
  }

  /**
   * Holds the requests of the first candidate until a second one campaigns, gets a vote or wins.
   */
  double splitVote(Trigger start) {
    TargetOf old = steps.add(start, steps.crash(LEADER), BRIEFLY);
    TargetOf first = steps.add(steps.on(CAMPAIGNING, old), steps.isolate(EVENT), UNTIL_EVENT);
    steps.endAt(first, steps.oneOf(CAMPAIGNING, VOTED, ELECTED));
    if (random.nextBoolean()) {
      steps.add(steps.on(VOTED, first), steps.crash(EVENT), BRIEFLY);
    }
    // The loser would step down at the winner's first heartbeat.
    steps.add(steps.on(ELECTED, first), steps.isolate(EVENT), steps.oneOf(0.5, 2.0));
    return 4.5;
  }

  double lateReply(Trigger start) {
    return switch (random.nextInt(settings.minority() > 1 ? 4 : 2)) {
      case 0 -> lateVote(start);
      case 1 -> lateReplyToDeposedLeader(start);
      default -> lateReplyToReelectedLeader(start);
    };
  }

  /** A candidate gets its votes when it campaigns for a later term, which another node may win. */
  private double lateVote(Trigger start) {
    TargetOf old = steps.add(start, steps.crash(LEADER), BRIEFLY);
    double delay = random.nextDouble(1.5, 3);
    TargetOf candidate =
        steps.add(steps.on(VOTED, old), steps.hold(PartitionShape.DEAF, PEER), delay);
    steps.add(steps.afterStart(candidate, 0.2), steps.hold(PartitionShape.MUTE, candidate), delay);
    return 2 + delay;
  }

  /** Old acknowledgements seem to confirm a leader whose successor has already taken writes. */
  private double lateReplyToDeposedLeader(Trigger start) {
    double delay = random.nextDouble(2.5, 4.5);
    TargetOf old = steps.add(start, steps.hold(PartitionShape.DEAF, LEADER), delay);
    steps.add(steps.afterStart(old, 0.3), steps.hold(PartitionShape.MUTE, old), delay);
    return 0.5 + delay;
  }

  /**
   * One follower acknowledges entries that the leader must later discard. The leader's successors
   * are restarted until it leads again, and only then does it get the acknowledgements.
   */
  private double lateReplyToReelectedLeader(Trigger start) {
    TargetOf follower = steps.add(start, steps.hold(PartitionShape.MUTE, FOLLOWER), UNTIL_EVENT);
    TargetOf old =
        steps.add(
            steps.afterStart(follower, 0),
            steps.hold(PartitionShape.MAJORITY_MINORITY, LEADER, follower),
            UNTIL_EVENT);
    steps.endAt(old, ELECTED);
    steps.endAt(follower, new EndCondition.Observed(ELECTED, old.step()));
    TargetOf successor = steps.add(steps.afterEnd(old, 0.5), steps.crash(LEADER), 1);
    steps.add(steps.afterEnd(successor, 1.5), steps.crash(LEADER), 1);
    return UNTIL_EVENT;
  }

  /**
   * Lets a smallest majority commit, and crashes one of its nodes. That node then forms a majority
   * with those that were down, so a write is lost unless it was durable there.
   */
  double minimalQuorum(Trigger start) {
    TargetOf stale = steps.add(start, steps.crash(several(settings.minority(), FOLLOWER)), 3);
    TargetOf shared =
        random.nextBoolean()
            ? steps.add(
                steps.afterStart(stale, 0.5),
                steps.failpoint(
                    Action.POWER_LOSS,
                    Timing.DURING,
                    SiteCall.FSYNC,
                    1,
                    steps.oneOf(LEADER, FOLLOWER)),
                BRIEFLY)
            : steps.add(
                steps.on(COMMITTED, stale), steps.crash(steps.oneOf(EVENT, OTHER)), BRIEFLY);
    TargetOf rest =
        steps.add(
            steps.afterStart(shared, 0),
            steps.hold(PartitionShape.MAJORITY_MINORITY, several(settings.minority(), OTHER)),
            UNTIL_EVENT);
    steps.endAtStartOf(stale, rest);
    steps.endAt(rest, COMMITTED);
    return 4;
  }
}
