package dev.faultline.harness.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestartBackoffTest {
  private long nowNanos;

  /** Returns the delay after each uptime, or -1 if the policy gives up. */
  private List<Long> delaysMillis(int maxAttempts, int... uptimesSeconds) {
    RestartBackoff backoff =
        new RestartBackoff(
            new RestartPolicy(RestartPolicy.Condition.ON_FAILURE, maxAttempts, Optional.empty()),
            () -> nowNanos);
    List<Long> delays = new ArrayList<>();
    for (int uptime : uptimesSeconds) {
      backoff.started();
      nowNanos += Duration.ofSeconds(uptime).toNanos();
      delays.add(backoff.exited(1).map(Duration::toMillis).orElse(-1L));
    }
    return delays;
  }

  @Test
  void theDelayDoublesUntilTheContainerStaysUp() {
    assertThat(delaysMillis(0, 0, 9, 0, 0, 0, 0, 0, 10))
        .containsExactly(100L, 200L, 400L, 800L, 1_600L, 3_200L, 3_200L, 100L);
  }

  @Test
  void aManualStartResetsTheAttempts() {
    assertThat(delaysMillis(1, 0, 0, 0)).containsExactly(100L, -1L, 100L);
  }
}
