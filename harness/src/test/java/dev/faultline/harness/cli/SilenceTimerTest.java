package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class SilenceTimerTest {
  @Test
  void callsBackRepeatedlyWithTheTimeSinceTheLastProgress() {
    List<Duration> calls = new CopyOnWriteArrayList<>();
    try (SilenceTimer _ = new SilenceTimer(Duration.ofMillis(1), calls::add).start()) {
      await().atMost(Duration.ofMinutes(1)).until(() -> calls.size() >= 3);
    }
    assertThat(calls).isSorted().doesNotHaveDuplicates();
  }
}
