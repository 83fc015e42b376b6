package dev.faultline.harness.confirm;

import dev.faultline.nemeses.SitePattern;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.explain.FailureRate;
import dev.faultline.results.explain.Tally;
import dev.faultline.results.text.NumberText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides from the runs of two builds whether the new one fixes a finding.
 *
 * <p>A single failure of the new build refutes the fix. Without one, a sequential test decides. The
 * old build runs until its fifth failure, which takes m runs. The new build must then pass 4.11 m -
 * 5 runs. Whatever the old failure rate is, a build that still fails a fifth as often achieves that
 * with a probability below 5 %, and an unchanged one below 0.03 %: for small rates and a ratio r,
 * it is (1 + 4.11 r)^-5. Further runs can only refute the fix, so the test may stop at any later
 * time.
 *
 * @param oldBuild the runs of the build that had the finding; empty if that build is not available
 * @param runsToFifthFailure the m above; 0 until the old build has failed five times
 * @param newBuild the runs of the changed build
 * @param passesBySite the passes of the changed build at each site to which a necessary failpoint
 *     has moved
 * @param inconclusiveReasons the reason of each inconclusive run of the changed build
 * @param obstacle why the changed build cannot pass even without a violation, such as an operation
 *     that it refuses
 */
public record FailureRates(
    Optional<Tally> oldBuild,
    int runsToFifthFailure,
    Tally newBuild,
    Map<SitePattern, Integer> passesBySite,
    List<String> inconclusiveReasons,
    Optional<String> obstacle) {

  static final int MIN_OLD_FAILURES = 5;
  private static final double PASSES_PER_OLD_RUN = 4.11;

  // If time allows, the test continues until it would expose a bug that is ten times rarer.
  private static final int THOROUGH_OLD_RUNS = 20;
  private static final int MIN_THOROUGH_PASSES = 60;
  private static final int IMPROVEMENT_FACTOR = 10;
  private static final int RULE_OF_THREE = 3;

  /** Stricter than usual, because the test is repeated after each run, and for each kind. */
  private static final double REGRESSION_SIGNIFICANCE = 0.01;

  /** Returns whether the old build needs more runs before its failure rate can be estimated. */
  boolean needsOldRuns() {
    return oldBuild.filter(old -> old.failed() < MIN_OLD_FAILURES).isPresent();
  }

  /** Returns the number of runs that the new build must pass, given the old runs so far. */
  int requiredPasses() {
    return runsToFifthFailure > 0 ? passesAfter(runsToFifthFailure) : thoroughPasses();
  }

  /** Returns whether a build lacks runs that are not required, but can expose a partial fix. */
  boolean benefitsFromRuns(boolean isNewBuild) {
    return isNewBuild
        ? newBuild.passed() < thoroughPasses() && !hasNoPassesAfterRequiredRuns()
        : oldBuild.filter(old -> old.runs() < THOROUGH_OLD_RUNS).isPresent();
  }

  /**
   * Returns the reasons of the inconclusive runs with their counts, disregarding the numbers in
   * them.
   */
  public List<String> describeInconclusiveRuns() {
    return inconclusiveReasons.stream()
        .collect(
            Collectors.groupingBy(
                reason -> reason.replaceAll("[\\d.,]+", ""), TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(similar -> similar.size() + " × inconclusive: " + similar.getFirst())
        .toList();
  }

  private int thoroughPasses() {
    Tally old = oldBuild.orElse(Tally.EMPTY);
    return old.failed() < MIN_OLD_FAILURES
        ? MIN_THOROUGH_PASSES
        : Math.max(
            MIN_THOROUGH_PASSES,
            Math.ceilDiv(old.runs() * RULE_OF_THREE * IMPROVEMENT_FACTOR, old.failed()));
  }

  /** Estimates how many more runs of both builds would confirm the fix; 0 if none would. */
  public int missingRuns() {
    if (oldBuild.isEmpty() || obstacle.isPresent() || exitCode() != ExitCode.UNKNOWN) {
      return 0;
    }
    Tally old = oldBuild.get();
    int oldRuns =
        runsToFifthFailure > 0
            ? runsToFifthFailure
            : MIN_OLD_FAILURES * (old.runs() + 1) / (old.failed() + 1);
    return Math.max(0, oldRuns - old.runs())
        + Math.max(0, passesAfter(oldRuns) - newBuild.passed());
  }

  private static int passesAfter(int oldRuns) {
    return (int) Math.ceil(PASSES_PER_OLD_RUN * oldRuns) - MIN_OLD_FAILURES;
  }

  /**
   * Returns whether the new build lacks passes, and further runs can be expected to supply them.
   */
  boolean needsNewRuns() {
    return (newBuild.passed() < requiredPasses() || untestedSite().isPresent())
        && !hasNoPassesAfterRequiredRuns();
  }

  private boolean hasNoPassesAfterRequiredRuns() {
    return newBuild.passed() == 0 && newBuild.runs() >= requiredPasses();
  }

  /** Returns a site with too few passes to exclude that it fails as often as the old build. */
  private Optional<SitePattern> untestedSite() {
    return passesBySite.entrySet().stream()
        .filter(site -> site.getValue() * IMPROVEMENT_FACTOR < thoroughPasses())
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns whether the new build has the finding, or is shown to have introduced a violation. */
  public boolean isRefuted() {
    FailureRate zeroRate = FailureRate.of(0, oldBuild.orElse(Tally.EMPTY).runs());
    return newBuild.failed() > 0
        || newViolationCountsByKind()
            .map(kind -> FailureRate.of(kind.getValue(), newBuild.runs()))
            .anyMatch(rate -> rate.pValueOfExceeding(zeroRate) <= REGRESSION_SIGNIFICANCE);
  }

  /** Returns VALID if the fix is confirmed, INVALID if it is refuted, and otherwise UNKNOWN. */
  public ExitCode exitCode() {
    if (isRefuted()) {
      return ExitCode.INVALID;
    }
    return weakEvidenceReason().isPresent() ? ExitCode.UNKNOWN : ExitCode.VALID;
  }

  /** Returns a copy that cannot confirm the fix, for the given {@link #obstacle} if it would. */
  public FailureRates unconfirmedBecause(String reason) {
    return exitCode() == ExitCode.VALID
        ? new FailureRates(
            oldBuild,
            runsToFifthFailure,
            newBuild,
            passesBySite,
            inconclusiveReasons,
            Optional.of(reason))
        : this;
  }

  /**
   * Returns whether the old build's failures may only have turned into other runs that do not pass.
   * That is so if these have become significantly more frequent, by at least half the failure rate.
   */
  private boolean mayHideFailures() {
    Tally old = oldBuild.orElse(Tally.EMPTY);
    FailureRate earlier = FailureRate.of(old.others(), old.runs());
    FailureRate now = FailureRate.of(newBuild.others(), newBuild.runs());
    return now.fraction() - earlier.fraction() >= old.rate().fraction() / 2
        && now.pValueOfExceeding(earlier) <= FailureRate.SIGNIFICANCE;
  }

  /** Returns the most frequent kind of violation that only the new build showed. */
  Optional<FindingKind> newViolation() {
    return newViolationCountsByKind()
        .max(Map.Entry.comparingByValue())
        .map(kind -> FindingKinds.parse(kind.getKey()));
  }

  private Stream<Map.Entry<String, Integer>> newViolationCountsByKind() {
    List<FindingKind> old =
        oldBuild.orElse(Tally.EMPTY).violations().keySet().stream()
            .map(FindingKinds::parse)
            .toList();
    return newBuild.violations().entrySet().stream()
        .filter(kind -> old.stream().noneMatch(FindingKinds.parse(kind.getKey())::resembles));
  }

  /** Returns why a fix that is not refuted is not confirmed either; empty if it is confirmed. */
  private Optional<String> weakEvidenceReason() {
    String example =
        inconclusiveReasons.reversed().stream()
            .findFirst()
            .map(reason -> "; in the last inconclusive run, " + reason)
            .orElse("");
    if (obstacle.isPresent()) {
      return Optional.of("the finding did not recur, but with the new build, " + obstacle.get());
    }
    if (oldBuild.isEmpty()) {
      return Optional.of(
          "the finding did not recur, but the old build's failure rate is unknown; pass it with --old-program");
    }
    if (newViolation().isPresent()) {
      return Optional.of(
          "the new build had another violation (%s), too rarely to tell whether the old build has it too; repeat the command to add runs"
              .formatted(newViolation().get().title()));
    }
    if (hasNoPassesAfterRequiredRuns() || mayHideFailures()) {
      return Optional.of(
          "the finding did not recur, but %d of the new build's %d runs were inconclusive or had a violation that both builds have, which may hide it%s"
              .formatted(newBuild.others(), newBuild.runs(), example));
    }
    if (needsOldRuns()) {
      return Optional.of(
          "the old build must fail %d times; shrink the run first, or repeat the command"
              .formatted(MIN_OLD_FAILURES));
    }
    if (newBuild.passed() < requiredPasses()) {
      return Optional.of(
          "the new build passed %d runs, and the old build's failure rate requires %d; repeat the command to add runs%s"
              .formatted(newBuild.passed(), requiredPasses(), example));
    }
    return untestedSite()
        .map(site ->
            "a failpoint has moved to "
                + site
                + ", where it acted too rarely; repeat the command to add runs");
  }

  /** Returns the conclusion and its reason, in one sentence. */
  public String conclusion() {
    if (newBuild.failed() > 0) {
      return "Not fixed: the new build still fails";
    }
    if (isRefuted()) {
      return "The finding did not recur, but the new build has another violation: "
          + newViolation().orElseThrow().title();
    }
    if (weakEvidenceReason().isPresent()) {
      return "Weak evidence: " + weakEvidenceReason().get();
    }
    return String.format(
        Locale.ROOT,
        "Fixed: the new build fails in less than %.1f %% of these runs, with 95 %% confidence",
        100.0 * RULE_OF_THREE / newBuild.passed());
  }

  /** Like {@link #conclusion}, as a clause for the report of a night. */
  public String describeForSeries() {
    String retests = NumberText.count(newBuild.passed(), "retest");
    if (exitCode() == ExitCode.VALID) {
      return "%s passed; before, %s failed"
          .formatted(retests, oldBuild.orElseThrow().rate().formatCounts());
    }
    return missingRuns() > 0
        ? "%s passed, and a fix needs about %d more%s"
            .formatted(
                retests,
                missingRuns(),
                runsToFifthFailure > 0 ? "" : ", including some that measure the old build")
        : conclusion()
            .replaceFirst("^Weak evidence: ", "")
            .replaceFirst("; (repeat|pass it).*", "");
  }

  /**
   * Returns a sentence on whether the finding is a regression, if {@link #newBuild} are runs of an
   * earlier {@code release}.
   */
  public String describeBaseline(String release) {
    Tally hunted = oldBuild.orElse(Tally.EMPTY);
    String conclusion =
        newBuild.failed() > 0
            ? "not a regression"
            : hunted.failed() >= MIN_OLD_FAILURES
                    && hunted.rate().pValueOfExceeding(FailureRate.of(0, newBuild.passed()))
                        <= FailureRate.SIGNIFICANCE
                ? "probably a regression"
                : "too few failures to tell whether this is a regression";
    return "%s: in variations of this run, %s with %s, and %s with the hunted version"
        .formatted(conclusion, newBuild.describe(), release, hunted.describe());
  }

  /** Returns a text such as {@code old: 14 of 20 runs fail; new: 0 of 60 runs fail}. */
  public String describe() {
    return oldBuild.map(old -> "old: " + old.describe() + "; ").orElse("")
        + "new: "
        + newBuild.describe();
  }
}
