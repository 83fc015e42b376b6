package dev.faultline.harness.run.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.events.RunEvent.StopRequested;
import dev.faultline.harness.run.events.RunEvent.Stopped;
import dev.faultline.harness.run.events.RunLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandLoadTest {

  private static final int HANGS = -1;

  /** Has a {@code first_} and an {@code anytime_} command with the given exit codes. */
  private record Commands(int first, int anytime) implements CommandRunner {

    @Override
    public String name() {
      return "commands";
    }

    @Override
    public CompletionStage<List<TestCommand>> list() {
      return CompletableFuture.completedFuture(
          Stream.of("first_a", "anytime_a")
              .flatMap(file -> TestCommand.of("", file).stream())
              .toList());
    }

    @Override
    public RunningCommand start(TestCommand command, Map<String, String> environment) {
      int code = command.file().equals("first_a") ? first : anytime;
      return new Running(
          code == HANGS
              ? new CompletableFuture<>()
              : CompletableFuture.completedFuture(new TestCommandResult(code, "output")));
    }
  }

  private record Running(CompletableFuture<TestCommandResult> onExit) implements RunningCommand {
    @Override
    public void cancel() {
      onExit.complete(new TestCommandResult(137, ""));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "3,  0,   'setup error: first_a exited with code 3: output'",
    "-1, 0,   'setup error: first_a: did not finish within 5.0 s (--start-timeout)'",
    "0,  127, 'faults; setup error: anytime_a exited with code 127: output'",
    "0,  1,   faults"
  })
  void onlySetupErrorsStopTheRun(int first, int anytime, String expected) {
    VirtualScheduler scheduler = new VirtualScheduler();
    List<String> calls = new ArrayList<>();
    RunLog log = new RunLog(scheduler, _ -> {});
    CommandLoad load =
        new CommandLoad(List.of(new Commands(first, anytime)), new Seed(1).random(), log);
    log.on(
        StopRequested.class,
        request -> {
          if (log.state().isRunning()) {
            calls.add(request.reason());
            log.append(new Stopped(request.cause(), request.reason()));
          }
        });
    CompletionStage<?> work =
        load.runMainPhase(
            Duration.ofSeconds(5),
            end -> {
              calls.add("faults");
              scheduler.after(Duration.ofSeconds(1).toNanos(), end);
            });
    scheduler.runFor(Duration.ofSeconds(10));
    assertThat(work.toCompletableFuture()).isCompleted();
    assertThat(String.join("; ", calls)).isEqualTo(expected);
  }
}
