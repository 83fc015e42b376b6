package dev.faultline.harness.cli;

import dev.faultline.checkers.linearizability.CheckProgress;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Prints the progress of a long check to standard error: the number of keys done, every five
 * seconds, and a message if the JVM is interrupted. A check that finishes sooner prints nothing.
 */
final class CheckProgressPrinter implements CheckProgress, AutoCloseable {

  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final PrintWriter err;
  private final Path file;
  private final long startNanos = System.nanoTime();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("check-display").factory());
  private final Thread shutdownHook =
      Thread.ofPlatform().name("check-interrupted").unstarted(this::printInterrupted);

  private volatile int checkedKeyCount;
  private volatile int totalKeyCount = 1;

  CheckProgressPrinter(PrintWriter err, Path file) {
    this.err = err;
    this.file = file;
    var _ =
        timer.scheduleAtFixedRate(
            this::printProgress, INTERVAL.toSeconds(), INTERVAL.toSeconds(), TimeUnit.SECONDS);
    try {
      Runtime.getRuntime().addShutdownHook(shutdownHook);
    } catch (IllegalStateException _) {
      // The JVM is already shutting down, and the previous file's hook has reported that.
    }
  }

  @Override
  public void advanced(int keysDone, int allKeys) {
    checkedKeyCount = keysDone;
    totalKeyCount = allKeys;
  }

  /** Stops printing progress and removes the shutdown hook. Idempotent. */
  @Override
  public void close() {
    var _ = timer.shutdownNow();
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException _) {
      // The JVM is already shutting down, so the hook cannot be removed.
    }
  }

  private void printProgress() {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    String part =
        totalKeyCount == 1 ? "" : ", " + checkedKeyCount + " of " + totalKeyCount + " keys done";
    err.println("checking " + file + " for " + seconds + " s" + part);
  }

  private void printInterrupted() {
    err.println("interrupted; no verdict on " + file);
  }
}
