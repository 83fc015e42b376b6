package dev.faultline.harness.compose;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Notices a container that keeps failing soon after its restart policy starts it. Such a container
 * is running much of the time, and would otherwise count as recovered. Thread-safe.
 */
public final class CrashLoopDetector {

  /** A container that stays up for this long has started successfully. */
  private static final Duration STABLE_UPTIME = Duration.ofSeconds(5);

  /** A container must outlive its previous incarnation by this much to have left the loop. */
  private static final Duration MARGIN = Duration.ofSeconds(1);

  private static final int MIN_FAILURES = 2;

  private final LongSupplier clockNanos;
  private boolean isRunning;
  private long startNanos;
  private long lastUptimeNanos;
  private int lastExitCode;
  private int consecutiveFailures;

  public CrashLoopDetector(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  public synchronized void started() {
    isRunning = true;
    startNanos = clockNanos.getAsLong();
  }

  /** Records an exit that Faultline did not cause. */
  public synchronized void exited(int code) {
    isRunning = false;
    lastExitCode = code;
    lastUptimeNanos = clockNanos.getAsLong() - startNanos;
    boolean failedEarly = code != 0 && lastUptimeNanos < STABLE_UPTIME.toNanos();
    consecutiveFailures = failedEarly ? consecutiveFailures + 1 : 0;
  }

  /** Throws, like a failed health check, while the container may be in a crash loop. */
  public synchronized void check() throws IOException {
    if (hasOutlivedLastFailure()) {
      consecutiveFailures = 0;
    }
    if (consecutiveFailures >= MIN_FAILURES) {
      throw new IOException(
          "it keeps exiting with code " + lastExitCode + " soon after it restarts");
    }
  }

  private boolean hasOutlivedLastFailure() {
    return isRunning && clockNanos.getAsLong() - startNanos > lastUptimeNanos + MARGIN.toNanos();
  }
}
