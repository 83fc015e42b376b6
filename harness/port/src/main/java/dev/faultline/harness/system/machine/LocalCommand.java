package dev.faultline.harness.system.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * A command from a user's file that runs on this machine, with a timeout of ten seconds.
 *
 * @param directory its working directory
 */
public record LocalCommand(List<String> words, Path directory) {

  /** The arguments that precede a shell command line. */
  public static final List<String> SHELL = List.of("sh", "-c");

  private static final long OVER_WITHIN_SECONDS = 10;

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
    // Use a file, because background processes that the command leaves behind would keep a pipe
    // open.
    Path output = Files.createTempFile("faultline-command", ".txt");
    try {
      Process process =
          new ProcessBuilder(words)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      process.getOutputStream().close();
      boolean inTime = endsInTime(process);
      int status = process.onExit().join().exitValue();
      String printed = new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip();
      if (status != 0 || !inTime) {
        throw new IOException(
            "'%s' %s%s"
                .formatted(
                    this,
                    inTime
                        ? "failed with exit code " + status
                        : "timed out after " + OVER_WITHIN_SECONDS + " s",
                    printed.isEmpty() ? "" : ": " + printed));
      }
      return printed;
    } finally {
      Files.delete(output);
    }
  }

  /**
   * Waits for the process. On timeout, kills it and its descendants, which would otherwise keep
   * running, and returns false.
   */
  private static boolean endsInTime(Process process) {
    try {
      process.onExit().orTimeout(OVER_WITHIN_SECONDS, TimeUnit.SECONDS).join();
      return true;
    } catch (CompletionException unused) {
      List<ProcessHandle> started = process.descendants().toList();
      process.destroyForcibly();
      started.forEach(ProcessHandle::destroyForcibly);
      return false;
    }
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
