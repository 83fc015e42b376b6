package dev.faultline.harness.compose;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrashLoopDetectorTest {
  private Duration now = Duration.ZERO;
  private final CrashLoopDetector detector = new CrashLoopDetector(() -> now.toNanos());

  private void exitRepeatedly(int times, int uptimeSeconds, int code) {
    for (int i = 0; i < times; i++) {
      detector.started();
      now = now.plusSeconds(uptimeSeconds);
      detector.exited(code);
    }
  }

  @Test
  void aFailingContainerIsUnhealthyUntilItOutlivesItsLastFailure() {
    exitRepeatedly(2, 2, 7);
    now = now.plusMinutes(1);
    assertThatThrownBy(detector::check).hasMessageContaining("code 7");

    detector.started();
    now = now.plusSeconds(2);
    assertThatThrownBy(detector::check).hasMessageContaining("code 7");

    now = now.plusSeconds(2);
    assertThatCode(detector::check).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 7", "9, 1, 0", "9, 30, 7"})
  void singleCleanAndLateExitsAreNoLoop(int times, int uptimeSeconds, int code) {
    exitRepeatedly(times, uptimeSeconds, code);
    detector.started();

    assertThatCode(detector::check).doesNotThrowAnyException();
  }
}
