package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the test commands of a Compose service inside its simulated container. Confined to the run's
 * event loop.
 */
final class ServiceCommands implements CommandRunner {
  private final SimulatedService service;
  private final List<TestCommand> commands;
  private final ProgramOutput output;
  private int startedCount;

  ServiceCommands(SimulatedService service, List<TestCommand> commands, ProgramOutput output) {
    this.service = service;
    this.commands = commands;
    this.output = output;
  }

  @Override
  public String name() {
    return service.definition().name();
  }

  @Override
  public CompletionStage<List<TestCommand>> list() {
    return CompletableFuture.completedFuture(commands);
  }

  @Override
  public RunningCommand start(TestCommand command, Map<String, String> environment) {
    int number = ++startedCount;
    Map<String, String> variables =
        ProgramOutput.commandEnvironment(RoleContainers.OUTPUT_MOUNT_POINT, number);
    variables.putAll(environment);
    String path =
        String.join("/", ComposeFile.TEST_COMMANDS_DIRECTORY, command.template(), command.file());
    try {
      if (service.node().condition() != NodeCondition.RUNNING) {
        throw new IOException("cannot run " + command + ": " + name() + " is not running");
      }
      int stopCount = service.stopCount();
      ContainerCommand started =
          service.node().machine().execute(new Launch(List.of(path), variables));
      return new Execution(
          started.onExit().thenCompose(result -> finish(result, number, stopCount)),
          started::cancel);
    } catch (IOException e) {
      return new Execution(CompletableFuture.failedFuture(e), () -> {});
    }
  }

  /**
   * A failure that a fault or the simulator may have caused in the command itself says nothing
   * about the system.
   */
  private CompletionStage<TestCommandResult> finish(
      ContainerCommand.Result result, int number, int stopCountAtStart) {
    if (result.exitCode() == 0) {
      output.commandSucceeded(number);
    } else if (service.stopCount() != stopCountAtStart) {
      return inconclusive("the container of " + name() + " stopped while the command was running");
    } else if (service.node().machine().hasDiskFailed()) {
      return inconclusive("the disk of " + name() + " has failed");
    } else if (result.unsupportedFeature() != null) {
      return inconclusive("the simulator does not provide " + result.unsupportedFeature());
    }
    return CompletableFuture.completedFuture(
        new TestCommandResult(result.exitCode(), result.output()));
  }

  private static CompletionStage<TestCommandResult> inconclusive(String reason) {
    return CompletableFuture.failedFuture(new IOException(reason));
  }

  private record Execution(CompletionStage<TestCommandResult> onExit, Runnable kill)
      implements RunningCommand {
    @Override
    public void cancel() {
      kill.run();
    }
  }
}
