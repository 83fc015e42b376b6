package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.apache.commons.io.function.Uncheck;

/**
 * Runs test commands inside the simulation, sharing the nodes' clock and network. Each command is a
 * Linux program on its own machine, into which no faults are injected. Only tasks on the run's
 * event loop may use this class.
 */
final class SimulatedCommands implements CommandRunner {

  /** A shell wrapper that changes to the command's directory and then execs the command. */
  static final List<String> SHELL_WRAPPER = List.of("/bin/sh", "-c", "cd \"$0\" && exec \"$@\"");

  private final CommandFiles files;
  private final NodePrograms.Machines machines;
  private final SimulatedClock clock = SimulatedClock.exact();
  private final Path homeParentDirectory;
  private final Path outputDirectoryLink;
  private final IntSupplier commandNumbers;

  /**
   * Creates a command runner.
   *
   * @param homeParentDirectory an existing directory in which each command gets a temporary
   *     directory
   * @param commandNumbers supplies a new number for each command
   */
  SimulatedCommands(
      CommandFiles files,
      NodePrograms.Machines machines,
      Path homeParentDirectory,
      IntSupplier commandNumbers)
      throws IOException {
    this.files = files;
    this.machines = machines;

    this.homeParentDirectory = homeParentDirectory;
    this.commandNumbers = commandNumbers;
    // The symlink gives commands the same output path in every run, wherever the logs are stored.
    this.outputDirectoryLink =
        Files.createSymbolicLink(homeParentDirectory.resolve("output"), files.output().directory());
  }

  @Override
  public String name() {
    return CommandFiles.NAME;
  }

  @Override
  public CompletionStage<List<TestCommand>> list() {
    return CompletableFuture.completedFuture(files.list());
  }

  @Override
  public RunningCommand start(TestCommand command, Map<String, String> extraVariables) {
    try {
      return new Running(command, commandNumbers.getAsInt(), extraVariables);
    } catch (IOException | EnvironmentException e) {
      return new NotStarted(CompletableFuture.failedFuture(e));
    }
  }

  private record NotStarted(CompletionStage<TestCommandResult> onExit) implements RunningCommand {
    @Override
    public void cancel() {}
  }

  private final class Running implements RunningCommand {

    private static final int SIGKILL_EXIT_CODE = 137;

    private final CommandFiles.Execution execution;
    private final Path home;
    private final NodeMachine machine;
    private final CompletableFuture<TestCommandResult> exitResult = new CompletableFuture<>();

    Running(TestCommand command, int commandNumber, Map<String, String> extraVariables)
        throws IOException, EnvironmentException {
      this.execution = files.newExecution(command);
      this.home = Files.createDirectory(homeParentDirectory.resolve("" + commandNumber));
      List<String> argv = new ArrayList<>(SHELL_WRAPPER);
      argv.addAll(List.of(files.folder(command).toString(), "./" + command.file()));
      Map<String, String> variables = new LinkedHashMap<>();
      variables.put("HOME", home.toString());
      variables.put("TMPDIR", home.toString());
      variables.putAll(execution.variables(outputDirectoryLink.toString(), extraVariables));
      this.machine =
          machines.commandMachine(
              new NodeMachine.Setup(
                  CommandFiles.NAME,
                  UserPath.addIfNeededBy(
                      files.folder(command).resolve(command.file()), new Launch(argv, variables)),
                  home,
                  outputDirectoryLink,
                  execution.log(),
                  clock,
                  this::onExit,
                  () -> {}),
              commandNumber);
      machine.start();
    }

    private void onExit(int code) {
      if (exitResult.isDone()) {
        return;
      }
      Uncheck.run(machine::kill); // Also kills its child processes.
      Uncheck.run(() -> FileTree.delete(home));
      TestCommandResult result = execution.finish(code);
      String unsupportedFeature = code == 0 ? null : machine.unsupportedFeature();
      if (unsupportedFeature == null) {
        exitResult.complete(result);
      } else {
        exitResult.completeExceptionally(
            new IOException(RefusalMessage.of("it", code, unsupportedFeature, execution.log())));
      }
    }

    @Override
    public CompletionStage<TestCommandResult> onExit() {
      return exitResult;
    }

    @Override
    public void cancel() {
      onExit(SIGKILL_EXIT_CODE);
    }
  }
}
