package dev.faultline.harness.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.nemeses.PlanException;
import java.io.PrintWriter;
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
   * Returns an exception that reports a usage error with the message {@code what} and refers to the
   * command's help.
   */
  ParameterException mistake(String what) {
    return new ParameterException(spec.commandLine(), what);
  }

  /**
   * Parses the value of {@code option} with {@code reader}. An invalid value is reported as a usage
   * error that names the option.
   */
  <T> T read(String option, String text, Function<String, T> reader) {
    try {
      return reader.apply(text);
    } catch (PlanException e) {
      throw mistake(option + ": " + e.advice());
    } catch (IllegalArgumentException e) {
      throw mistake(option + ": " + e.getMessage());
    }
  }

  /**
   * A shutdown hook for graceful termination. On Ctrl-C or a termination signal, it interrupts the
   * work in progress and delays the JVM's exit until the results have been printed.
   */
  static final class GracefulExit implements AutoCloseable {

    private static final long CLEAN_UP_SECONDS = 240;

    private final CountDownLatch shown = new CountDownLatch(1);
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
                var unused =
                    Uninterruptibles.awaitUninterruptibly(
                        shown, CLEAN_UP_SECONDS, TimeUnit.SECONDS);
              },
              "faultline-interrupted");
      Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Signals that all output has been printed, so the JVM may exit, and removes the hook. */
    @Override
    public void close() {
      shown.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException unused) {
        // The JVM is already shutting down, so the hook cannot be removed.
      }
    }
  }
}
