package dev.faultline.results.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.faultline.results.explain.Explanation.Cause;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureRateTest {

  /** Wilson's bounds are the probabilities from which the observed share is 1.96 errors away. */
  @Test
  void theBoundsSolveTheScoreEquation() {
    for (int failures = 1; failures < 20; failures++) {
      FailureRate rate = FailureRate.of(failures, 20);
      for (double bound : new double[] {rate.low(), rate.high()}) {
        double error = Math.sqrt(bound * (1 - bound) / 20);
        assertThat(Math.abs(rate.fraction() - bound) / error).isCloseTo(1.96, within(0.1));
      }
    }
    assertThat(FailureRate.of(0, 10)).isEqualTo(new FailureRate(0, 10, 0, 0.278));
    assertThat(FailureRate.of(10, 10)).isEqualTo(new FailureRate(10, 10, 0.722, 1));
  }

  @Test
  void thePValueMatchesAnEnumerationOfAllAssignments() {
    for (int first = 0; first <= 5; first++) {
      for (int second = 0; second <= 4; second++) {
        int possible = 0;
        int extreme = 0;
        for (int failed = 0; failed < 1 << 9; failed++) {
          if (Integer.bitCount(failed) == first + second) {
            possible++;
            extreme += Integer.bitCount(failed & 0b11111) >= first ? 1 : 0;
          }
        }
        assertThat(FailureRate.of(first, 5).pValueOfExceeding(FailureRate.of(second, 4)))
            .isCloseTo((double) extreme / possible, within(1e-9));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "3, 3, 0, 3, necessary",
    "2, 2, 0, 2, uncertain",
    "0, 0, 0, 1, uncertain",
    "1, 20, 0, 10, uncertain",
    "10, 10, 2, 20, contributes",
    "1, 1, 1, 1, uncertain",
    "3, 3, 3, 3, unnecessary"
  })
  void aFaultIsNecessaryOnlyWithSignificantEvidence(
      int failuresWith, int runsWith, int failuresWithout, int runsWithout, String conclusion) {
    FailureRate with = FailureRate.of(failuresWith, runsWith);
    FailureRate without = FailureRate.of(failuresWithout, runsWithout);

    assertThat(Cause.of("kill", with, without, 0).conclusion()).isEqualTo(conclusion);
  }
}
