package dev.faultline.harness.run.lifecycle;

import static dev.faultline.harness.run.lifecycle.PhaseRunner.RunPhase.always;
import static dev.faultline.harness.run.lifecycle.PhaseRunner.RunPhase.when;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.history.Event;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.events.RunEvent.Ended;
import dev.faultline.harness.run.events.RunEvent.StopRequested;
import dev.faultline.harness.run.events.RunEvent.Stopped;
import dev.faultline.harness.run.events.RunLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class PhaseRunnerTest {
  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<Event> history = new ArrayList<>();
  private final RunLog log = new RunLog(scheduler, history::add);
  private final PhaseRunner runner = new PhaseRunner(log);
  private final List<String> executed = new ArrayList<>();

  private CompletionStage<?> execute(String name) {
    return CompletableFuture.completedFuture(executed.add(name));
  }

  @Test
  void aStopEndsTheWaitAndLeavesOnlyTheCleanup() {
    CompletionStage<Void> done =
        runner.run(
            when(log.state()::isRunning, () -> execute("work")),
            always(() -> runner.unlessStopped(new CompletableFuture<>())),
            when(log.state()::isRunning, () -> execute("read")),
            always(() -> execute("clean up")));
    scheduler.runFor(Duration.ofSeconds(1));
    assertThat(executed).containsExactly("work");

    log.post(new StopRequested(Cause.MACHINE, "first"));
    log.post(new StopRequested(Cause.UNFINISHED, "second"));
    scheduler.runFor(Duration.ofSeconds(1));

    assertThat(done).isCompleted();
    assertThat(executed).containsExactly("work", "clean up");
    assertThat(history).singleElement().asString().contains("first");
  }

  @Test
  void viewsSeeTheStoredEventAndItsStateWithoutAnyTask() {
    log.on(Stopped.class, event -> executed.add(history.size() + " " + log.state().isRunning()));
    runner.stop(Cause.MACHINE, "the disk is full");
    assertThat(executed).containsExactly("1 false");
  }

  @Test
  void aRunThatHasEndedCannotBeStopped() {
    log.append(new Ended());
    runner.stop(Cause.UNFINISHED, "interrupted");
    assertThat(history).isEmpty();
  }
}
