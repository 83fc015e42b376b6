package dev.faultline.harness.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Distinguishes the kernel's periodic writeback from a sync. Linux 6.1 allows an idle FUSE mount no
 * dirty pages, and writes them all back one {@code vm.dirty_writeback_centisecs} after the previous
 * writeback. Taking that for a sync would hide the loss of all but the latest writes.
 *
 * <p>A sync that comes just when the timer is due looks the same. Once a node is known to sync,
 * every writeback therefore counts. Not thread-safe.
 */
final class WritebackTimer {

  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(5);

  /** The kernel rounds a timer up by as much as an eighth, but about 2 % is usual. */
  private static final int TOLERANCE_DIVISOR = 12;

  private final long intervalNanos;
  private long lastNanos;
  private boolean isStarted;
  private boolean hasSeenSync;

  WritebackTimer(Duration interval) {
    this.intervalNanos = interval.toNanos();
  }

  /** Notes that a page is about to become dirty. The first one starts the kernel's timer. */
  void start(long nowNanos) {
    if (!isStarted) {
      isStarted = true;
      lastNanos = nowNanos;
    }
  }

  static Duration kernelInterval() {
    try {
      // Sysctl files must be read in one call, which readString does not do.
      Path file = Path.of("/proc/sys/vm/dirty_writeback_centisecs");
      return Duration.ofMillis(10 * Long.parseLong(Files.readAllLines(file).getFirst()));
    } catch (IOException unused) {
      return DEFAULT_INTERVAL;
    }
  }

  /** Notes a writeback, and returns whether it counts as a sync. */
  boolean isSync(long nowNanos) {
    long lateNanos = nowNanos - lastNanos - intervalNanos;
    lastNanos = nowNanos;
    hasSeenSync |= lateNanos < 0 || lateNanos > intervalNanos / TOLERANCE_DIVISOR;
    return hasSeenSync;
  }
}
