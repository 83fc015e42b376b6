package dev.faultline.harness.run.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class HealthCommandRunnerTest {

  private static final TestCommand OWN = TestCommand.of("t", "anytime_look").orElseThrow();

  @Test
  void aClusterWithoutCommandsIsAskedForItsHealth() {
    HealthCommandRunner place = place(new Place(List.of()));
    List<TestCommand> commands = place.list().toCompletableFuture().join();
    assertThat(commands).extracting(TestCommand::toString).containsExactly("anytime_health");
    assertThat(place.start(commands.getFirst(), Map.of()).onExit().toCompletableFuture())
        .isCompletedWithValue(new TestCommandResult(0, "healthy: n1, n3"));
  }

  private static HealthCommandRunner place(CommandRunner... others) {
    return new HealthCommandRunner(
        List.of("n1", "n2", "n3"),
        node ->
            node.equals("n2")
                ? CompletableFuture.failedFuture(new IOException("starting"))
                : CompletableFuture.completedFuture(null),
        List.of(others));
  }

  @Test
  void oneThatHasSomeIsNot() {
    HealthCommandRunner place = place(new Place(List.of()), new Place(List.of(OWN)));
    assertThat(place.list().toCompletableFuture()).isCompletedWithValue(List.of());
  }

  private record Place(List<TestCommand> commands) implements CommandRunner {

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
      throw new AssertionError(command);
    }
  }
}
