package dev.faultline.harness.commands;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The result of a test command.
 *
 * @param exitCode 0 on success; 128 plus the signal number if a signal killed it
 * @param output its combined standard output and error, truncated to the last {@value #MAX_OUTPUT}
 *     characters
 */
public record TestCommandResult(int exitCode, String output) {

  /** The maximum number of output characters that are kept. */
  public static final int MAX_OUTPUT = 16_384;

  // The exit codes with which POSIX shells report that they could not execute a program.
  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  /**
   * How dash and BusyBox, then bash, and then Go and the container runtime report a missing
   * program. The first word is the path of the script or the name of the shell.
   */
  private static final Pattern MISSING_PROGRAM =
      Pattern.compile(
          "(\\S*/\\S+|\\w*sh): (line )?\\d+: (exec: )?\\S+: not found"
              + "|\\S+: (line \\d+: )?\\S+: command not found"
              + "|.*: executable file not found in \\$PATH.*");

  public TestCommandResult {
    output = output.substring(Math.max(0, output.length() - MAX_OUTPUT));
  }

  /** Returns the first line of the output that reports a missing program. */
  public Optional<String> missingProgram() {
    return output.lines().filter(MISSING_PROGRAM.asMatchPredicate()).findFirst();
  }

  /**
   * Returns whether the command failed, and could not execute a program. A script often continues
   * after that and fails with its own exit code, so the output counts too.
   */
  public boolean couldNotExecute() {
    return exitCode == NOT_EXECUTABLE
        || exitCode == NOT_FOUND
        || (exitCode != 0 && missingProgram().isPresent());
  }

  /** Returns the line of the output that most likely explains a failure; empty if there is none. */
  public Optional<String> cause() {
    return missingProgram()
        .or(() -> output.lines().filter(line -> !line.isBlank()).reduce((first, last) -> last))
        .map(String::strip);
  }
}
