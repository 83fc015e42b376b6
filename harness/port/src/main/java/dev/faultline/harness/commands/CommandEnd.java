package dev.faultline.harness.commands;

/**
 * The result of a test command.
 *
 * @param exitCode 0 on success; 128 plus the signal number if a signal killed it
 * @param output its combined standard output and error, truncated to the last {@value #MAX_OUTPUT}
 *     characters
 */
public record CommandEnd(int exitCode, String output) {

  /** The maximum number of output characters that are kept. */
  public static final int MAX_OUTPUT = 16_384;

  public CommandEnd {
    output = output.substring(Math.max(0, output.length() - MAX_OUTPUT));
  }
}
