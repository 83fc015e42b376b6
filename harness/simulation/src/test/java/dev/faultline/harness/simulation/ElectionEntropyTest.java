package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ElectionEntropyTest {

  private static final long MILLI = 1_000_000;

  /** Draws a hundred times, once in ten milliseconds, and returns how many different ones came. */
  private static int different(SimulatorFaultRates world) {
    ElectionEntropy draws = new ElectionEntropy();
    SplittableRandom random = new SplittableRandom(1);
    Set<Long> drawn = new HashSet<>();
    for (int i = 0; i < 100; i++) {
      drawn.add(draws.next(i * 10L * MILLI, random, world));
    }
    return drawn.size();
  }

  @Test
  void thoseWhoDrawAtAboutTheSameTimeTie() {
    assertThat(
            different(
                new SimulatorFaultRates(
                    1, 0, 1, Map.of(SimulatorFault.SPLIT_VOTES, 1.0), Set.of())))
        .isEqualTo(20);
  }

  @Test
  void thereAreNoTiesWithoutBackgroundFaults() {
    assertThat(different(SimulatorFaultRates.CALM)).isEqualTo(100);
  }
}
