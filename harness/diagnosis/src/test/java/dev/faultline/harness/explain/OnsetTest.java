package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.explain.Explanation.BranchPoint;
import dev.faultline.results.explain.FailureRate;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OnsetTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0, 2, too few runs",
    "2, 2, 2, too few runs",
    "0, 0, 10, No branch fails",
    "10, 10, 10, Every branch fails",
    "0, 10, 10, rises between 1.000 s and 2.000 s",
    "4, 5, 10, no significant rise"
  })
  void conclusionsNeedEnoughRuns(int earlyFailures, int lateFailures, int runs, String expected) {
    List<BranchPoint> points =
        List.of(
            new BranchPoint(1_000_000_000L, FailureRate.of(earlyFailures, runs)),
            new BranchPoint(2_000_000_000L, FailureRate.of(lateFailures, runs)));

    assertThat(Onset.describe(points)).contains(expected);
  }
}
