package dev.faultline.harness.process;

import dev.faultline.harness.commands.CommandEnd;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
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
public final class CommandFolder implements CommandRunner, AutoCloseable {

  private static final long GONE_WITHIN_SECONDS = 10;

  private final CommandFiles files;
  private final RunLedger ledger;

  /** Shared by all commands: a daemon that one of them starts may serve later ones. */
  private final ProcessMarker marker = ProcessMarker.random();

  private boolean isMarkerInLedger;

  /**
   * The thread that starts all commands. It must outlive them, because on Linux the parent-death
   * signal is sent when the starting thread exits.
   */
  private final ExecutorService parent =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("faultline-commands").factory());

  /** A started command and its output files. */
  private record Begun(Process process, CommandFiles.Execution execution) {}

  /**
   * Creates a runner for the commands in {@code folder}.
   *
   * @param environment environment variables for the commands
   * @param logs the log directory, which has a subdirectory for each program
   */
  public CommandFolder(Path folder, Map<String, String> environment, Path logs, RunLedger ledger) {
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
    return CompletableFuture.supplyAsync(files::list, parent);
  }

  @Override
  public RunningCommand start(TestCommand command, Map<String, String> more) {
    CompletableFuture<Begun> begun =
        CompletableFuture.supplyAsync(() -> begin(command, more), parent);
    CompletionStage<CommandEnd> end =
        begun.thenCompose(one ->
            one.process
                .onExit()
                .thenApplyAsync(ended -> one.execution.end(ended.exitValue()), parent));
    return new RunningCommand() {

      @Override
      public CompletionStage<CommandEnd> end() {
        return end;
      }

      @Override
      public void cancel() {
        var unused =
            begun.thenAcceptAsync(one -> new ProcessTree(one.process.toHandle()).kill(), parent);
      }
    };
  }

  private Begun begin(TestCommand command, Map<String, String> more) {
    try {
      CommandFiles.Execution execution = files.newExecution(command);
      Path template = files.folder(command);
      if (!isMarkerInLedger) {
        ProcessSweeper.note(ledger, marker, "test commands");
        isMarkerInLedger = true;
      }
      List<String> argv = List.of(template.resolve(command.file()).toString());
      ProcessBuilder builder =
          new ProcessBuilder(marker.mark(ParentDeath.isKilled(argv)))
              .directory(template.toFile())
              .redirectErrorStream(true)
              .redirectOutput(execution.log().toFile());
      builder
          .environment()
          .putAll(execution.variables(files.output().directory().toString(), more));
      Process process = builder.start();
      process.getOutputStream().close();
      ProcessSweeper.note(ledger, process.toHandle(), command.file());
      return new Begun(process, execution);
    } catch (IOException e) {
      throw new UncheckedIOException(command + " cannot be run: " + e.getMessage(), e);
    }
  }

  /** Kills the commands that still run, and all daemons that commands have left. */
  @Override
  public void close() {
    parent.close();
    try {
      marker.killAll(GONE_WITHIN_SECONDS);
    } catch (IOException unused) {
      ledger.keep(); // The next run tries again, and reports what is left.
    }
  }
}
