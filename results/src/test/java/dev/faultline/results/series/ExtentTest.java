package dev.faultline.results.series;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares independent runs of two builds, in which chance harms each operation. */
class ExtentTest {
  private static final int PAIRS = 4_000;

  private final RandomGenerator random = new SplittableRandom(1);

  /** The new build is the same, is faster, or is slower and loses as many writes as before. */
  @ParameterizedTest
  @CsvSource({
    "0.005, 200, 0.005",
    "0.05, 200, 0.05",
    "0.005, 600, 0.005",
    "0.05, 600, 0.05",
    "0.005, 100, 0.01",
    "0.05, 50, 0.2"
  })
  void aChangeOfSpeedLosesAboutAsManyPairsAsItWins(
      double oldChance, int operations, double chance) {
    double balance = balance(operations, chance, oldChance);

    // With few violations, a faster build has some in more of its runs.
    assertThat(balance).isLessThan(0.15);
  }

  @Test
  void aBuildThatAddsAThirdWinsMostPairs() {
    assertThat(balance(200, 0.4, 0.3)).isGreaterThan(0.7);
  }

  private double balance(int operations, double chance, double oldChance) {
    return IntStream.range(0, PAIRS)
        .map(_ -> run(operations, chance).compareBuilds(run(200, oldChance)))
        .average()
        .orElseThrow();
  }

  private Extent run(int operations, double chance) {
    return new Extent(random.doubles(operations).filter(each -> each < chance).count(), operations);
  }
}
