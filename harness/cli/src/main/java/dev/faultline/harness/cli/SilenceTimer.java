package dev.faultline.harness.cli;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Calls back whenever a command has made no progress for an interval, so that a slow run is not
 * mistaken for a hang. Thread-safe.
 */
final class SilenceTimer implements AutoCloseable {

  private final Duration interval;
  private final Consumer<Duration> onSilence;
  private long lastProgressNanos = System.nanoTime();
  private long lastCallNanos = lastProgressNanos;
  private boolean isClosed;

  /**
   * Creates a timer that is not running yet.
   *
   * @param onSilence receives the time since the last progress, on another thread
   */
  SilenceTimer(Duration interval, Consumer<Duration> onSilence) {
    this.interval = interval;
    this.onSilence = onSilence;
  }

  /** Starts the timer, and returns it. */
  SilenceTimer start() {
    Thread.ofPlatform().daemon().name("faultline-progress").start(this::run);
    return this;
  }

  /** Records progress, which restarts the interval. */
  synchronized void reset() {
    lastProgressNanos = System.nanoTime();
    lastCallNanos = lastProgressNanos;
  }

  private synchronized void run() {
    try {
      while (!isClosed) {
        long now = System.nanoTime();
        if (now - lastCallNanos >= interval.toNanos()) {
          lastCallNanos = now;
          onSilence.accept(Duration.ofNanos(now - lastProgressNanos));
        }
        TimeUnit.NANOSECONDS.timedWait(this, lastCallNanos + interval.toNanos() - now);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the timer. No call is in progress when this returns. */
  @Override
  public synchronized void close() {
    isClosed = true;
    notifyAll();
  }
}
