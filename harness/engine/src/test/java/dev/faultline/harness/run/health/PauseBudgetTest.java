package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PauseBudgetTest {
  private final PauseBudget budget =
      new PauseBudget(Duration.ofSeconds(1), Duration.ofSeconds(15), Duration.ofSeconds(60));

  @Test
  void aLongWaitPausesThePlanAfterShortOnesHaveUsedTheirAllowance() {
    assertThat(pausedSecondsInWaitOf(12)).isEqualTo(12);
    assertThat(pausedSecondsInWaitOf(12)).isEqualTo(12);
    assertThat(pausedSecondsInWaitOf(12)).isZero();
    assertThat(pausedSecondsInWaitOf(75)).isEqualTo(61);
  }

  @Test
  void pausesEndAtTheLimit() {
    assertThat(pausedSecondsInWaitOf(1_000)).isEqualTo(budget.limit().toSeconds());
  }

  private long pausedSecondsInWaitOf(int seconds) {
    long paused = 0;
    for (int waited = 0; waited <= seconds; waited++) {
      paused += budget.tryPause(Duration.ofSeconds(waited).toNanos()) ? 1 : 0;
    }
    return paused;
  }
}
