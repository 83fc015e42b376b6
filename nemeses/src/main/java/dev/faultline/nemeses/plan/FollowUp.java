package dev.faultline.nemeses.plan;

import dev.faultline.checkers.Labelled;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.NodeSelector.TargetOf;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The faults that test a node after a failpoint has hit it. A damaged state does no harm while the
 * node keeps running and only follows.
 */
public enum FollowUp implements Labelled {
  /** The node works for a moment, and then restarts from its files. */
  RESTART,
  /** The node restarts, and then has the only reachable copy of the latest writes. */
  QUORUM,
  /** The leader commits with a bare majority that includes the node, and is then isolated. */
  LEAD;

  /** Returns whether it has the requirements of a {@link FaultSequence}. */
  public boolean needsLeader() {
    return this != RESTART;
  }

  static FollowUp parse(String label) {
    return PlanException.requireKnown(
        values(),
        label,
        "follow-up",
        "After 'then', write restart, quorum, lead, check, power-loss or late-power-loss.");
  }

  /**
   * Returns the steps that follow the failpoint with the id {@code step}. They cut no power.
   *
   * @throws PlanException if the cluster is too small
   */
  public List<FaultStep> stepsAfter(
      String step, int nodes, Duration electionTimeout, RandomGenerator random) {
    if (needsLeader() && nodes < FaultSequence.MIN_NODES) {
      throw new PlanException(
          "'then " + label() + "' needs at least " + FaultSequence.MIN_NODES + " nodes",
          "Use more nodes, or 'then restart'.");
    }
    SequencePlan.Settings settings =
        new SequencePlan.Settings(
            nodes,
            electionTimeout,
            Duration.ZERO,
            /* mayLosePower= */ false,
            Optional.empty(),
            Duration.ZERO);
    SequenceSteps steps = new SequenceSteps(settings, random);
    steps.begin(step + "-" + label());
    var _ = add(new TargetOf(step), steps, settings, random);
    return steps.toList();
  }

  /** Adds the steps, and returns about how many election timeouts they take. */
  double add(
      TargetOf node, SequenceSteps steps, SequencePlan.Settings settings, RandomGenerator random) {
    Trigger recovered = steps.afterEnd(node, steps.oneOf(0.2, 0.5, 1.0));
    return switch (this) {
      case RESTART -> {
        steps.add(recovered, steps.crash(node), SequenceSteps.BRIEFLY);
        yield 1;
      }
      case QUORUM ->
          1
              + new CrashSequences(steps, settings, random)
                  .relyOnDiskOf(steps.add(recovered, steps.isolate(node), CrashSequences.DOWNTIME));
      case LEAD -> 1 + new CatchUpSequences(steps, settings, random).takeOver(recovered, node);
    };
  }
}
