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
public final class Composer {

  private static final int MAX_AT_ONCE = 6;
  private static final long LONGEST_PAUSE_NANOS = 200_000_000;
  private static final String STOPPED = "stopped by Faultline";

  /** A listener for command executions, called on the scheduler. */
  public interface Log {

    /**
     * Reports that a command is starting.
     *
     * @param slot the lowest non-negative number that no other running command uses
     */
    void began(int slot, CommandRunner place, TestCommand command);

    /**
     * Reports that a command has ended.
     *
     * @param end its result; null if Faultline stopped it or it could not be run
     * @param why the reason that there is no result; empty if there is one
     */
    void ended(int slot, TestCommand command, @Nullable CommandEnd end, String why);

    /** Reports that a command that should have run at the end of the run was skipped. */
    void missed(TestCommand command, String why);
  }

  private record Running(int slot, RunningCommand process) {}

  private final Map<TestCommand, List<CommandRunner>> places;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final Log log;
  private final CommandRules rules;
  private final int atOnce;
  private final boolean driversEndThemselves;
  private final BitSet slots = new BitSet();
  private final List<Running> running = new ArrayList<>();

  /** The commands that are being stopped, and why. */
  private final Map<Running, String> cancelled = new LinkedHashMap<>();

  private final List<CompletableFuture<@Nullable Void>> waiting = new ArrayList<>();
  private boolean isOver;

  /**
   * Creates a composer for the commands of one template.
   *
   * @param places the locations that contain each command
   */
  Composer(
      Map<TestCommand, List<CommandRunner>> places,
      Scheduler scheduler,
      RandomGenerator random,
      Log log) {
    this.places = places;
    this.scheduler = scheduler;
    this.random = random;
    this.log = log;
    this.rules = new CommandRules(List.copyOf(places.keySet()));
    this.atOnce = 1 + random.nextInt(MAX_AT_ONCE);
    boolean prefersItself = random.nextBoolean();
    this.driversEndThemselves =
        has(CommandKind.FINALLY) && (prefersItself || !has(CommandKind.EVENTUALLY));
  }

  private boolean has(CommandKind kind) {
    return places.keySet().stream().anyMatch(command -> command.kind() == kind);
  }

  /**
   * Lists the commands in {@code places} and picks a template at random. Completes on the
   * scheduler. Fails with an {@link EnvironmentException} if no template has a command that
   * generates load.
   */
  public static CompletionStage<Composer> of(
      List<CommandRunner> places, Scheduler scheduler, RandomGenerator random, Log log) {
    CompletionStage<Map<String, Map<TestCommand, List<CommandRunner>>>> found =
        CompletableFuture.completedFuture(new TreeMap<>());
    for (CommandRunner place : places) {
      found =
          found.thenCombine(
              place.list(),
              (all, commands) -> {
                for (TestCommand command : commands) {
                  all.computeIfAbsent(command.template(), unused -> new LinkedHashMap<>())
                      .computeIfAbsent(command, unused -> new ArrayList<>())
                      .add(place);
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
          String drawn = templates.get(random.nextInt(templates.size()));
          return new Composer(Objects.requireNonNull(all.get(drawn)), scheduler, random, log);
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
      return idle();
    }
    Scheduler.Timer timeout =
        scheduler.after(
            timeoutNanos,
            () ->
                cancelRunning(
                    "did not finish within " + Times.span(timeoutNanos) + " (--start-timeout)"));
    return idle().whenComplete((unused, failure) -> timeout.cancel());
  }

  /**
   * Starts running drivers, and continues until {@link #end}. Faults may be injected from now on.
   */
  public void drive() {
    rules.enter(Stage.DRIVING);
    driveOn();
  }

  private void driveOn() {
    if (rules.stage() == Stage.DRIVING && !isOver) {
      if (running.size() < atOnce) {
        startOne();
      }
      scheduler.after(random.nextLong(LONGEST_PAUSE_NANOS), this::driveOn);
    }
  }

  /**
   * Stops the drivers or, if {@code finally_} commands are to follow, waits for them to finish on
   * their own. All faults must have been healed.
   *
   * @param patienceNanos how long to wait for drivers to finish
   */
  public CompletionStage<@Nullable Void> end(long patienceNanos) {
    if (!driversEndThemselves) {
      return endAll(Stage.AFTER_FAULTS);
    }
    rules.enter(Stage.ENDING);
    CompletableFuture<Boolean> inTime = new CompletableFuture<>();
    Scheduler.Timer giveUp = scheduler.after(patienceNanos, () -> inTime.complete(false));
    var unused = idle().thenAccept(ended -> inTime.complete(true));
    return inTime.thenCompose(isInTime -> {
      giveUp.cancel();
      if (!isInTime && !isOver) {
        places.keySet().stream()
            .filter(command -> command.kind() == CommandKind.FINALLY)
            .forEach(command ->
                log.missed(
                    command,
                    "the driver commands did not finish within "
                        + Times.span(patienceNanos)
                        + "; increase --recovery to give them more time"));
      }
      return endAll(isInTime ? Stage.AFTER_DRIVERS : Stage.AFTER_FAULTS);
    });
  }

  private CompletionStage<@Nullable Void> endAll(Stage next) {
    rules.enter(next);
    cancelRunning(STOPPED);
    return idle();
  }

  /** Runs the final commands of a run sequentially. Completes when none is left. */
  public CompletionStage<@Nullable Void> conclude() {
    return startOne() ? idle().thenCompose(unused -> conclude()) : idle();
  }

  /** Stops all running commands, and starts no more. */
  public void cancel() {
    isOver = true;
    cancelRunning(STOPPED);
  }

  private void cancelRunning(String why) {
    for (Running each : List.copyOf(running)) {
      cancelled.putIfAbsent(each, why);
      each.process.cancel();
    }
  }

  private CompletionStage<@Nullable Void> idle() {
    CompletableFuture<@Nullable Void> idle = new CompletableFuture<>();
    if (running.isEmpty()) {
      idle.complete(null);
    } else {
      waiting.add(idle);
    }
    return idle;
  }

  /** Starts a randomly chosen eligible command; returns false if there is none. */
  private boolean startOne() {
    List<TestCommand> startable = isOver ? List.of() : rules.startable();
    if (startable.isEmpty()) {
      return false;
    }
    TestCommand command = startable.get(random.nextInt(startable.size()));
    List<CommandRunner> its = Objects.requireNonNull(places.get(command));
    CommandRunner place = its.get(random.nextInt(its.size()));
    int slot = slots.nextClearBit(0);
    slots.set(slot);
    rules.began(command);
    log.began(slot, place, command);
    Running one =
        new Running(
            slot,
            place.start(command, Map.of("FAULTLINE_SEED", Long.toString(random.nextLong() >>> 1))));
    running.add(one);
    var unused =
        one.process
            .end()
            .whenCompleteAsync(
                (end, failure) -> ended(one, command, end, failure), scheduler::post);
    return true;
  }

  private void ended(
      Running one, TestCommand command, @Nullable CommandEnd end, @Nullable Throwable failure) {
    running.remove(one);
    slots.clear(one.slot);
    rules.ended(command);
    String whyCancelled = cancelled.remove(one);
    if (whyCancelled != null) {
      log.ended(one.slot, command, null, whyCancelled);
    } else {
      log.ended(one.slot, command, end, failure == null ? "" : StageFailure.words(failure));
    }
    if (running.isEmpty()) {
      List<CompletableFuture<@Nullable Void>> all = List.copyOf(waiting);
      waiting.clear();
      all.forEach(idle -> idle.complete(null));
    }
  }
}
