package dev.faultline.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.loop.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TestCommandSchedulerTest {

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<String> told = new ArrayList<>();

  /** Commands that each take a second, unless their name says that they never end. */
  private final class Place implements CommandRunner {

    private final List<TestCommand> commands;

    Place(String... files) {
      commands =
          List.of(files).stream().flatMap(file -> TestCommand.of("t", file).stream()).toList();
    }

    @Override
    public String name() {
      return "place";
    }

    @Override
    public CompletionStage<List<TestCommand>> list() {
      return CompletableFuture.completedFuture(commands);
    }

    @Override
    public RunningCommand start(TestCommand command, Map<String, String> environment) {
      CompletableFuture<TestCommandResult> end = new CompletableFuture<>();
      if (!command.file().endsWith("endless")) {
        scheduler.after(
            Duration.ofSeconds(1).toNanos(), () -> end.complete(new TestCommandResult(0, "")));
      }
      return new RunningCommand() {
        @Override
        public CompletionStage<TestCommandResult> onExit() {
          return end;
        }

        @Override
        public void cancel() {
          end.complete(new TestCommandResult(137, ""));
        }
      };
    }
  }

  private final TestCommandScheduler.Listener log =
      new TestCommandScheduler.Listener() {
        @Override
        public void started(int slot, CommandRunner place, TestCommand command) {
          told.add("+" + command.file());
        }

        @Override
        public void ended(
            int slot, TestCommand command, @Nullable TestCommandResult end, String why) {
          told.add((end == null ? "x" : "-") + command.file());
        }

        @Override
        public void skipped(TestCommand command, String why) {
          told.add("?" + command.file());
        }
      };

  /** Leads a whole run, whose drivers have ten seconds, and returns what was told. */
  private List<String> run(long seed, CommandRunner... places) {
    told.clear();
    CompletionStage<?> run =
        TestCommandScheduler.of(List.of(places), scheduler, new Seed(seed).random(), log)
            .thenCompose(composer ->
                composer
                    .prepare(Duration.ofSeconds(5).toNanos())
                    .thenCompose(_ -> {
                      composer.startDrivers();
                      CompletableFuture<String> over = new CompletableFuture<>();
                      scheduler.after(Duration.ofSeconds(10).toNanos(), () -> over.complete(""));
                      return over;
                    })
                    .thenCompose(_ -> composer.endDrivers(Duration.ofSeconds(5).toNanos()))
                    .thenCompose(_ -> composer.runFinalCommands()));
    scheduler.runFor(Duration.ofMinutes(1));
    assertThat(run.toCompletableFuture()).isCompleted();
    return List.copyOf(told);
  }

  @Test
  void aRunHasABeginningDriversAndAnEnd() {
    List<String> all =
        run(1, new Place("first_a", "parallel_driver_a"), new Place("anytime_a", "finally_a"));
    assertThat(all).startsWith("+first_a", "-first_a").endsWith("+finally_a", "-finally_a");
    assertThat(all).contains("+parallel_driver_a", "+anytime_a").doesNotContain("xanytime_a");
    assertThat(all.stream().filter(line -> line.startsWith("+")).count())
        .isEqualTo(all.size() / 2)
        .isGreaterThan(10);
  }

  @Test
  void aFirstCommandThatHangsIsStopped() {
    assertThat(run(1, new Place("first_endless", "anytime_a")))
        .startsWith("+first_endless", "xfirst_endless");
  }

  @Test
  void aSeedRepeatsIt() {
    Place place = new Place("first_a", "first_b", "parallel_driver_a", "serial_driver_a");
    List<String> first = run(7, place);
    assertThat(run(7, place)).isEqualTo(first);
    assertThat(run(8, place)).isNotEqualTo(first);
  }

  @Test
  void driversAreEndedBeforeTheLastLook() {
    assertThat(run(1, new Place("singleton_driver_endless", "eventually_a")))
        .containsExactly(
            "+singleton_driver_endless",
            "xsingleton_driver_endless",
            "+eventually_a",
            "-eventually_a");
  }

  @Test
  void aFinalCommandIsMissedIfADriverNeverEnds() {
    assertThat(run(1, new Place("singleton_driver_endless", "finally_a")))
        .containsExactly("+singleton_driver_endless", "?finally_a", "xsingleton_driver_endless");
  }

  @Test
  void withoutALoadThereIsNoRun() {
    assertThat(
            TestCommandScheduler.of(
                List.of(new Place("first_a")), scheduler, new Seed(1).random(), log))
        .satisfies(composer -> {
          scheduler.runUntilIdle();
          assertThat(composer.toCompletableFuture()).isCompletedExceptionally();
        });
  }
}
