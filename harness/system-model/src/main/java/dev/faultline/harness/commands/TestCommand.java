package dev.faultline.harness.commands;

import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import java.util.List;
import java.util.Map;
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

  /**
   * Returns the executable ones among the files that are named like commands.
   *
   * @throws UserError if another one is not a command's source, data or backup, because skipping it
   *     could skip a check
   */
  public static List<TestCommand> requireExecutable(Map<TestCommand, Boolean> isExecutable) {
    List<TestCommand> commands =
        List.copyOf(Maps.filterValues(isExecutable, Boolean.TRUE::equals).keySet());
    for (TestCommand other : isExecutable.keySet()) {
      if (!other.template.equals("__pycache__")
          && commands.stream().noneMatch(command -> command.stem().equals(other.stem()))) {
        throw new UserError(
            other.toString(),
            "this test command is not executable; run 'chmod +x' on it, or rename it");
      }
    }
    return commands;
  }

  /** A final command may destroy data, so it runs only once unless its name permits more. */
  boolean mustRunLast() {
    return kind.isFinal() && !file.matches("[a-z]+_repeatable_.*");
  }

  private String stem() {
    return template + "/" + file.replaceFirst("[.~].*", "");
  }

  @Override
  public String toString() {
    return template.isEmpty() ? file : template + "/" + file;
  }
}
