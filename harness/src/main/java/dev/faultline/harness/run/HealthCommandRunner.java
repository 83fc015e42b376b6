package dev.faultline.harness.run;

import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.harness.commands.CommandEnd;
import dev.faultline.harness.commands.CommandKind;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Provides a default test command, which reports the healthy nodes, for a cluster that has no
 * commands of its own. If no node is healthy, the outcome is unknown rather than a failure, because
 * that is expected during faults. Recovery is checked separately.
 *
 * @param check the health check; fails for an unhealthy node
 * @param others the locations that may contain the cluster's own commands
 */
record HealthCommandRunner(
    List<String> nodes, Function<String, CompletionStage<Void>> check, List<CommandRunner> others)
    implements CommandRunner {

  private static final TestCommand LOOK =
      new TestCommand("", CommandKind.ANYTIME, CommandsChecker.HEALTH_COMMAND);

  @Override
  public String name() {
    return CommandsChecker.HEALTH_LOCATION;
  }

  @Override
  public CompletionStage<List<TestCommand>> list() {
    CompletionStage<List<TestCommand>> own = CompletableFuture.completedFuture(List.of(LOOK));
    for (CommandRunner other : others) {
      own = own.thenCombine(other.list(), (look, found) -> found.isEmpty() ? look : List.of());
    }
    return own;
  }

  @Override
  public RunningCommand start(TestCommand command, Map<String, String> environment) {
    CompletionStage<List<String>> healthy = CompletableFuture.completedFuture(new ArrayList<>());
    for (String node : nodes) {
      healthy =
          healthy.thenCombine(
              check.apply(node).handle((unused, failure) -> failure == null),
              (all, isHealthy) -> {
                if (isHealthy) {
                  all.add(node);
                }
                return all;
              });
    }
    CompletableFuture<CommandEnd> end = new CompletableFuture<>();
    var unused =
        healthy.thenAccept(all -> {
          if (all.isEmpty()) {
            end.completeExceptionally(new IOException("no node is healthy"));
          } else {
            end.complete(new CommandEnd(0, "healthy: " + String.join(", ", all)));
          }
        });
    return new Look(end);
  }

  private record Look(CompletableFuture<CommandEnd> end) implements RunningCommand {

    @Override
    public void cancel() {
      end.completeExceptionally(new IOException("it was not waited for"));
    }
  }
}
