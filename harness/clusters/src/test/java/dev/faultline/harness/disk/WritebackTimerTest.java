package dev.faultline.harness.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WritebackTimerTest {

  private static List<Boolean> classify(Integer... millis) {
    WritebackTimer timer = new WritebackTimer(Duration.ofSeconds(5));
    timer.start(0);
    return Stream.of(millis).map(each -> timer.isSync(each * 1_000_000L)).toList();
  }

  @Test
  void thePeriodicWritebackIsNoSync() {
    assertThat(classify(5_210, 10_314, 15_430, 20_555)).containsOnly(false);
  }

  @Test
  void aWritebackAtAnotherTimeIsASync() {
    assertThat(classify(4_990)).containsExactly(true);
    assertThat(classify(5_120, 12_000)).containsExactly(false, true);
  }

  @Test
  void aNodeThatSyncsEveryFiveSecondsIsNotMistakenForTheTimer() {
    assertThat(classify(700, 5_710, 10_720)).containsOnly(true);
  }
}
