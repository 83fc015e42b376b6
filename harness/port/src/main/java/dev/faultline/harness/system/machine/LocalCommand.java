package dev.faultline.harness.system.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * A command that a user's file names, to be carried out on this machine. It has ten seconds.
 *
 * @param directory where it is carried out
 */
public record LocalCommand(List<String> words, Path directory) {

  /** The words before a text that a shell is to read. */
  public static final List<String> SHELL = List.of("sh", "-c");

  private static final long OVER_WITHIN_SECONDS = 10;

  public LocalCommand {
    words = List.copyOf(words);
  }

  /**
   * Carries it out, and returns what it prints; blocks.
   *
   * @throws IOException if it does not end with 0, or not in time; says what it printed
   */
  public String run() throws IOException {
    // A file, since what it leaves running in the background would keep a pipe open.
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

  /** Kills it after its time, with what it has started: that would go on without it. */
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

  /** Returns the words, without the shell that reads them. */
  @Override
  public String toString() {
    return String.join(" ", isForShell() ? words.subList(2, words.size()) : words);
  }

  private boolean isForShell() {
    return words.size() > 2 && words.subList(0, 2).equals(SHELL);
  }
}
