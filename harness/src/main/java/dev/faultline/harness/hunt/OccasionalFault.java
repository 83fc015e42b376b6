package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.CORRUPT;
import static dev.faultline.nemeses.fault.StandardFault.MEMBER;

import dev.faultline.nemeses.fault.FaultKind;
import java.util.List;
import java.util.function.Predicate;

/**
 * A kind of fault that a hunt adds to some runs of every system whose simulator supports it.
 *
 * @param stream the name of its dedicated random stream, which leaves the other choices of a run
 *     unchanged
 * @param oneIn one in this many runs gets the fault, if it suits them
 * @param suits whether a correct system would pass a run with the fault added
 */
record OccasionalFault(FaultKind kind, String stream, int oneIn, Predicate<RunDraft> suits)
    implements Strategy {
  static final List<OccasionalFault> ALL =
      List.of(new OccasionalFault(MEMBER, "members", 6, OccasionalFault::mayChangeMembers));

  @Override
  public void apply(RunDraft run) {
    if (run.random(stream).nextInt(oneIn) == 0 && suits.test(run)) {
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
