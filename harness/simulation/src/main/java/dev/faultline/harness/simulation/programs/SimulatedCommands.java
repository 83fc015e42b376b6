package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.commands.CommandEnd;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;

/**
 * Runs test commands inside the simulation, sharing the nodes' clock and network. Each command is a
 * Linux program on its own machine, into which no faults are injected. Only tasks on the run's
 * event loop may use this class.
 */
final class SimulatedCommands implements CommandRunner {

  /** A shell wrapper that changes to the command's directory and then execs the command. */
  static final List<String> START = List.of("/bin/sh", "-c", "cd \"$0\" && exec \"$@\"");

  private final CommandFiles files;
  private final NodePrograms.Machines machines;
  private final SimulatedClock clock;
  private final Path folder;
  private final Path output;
  private final IntSupplier numbers;

  /**
   * Creates a command runner.
   *
   * @param folder an existing directory in which each command gets a temporary directory
   * @param numbers supplies a new number for each command
   */
  SimulatedCommands(
      CommandFiles files,
      NodePrograms.Machines machines,
      SimulatedClock clock,
      Path folder,
      IntSupplier numbers)
      throws IOException {
    this.files = files;
    this.machines = machines;
    this.clock = clock;
    this.folder = folder;
    this.numbers = numbers;
    // The symlink gives commands the same output path in every run, wherever the logs are stored.
    this.output = Files.createSymbolicLink(folder.resolve("output"), files.output().directory());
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
  public RunningCommand start(TestCommand command, Map<String, String> more) {
    try {
      return new Running(command, numbers.getAsInt(), more);
    } catch (IOException | EnvironmentException e) {
      return new NotStarted(CompletableFuture.failedFuture(e));
    }
  }

  private record NotStarted(CompletionStage<CommandEnd> end) implements RunningCommand {
    @Override
    public void cancel() {}
  }

  private final class Running implements RunningCommand {

    private static final int KILLED = 137;

    private final CommandFiles.Execution execution;
    private final Path own;
    private final NodeMachine machine;
    private final CompletableFuture<CommandEnd> end = new CompletableFuture<>();

    Running(TestCommand command, int number, Map<String, String> more)
        throws IOException, EnvironmentException {
      this.execution = files.newExecution(command);
      this.own = Files.createDirectory(folder.resolve("" + number));
      List<String> argv = new ArrayList<>(START);
      argv.addAll(List.of(files.folder(command).toString(), "./" + command.file()));
      Map<String, String> variables = new LinkedHashMap<>();
      variables.put("HOME", own.toString());
      variables.put("TMPDIR", own.toString());
      variables.putAll(execution.variables(output.toString(), more));
      this.machine =
          machines.commandMachine(
              new NodeMachine.Setup(
                  CommandFiles.NAME,
                  UserPath.addIfNeededBy(
                      files.folder(command).resolve(command.file()), new Launch(argv, variables)),
                  own,
                  output,
                  execution.log(),
                  clock,
                  this::ended,
                  () -> {}),
              number);
      machine.start();
    }

    private void ended(int code) {
      if (end.isDone()) {
        return;
      }
      try {
        machine.kill(); // Also kills its child processes.
        FileTree.delete(own);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      CommandEnd how = execution.end(code);
      String missed = code == 0 ? null : machine.missed();
      if (missed == null) {
        end.complete(how);
      } else {
        end.completeExceptionally(
            new IOException(RefusalMessage.of("it", code, missed, execution.log())));
      }
    }

    @Override
    public CompletionStage<CommandEnd> end() {
      return end;
    }

    @Override
    public void cancel() {
      ended(KILLED);
    }
  }
}
