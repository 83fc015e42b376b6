package dev.faultline.harness.run.load;

import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.commands.CommandKind;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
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
 * @param otherRunners the locations that may contain the cluster's own commands
 */
public record HealthCommandRunner(
    List<String> nodes,
    Function<String, CompletionStage<Void>> check,
    List<CommandRunner> otherRunners)
    implements CommandRunner {

  private static final TestCommand HEALTH_CHECK =
      new TestCommand("", CommandKind.ANYTIME, CommandsChecker.HEALTH_COMMAND);

  /**
   * Returns the locations of test commands in {@code cluster}, and the default command if it has
   * any location.
   */
  public static List<CommandRunner> withRunnersOf(ManagedCluster cluster) {
    List<CommandRunner> runners = new ArrayList<>(cluster.commandRunners());
    if (!runners.isEmpty()) {
      runners.add(
          new HealthCommandRunner(cluster.nodes(), cluster::checkHealth, List.copyOf(runners)));
    }
    return runners;
  }

  @Override
  public String name() {
    return CommandsChecker.HEALTH_LOCATION;
  }

  @Override
  public CompletionStage<List<TestCommand>> list() {
    CompletionStage<List<TestCommand>> commands =
        CompletableFuture.completedFuture(List.of(HEALTH_CHECK));
    for (CommandRunner other : otherRunners) {
      commands =
          commands.thenCombine(
              other.list(), (defaults, found) -> found.isEmpty() ? defaults : List.of());
    }
    return commands;
  }

  @Override
  public RunningCommand start(TestCommand command, Map<String, String> environment) {
    CompletionStage<List<String>> healthy = CompletableFuture.completedFuture(new ArrayList<>());
    for (String node : nodes) {
      healthy =
          healthy.thenCombine(
              check.apply(node).handle((_, failure) -> failure == null),
              (healthyNodes, isHealthy) -> {
                if (isHealthy) {
                  healthyNodes.add(node);
                }
                return healthyNodes;
              });
    }
    CompletableFuture<TestCommandResult> end = new CompletableFuture<>();
    var _ =
        healthy.thenAccept(healthyNodes -> {
          if (healthyNodes.isEmpty()) {
            end.completeExceptionally(new IOException("no node is healthy"));
          } else {
            end.complete(new TestCommandResult(0, "healthy: " + String.join(", ", healthyNodes)));
          }
        });
    return new RunningCheck(end);
  }

  private record RunningCheck(CompletableFuture<TestCommandResult> onExit)
      implements RunningCommand {

    @Override
    public void cancel() {
      onExit.completeExceptionally(new IOException("it was not waited for"));
    }
  }
}
