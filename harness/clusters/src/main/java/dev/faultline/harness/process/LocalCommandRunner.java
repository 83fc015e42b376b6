package dev.faultline.harness.process;

import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.ledger.RunLedger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs the test commands in a local directory as child processes. */
public final class LocalCommandRunner implements CommandRunner, AutoCloseable {

  private static final long KILL_TIMEOUT_SECONDS = 10;

  private final CommandFiles files;
  private final RunLedger ledger;

  /** Shared by all commands: a daemon that one of them starts may serve later ones. */
  private final ProcessMarker marker = ProcessMarker.random();

  private boolean isMarkerInLedger;

  /**
   * The thread that starts all commands. It must outlive them, because on Linux the parent-death
   * signal is sent when the starting thread exits.
   */
  private final ExecutorService launcherThread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("faultline-commands").factory());

  /** A started command and its output files. */
  private record StartedCommand(Process process, CommandFiles.Execution execution) {}

  /**
   * Creates a runner for the commands in {@code folder}.
   *
   * @param environment environment variables for the commands
   * @param logs the log directory, which has a subdirectory for each program
   */
  public LocalCommandRunner(
      Path folder, Map<String, String> environment, Path logs, RunLedger ledger) {
    this.files = new CommandFiles(folder, environment, logs);
    this.ledger = ledger;
  }

  @Override
  public String name() {
    return CommandFiles.NAME;
  }

  /** Returns the main assertion file; those of the commands are next to it. */
  public Path assertions() {
    return files.output().assertions();
  }

  @Override
  public CompletionStage<List<TestCommand>> list() {
    return CompletableFuture.supplyAsync(files::list, launcherThread);
  }

  @Override
  public RunningCommand start(TestCommand command, Map<String, String> extraEnvironment) {
    CompletableFuture<StartedCommand> started =
        CompletableFuture.supplyAsync(() -> launch(command, extraEnvironment), launcherThread);
    CompletionStage<TestCommandResult> end =
        started.thenCompose(running ->
            running
                .process
                .onExit()
                .thenApplyAsync(
                    exited -> running.execution.finish(exited.exitValue()), launcherThread));
    return new RunningCommand() {

      @Override
      public CompletionStage<TestCommandResult> onExit() {
        return end;
      }

      @Override
      public void cancel() {
        var _ =
            started.thenAcceptAsync(
                running -> new ProcessTree(running.process.toHandle()).kill(), launcherThread);
      }
    };
  }

  private StartedCommand launch(TestCommand command, Map<String, String> extraEnvironment) {
    try {
      CommandFiles.Execution execution = files.newExecution(command);
      Path template = files.folder(command);
      if (!isMarkerInLedger) {
        ProcessSweeper.register(ledger, marker, "test commands");
        isMarkerInLedger = true;
      }
      List<String> argv = List.of(template.resolve(command.file()).toString());
      ProcessBuilder builder =
          new ProcessBuilder(marker.mark(ParentDeathSignal.withSigkill(argv)))
              .directory(template.toFile())
              .redirectErrorStream(true)
              .redirectOutput(execution.log().toFile());
      builder
          .environment()
          .putAll(execution.variables(files.output().directory().toString(), extraEnvironment));
      Process process = builder.start();
      process.getOutputStream().close();
      ProcessSweeper.register(ledger, process.toHandle(), command.file());
      return new StartedCommand(process, execution);
    } catch (IOException e) {
      throw new UncheckedIOException(command + " cannot be run: " + e.getMessage(), e);
    }
  }

  /** Kills the commands that still run, and all daemons that commands have left. */
  @Override
  public void close() {
    launcherThread.close();
    try {
      marker.killAll(KILL_TIMEOUT_SECONDS);
    } catch (IOException _) {
      ledger.retain(); // The next run tries again, and reports what is left.
    }
  }
}
