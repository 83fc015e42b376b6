package dev.faultline.harness.confirm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.SitePattern;
import dev.faultline.results.ExitCode;
import dev.faultline.results.explain.Tally;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureRatesTest {

  private static final String FINDING = "linearizable: stale-read";
  private static final String CRASH = "logs: exited unasked: panic";

  private static Tally tally(int runs, int failed, int crashed, int unknown) {
    SortedMap<String, Integer> kinds = new TreeMap<>();
    kinds.put(FINDING, failed);
    kinds.put(CRASH, crashed);
    kinds.values().removeIf(count -> count == 0);
    return new Tally(runs, failed, runs - failed - crashed - unknown, unknown, kinds);
  }

  private static FailureRates rates(Optional<Tally> before, Tally after) {
    int runsToFifthFailure =
        before.filter(old -> old.failed() >= 5).map(old -> 5 * old.runs() / old.failed()).orElse(0);
    return new FailureRates(
        before, runsToFifthFailure, after, Map.of(), List.of(), Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({"5, UNKNOWN", "6, VALID"})
  void everySiteOfAMovedFailpointNeedsPasses(int passes, ExitCode code) {
    FailureRates rates =
        new FailureRates(
            Optional.of(tally(20, 20, 0, 0)),
            5,
            tally(60, 0, 0, 0),
            Map.of(SitePattern.parse("fsync:db"), passes),
            List.of(),
            Optional.empty());
    assertThat(rates.exitCode()).isEqualTo(code);
    assertThat(rates.needsNewRuns()).isEqualTo(code == ExitCode.UNKNOWN);
  }

  @ParameterizedTest
  @CsvSource({
    "20, 14, 60, 0, 0, VALID, Fixed",
    "5, 5, 16, 0, 0, VALID, less than 18.8 %",
    "5, 5, 15, 0, 0, UNKNOWN, requires 16",
    "5, 5, 16, 0, 1, UNKNOWN, passed 15",
    "20, 14, 500, 1, 0, INVALID, Not fixed",
    "50, 5, 200, 0, 0, UNKNOWN, requires 201",
    "50, 5, 300, 0, 0, VALID, less than 1.0 %",
    "900, 4, 1000, 0, 0, UNKNOWN, fail 5 times",
    "0, 0, 0, 0, 0, UNKNOWN, Weak evidence"
  })
  void aFixNeedsOldFailuresAndEnoughNewPasses(
      int oldRuns, int oldFailed, int runs, int failed, int unknown, ExitCode code, String text) {
    FailureRates rates =
        rates(Optional.of(tally(oldRuns, oldFailed, 0, 0)), tally(runs, failed, 0, unknown));
    assertThat(rates.exitCode()).isEqualTo(code);
    assertThat(rates.conclusion()).contains(text);
  }

  @ParameterizedTest
  @CsvSource({
    "20, 14, 0, 200, 140, UNKNOWN",
    "50, 5, 0, 400, 50, UNKNOWN",
    "20, 20, 0, 75, 15, VALID",
    "40, 10, 16, 200, 80, VALID"
  })
  void failuresThatMayHaveBecomeInconclusiveAreNotFixed(
      int oldRuns, int oldFailed, int oldUnknown, int runs, int unknown, ExitCode code) {
    FailureRates rates =
        rates(Optional.of(tally(oldRuns, oldFailed, 0, oldUnknown)), tally(runs, 0, 0, unknown));
    assertThat(rates.exitCode()).isEqualTo(code);
    assertThat(rates.conclusion()).startsWith(code == ExitCode.VALID ? "Fixed" : "Weak evidence");
  }

  @Test
  void failuresThatMayHaveBecomeAKnownCrashAreNotFixed() {
    assertThat(rates(Optional.of(tally(20, 14, 1, 0)), tally(200, 0, 140, 0)).exitCode())
        .isEqualTo(ExitCode.UNKNOWN);
  }

  @Test
  void withoutTheOldBuildAFixCanOnlyBeRefuted() {
    assertThat(rates(Optional.empty(), tally(900, 0, 0, 0)).exitCode()).isEqualTo(ExitCode.UNKNOWN);
    assertThat(rates(Optional.empty(), tally(9, 1, 0, 0)).exitCode()).isEqualTo(ExitCode.INVALID);
  }

  @Test
  void anotherViolationCountsOnlyIfTheOldBuildIsShownToLackIt() {
    Tally after = tally(70, 0, 2, 1);
    assertThat(after.describe())
        .isEqualTo("0 of 70 runs fail, 2 with another violation, 1 inconclusive");
    assertThat(rates(Optional.of(tally(20, 14, 1, 0)), after).exitCode()).isEqualTo(ExitCode.VALID);
    assertThat(rates(Optional.of(tally(20, 14, 0, 0)), after).exitCode())
        .isEqualTo(ExitCode.UNKNOWN);
    assertThat(rates(Optional.empty(), tally(70, 0, 70, 0)).exitCode()).isEqualTo(ExitCode.UNKNOWN);
    assertThat(rates(Optional.of(tally(70, 50, 0, 0)), tally(70, 0, 7, 0)).exitCode())
        .isEqualTo(ExitCode.INVALID);
  }

  @ParameterizedTest
  @CsvSource({"6, 1, not a regression", "6, 0, probably a regression", "2, 0, too few failures"})
  void aBaselineIsComparedByItsFailures(int hunted, int baseline, String conclusion) {
    FailureRates rates = rates(Optional.of(tally(10, hunted, 0, 0)), tally(10, baseline, 0, 0));
    assertThat(rates.describeBaseline("v1"))
        .startsWith(conclusion)
        .contains(baseline + " of 10 runs fail with v1");
  }

  /**
   * Adds up the probabilities of all ways to a confirmation, from the negative binomial
   * distribution.
   */
  @ParameterizedTest
  @CsvSource({"0.2, 0.05", "0.5, 0.004", "1, 0.0003"})
  void aBugThatRemainsIsRarelyCalledFixed(double ratio, double maxError) {
    for (int percent = 1; percent <= 100; percent++) {
      double rate = percent / 100.0;
      double error = 0;
      double probability = Math.pow(rate, 5);
      int passes = 0;
      for (int runs = 5; runs < 30 / rate; runs++) {
        Optional<Tally> old = Optional.of(tally(runs, 5, 0, 0));
        while (rates(old, tally(passes, 0, 0, 0)).needsNewRuns()) {
          passes++;
        }
        error += probability * Math.pow(1 - ratio * rate, passes);
        probability *= (1 - rate) * runs / (runs - 4);
      }
      assertThat(error).as("at %d %%", percent).isLessThan(maxError);
    }
  }

  @Test
  void similarReasonsOfInconclusiveRunsAreCountedTogether() {
    List<String> reasons =
        List.of("fault f2 had no effect", "no write succeeded", "fault f11 had no effect");
    assertThat(
            new FailureRates(
                    Optional.empty(), 0, tally(3, 0, 0, 3), Map.of(), reasons, Optional.empty())
                .describeInconclusiveRuns())
        .containsExactly(
            "2 × inconclusive: fault f2 had no effect", "1 × inconclusive: no write succeeded");
  }
}
