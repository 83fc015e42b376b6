package dev.faultline.harness.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class VirtualSchedulerTest {

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<String> ran = new ArrayList<>();

  private Runnable note(String what) {
    return () -> ran.add(what + "@" + scheduler.nowNanos());
  }

  @Test
  void runsInOrderOfTimeAndThenOfScheduling() {
    scheduler.at(20, note("c"));
    scheduler.at(10, note("a"));
    scheduler.at(10, note("b"));
    scheduler.post(note("p"));
    scheduler.at(0, note("q"));
    scheduler.runUntilIdle();
    assertThat(ran).containsExactly("p@0", "q@0", "a@10", "b@10", "c@20");
  }

  @Test
  void timeNeverRunsBackwards() {
    scheduler.at(10, () -> scheduler.at(5, note("late")));
    scheduler.runUntilIdle();
    assertThat(ran).containsExactly("late@10");
  }

  @Test
  void aCancelledTimerDoesNotRun() {
    Scheduler.Timer timer = scheduler.at(10, note("a"));
    scheduler.at(5, timer::cancel);
    scheduler.runUntilIdle();
    timer.cancel();
    assertThat(ran).isEmpty();
    assertThat(scheduler.nowNanos()).isEqualTo(5);
  }

  @Test
  void runForStopsAtItsEnd() {
    scheduler.at(10, note("a"));
    scheduler.at(11, note("b"));
    scheduler.runFor(Duration.ofNanos(10));
    assertThat(ran).containsExactly("a@10");
    assertThat(scheduler.nowNanos()).isEqualTo(10);
    assertThat(scheduler.runNext()).isTrue();
    assertThat(scheduler.runNext()).isFalse();
  }

  @Test
  void anExceptionOfATaskPropagates() {
    scheduler.post(() -> {
      throw new IllegalStateException("defect");
    });
    assertThatThrownBy(scheduler::runUntilIdle).hasMessage("defect");
  }

  @Test
  void aTaskCanTakeTimeUpToTheNextOne() {
    scheduler.at(
        10,
        () -> {
          scheduler.advance(5);
          note("a").run();
          assertThat(scheduler.isTaskDue()).isFalse();
          scheduler.advance(100);
          note("a").run();
          assertThat(scheduler.isTaskDue()).isTrue();
        });
    scheduler.at(20, note("b"));
    scheduler.runUntilIdle();
    assertThat(ran).containsExactly("a@15", "a@20", "b@20");
  }

  @Test
  void aTaskRunsThoseThatAnyThreadCanRun() {
    scheduler.at(
        10,
        () -> {
          scheduler.runBatch(() -> true);
          note("done").run();
        });
    scheduler.forAnyThread().at(20, note("a"));
    scheduler.forAnyThread().at(30, note("b"));
    scheduler.at(40, note("c"));
    scheduler.forAnyThread().at(50, note("d"));
    scheduler.runUntilIdle();
    assertThat(ran).containsExactly("a@20", "b@30", "done@30", "c@40", "d@50");
  }

  @Test
  void aBatchTakesOverTheLoopUntilEitherEnds() {
    for (int time = 1; time <= 1_000; time++) {
      (time % 3 == 0 ? scheduler : scheduler.forAnyThread()).at(time, note("a"));
    }
    scheduler.allowAnyThreadUntil(() -> ran.size() >= 900);
    scheduler.runBatch(() -> ran.size() < 400);
    assertThat(ran).hasSize(400).endsWith("a@400");
    scheduler.runBatch(() -> true);
    assertThat(ran).hasSize(900).endsWith("a@900");
  }

  @Test
  void aBatchExposesOnlyOrdinaryTasksToTheWatchdog() {
    Runnable check = () -> note(scheduler.movedTask() == null ? "own" : "moved").run();
    scheduler.forAnyThread().at(1, check);
    scheduler.at(2, check);
    scheduler.allowAnyThreadUntil(() -> false);
    scheduler.runBatch(() -> true);
    assertThat(ran).containsExactly("own@1", "moved@2");
    assertThat(scheduler.movedTask()).isNull();
  }
}
