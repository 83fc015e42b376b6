package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import dev.faultline.results.ExitCode;
import dev.faultline.results.compare.Slowdown.RatioSample;
import dev.faultline.results.compare.SlowdownLimits.LimitOutcome;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowdownLimitsTest {

  private static final List<String> FUNCTIONS = List.of("read", "write");

  private static LimitOutcome outcome(Double... ratios) {
    Slowdown slowdown = new RatioSample("b", "a", "write", List.of(ratios)).estimate(0.05, 0);
    return SlowdownLimits.parse("write=1.5", FUNCTIONS)
        .check(List.of("b"), List.of(slowdown), false)
        .getFirst()
        .outcome();
  }

  @Test
  void oneNumberHoldsForEverythingAndAnotherOutranksItForOneFunction() {
    assertThat(SlowdownLimits.parse("1.5", FUNCTIONS).maxFactors())
        .isEqualTo(Map.of("read", 1.5, "write", 1.5, "throughput", 1.5));
    assertThat(SlowdownLimits.parse("write=3, 1.5", FUNCTIONS).maxFactors())
        .isEqualTo(Map.of("read", 1.5, "write", 3.0, "throughput", 1.5));
    assertThat(SlowdownLimits.parse("throughput=2", FUNCTIONS).maxFactors())
        .isEqualTo(Map.of("throughput", 2.0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "50% | '50%' is not a valid limit; give a slowdown factor of at least 1.1, such as 1.5"
            + " or write=1.5",
        "1 | '1' is not a valid limit; give a slowdown factor of at least 1.1, such as 1.5"
            + " or write=1.5",
        "NaN | 'NaN' is not a valid limit; give a slowdown factor of at least 1.1, such as 1.5"
            + " or write=1.5",
        "writes=2 | 'writes' is not an operation of this workload; choose from: read, write,"
            + " throughput",
        "1.5,2 | more than one general limit was given; keep one",
        "read=2,read=3 | there are two limits for 'read'; keep one",
      })
  void invalidLimitsAreRefused(String text, String message) {
    assertThatThrownBy(() -> SlowdownLimits.parse(text, FUNCTIONS))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(message);
  }

  @Test
  void aLimitIsMissedOnlyIfTheExcessIsSignificant() {
    assertThat(outcome(1.2, 1.3, 1.25)).isEqualTo(LimitOutcome.KEPT);
    assertThat(outcome(3.9, 4.0, 4.2)).isEqualTo(LimitOutcome.MISSED);
    assertThat(outcome(0.8, 1.4, 9.0)).isEqualTo(LimitOutcome.UNDECIDED);
    assertThat(outcome(4.0)).isEqualTo(LimitOutcome.UNDECIDED);
    assertThat(outcome()).isEqualTo(LimitOutcome.UNDECIDED);
  }

  /** On a machine with other work to do, writes that took twelve times as long. */
  @Test
  void aFactorThatNoNoiseExplainsIsNamedAfterThreeRounds() {
    assertThat(outcome(5.0, 12.0, 29.0)).isEqualTo(LimitOutcome.MISSED);
    assertThat(outcome(1.2, 2.0, 3.3)).isEqualTo(LimitOutcome.UNDECIDED);
  }

  @Test
  void aBusyMachineCanShowThatALimitWasMissedButNotThatItWasKept() {
    Slowdown alike = new RatioSample("b", "a", "write", List.of(1.0, 1.1, 0.9)).estimate(0.05, 0);
    assertThat(
            SlowdownLimits.parse("2", List.of("write")).check(List.of("b"), List.of(alike), true))
        .filteredOn(row -> row.metric().equals("write"))
        .extracting(SlowdownLimits.Row::outcome)
        .containsExactly(LimitOutcome.UNDECIDED);
  }

  @Test
  void anUndecidedLimitReportsTheRoundsNeeded() {
    Slowdown open = new RatioSample("b", "a", "write", List.of(1.2, 2.0, 3.3)).estimate(0.05, 0);
    SlowdownLimits limit = SlowdownLimits.parse("write=1.5", FUNCTIONS);
    assertThat(
            SlowdownLimits.roundsForUndecided(
                limit.check(List.of("b"), List.of(open), false), List.of(open)))
        .satisfies(rounds -> assertThat(rounds.orElseThrow()).isBetween(4, 12));
  }

  @Test
  void aLimitOnAnUnmeasuredValueIsUndecided() {
    assertThat(
            SlowdownLimits.parse("write=2", FUNCTIONS).check(List.of("b", "c"), List.of(), false))
        .extracting(SlowdownLimits.Row::system, SlowdownLimits.Row::outcome)
        .containsExactly(tuple("b", LimitOutcome.UNDECIDED), tuple("c", LimitOutcome.UNDECIDED));
  }

  @Test
  void aLimitWithinTheConfidenceIntervalIsNotEstablished() {
    List<Slowdown> noisy =
        List.of(new RatioSample("b", "a", "write", List.of(0.7, 1.0, 1.5)).estimate(0.05, 0));
    List<Slowdown> steady =
        List.of(new RatioSample("b", "a", "write", List.of(1.0, 1.01, 1.02)).estimate(0.05, 0));
    SlowdownLimits limits = SlowdownLimits.parse("write=1.5", FUNCTIONS);
    List<String> b = List.of("b");

    assertThat(limits.check(b, noisy, false)).allMatch(SlowdownLimits.Row::notEstablished);
    assertThat(SlowdownLimits.exitCode(limits.check(b, noisy, false))).isEqualTo(ExitCode.UNKNOWN);
    assertThat(
            SlowdownLimits.roundsForUndecided(limits.check(b, noisy, false), noisy).orElseThrow())
        .isBetween(4, 24);
    assertThat(limits.check(b, steady, false)).noneMatch(SlowdownLimits.Row::notEstablished);
    assertThat(SlowdownLimits.exitCode(limits.check(b, steady, false))).isEqualTo(ExitCode.VALID);
  }

  private static ExitCode exitCode(LimitOutcome... outcomes) {
    return SlowdownLimits.exitCode(
        Stream.of(outcomes)
            .map(outcome -> new SlowdownLimits.Row("b", "write", 1.5, 2.0, outcome, false))
            .toList());
  }

  @Test
  void oneMissedLimitIsEnoughForTheExitCodeThatIsReservedForIt() {
    assertThat(exitCode()).isEqualTo(ExitCode.VALID);
    assertThat(exitCode(LimitOutcome.KEPT)).isEqualTo(ExitCode.VALID);
    assertThat(exitCode(LimitOutcome.KEPT, LimitOutcome.UNDECIDED)).isEqualTo(ExitCode.UNKNOWN);
    assertThat(exitCode(LimitOutcome.UNDECIDED, LimitOutcome.MISSED))
        .isEqualTo(ExitCode.LIMIT_MISSED);
  }
}
