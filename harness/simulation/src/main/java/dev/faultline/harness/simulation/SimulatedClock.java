package dev.faultline.harness.simulation;

import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The monotonic clock and the wall clock of a simulated machine.
 *
 * <p>The monotonic clock may start at an arbitrary value, drift slightly, and jump forward as if
 * the machine had been suspended. The wall clock is accurate by default. A planned clock fault can
 * skew both.
 */
public final class SimulatedClock {

  /**
   * The upper bound for deadlines, since servers also wait with infinite timeouts. It is longer
   * than any run, but small enough that sums do not overflow.
   */
  private static final long NEVER_NANOS = 1L << 60;

  private static final long MAX_AT_FIRST_NANOS = Duration.ofDays(100).toNanos();
  private static final long LONGEST_LEAP_NANOS = Duration.ofSeconds(3).toNanos();

  private final double ownRate;
  private double rate;
  private long aheadNanos;

  /**
   * The simulation time of the last rate change. {@code aheadNanos} holds the monotonic clock's
   * value at that time.
   */
  private long sinceNanos;

  private ClockState fault = ClockState.RIGHT;
  private long faultSinceNanos;

  /** Creates clocks with a random drift within the limit that {@code world} sets. */
  public SimulatedClock(WorldSettings world, RandomGenerator random) {
    double drift = world.share(WorldFault.DRIFT);
    ownRate = drift == 0 ? 1 : 1 + random.nextDouble(-drift, drift);
    rate = ownRate;
    aheadNanos = drift == 0 ? 0 : random.nextLong(MAX_AT_FIRST_NANOS);
  }

  /** Returns the monotonic clock's value at the given simulation time. */
  public long at(long worldNanos) {
    long passedNanos = worldNanos - sinceNanos;
    return aheadNanos + (rate == 1 ? passedNanos : (long) (passedNanos * rate));
  }

  /**
   * Returns the earliest simulation time at which the monotonic clock reaches {@code timeNanos} at
   * its current rate.
   */
  public long whenItShows(long timeNanos) {
    long dueNanos = Math.min(timeNanos, NEVER_NANOS);
    long toPassNanos = dueNanos - aheadNanos;
    long worldNanos = sinceNanos + (rate == 1 ? toPassNanos : (long) (toPassNanos / rate));
    while (at(worldNanos) < dueNanos) {
      worldNanos++;
    }
    return worldNanos;
  }

  /** Returns the wall clock's value at the given simulation time. Both start at 0. */
  public long wallAt(long worldNanos) {
    long passedNanos = worldNanos - faultSinceNanos;
    return worldNanos
        + fault.aheadAfter(Duration.ofNanos(passedNanos)).toNanos()
        + (fault.rate() == 1 ? 0 : (long) (passedNanos * (fault.rate() - 1)));
  }

  /** Applies a clock fault. The monotonic clock changes only its rate, and does not jump. */
  public void become(ClockState state, long worldNanos) {
    aheadNanos = at(worldNanos);
    sinceNanos = worldNanos;
    rate = ownRate * state.rate();
    fault = state;
    faultSinceNanos = worldNanos;
  }

  /** Returns a reading of both clocks at the given simulation time. */
  public ClockReading read(long worldNanos) {
    return new ClockReading(
        worldNanos, 0, at(worldNanos), Duration.ofNanos(wallAt(worldNanos) - worldNanos));
  }

  void leap(RandomGenerator random) {
    aheadNanos += random.nextLong(LONGEST_LEAP_NANOS);
  }
}
