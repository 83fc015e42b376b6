package dev.faultline.nemeses.plan;

import static dev.faultline.nemeses.fault.NodeSelector.ByState.EVENT;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.FOLLOWER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.LEADER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.OTHER;
import static dev.faultline.nemeses.plan.SequenceSteps.several;

import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.NodeSelector;
import dev.faultline.nemeses.fault.NodeSelector.TargetOf;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates the sequences that may leave a leader unable to commit. They avoid elections, which
 * would reset its state. Each method adds one, and returns about how many election timeouts it
 * takes.
 */
record LivenessSequences(
    SequenceSteps steps, SequencePlan.Settings settings, RandomGenerator random) {
  private static final int SWAPS = 12;

  /** A fault must last this many election timeouts for a lack of progress to pause the plan. */
  private static final double STALL_TIMEOUTS = 2.5;

  /** Leaders abandon a transfer after one or two election timeouts. */
  private static final double OPERATION_TIMEOUTS = 2;

  /**
   * Takes two followers away in turn, so that the leader always needs the one that has just
   * returned. Each return is from another position relative to the leader's snapshot. If the
   * follower cannot catch up, nothing is committed, so no later snapshot frees it.
   */
  double quorumSwap(Trigger start) {
    double length = 0.6 * SWAPS;
    TargetOf returning = steps.add(start, cutOff(FOLLOWER), 1);
    if (settings.minority() > 1) {
      steps.add(
          steps.afterStart(returning, 0),
          steps.crash(several(settings.minority() - 1, FOLLOWER)),
          length);
    }
    TargetOf away = missWrites(steps.afterStart(returning, 0.3), FOLLOWER);
    steps.endAtStartOf(returning, away);
    for (int i = 1; i < SWAPS; i++) {
      TargetOf next = missWrites(steps.afterEnd(away, 0), returning);
      returning = away;
      away = next;
    }
    return length;
  }

  private TargetOf missWrites(Trigger trigger, NodeSelector node) {
    TargetOf step =
        steps.add(trigger, steps.oneOf(cutOff(node), steps.crash(node)), STALL_TIMEOUTS);
    steps.endAt(step, new EndCondition.Writes(random.nextInt(4, 20)));
    return step;
  }

  /**
   * Makes maintenance fail halfway. The variants aim at leadership transfers, during which a leader
   * refuses writes (Ongaro's dissertation, section 3.10). The random numbers drawn do not depend on
   * {@code operations}.
   */
  double failedMaintenance(Trigger start, List<CustomFault> operations) {
    double untilStall = OPERATION_TIMEOUTS + STALL_TIMEOUTS;
    switch (random.nextInt(5)) {
      case 0, 1 -> {
        // The successor never catches up, or is told to campaign long after the transfer has
        // failed.
        TargetOf successor =
            steps.add(start, steps.oneOf(steps.isolate(FOLLOWER), cutOff(FOLLOWER)), untilStall);
        perform(operations, steps.afterStart(successor, steps.moment()), successor);
      }
      case 2 -> {
        // The request to campaign is lost, even if the leader chooses its successor itself.
        TargetOf leader = steps.add(start, cutOff(LEADER), 0.4);
        perform(operations, steps.afterStart(leader, 0), steps.oneOf(leader, OTHER));
      }
      default -> {
        // Either the successor fails, or the old leader misses the election and trusts its lease.
        TargetOf lagging = steps.add(start, steps.isolate(FOLLOWER), 0.2);
        perform(operations, steps.afterStart(lagging, steps.oneOf(0.1, 0.4)), lagging);
        steps.add(
            new Trigger.After(
                new Trigger.Observed(
                    ProtocolEvent.CAMPAIGNING, lagging.step(), steps.time(OPERATION_TIMEOUTS)),
                Duration.ZERO),
            steps.oneOf(steps.isolate(EVENT), steps.isolate(LEADER)),
            untilStall);
      }
    }
    return untilStall;
  }

  private void perform(List<CustomFault> operations, Trigger trigger, NodeSelector node) {
    for (CustomFault operation : operations) {
      steps.add(
          trigger, new Fault(operation, Target.ONE, List.of(node.text())), OPERATION_TIMEOUTS);
    }
  }

  /** Returns a partition that drops messages, so that the leader must send them again. */
  static Fault cutOff(NodeSelector node) {
    return new Fault(StandardFault.PARTITION, PartitionShape.ISOLATE_ONE, List.of(node.text()));
  }
}
