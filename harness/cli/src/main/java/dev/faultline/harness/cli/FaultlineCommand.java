package dev.faultline.harness.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.nemeses.PlanException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Base class of all commands. Provides picocli's output streams and helpers for reporting usage
 * errors.
 */
abstract class FaultlineCommand implements Callable<Integer> {

  @Spec CommandSpec spec;

  private @Nullable PrintWriter out;
  private @Nullable PrintWriter err;

  /** Sets the output streams of a command that picocli did not create. */
  final void printTo(PrintWriter out, PrintWriter err) {
    this.out = out;
    this.err = err;
  }

  PrintWriter out() {
    return out != null ? out : spec.commandLine().getOut();
  }

  PrintWriter err() {
    return err != null ? err : spec.commandLine().getErr();
  }

  /**
   * Prints {@code text} to standard output and flushes it, because the JVM may be shutting down.
   */
  void print(String text) {
    out().print(text);
    out().flush();
  }

  /**
   * Returns an exception that reports a usage error with the message {@code message} and refers to
   * the command's help.
   */
  ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /**
   * Parses the value of {@code option} with {@code parser}. An invalid value is reported as a usage
   * error that names the option.
   */
  <T> T parseOption(String option, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (PlanException e) {
      throw usageError(option + ": " + e.messageWithRemedy());
    } catch (IllegalArgumentException e) {
      throw usageError(option + ": " + e.getMessage());
    }
  }

  /** Returns the files that the command line names in options other than {@code output}. */
  List<Path> filesBesides(String output) {
    return spec.commandLine().getParseResult().matchedOptions().stream()
        .filter(option -> option.paramLabel().contains("FILE"))
        .filter(option -> !option.longestName().equals(output))
        .flatMap(option -> option.stringValues().stream())
        .map(Path::of)
        .toList();
  }

  /**
   * A shutdown hook for graceful termination. On Ctrl-C or a termination signal, it interrupts the
   * work in progress and delays the JVM's exit until the results have been printed.
   */
  static final class GracefulExit implements AutoCloseable {

    private static final long CLEANUP_TIMEOUT_SECONDS = 240;

    private final CountDownLatch outputPrinted = new CountDownLatch(1);
    private final Thread hook;

    /**
     * Installs the hook. If the JVM begins to shut down, the hook calls {@code interrupt} and then
     * waits a limited time for {@link #close}.
     */
    GracefulExit(Runnable interrupt) {
      hook =
          new Thread(
              () -> {
                interrupt.run();
                var _ =
                    Uninterruptibles.awaitUninterruptibly(
                        outputPrinted, CLEANUP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
              },
              "faultline-interrupted");
      Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Signals that all output has been printed, so the JVM may exit, and removes the hook. */
    @Override
    public void close() {
      outputPrinted.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException _) {
        // The JVM is already shutting down, so the hook cannot be removed.
      }
    }
  }
}
