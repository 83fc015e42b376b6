package dev.faultline.harness.linux.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StallScheduleTest {
  private final StallSchedule schedule = new StallSchedule(new SplittableRandom(1));

  @Test
  void aNodeIsSingleThreadedFromItsFirstSecondUntilItHasHadAnotherThread() {
    assertThat(isSingleThreadedAt(5_000, 1)).isFalse();
    assertThat(isSingleThreadedAt(5_999, 1)).isFalse();
    assertThat(isSingleThreadedAt(6_000, 1)).isTrue();
    assertThat(isSingleThreadedAt(7_000, 2)).isFalse();
    assertThat(isSingleThreadedAt(60_000, 1)).as("after a restart").isFalse();
  }

  private boolean isSingleThreadedAt(long millis, int threads) {
    return schedule.staysSingleThreaded(Duration.ofMillis(millis).toNanos(), () -> threads > 1);
  }
}
