package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.VirtualScheduler.Task;
import dev.faultline.harness.simulation.programs.HangDetector.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HangDetectorTest {

  /** What a thread gets in a second of a machine that many want. */
  private static final long LITTLE_NANOS = Duration.ofMillis(15).toNanos();

  private static final Task TASK = new Task(Thread.currentThread(), 7);

  private final HangDetector detector = new HangDetector();

  @Test
  void aTaskThatUsesNothingIsBlocked() {
    assertThat(checksUntilHung(0, 0)).isEqualTo(HangDetector.MAX_IDLE_CHECKS);
    assertThat(detector.check(TASK, 0, 0)).isEqualTo(State.BLOCKED);
  }

  @Test
  void aTaskWhoseDelegateGetsOnGoesOn() {
    assertThat(checksUntilHung(0, LITTLE_NANOS)).isEqualTo(100 * HangDetector.MAX_IDLE_CHECKS);
  }

  @Test
  void aTaskIsBlockedAlsoIfItHasWorkedBefore() {
    detector.check(TASK, 0, 0);
    detector.check(TASK, 10 * LITTLE_NANOS, 10 * LITTLE_NANOS);
    for (int check = 1; check < HangDetector.MAX_IDLE_CHECKS; check++) {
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
    for (int task = 0; task < 3 * HangDetector.MAX_IDLE_CHECKS; task++) {
      assertThat(detector.check(new Task(Thread.currentThread(), task), 0, 0))
          .isEqualTo(State.PROGRESSING);
    }
  }

  /** Returns how many checks pass before the task counts as hung, up to a limit. */
  private int checksUntilHung(long ownNanos, long delegateNanos) {
    int check = 0;
    while (detector.check(TASK, check * ownNanos, check * delegateNanos) == State.PROGRESSING
        && check < 100 * HangDetector.MAX_IDLE_CHECKS) {
      check++;
    }
    return check;
  }
}
