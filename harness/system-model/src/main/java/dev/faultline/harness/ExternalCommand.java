package dev.faultline.harness;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program to completion, always with a timeout. Not thread-safe.
 *
 * <p>By default, standard input is empty, standard error is merged into the output, and interrupts
 * do not end the wait, because commands also heal faults during shutdown. Output goes through files
 * instead of pipes: a daemon that the command leaves behind would keep a pipe open.
 */
public final class ExternalCommand {

  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

  private final ProcessBuilder builder;
  private final Duration timeout;
  private @Nullable Path outputFile;
  private boolean isCancellable;

  /**
   * The result of a command that exited in time.
   *
   * @param output its output, decoded as UTF-8
   * @param errors its standard error if that is {@linkplain #separateErrors separate}; otherwise
   *     empty
   */
  public record Result(int exitCode, String output, String errors) {}

  /** Thrown when a command was stopped because it exceeded its timeout. */
  public static final class TimedOutException extends IOException {

    private final String output;

    private TimedOutException(String program, Duration timeout, String output) {
      super("'%s' timed out after %d s".formatted(program, timeout.toSeconds()));
      this.output = output;
    }

    /** Returns what the command had printed until then. */
    public String output() {
      return output;
    }
  }

  /** Creates a command from a program and its arguments. No shell interprets them. */
  public ExternalCommand(List<String> arguments, Duration timeout) {
    this.builder = new ProcessBuilder(arguments).redirectErrorStream(true);
    this.timeout = timeout;
  }

  /** Sets the working directory. */
  public ExternalCommand directory(Path directory) {
    builder.directory(directory.toFile());
    return this;
  }

  /** Adds {@code variables} to the environment that the command inherits. */
  public ExternalCommand environment(Map<String, String> variables) {
    builder.environment().putAll(variables);
    return this;
  }

  /** Connects standard input to {@code file}. */
  public ExternalCommand input(Path file) {
    builder.redirectInput(file.toFile());
    return this;
  }

  /** Keeps standard error out of the output. */
  public ExternalCommand separateErrors() {
    builder.redirectErrorStream(false);
    return this;
  }

  /** Writes the output to {@code file}, which the caller owns, instead of a temporary file. */
  public ExternalCommand logTo(Path file) {
    outputFile = file;
    return this;
  }

  /**
   * Lets an interrupt stop the command, and stops it with SIGTERM instead of SIGKILL so that it can
   * clean up. For builds and downloads, which take minutes.
   */
  public ExternalCommand cancellable() {
    isCancellable = true;
    return this;
  }

  /**
   * Runs the command and waits for it to exit. A nonzero exit code is not an error.
   *
   * @throws TimedOutException if it does not exit in time; it and its descendants are stopped
   * @throws InterruptedIOException if it is {@linkplain #cancellable cancellable} and the thread is
   *     interrupted
   * @throws IOException if it cannot be started
   */
  public Result run() throws IOException {
    try (TemporaryFile temporary = new TemporaryFile();
        TemporaryFile errors = new TemporaryFile()) {
      Path output = outputFile == null ? temporary.path() : outputFile;
      Process process =
          builder.redirectOutput(output.toFile()).redirectError(errors.path().toFile()).start();
      process.getOutputStream().close();
      if (!awaitExit(process)) {
        stopProcessTree(process);
        throw new TimedOutException(builder.command().getFirst(), timeout, read(output));
      }
      return new Result(process.exitValue(), read(output), read(errors.path()));
    }
  }

  private boolean awaitExit(Process process) throws InterruptedIOException {
    if (!isCancellable) {
      return awaitExitUninterruptibly(process, timeout);
    }
    try {
      return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      stopProcessTree(process);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private static boolean awaitExitUninterruptibly(Process process, Duration limit) {
    return process
        .onExit()
        .thenApply(_ -> true)
        .completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }

  private void stopProcessTree(Process process) {
    // List the descendants first: once their parent has exited, they can no longer be found.
    List<ProcessHandle> descendants = process.descendants().toList();
    if (isCancellable) {
      descendants.forEach(ProcessHandle::destroy);
      process.destroy();
    } else {
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
      // Even SIGKILL cannot end a process that is blocked on a hung file system.
      var _ = awaitExitUninterruptibly(process, KILL_TIMEOUT);
    }
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  private record TemporaryFile(Path path) implements AutoCloseable {

    TemporaryFile() throws IOException {
      this(Files.createTempFile("faultline-command", ".txt"));
    }

    @Override
    public void close() throws IOException {
      Files.deleteIfExists(path);
    }
  }
}
