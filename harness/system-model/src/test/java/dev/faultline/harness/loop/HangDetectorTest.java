package dev.faultline.harness.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.HangDetector.State;
import dev.faultline.harness.loop.VirtualScheduler.Task;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HangDetectorTest {

  /** What a thread gets in a second of a machine that many want. */
  private static final long LITTLE_NANOS = Duration.ofMillis(15).toNanos();

  private static final Task TASK = new Task(Thread.currentThread(), 7);

  private static final int MAX_IDLE_CHECKS = 60;

  private final HangDetector detector =
      new HangDetector(Duration.ofSeconds(30), Duration.ofSeconds(1));

  @ParameterizedTest
  @CsvSource({"0, 1, 121", "1, 1, 129", "0, 4, 481", "17, 1, 10000", "5, 4, 10000"})
  void aRunIsStuckOnlyIfItStaysFarSlowerThanRealTime(
      long virtualMillisPerCheck, double load, int expectedChecks) {
    int checks = 1;
    while (checks < 10_000
        && !detector.isCrawling(
            Duration.ofSeconds(5).plusMillis(checks * virtualMillisPerCheck).toNanos(), load)) {
      checks++;
    }

    assertThat(checks).isEqualTo(expectedChecks);
  }

  @Test
  void aTaskThatUsesNothingIsBlocked() {
    assertThat(checksUntilHung(0, 0)).isEqualTo(MAX_IDLE_CHECKS);
    assertThat(detector.check(TASK, 0, 0)).isEqualTo(State.BLOCKED);
  }

  @Test
  void aTaskWhoseDelegateGetsOnGoesOn() {
    assertThat(checksUntilHung(0, LITTLE_NANOS)).isEqualTo(100 * MAX_IDLE_CHECKS);
  }

  @Test
  void aTaskIsBlockedAlsoIfItHasWorkedBefore() {
    detector.check(TASK, 0, 0);
    detector.check(TASK, 10 * LITTLE_NANOS, 10 * LITTLE_NANOS);
    for (int check = 1; check < MAX_IDLE_CHECKS; check++) {
      assertThat(detector.check(TASK, 10 * LITTLE_NANOS, 10 * LITTLE_NANOS))
          .isEqualTo(State.PROGRESSING);
    }
    assertThat(detector.check(TASK, 10 * LITTLE_NANOS, 10 * LITTLE_NANOS)).isEqualTo(State.BLOCKED);
  }

  @Test
  void aTaskThatNeverEndsIsBusy() {
    long used = Duration.ofSeconds(100).toNanos();
    detector.check(TASK, used, 0);
    assertThat(detector.check(TASK, used + Duration.ofSeconds(29).toNanos(), 0))
        .isEqualTo(State.PROGRESSING);
    assertThat(detector.check(TASK, used + Duration.ofSeconds(30).toNanos(), 0))
        .isEqualTo(State.BUSY);
  }

  @Test
  void eachTaskBeginsAnew() {
    for (int task = 0; task < 3 * MAX_IDLE_CHECKS; task++) {
      assertThat(detector.check(new Task(Thread.currentThread(), task), 0, 0))
          .isEqualTo(State.PROGRESSING);
    }
  }

  /** Returns how many checks pass before the task counts as hung, up to a limit. */
  private int checksUntilHung(long ownNanos, long delegateNanos) {
    int check = 0;
    while (detector.check(TASK, check * ownNanos, check * delegateNanos) == State.PROGRESSING
        && check < 100 * MAX_IDLE_CHECKS) {
      check++;
    }
    return check;
  }
}
