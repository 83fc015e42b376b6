package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.CORRUPT;
import static dev.faultline.nemeses.fault.StandardFault.MEMBER;

import dev.faultline.nemeses.fault.FaultKind;
import java.util.List;
import java.util.function.Predicate;

/**
 * A kind of fault that a hunt adds to some runs of every system whose simulator supports it.
 *
 * @param part its name in {@link Weights}
 * @param suits whether a correct system would pass a run with the fault added
 */
record OccasionalFault(FaultKind kind, String part, Predicate<RunDraft> suits) implements Modifier {
  static final List<OccasionalFault> ALL =
      List.of(new OccasionalFault(MEMBER, "members", OccasionalFault::mayChangeMembers));

  @Override
  public void apply(RunDraft run) {
    if (run.choosesFaults() && suits.test(run) && run.draws(part)) {
      run.addFault(kind.any());
    }
  }

  private static boolean mayChangeMembers(RunDraft run) {
    return !run.hasOneNode()
        && !run.hasEndCondition()
        && !run.hasSequences()
        && run.addedFaults().stream().noneMatch(fault -> fault.kind() == CORRUPT);
  }
}
