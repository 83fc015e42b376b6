package dev.faultline.harness.commands;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Determines which test commands may start, given the stage of the run and the commands that are
 * running. It starts nothing itself, and uses neither time nor randomness. Not thread-safe.
 */
public final class CommandRules {

  /** The stages of a run, in order. A run ends in one of the last two. */
  public enum Stage {
    /** The system is ready, and no faults have been injected. */
    SETUP,
    /** Faults are injected and drivers run. */
    DRIVING,
    /** Running commands are allowed to finish, and no new ones start. */
    DRAINING,
    /** All faults are healed, and the drivers were stopped. */
    AFTER_FAULTS,
    /** All faults are healed, and the drivers finished on their own. */
    AFTER_DRIVERS
  }

  private final List<TestCommand> commands;
  private final List<TestCommand> running = new ArrayList<>();
  private final Set<TestCommand> everStarted = new HashSet<>();
  private Stage stage = Stage.SETUP;

  /** Creates the rules for the {@code commands} of one template, none of which is running. */
  public CommandRules(List<TestCommand> commands) {
    this.commands = List.copyOf(commands);
  }

  /** Advances to a later stage. Running commands are not affected. */
  public void enter(Stage next) {
    checkArgument(next.compareTo(stage) >= 0, "stage %s cannot follow stage %s", next, stage);
    stage = next;
  }

  /** Returns to {@link Stage#DRIVING}, after which the final commands are due again. */
  void resumeDriving() {
    stage = Stage.DRIVING;
    everStarted.removeIf(command -> command.kind().isFinal());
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
      case FIRST -> stage == Stage.SETUP && noneStartedOfKind(CommandKind.FIRST);
      case PARALLEL_DRIVER ->
          stage == Stage.DRIVING
              && noneStartedOfKind(CommandKind.SINGLETON_DRIVER)
              && running.stream().noneMatch(other -> other.kind() == CommandKind.SERIAL_DRIVER);
      case SERIAL_DRIVER ->
          stage == Stage.DRIVING
              && noneStartedOfKind(CommandKind.SINGLETON_DRIVER)
              && !isDriverRunning();
      case SINGLETON_DRIVER ->
          stage == Stage.DRIVING
              && everStarted.stream().noneMatch(other -> other.kind().isDriver());
      case ANYTIME -> stage == Stage.DRIVING;
      case EVENTUALLY ->
          stage == Stage.AFTER_FAULTS
              && running.isEmpty()
              && noneStartedOfKind(CommandKind.EVENTUALLY);
      case FINALLY ->
          stage == Stage.AFTER_DRIVERS && running.isEmpty() && !everStarted.contains(command);
    };
  }

  private boolean noneStartedOfKind(CommandKind kind) {
    return everStarted.stream().noneMatch(other -> other.kind() == kind);
  }

  /** Returns whether a driver is running. */
  public boolean isDriverRunning() {
    return running.stream().anyMatch(other -> other.kind().isDriver());
  }

  /** Records that {@code command} has started. It must be {@link #startable}. */
  public void markStarted(TestCommand command) {
    checkArgument(mayStart(command), "%s must not start now", command);
    everStarted.add(command);
    running.add(command);
  }

  /** Records that one running instance of {@code command} has ended. */
  public void markEnded(TestCommand command) {
    running.remove(command);
  }
}
