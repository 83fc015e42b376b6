package dev.faultline.checkers.automatic;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Recording;

/**
 * Checks a history against the model that its mapping declares, or else against those that Jepsen's
 * tests use with its function names. With other names, the result is UNKNOWN.
 *
 * <p>If several models fit, the history is VALID if the strictest one allows it, and INVALID if
 * none does. Otherwise the verdict depends on which model was intended, and the result is UNKNOWN
 * with the names of the candidates.
 *
 * <pre>{@code
 * CheckResult result = HistoryFile.open(path).check(new AutomaticChecker());
 * }</pre>
 */
public final class AutomaticChecker implements Checker {

  /** Creates the checker. */
  public AutomaticChecker() {}

  @Override
  public String name() {
    return "automatic";
  }

  @Override
  public boolean needsRealTimeOrder() {
    return false;
  }

  @Override
  public boolean needsReads() {
    return true;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    return CombinedVerdict.of(
        DeclaredGuarantee.NONE.recognise(recording.history()),
        budget,
        (candidate, remaining) -> CombinedVerdict.checker(candidate).check(recording, remaining));
  }
}
