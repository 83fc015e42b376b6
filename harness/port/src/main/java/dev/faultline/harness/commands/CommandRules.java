package dev.faultline.harness.commands;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Says which test commands may start now: who may run beside whom, and in which part of a run. It
 * starts nothing and knows neither time nor chance. Not thread-safe.
 */
public final class CommandRules {

  /** The parts of a run, in order. Either of the last two ends it. */
  public enum Stage {
    /** The system is ready, and nothing is broken. */
    BEGINNING,
    /** Faults and drivers are at work. */
    DRIVING,
    /** What drivers have begun ends by itself; nothing new begins. */
    ENDING,
    /** Nothing is broken, and the drivers were ended. */
    AFTER_FAULTS,
    /** Nothing is broken, and the drivers have ended by themselves. */
    AFTER_DRIVERS
  }

  private final List<TestCommand> commands;
  private final List<TestCommand> running = new ArrayList<>();
  private final Set<TestCommand> begun = new HashSet<>();
  private Stage stage = Stage.BEGINNING;

  /** Makes the rules for {@code commands} of one template, none of which runs. */
  public CommandRules(List<TestCommand> commands) {
    this.commands = List.copyOf(commands);
  }

  /** Goes on to a later part of the run. What runs goes on, too. */
  public void enter(Stage next) {
    if (next.compareTo(stage) < 0) {
      throw new IllegalArgumentException("stage " + next + " cannot follow stage " + stage);
    }
    stage = next;
  }

  public Stage stage() {
    return stage;
  }

  /** Returns every command that may start now, in order. */
  public List<TestCommand> startable() {
    return commands.stream().filter(this::mayStart).toList();
  }

  private boolean mayStart(TestCommand command) {
    return switch (command.kind()) {
      case FIRST -> stage == Stage.BEGINNING && isFirstOfKind(CommandKind.FIRST);
      case PARALLEL_DRIVER ->
          stage == Stage.DRIVING
              && isFirstOfKind(CommandKind.SINGLETON_DRIVER)
              && running.stream().noneMatch(other -> other.kind() == CommandKind.SERIAL_DRIVER);
      case SERIAL_DRIVER ->
          stage == Stage.DRIVING && isFirstOfKind(CommandKind.SINGLETON_DRIVER) && !isDriven();
      case SINGLETON_DRIVER ->
          stage == Stage.DRIVING && begun.stream().noneMatch(other -> other.kind().isDriver());
      case ANYTIME -> stage == Stage.DRIVING;
      case EVENTUALLY ->
          stage == Stage.AFTER_FAULTS && running.isEmpty() && isFirstOfKind(CommandKind.EVENTUALLY);
      case FINALLY -> stage == Stage.AFTER_DRIVERS && running.isEmpty() && !begun.contains(command);
    };
  }

  private boolean isFirstOfKind(CommandKind kind) {
    return begun.stream().noneMatch(other -> other.kind() == kind);
  }

  /** Tells whether a driver runs. */
  public boolean isDriven() {
    return running.stream().anyMatch(other -> other.kind().isDriver());
  }

  /** Takes notice that {@code command} begins, which is {@link #startable}. */
  public void began(TestCommand command) {
    if (!mayStart(command)) {
      throw new IllegalArgumentException(command + " must not start now");
    }
    begun.add(command);
    running.add(command);
  }

  /** Takes notice that {@code command} has ended, of which several may run. */
  public void ended(TestCommand command) {
    running.remove(command);
  }
}
