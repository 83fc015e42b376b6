package dev.faultline.harness.simulation;

import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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
  private static final long MAX_JUMP_NANOS = Duration.ofSeconds(3).toNanos();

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

  private final Set<Listener> listeners = new LinkedHashSet<>();

  /** Notified after a clock fault has begun or ended. */
  public interface Listener {

    /** Called with whether the wall clock was set, or only its rate changed. */
    void changed(boolean wasSet);
  }

  /** Creates clocks with a random drift within the limit that {@code world} sets. */
  public SimulatedClock(SimulatorFaultRates world, RandomGenerator random) {
    double drift = world.rate(SimulatorFault.DRIFT);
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
    return wallWithoutOffsetAt(worldNanos)
        + fault.aheadAfter(Duration.ofNanos(worldNanos - faultSinceNanos)).toNanos();
  }

  private long wallWithoutOffsetAt(long worldNanos) {
    long passedNanos = worldNanos - faultSinceNanos;
    return worldNanos + (fault.rate() == 1 ? 0 : (long) (passedNanos * (fault.rate() - 1)));
  }

  /**
   * Returns the earliest simulation time, from {@code worldNanos} on, at which the wall clock shows
   * at least {@code wallNanos}, unless the clock fault changes.
   */
  public long whenWallShows(long wallNanos, long worldNanos) {
    long offsetNanos = fault.ahead().toNanos();
    if (fault.period().isZero()) {
      return whenWallShows(wallNanos, offsetNanos, worldNanos);
    }
    // The offset alternates between two values. The larger one applies now or after the next jump.
    long earliest = whenWallShows(wallNanos, Math.max(offsetNanos, 0), worldNanos);
    if (wallAt(earliest) >= wallNanos) {
      return earliest;
    }
    long halfNanos = Math.max(1, fault.period().toNanos() / 2);
    long nextJump = earliest + halfNanos - (earliest - faultSinceNanos) % halfNanos;
    return Math.min(nextJump, whenWallShows(wallNanos, Math.min(offsetNanos, 0), worldNanos));
  }

  private long whenWallShows(long wallNanos, long offsetNanos, long worldNanos) {
    long dueNanos = Math.min(wallNanos, NEVER_NANOS) - offsetNanos;
    long when = worldNanos;
    while (wallWithoutOffsetAt(when) < dueNanos && when < NEVER_NANOS) {
      long leftNanos = dueNanos - wallWithoutOffsetAt(when);
      when +=
          fault.rate() == 1
              ? leftNanos
              : Math.clamp((long) (leftNanos / fault.rate()), 1, NEVER_NANOS);
    }
    while (when > worldNanos && wallWithoutOffsetAt(when - 1) >= dueNanos) {
      when--; // Rounding.
    }
    return when;
  }

  /** Notifies {@code listener} of each change of the clock fault, until it is removed. */
  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  /** Removes a listener if it is registered. */
  public void removeListener(Listener listener) {
    listeners.remove(listener);
  }

  /** Applies a clock fault. The monotonic clock changes only its rate, and does not jump. */
  public void setState(ClockState state, long worldNanos) {
    long wallBefore = wallAt(worldNanos);
    aheadNanos = at(worldNanos);
    sinceNanos = worldNanos;
    rate = ownRate * state.rate();
    fault = state;
    faultSinceNanos = worldNanos;
    boolean wasSet = wallAt(worldNanos) != wallBefore;
    List.copyOf(listeners).forEach(listener -> listener.changed(wasSet));
  }

  /** Returns a reading of both clocks at the given simulation time. */
  public ClockReading read(long worldNanos) {
    return new ClockReading(
        worldNanos, 0, at(worldNanos), Duration.ofNanos(wallAt(worldNanos) - worldNanos));
  }

  void jump(RandomGenerator random) {
    aheadNanos += random.nextLong(MAX_JUMP_NANOS);
  }
}
