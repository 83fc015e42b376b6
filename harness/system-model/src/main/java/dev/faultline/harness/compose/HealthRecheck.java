package dev.faultline.harness.compose;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs a container's health check ahead of its schedule. After a pause or a restart, the engine
 * does not call a container healthy until its next check, which can be minutes away. That delay
 * must not count as the system's recovery time. Thread-safe.
 */
public final class HealthRecheck {
  /** A check that the engine runs at least this often is left to it. */
  private static final Duration MAX_AWAITED_INTERVAL = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_RESULT_AGE = Duration.ofSeconds(5);

  private final LongSupplier clockNanos;
  private int generation;
  private boolean isRunning;
  private boolean hasPassed;
  private long endNanos;

  public HealthRecheck(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    this.endNanos = clockNanos.getAsLong() - PAUSE.toNanos();
  }

  /**
   * Returns the command line of a {@code test} that starts with {@code CMD} or {@code CMD-SHELL}.
   */
  public static List<String> commandLine(List<String> test) {
    List<String> words = new ArrayList<>(test);
    if (words.removeFirst().equals("CMD-SHELL")) {
      words.addAll(0, List.of("/bin/sh", "-c"));
    }
    return words;
  }

  /** Discards all results so far, because the container was stopped or paused. */
  public synchronized void reset() {
    generation++;
    isRunning = false;
    hasPassed = false;
  }

  /**
   * Returns whether a recent check has passed, and starts another if it is due. Does not wait for
   * it.
   *
   * @param interval the engine's interval; zero for its default
   */
  public synchronized boolean poll(Duration interval, Supplier<CompletionStage<Boolean>> check) {
    if (interval.isPositive() && interval.compareTo(MAX_AWAITED_INTERVAL) <= 0) {
      return false;
    }
    long ageNanos = clockNanos.getAsLong() - endNanos;
    if (!isRunning && ageNanos >= PAUSE.toNanos()) {
      isRunning = true;
      int startedIn = generation;
      var _ =
          check
              .get()
              .whenComplete((passed, failure) -> finish(startedIn, failure == null && passed));
    }
    return hasPassed && ageNanos < MAX_RESULT_AGE.toNanos();
  }

  private synchronized void finish(int startedIn, boolean passed) {
    if (startedIn == generation) {
      isRunning = false;
      hasPassed = passed;
      endNanos = clockNanos.getAsLong();
    }
  }
}
