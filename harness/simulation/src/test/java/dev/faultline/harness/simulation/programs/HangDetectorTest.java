package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.programs.HangDetector.State;
import dev.faultline.harness.simulation.programs.HangDetector.Task;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HangDetectorTest {

  /** What a thread gets in a second of a machine that many want. */
  private static final long LITTLE_NANOS = Duration.ofMillis(15).toNanos();

  private static final Task TASK = new Task(Thread.currentThread(), 7);

  private final HangDetector standstill = new HangDetector();

  @Test
  void aTaskThatUsesNothingIsBlocked() {
    assertThat(looksUntilItIsGivenUp(0, 0)).isEqualTo(HangDetector.MAX_LOOKS);
    assertThat(standstill.look(TASK, 0, 0)).isEqualTo(State.IS_BLOCKED);
  }

  @Test
  void aTaskWhoseDelegateGetsOnGoesOn() {
    assertThat(looksUntilItIsGivenUp(0, LITTLE_NANOS)).isEqualTo(100 * HangDetector.MAX_LOOKS);
  }

  @Test
  void aTaskIsBlockedAlsoIfItHasWorkedBefore() {
    standstill.look(TASK, 0, 0);
    standstill.look(TASK, 10 * LITTLE_NANOS, 10 * LITTLE_NANOS);
    for (int look = 1; look < HangDetector.MAX_LOOKS; look++) {
      assertThat(standstill.look(TASK, 10 * LITTLE_NANOS, 10 * LITTLE_NANOS))
          .isEqualTo(State.GETS_ON);
    }
    assertThat(standstill.look(TASK, 10 * LITTLE_NANOS, 10 * LITTLE_NANOS))
        .isEqualTo(State.IS_BLOCKED);
  }

  @Test
  void aTaskThatNeverEndsIsBusy() {
    long used = Duration.ofSeconds(100).toNanos();
    standstill.look(TASK, used, 0);
    assertThat(standstill.look(TASK, used + Duration.ofSeconds(29).toNanos(), 0))
        .isEqualTo(State.GETS_ON);
    assertThat(standstill.look(TASK, used + Duration.ofSeconds(30).toNanos(), 0))
        .isEqualTo(State.IS_BUSY);
  }

  @Test
  void eachTaskBeginsAnew() {
    for (int task = 0; task < 3 * HangDetector.MAX_LOOKS; task++) {
      assertThat(standstill.look(new Task(Thread.currentThread(), task), 0, 0))
          .isEqualTo(State.GETS_ON);
    }
  }

  /** Looks until then, but not for ever; the task uses so much between two looks. */
  private int looksUntilItIsGivenUp(long ownNanos, long delegateNanos) {
    int look = 0;
    while (standstill.look(TASK, look * ownNanos, look * delegateNanos) == State.GETS_ON
        && look < 100 * HangDetector.MAX_LOOKS) {
      look++;
    }
    return look;
  }
}
