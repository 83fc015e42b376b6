package dev.faultline.harness.confirm;

import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKind;
import dev.faultline.results.explain.FailureRate;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides from the runs of two builds whether the new one fixes a finding.
 *
 * <p>A single failure of the new build refutes the fix. Without one, the fix is confirmed only if
 * the old build failed often enough to estimate its failure rate, and the new build passed enough
 * runs to show that its rate is below a tenth of that estimate. After n passes and no failure, a
 * rate above 3/n is rejected with 95 % confidence (the rule of three).
 *
 * @param before the runs of the build that had the finding; empty if that build is not available
 * @param after the runs of the changed build
 */
public record FailureRates(Optional<Tally> before, Tally after) {

  static final int MIN_OLD_RUNS = 20;
  static final int MIN_OLD_FAILURES = 5;
  private static final int MIN_PASSES = 60;
  private static final int RULE_OF_THREE = 3;
  private static final int IMPROVEMENT = 10;

  /** Returns whether the old build needs more runs before its failure rate can be estimated. */
  boolean needsOldRuns() {
    return before
        .filter(old -> old.runs() < MIN_OLD_RUNS || old.failed() < MIN_OLD_FAILURES)
        .isPresent();
  }

  /** Returns the number of runs that the new build must pass, given the old runs so far. */
  int requiredPasses() {
    return before
        .filter(old -> old.failed() >= MIN_OLD_FAILURES)
        .map(old -> Math.ceilDiv(RULE_OF_THREE * IMPROVEMENT * old.runs(), old.failed()))
        .filter(passes -> passes > MIN_PASSES)
        .orElse(MIN_PASSES);
  }

  /** Returns VALID if the fix is confirmed, INVALID if it is refuted, and otherwise UNKNOWN. */
  public ExitCode exitCode() {
    if (after.failed() > 0 || newViolation().isPresent()) {
      return ExitCode.INVALID;
    }
    return before.isEmpty()
            || needsOldRuns()
            || after.passed() < requiredPasses()
            || mayHideFailures()
        ? ExitCode.UNKNOWN
        : ExitCode.VALID;
  }

  /**
   * Returns whether the old build's failures may only have turned into other runs that do not pass.
   * That is so if these have become significantly more frequent, by at least half the failure rate.
   */
  private boolean mayHideFailures() {
    Tally old = before.orElse(Tally.EMPTY);
    FailureRate earlier = FailureRate.of(old.others(), old.runs());
    FailureRate now = FailureRate.of(after.others(), after.runs());
    return now.share() - earlier.share() >= FailureRate.of(old.failed(), old.runs()).share() / 2
        && now.pValueOfExceeding(earlier) <= FailureRate.SIGNIFICANCE;
  }

  /** Returns a kind of violation that only the new build had. */
  private Optional<String> newViolation() {
    return after.violations().keySet().stream()
        .filter(kind -> !before.orElse(Tally.EMPTY).violations().containsKey(kind))
        .findFirst();
  }

  /** Returns the conclusion and its reason, in one sentence. */
  public String conclusion() {
    if (after.failed() > 0) {
      return "Not fixed: the new build still fails";
    }
    if (newViolation().isPresent()) {
      return "The finding did not recur, but the new build has another violation: "
          + FindingKind.parse(newViolation().get()).title();
    }
    if (before.isEmpty()) {
      return "Weak evidence: the new build did not fail, but the old build's failure rate is unknown; pass it with --old-program";
    }
    if (needsOldRuns()) {
      return "Weak evidence: the old build must run %d times and fail %d times; shrink the run first, or raise --time-limit and --runs"
          .formatted(MIN_OLD_RUNS, MIN_OLD_FAILURES);
    }
    if (after.passed() < requiredPasses()) {
      return "Weak evidence: the new build passed %d runs, and the old build's failure rate requires %d; raise --time-limit and --runs"
          .formatted(after.passed(), requiredPasses());
    }
    if (mayHideFailures()) {
      return "Weak evidence: the finding did not recur, but %d of the new build's %d runs were inconclusive or had another violation, which may hide it"
          .formatted(after.others(), after.runs());
    }
    return String.format(
        Locale.ROOT,
        "Fixed: the new build fails in less than %.1f %% of these runs, with 95 %% confidence",
        100.0 * RULE_OF_THREE / after.passed());
  }

  /**
   * Returns a sentence on whether the finding is a regression, if {@link #after} are runs of an
   * earlier {@code release}.
   */
  public String describeBaseline(String release) {
    Tally hunted = before.orElse(Tally.EMPTY);
    String conclusion =
        after.failed() > 0
            ? "not a regression"
            : hunted.failed() >= MIN_OLD_FAILURES && after.passed() >= hunted.runs()
                ? "probably a regression"
                : "too few failures to tell whether this is a regression";
    return "%s: in variations of this run, %s with %s, and %s with the hunted version"
        .formatted(conclusion, after.describe(), release, hunted.describe());
  }

  /** Returns a text such as {@code old: 14 of 20 runs fail; new: 0 of 60 runs fail}. */
  public String describe() {
    return before.map(old -> "old: " + old.describe() + "; ").orElse("")
        + "new: "
        + after.describe();
  }
}
