package dev.faultline.harness.system.machine;

import dev.faultline.harness.ExternalCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A command from a user's file that runs on this machine, with a timeout of ten seconds.
 *
 * @param directory its working directory
 */
public record LocalCommand(List<String> words, Path directory) {

  /** The arguments that precede a shell command line. */
  public static final List<String> SHELL = List.of("sh", "-c");

  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  public LocalCommand {
    words = List.copyOf(words);
  }

  /**
   * Runs the command and returns its output. Blocks.
   *
   * @throws IOException if it times out or exits with a nonzero code; the message includes its
   *     output
   */
  public String run() throws IOException {
    ExternalCommand.Result result;
    try {
      result = new ExternalCommand(words, TIMEOUT).directory(directory).run();
    } catch (ExternalCommand.TimedOutException e) {
      throw failure("timed out after " + TIMEOUT.toSeconds() + " s", e.output());
    }
    return outputOf(result);
  }

  /**
   * Returns the output of an execution of this command.
   *
   * @throws IOException if its exit code is not zero
   */
  public String outputOf(ExternalCommand.Result result) throws IOException {
    if (result.exitCode() != 0) {
      throw failure("failed with exit code " + result.exitCode(), result.output());
    }
    return result.output().strip();
  }

  private IOException failure(String reason, String output) {
    return new IOException(
        "'%s' %s%s".formatted(this, reason, output.isBlank() ? "" : ": " + output.strip()));
  }

  /** Returns the command line, without any {@code sh -c} prefix. */
  @Override
  public String toString() {
    return String.join(" ", isForShell() ? words.subList(2, words.size()) : words);
  }

  private boolean isForShell() {
    return words.size() > 2 && words.subList(0, 2).equals(SHELL);
  }
}
