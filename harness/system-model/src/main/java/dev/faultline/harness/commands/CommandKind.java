package dev.faultline.harness.commands;

import java.util.Arrays;
import java.util.Optional;

/**
 * The kind of a test command, which determines when it runs. It is selected by the {@linkplain
 * #prefix prefix} of the command's file name.
 */
public enum CommandKind {
  /**
   * Runs once, before all others and without faults. If there are several, one is chosen at random.
   */
  FIRST("first_"),
  /** Runs during faults, with any number in parallel, including copies of the same command. */
  PARALLEL_DRIVER("parallel_driver_"),
  /** Runs during faults, but never concurrently with another driver. */
  SERIAL_DRIVER("serial_driver_"),
  /** Runs during faults, as the only driver of its run. */
  SINGLETON_DRIVER("singleton_driver_"),
  /** Runs during faults, concurrently with any other command. */
  ANYTIME("anytime_"),
  /** Runs after faults and drivers have been stopped, to check that the system recovers. */
  EVENTUALLY("eventually_"),
  /** Runs without faults, after all drivers have finished on their own. */
  FINALLY("finally_");

  private final String prefix;

  CommandKind(String prefix) {
    this.prefix = prefix;
  }

  /** Returns the kind for the file name {@code file}, or empty if it is not a test command. */
  public static Optional<CommandKind> of(String file) {
    return Arrays.stream(values())
        .filter(kind -> file.startsWith(kind.prefix) && file.length() > kind.prefix.length())
        .findFirst();
  }

  /** Returns whether commands of this kind check the system after the drivers and faults. */
  boolean isFinal() {
    return this == EVENTUALLY || this == FINALLY;
  }

  /** Returns whether commands of this kind are drivers, which generate a run's load. */
  public boolean isDriver() {
    return this == PARALLEL_DRIVER || this == SERIAL_DRIVER || this == SINGLETON_DRIVER;
  }
}
