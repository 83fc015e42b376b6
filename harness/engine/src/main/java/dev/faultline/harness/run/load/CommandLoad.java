package dev.faultline.harness.run.load;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.stats.RestartProperties.CommandDeferred;
import dev.faultline.harness.commands.CommandKind;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.commands.TestCommandScheduler;
import dev.faultline.harness.run.events.RunEvent.ClientEvent;
import dev.faultline.harness.run.events.RunEvent.StopRequested;
import dev.faultline.harness.run.events.RunEvent.Stopped;
import dev.faultline.harness.run.events.RunLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs test commands instead of clients, and records each execution as an operation in the history.
 * Confined to the scheduler's thread.
 */
public final class CommandLoad implements TestCommandScheduler.Listener {

  /** The increment between successive logical process numbers of one slot. */
  private static final int PROCESS_STRIDE = 100;

  private final RunLog log;
  private final Set<TestCommand> commandsWarnedOfMissingProgram = new HashSet<>();
  private final CompletionStage<TestCommandScheduler> commandScheduler;
  private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

  /**
   * The current logical process of each slot. It is replaced after a command with an unknown
   * outcome.
   */
  private final Map<Integer, Integer> processes = new HashMap<>();

  /** Creates the load and starts discovering the commands in {@code runners}. */
  public CommandLoad(List<CommandRunner> runners, RandomGenerator random, RunLog log) {
    this.log = log;
    this.commandScheduler = TestCommandScheduler.of(runners, log.scheduler(), random, this);
    log.on(Stopped.class, event -> stop());
  }

  /**
   * Runs the setup commands, and then the driver commands concurrently with the faults.
   *
   * @param setupTimeout how long a {@code first_} command may run
   * @param startFaults starts the faults, and gets the task to run when their time has elapsed
   * @return a stage that completes when that time has elapsed, or when the run is stopped
   */
  public CompletionStage<?> runMainPhase(Duration setupTimeout, Consumer<Runnable> startFaults) {
    CompletableFuture<@Nullable Void> durationElapsed = new CompletableFuture<>();
    CompletionStage<?> mainPhase =
        commandScheduler
            .thenCompose(loaded ->
                loaded.prepare(setupTimeout.toNanos()).thenAccept(_ -> loaded.startDrivers()))
            .thenCompose(_ -> {
              if (stopped.isDone()) {
                return stopped;
              }
              startFaults.accept(() -> durationElapsed.complete(null));
              return durationElapsed;
            });
    return CompletableFuture.anyOf(mainPhase.toCompletableFuture(), stopped);
  }

  /**
   * Stops the driver commands or waits for them to finish. Called after the faults have been
   * healed.
   */
  public CompletionStage<@Nullable Void> end(Duration timeout) {
    return commandScheduler.thenCompose(loaded -> loaded.endDrivers(timeout.toNanos()));
  }

  /** Runs the final commands, which follow all others. */
  public CompletionStage<@Nullable Void> runFinalCommands() {
    return commandScheduler.thenCompose(TestCommandScheduler::runFinalCommands);
  }

  /**
   * Runs each repeatable command once, then the final commands, and then resumes the drivers. No
   * fault may be active meanwhile.
   *
   * @param commandTimeout how long to wait for a repeatable command
   * @param finish ends the drivers and runs the final commands; called only if they are repeatable
   */
  public CompletionStage<?> runAllAndResume(
      Duration commandTimeout, Supplier<CompletionStage<?>> finish) {
    return commandScheduler.thenCompose(loaded -> {
      CompletionStage<?> done = loaded.runEachOnce(commandTimeout.toNanos());
      loaded
          .unrepeatableFinalCommand()
          .ifPresent(last -> log.record(new CommandDeferred(last.toString(), last.file())));
      if (loaded.canRepeatFinalCommands()) {
        done = done.thenCompose(_ -> finish.get());
      }
      return done.thenRun(loaded::startDrivers);
    });
  }

  private void stop() {
    stopped.complete(null);
    var _ = commandScheduler.thenAccept(TestCommandScheduler::cancel);
  }

  @Override
  public void started(int slot, CommandRunner runner, TestCommand command) {
    record(currentProcessOfSlot(slot), EventType.INVOKE, command, runner.name(), null);
  }

  @Override
  public void ended(
      int slot, TestCommand command, @Nullable TestCommandResult result, String reason) {
    int process = currentProcessOfSlot(slot);
    boolean isFirst = command.kind() == CommandKind.FIRST;
    if (result == null) {
      record(process, EventType.INFO, command, null, new OperationError("ended", reason, false));
      processes.put(slot, process + PROCESS_STRIDE);
      if (isFirst) {
        abortSetup(command + ": " + reason);
      }
    } else if (result.exitCode() == 0) {
      record(process, EventType.OK, command, null, null);
      result
          .missingProgram()
          .filter(_ -> commandsWarnedOfMissingProgram.add(command))
          .ifPresent(line -> log.announce("warning: " + command + " printed '" + line + "'"));
    } else if (isFirst || result.couldNotExecute()) {
      String error =
          "%s exited with code %d%s"
              .formatted(command, result.exitCode(), result.cause().map(": "::concat).orElse(""));
      record(process, EventType.FAIL, command, null, CommandsChecker.setupFailed(error));
      abortSetup(error);
    } else {
      log.announce(command + " exited with code " + result.exitCode());
      record(
          process,
          EventType.FAIL,
          command,
          null,
          CommandsChecker.exited(result.exitCode(), result.output()));
    }
  }

  /** Stops the run, because later failures would say nothing about the system. */
  private void abortSetup(String error) {
    log.append(new StopRequested(Cause.COMMAND, CommandsChecker.SETUP_ERROR + error));
  }

  @Override
  public void skipped(TestCommand command, String reason) {
    log.announce(command + " could not be run: " + reason);
    int process = currentProcessOfSlot(PROCESS_STRIDE - 1);
    record(process, EventType.INVOKE, command, null, null);
    record(process, EventType.FAIL, command, null, CommandsChecker.missed(reason));
  }

  private int currentProcessOfSlot(int slot) {
    return processes.getOrDefault(slot, slot);
  }

  private void record(
      int process,
      EventType type,
      TestCommand command,
      @Nullable String runnerName,
      @Nullable OperationError error) {
    long now = log.scheduler().nowNanos();
    log.append(
        new ClientEvent(
            new Event(
                now, process, type, command.file(), null, Json.NULL, runnerName, error, null)));
  }
}
