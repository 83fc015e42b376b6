package dev.faultline.harness.simulation;

import dev.faultline.harness.Seed;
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

  private static final long MAX_INITIAL_NANOS = Duration.ofDays(100).toNanos();
  private static final long MAX_JUMP_NANOS = Duration.ofSeconds(3).toNanos();

  private final double rateWithoutFault;
  private double monotonicRate;
  private long monotonicBaseNanos;

  /**
   * The simulation time of the last rate change. {@code monotonicBaseNanos} holds the monotonic
   * clock's value at that time.
   */
  private long rateChangedNanos;

  private ClockState fault = ClockState.NORMAL;
  private long faultSinceNanos;

  private final Set<Listener> listeners = new LinkedHashSet<>();

  /** Notified after a clock fault has begun or ended. */
  public interface Listener {

    /** Called with whether the wall clock was set, or only its rate changed. */
    void changed(boolean wasSet);
  }

  /** Returns clocks without drift, for a program that is not a node. */
  public static SimulatedClock exact() {
    return new SimulatedClock(SimulatorFaultRates.CALM, new Seed(0).random());
  }

  /** Creates clocks with a random drift within the limit that {@code faultRates} sets. */
  public SimulatedClock(SimulatorFaultRates faultRates, RandomGenerator random) {
    double drift = faultRates.rate(SimulatorFault.DRIFT);
    rateWithoutFault = drift == 0 ? 1 : 1 + random.nextDouble(-drift, drift);
    monotonicRate = rateWithoutFault;
    monotonicBaseNanos = drift == 0 ? 0 : random.nextLong(MAX_INITIAL_NANOS);
  }

  /** Returns the monotonic clock's value at the given simulation time. */
  public long monotonicAt(long trueTimeNanos) {
    long elapsedNanos = trueTimeNanos - rateChangedNanos;
    return monotonicBaseNanos
        + (monotonicRate == 1 ? elapsedNanos : (long) (elapsedNanos * monotonicRate));
  }

  /**
   * Returns the earliest simulation time at which the monotonic clock reaches {@code timeNanos} at
   * its current rate.
   */
  public long whenMonotonicReaches(long timeNanos) {
    long dueNanos = Math.min(timeNanos, NEVER_NANOS);
    long remainingNanos = dueNanos - monotonicBaseNanos;
    long trueTimeNanos =
        rateChangedNanos
            + (monotonicRate == 1 ? remainingNanos : (long) (remainingNanos / monotonicRate));
    while (monotonicAt(trueTimeNanos) < dueNanos) {
      trueTimeNanos++;
    }
    return trueTimeNanos;
  }

  /** Returns the wall clock's value at the given simulation time. Both start at 0. */
  public long wallAt(long trueTimeNanos) {
    return wallWithoutOffsetAt(trueTimeNanos)
        + fault.offsetAfter(Duration.ofNanos(trueTimeNanos - faultSinceNanos)).toNanos();
  }

  private long wallWithoutOffsetAt(long trueTimeNanos) {
    long elapsedNanos = trueTimeNanos - faultSinceNanos;
    return trueTimeNanos + (fault.rate() == 1 ? 0 : (long) (elapsedNanos * (fault.rate() - 1)));
  }

  /**
   * Returns the earliest simulation time, from {@code trueTimeNanos} on, at which the wall clock
   * shows at least {@code wallNanos}, unless the clock fault changes.
   */
  public long whenWallReaches(long wallNanos, long trueTimeNanos) {
    long offsetNanos = fault.offset().toNanos();
    if (fault.period().isZero()) {
      return whenWallReaches(wallNanos, offsetNanos, trueTimeNanos);
    }
    // The offset alternates between two values. The larger one applies now or after the next jump.
    long earliest = whenWallReaches(wallNanos, Math.max(offsetNanos, 0), trueTimeNanos);
    if (wallAt(earliest) >= wallNanos) {
      return earliest;
    }
    long halfNanos = Math.max(1, fault.period().toNanos() / 2);
    long nextJump = earliest + halfNanos - (earliest - faultSinceNanos) % halfNanos;
    return Math.min(nextJump, whenWallReaches(wallNanos, Math.min(offsetNanos, 0), trueTimeNanos));
  }

  /**
   * Like the public overload, but assumes that the wall clock's offset stays at {@code
   * offsetNanos}.
   */
  private long whenWallReaches(long wallNanos, long offsetNanos, long trueTimeNanos) {
    long dueNanos = Math.min(wallNanos, NEVER_NANOS) - offsetNanos;
    long candidateNanos = trueTimeNanos;
    while (wallWithoutOffsetAt(candidateNanos) < dueNanos && candidateNanos < NEVER_NANOS) {
      long remainingNanos = dueNanos - wallWithoutOffsetAt(candidateNanos);
      candidateNanos +=
          fault.rate() == 1
              ? remainingNanos
              : Math.clamp((long) (remainingNanos / fault.rate()), 1, NEVER_NANOS);
    }
    while (candidateNanos > trueTimeNanos && wallWithoutOffsetAt(candidateNanos - 1) >= dueNanos) {
      candidateNanos--; // Rounding.
    }
    return candidateNanos;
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
  public void setState(ClockState state, long trueTimeNanos) {
    long wallBefore = wallAt(trueTimeNanos);
    monotonicBaseNanos = monotonicAt(trueTimeNanos);
    rateChangedNanos = trueTimeNanos;
    monotonicRate = rateWithoutFault * state.rate();
    fault = state;
    faultSinceNanos = trueTimeNanos;
    boolean wasSet = wallAt(trueTimeNanos) != wallBefore;
    List.copyOf(listeners).forEach(listener -> listener.changed(wasSet));
  }

  /** Returns a reading of both clocks at the given simulation time. */
  public ClockReading read(long trueTimeNanos) {
    return new ClockReading(
        trueTimeNanos,
        0,
        monotonicAt(trueTimeNanos),
        Duration.ofNanos(wallAt(trueTimeNanos) - trueTimeNanos));
  }

  void jumpMonotonicForward(RandomGenerator random) {
    monotonicBaseNanos += random.nextLong(MAX_JUMP_NANOS);
  }
}
