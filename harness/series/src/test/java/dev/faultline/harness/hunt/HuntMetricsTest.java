package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.compare.RunMetric;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HuntMetricsTest {

  /** Runs differ by a factor of ten, as hunted ones do, and many have the same number of terms. */
  private static HuntMetrics hunt(RandomGenerator random, int runs, double moreSyncs) {
    HuntMetrics figures = new HuntMetrics();
    for (int i = 0; i < runs; i++) {
      figures.add(
          Map.of(
              RunMetric.ELECTION_TERMS,
              random.nextBoolean() ? 1.0 : 1.5,
              RunMetric.WRITE_SYNCS,
              3 * Math.exp(0.7 * random.nextGaussian()) + moreSyncs,
              RunMetric.FIRST_ANSWER_NANOS,
              1e8 * random.nextExponential() + 1e6));
    }
    return figures;
  }

  @Test
  void aCostIncreaseIsReported() {
    RandomGenerator random = new SplittableRandom(1);
    assertThat(hunt(random, 200, 1.5).regressionsSince(hunt(random, 300, 0)))
        .singleElement()
        .asString()
        .matches(
            "an acknowledged write took 4\\.\\d syncs, up from 2\\.\\d syncs in the previous hunt");
    assertThat(hunt(random, 300, 0).regressionsSince(hunt(random, 200, 1.5))).isEmpty();
  }

  @Test
  @Tag("nightly")
  void chanceRaisesNoAlarm() {
    RandomGenerator random = new SplittableRandom(2);
    for (int i = 0; i < 2_000; i++) {
      HuntMetrics before = hunt(random, 20 + random.nextInt(200), 0);
      assertThat(hunt(random, 20 + random.nextInt(200), 0).regressionsSince(before)).isEmpty();
    }
  }

  @Test
  void fewRunsReportNoRegression() {
    RandomGenerator random = new SplittableRandom(3);
    assertThat(hunt(random, 19, 100).regressionsSince(hunt(random, 300, 0))).isEmpty();
    assertThat(hunt(random, 300, 100).regressionsSince(hunt(random, 19, 0))).isEmpty();
    assertThat(hunt(random, 300, 100).regressionsSince(new HuntMetrics())).isEmpty();
  }

  @Test
  void aTypicalRunIsSummarizedInOneLine() {
    HuntMetrics figures = new HuntMetrics();
    assertThat(figures.summary()).isEmpty();
    figures.add(Map.of(RunMetric.ELECTION_TERMS, 1.0, RunMetric.ELECTION_NANOS, 2e8));
    figures.add(Map.of(RunMetric.ELECTION_TERMS, 1.0, RunMetric.WRITE_MESSAGES, 12.0));
    assertThat(figures.summary())
        .hasValueSatisfying(line ->
            assertThat(line)
                .matches(
                    "an election took 1\\.0 terms and (199|200|201) ms;"
                        + " an acknowledged write took 12 messages"));
  }
}
