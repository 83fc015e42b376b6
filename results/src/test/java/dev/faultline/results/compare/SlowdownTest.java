package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.faultline.results.compare.Slowdown.RatioSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowdownTest {

  private static Slowdown of(Double... ratios) {
    return new RatioSample("b", "a", "write", List.of(ratios)).estimate(0.05, 0);
  }

  @Test
  void roundsThatAgreeShowADifference() {
    Slowdown slower = of(3.9, 4.0, 4.2);

    assertThat(slower.factor()).isCloseTo(4.03, within(0.01));
    assertThat(slower.wasSlower()).isTrue();
    assertThat(slower.wasFaster()).isFalse();
    Slowdown faster = of(0.26, 0.25, 0.24);
    assertThat(faster.wasFaster()).isTrue();
    assertThat(faster.wasSlower()).isFalse();
  }

  @Test
  void roundsThatLieFarApartShowNone() {
    Slowdown scattered = of(0.8, 1.4, 9.0);

    assertThat(scattered.factor()).isGreaterThan(2);
    assertThat(scattered.wasSlower()).isFalse();
    assertThat(scattered.resolution()).isGreaterThan(3);
  }

  @Test
  void anUninformativeIntervalIsOmitted() {
    assertThat(of(0.05, 20.0)).hasToString("1.0 (too few rounds)");
    assertThat(of(3.9, 4.0, 4.2)).hasToString("4.0 (3.7–4.4)");
  }

  @Test
  void oneRoundShowsNothing() {
    Slowdown once = of(9.0);

    assertThat(once.factor()).isCloseTo(9, within(1e-9));
    assertThat(once.lowerBound()).isNull();
    assertThat(once.wasSlower()).isFalse();
    assertThat(new RatioSample("b", "a", "write", List.of()).estimate(0.05, 0).factor()).isNull();
  }

  @Test
  void aDifferenceThatIsCertainAndTinyIsNotWorthAWord() {
    assertThat(of(1.05, 1.05, 1.051).wasSlower()).isFalse();
  }

  private static final RatioSample STEADY = question(Slowdown.THROUGHPUT, 0.98, 1.10, 1.06);

  private static RatioSample question(String of, Double... ratios) {
    return new RatioSample("b", "a", of, List.of(ratios));
  }

  @Test
  void aSignificantDifferenceLowersTheCorrectionForTheOthers() {
    RatioSample reads = question("read", 0.30, 0.32, 0.31);
    RatioSample writes = question("write", 1.62, 2.11, 1.86);

    assertThat(Slowdown.estimate(List.of(STEADY, STEADY, STEADY, writes)).getLast())
        .matches(slowdown -> !slowdown.wasSlower(), "not shown beside three open questions");
    assertThat(Slowdown.estimate(List.of(STEADY, STEADY, reads, writes)).getLast())
        .matches(Slowdown::wasSlower, "shown beside two");
  }

  /** What three rounds of one server beside itself showed on a machine with other work to do. */
  @Test
  void roundsThatAgreeByLuckAtOneFunctionShowNothingWhereTheOthersAreUnsteady() {
    List<Slowdown> answers =
        Slowdown.estimate(
            List.of(
                question("read", 0.61, 0.56, 0.40),
                question("write", 0.49, 0.49, 0.38),
                question("cas", 0.41, 0.84, 0.44),
                question(Slowdown.THROUGHPUT, 0.86, 0.49, 0.62)));

    assertThat(answers).noneMatch(Slowdown::significant);
  }

  /** The same server twice, on a machine whose speed varies by tens of percent. */
  @Tag("nightly")
  @Test
  void equalSystemsRarelyDifferSignificantlyDespiteManyComparisons() {
    for (int rounds : new int[] {2, 3, 5}) {
      Random random = new Random(rounds);
      int told = 0;
      for (int trial = 0; trial < 4_000; trial++) {
        boolean apart =
            Slowdown.estimate(noise(rounds, random)).stream().anyMatch(Slowdown::significant);
        told += apart ? 1 : 0;
      }
      assertThat(told).as("of 4,000 with %s rounds", rounds).isLessThan(80);
    }
  }

  /** A round that is slow is slow at everything, more or less. */
  private static List<RatioSample> noise(int rounds, Random random) {
    List<RatioSample> questions =
        Stream.of("read", "write", "cas", Slowdown.THROUGHPUT)
            .map(of -> new RatioSample("b", "a", of, new ArrayList<>()))
            .toList();
    for (int round = 0; round < rounds; round++) {
      double shared = 0.3 * random.nextGaussian();
      questions.forEach(
          question -> question.ratios().add(Math.exp(shared + 0.2 * random.nextGaussian())));
    }
    return questions;
  }

  /** From any printed table: degrees of freedom, two-sided probability, t. */
  @ParameterizedTest
  @CsvSource({
    "1, 0.95, 12.706",
    "2, 0.95, 4.303",
    "3, 0.95, 3.182",
    "4, 0.95, 2.776",
    "5, 0.99, 4.032",
    "10, 0.95, 2.228",
    "29, 0.99, 2.756",
    "120, 0.95, 1.980",
  })
  void studentsDistributionIsTheOneOfTheTables(int degrees, double probability, double t) {
    assertThat(Slowdown.studentT(degrees, probability)).isCloseTo(t, within(0.0006));
  }
}
