package dev.faultline.harness.commands;

import java.util.Optional;

/**
 * An executable test command.
 *
 * @param template the name of its directory. Commands with the same template form one test, even if
 *     they are in different locations
 * @param file its file name, such as {@code parallel_driver_transfers.sh}
 */
public record TestCommand(String template, CommandKind kind, String file) {

  /** Returns the command for {@code file}, or empty if the name is not that of a test command. */
  public static Optional<TestCommand> of(String template, String file) {
    return CommandKind.of(file).map(kind -> new TestCommand(template, kind, file));
  }

  @Override
  public String toString() {
    return template.isEmpty() ? file : template + "/" + file;
  }
}
