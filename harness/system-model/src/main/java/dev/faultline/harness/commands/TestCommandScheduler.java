package dev.faultline.harness.commands;

import dev.faultline.checkers.Times;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.commands.CommandRules.Stage;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules and runs the test commands of one template, within the rules for their kinds. The
 * choice of commands, their timing and their concurrency are random. Confined to its scheduler's
 * thread.
 */
public final class TestCommandScheduler {

  private static final int MAX_CONCURRENCY = 6;
  private static final long MAX_START_INTERVAL_NANOS = 200_000_000;
  private static final String STOPPED_REASON = "stopped by Faultline";

  /** A listener for command executions, called on the scheduler. */
  public interface Listener {

    /**
     * Reports that a command is starting.
     *
     * @param slot the lowest non-negative number that no other running command uses
     */
    void started(int slot, CommandRunner runner, TestCommand command);

    /**
     * Reports that a command has ended.
     *
     * @param result its result; null if Faultline stopped it or it could not be run
     * @param reason the reason that there is no result; empty if there is one
     */
    void ended(int slot, TestCommand command, @Nullable TestCommandResult result, String reason);

    /** Reports that a command that should have run at the end of the run was skipped. */
    void skipped(TestCommand command, String reason);
  }

  private record Running(int slot, CommandKind kind, RunningCommand process) {}

  private final Map<TestCommand, List<CommandRunner>> runnersByCommand;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final Listener listener;
  private final CommandRules rules;
  private final int concurrency;
  private final boolean letsDriversFinish;
  private final BitSet occupiedSlots = new BitSet();
  private final List<Running> running = new ArrayList<>();

  /** The commands that are being stopped, and why. */
  private final Map<Running, String> cancelled = new LinkedHashMap<>();

  private final List<CompletableFuture<@Nullable Void>> idleWaiters = new ArrayList<>();
  private boolean isCancelled;
  private Scheduler.@Nullable Timer nextStart;

  /**
   * Creates a scheduler for the commands of one template.
   *
   * @param runnersByCommand the locations that contain each command
   */
  TestCommandScheduler(
      Map<TestCommand, List<CommandRunner>> runnersByCommand,
      Scheduler scheduler,
      RandomGenerator random,
      Listener listener) {
    this.runnersByCommand = runnersByCommand;
    this.scheduler = scheduler;
    this.random = random;
    this.listener = listener;
    this.rules = new CommandRules(List.copyOf(runnersByCommand.keySet()));
    this.concurrency = 1 + random.nextInt(MAX_CONCURRENCY);
    boolean prefersFinally = random.nextBoolean();
    this.letsDriversFinish =
        hasCommandOfKind(CommandKind.FINALLY)
            && (prefersFinally || !hasCommandOfKind(CommandKind.EVENTUALLY));
  }

  private boolean hasCommandOfKind(CommandKind kind) {
    return runnersByCommand.keySet().stream().anyMatch(command -> command.kind() == kind);
  }

  /**
   * Lists the commands in {@code runners} and picks a template at random. Completes on the
   * scheduler. Fails with an {@link EnvironmentException} if no template has a command that
   * generates load.
   */
  public static CompletionStage<TestCommandScheduler> of(
      List<CommandRunner> runners, Scheduler scheduler, RandomGenerator random, Listener listener) {
    CompletionStage<Map<String, Map<TestCommand, List<CommandRunner>>>> found =
        CompletableFuture.completedFuture(new TreeMap<>());
    for (CommandRunner runner : runners) {
      found =
          found.thenCombine(
              runner.list(),
              (all, commands) -> {
                for (TestCommand command : commands) {
                  all.computeIfAbsent(command.template(), _ -> new LinkedHashMap<>())
                      .computeIfAbsent(command, _ -> new ArrayList<>())
                      .add(runner);
                }
                return all;
              });
    }
    return found.thenApplyAsync(
        all -> {
          all.values()
              .removeIf(commands ->
                  commands.keySet().stream()
                      .noneMatch(command ->
                          command.kind().isDriver() || command.kind() == CommandKind.ANYTIME));
          if (all.isEmpty()) {
            throw new CompletionException(
                new EnvironmentException(
                    "found no driver or anytime test command",
                    "Name at least one executable file parallel_driver_NAME, serial_driver_NAME,"
                        + " singleton_driver_NAME or anytime_NAME."));
          }
          List<String> templates = List.copyOf(all.keySet());
          String chosen = templates.get(random.nextInt(templates.size()));
          return new TestCommandScheduler(
              Objects.requireNonNull(all.get(chosen)), scheduler, random, listener);
        },
        scheduler::post);
  }

  /**
   * Runs one of the {@code first_} commands, if there are any. Completes when it has ended.
   *
   * @param timeoutNanos how long it may run before it is stopped
   */
  public CompletionStage<@Nullable Void> prepare(long timeoutNanos) {
    if (!startOne()) {
      return whenIdle();
    }
    Scheduler.Timer timeout =
        scheduler.after(
            timeoutNanos,
            () ->
                cancelRunning(
                    "did not finish within "
                        + Times.duration(timeoutNanos)
                        + " (--start-timeout)"));
    return whenIdle().whenComplete((_, failure) -> timeout.cancel());
  }

  /**
   * Starts running drivers, and continues until {@link #endDrivers}. Faults may be injected from
   * now on. May be called again after {@link #runEachOnce} or the final commands.
   */
  public void startDrivers() {
    rules.resumeDriving();
    startOneAndReschedule();
  }

  private void startOneAndReschedule() {
    if (rules.stage() == Stage.DRIVING && !isCancelled) {
      if (running.size() < concurrency) {
        startOne();
      }
      nextStart =
          scheduler.after(random.nextLong(MAX_START_INTERVAL_NANOS), this::startOneAndReschedule);
    }
  }

  /** Returns a final command after which no other command may run, if there is one. */
  public Optional<TestCommand> unrepeatableFinalCommand() {
    return runnersByCommand.keySet().stream().filter(TestCommand::mustRunLast).findFirst();
  }

  /** Returns whether there are final commands, and all of them may run before the run's end. */
  public boolean canRepeatFinalCommands() {
    return runnersByCommand.keySet().stream().anyMatch(command -> command.kind().isFinal())
        && unrepeatableFinalCommand().isEmpty();
  }

  /**
   * Stops repeating the drivers and {@code anytime_} commands, and runs each of them once more.
   *
   * @param timeoutNanos how long to wait after the last start, since a command may run forever
   */
  public CompletionStage<@Nullable Void> runEachOnce(long timeoutNanos) {
    if (nextStart != null) {
      nextStart.cancel();
    }
    return runEach(new ArrayList<>(runnersByCommand.keySet()), scheduler.nowNanos(), timeoutNanos);
  }

  private CompletionStage<@Nullable Void> runEach(
      List<TestCommand> remaining, long lastStartNanos, long timeoutNanos) {
    Optional<TestCommand> next = rules.startable().stream().filter(remaining::contains).findFirst();
    if (next.isPresent() && running.size() < concurrency && !isCancelled) {
      remaining.remove(next.get());
      start(next.get());
      return runEach(remaining, scheduler.nowNanos(), timeoutNanos);
    }
    // A singleton driver cannot be repeated, so it continues unless final commands need it to end.
    boolean isDone =
        running.stream()
            .allMatch(
                each -> each.kind == CommandKind.SINGLETON_DRIVER && !canRepeatFinalCommands());
    if (isDone || scheduler.nowNanos() - lastStartNanos >= timeoutNanos) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<@Nullable Void> due = new CompletableFuture<>();
    scheduler.after(MAX_START_INTERVAL_NANOS, () -> due.complete(null));
    return due.thenCompose(_ -> runEach(remaining, lastStartNanos, timeoutNanos));
  }

  /**
   * Stops the drivers or, if {@code finally_} commands are to follow, waits for them to finish on
   * their own. All faults must have been healed.
   *
   * @param timeoutNanos how long to wait for drivers to finish
   */
  public CompletionStage<@Nullable Void> endDrivers(long timeoutNanos) {
    if (!letsDriversFinish) {
      return enterStageAndCancelRunning(Stage.AFTER_FAULTS);
    }
    rules.enter(Stage.DRAINING);
    CompletableFuture<Boolean> inTime = new CompletableFuture<>();
    Scheduler.Timer timeout = scheduler.after(timeoutNanos, () -> inTime.complete(false));
    var _ = whenIdle().thenAccept(ended -> inTime.complete(true));
    return inTime.thenCompose(isInTime -> {
      timeout.cancel();
      if (!isInTime && !isCancelled) {
        runnersByCommand.keySet().stream()
            .filter(command -> command.kind() == CommandKind.FINALLY)
            .forEach(command ->
                listener.skipped(
                    command,
                    "the driver commands did not finish within "
                        + Times.duration(timeoutNanos)
                        + "; increase --recovery to give them more time"));
      }
      return enterStageAndCancelRunning(isInTime ? Stage.AFTER_DRIVERS : Stage.AFTER_FAULTS);
    });
  }

  private CompletionStage<@Nullable Void> enterStageAndCancelRunning(Stage next) {
    rules.enter(next);
    cancelRunning(STOPPED_REASON);
    return whenIdle();
  }

  /** Runs the final commands of a run sequentially. Completes when none is left. */
  public CompletionStage<@Nullable Void> runFinalCommands() {
    return startOne() ? whenIdle().thenCompose(_ -> runFinalCommands()) : whenIdle();
  }

  /** Stops all running commands, and starts no more. */
  public void cancel() {
    isCancelled = true;
    cancelRunning(STOPPED_REASON);
  }

  private void cancelRunning(String reason) {
    for (Running each : List.copyOf(running)) {
      cancelled.putIfAbsent(each, reason);
      each.process.cancel();
    }
  }

  private CompletionStage<@Nullable Void> whenIdle() {
    CompletableFuture<@Nullable Void> idle = new CompletableFuture<>();
    if (running.isEmpty()) {
      idle.complete(null);
    } else {
      idleWaiters.add(idle);
    }
    return idle;
  }

  /** Starts a randomly chosen eligible command; returns false if there is none. */
  private boolean startOne() {
    List<TestCommand> startable = isCancelled ? List.of() : rules.startable();
    if (startable.isEmpty()) {
      return false;
    }
    start(startable.get(random.nextInt(startable.size())));
    return true;
  }

  private void start(TestCommand command) {
    List<CommandRunner> candidates = Objects.requireNonNull(runnersByCommand.get(command));
    CommandRunner runner = candidates.get(random.nextInt(candidates.size()));
    int slot = occupiedSlots.nextClearBit(0);
    occupiedSlots.set(slot);
    rules.markStarted(command);
    listener.started(slot, runner, command);
    Running execution =
        new Running(
            slot,
            command.kind(),
            runner.start(
                command, Map.of("FAULTLINE_SEED", Long.toString(random.nextLong() >>> 1))));
    running.add(execution);
    var _ =
        execution
            .process
            .onExit()
            .whenCompleteAsync(
                (result, failure) -> handleExit(execution, command, result, failure),
                scheduler::post);
  }

  private void handleExit(
      Running execution,
      TestCommand command,
      @Nullable TestCommandResult result,
      @Nullable Throwable failure) {
    running.remove(execution);
    occupiedSlots.clear(execution.slot);
    rules.markEnded(command);
    String cancelReason = cancelled.remove(execution);
    if (cancelReason != null) {
      listener.ended(execution.slot, command, null, cancelReason);
    } else {
      listener.ended(
          execution.slot, command, result, failure == null ? "" : StageFailure.message(failure));
    }
    if (running.isEmpty()) {
      List<CompletableFuture<@Nullable Void>> all = List.copyOf(idleWaiters);
      idleWaiters.clear();
      all.forEach(idle -> idle.complete(null));
    }
  }
}
