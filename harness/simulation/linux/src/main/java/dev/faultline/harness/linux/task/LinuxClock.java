package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Time.CLOCK_PROCESS_CPUTIME_ID;
import static dev.faultline.harness.linux.abi.Time.CLOCK_THREAD_CPUTIME_ID;

import dev.faultline.harness.linux.abi.Time;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.programs.ProgramCluster;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The POSIX clocks of one node, derived from world time. All values are in nanoseconds. The
 * monotonic clock never goes backwards. See clock_gettime(2).
 */
public final class LinuxClock {

  /** The uptime at the start of a simulation. Programs do not expect it to be near zero. */
  private static final long INITIAL_UPTIME_NANOS = Duration.ofSeconds(1000).toNanos();

  private static final long EPOCH_NANOS =
      TimeUnit.SECONDS.toNanos(ProgramCluster.EPOCH.getEpochSecond());

  /**
   * CPU time is reported as an eighth of world time, because the real value is not deterministic.
   */
  private static final int CPU_TIME_DIVISOR = 8;

  private final SimulatedClock clock;

  /** The latest monotonic time that a program may have read from the shared page. */
  private long lastObservedNanos;

  public LinuxClock(SimulatedClock clock) {
    this.clock = clock;
  }

  /** Returns CLOCK_MONOTONIC at the given world time. */
  public long monotonic(long worldNanos) {
    return Math.max(clock.at(worldNanos) + INITIAL_UPTIME_NANOS, lastObservedNanos);
  }

  /** Returns CLOCK_REALTIME at the given world time. */
  public long realtime(long worldNanos) {
    return clock.wallAt(worldNanos) + EPOCH_NANOS;
  }

  /** Records a monotonic time that a program has seen. Later readings are never lower. */
  void markObserved(long monotonicNanos) {
    lastObservedNanos = monotonicNanos;
  }

  /** Returns the value of a clock at the given world time. */
  public long read(int clockId, long worldNanos) {
    return Time.isRealtime(clockId)
        ? realtime(worldNanos)
        : clockId == CLOCK_PROCESS_CPUTIME_ID || clockId == CLOCK_THREAD_CPUTIME_ID || clockId < 0
            ? cpuNanos(worldNanos)
            : monotonic(worldNanos);
  }

  /** Returns the deterministic CPU time reported for every process and thread. */
  public static long cpuNanos(long worldNanos) {
    return worldNanos / CPU_TIME_DIVISOR;
  }

  /** Returns the world time at which the monotonic clock will have advanced by {@code nanos}. */
  public long deadlineAfter(long nanos, long worldNanos) {
    return Math.max(worldNanos, clock.whenItShows(clock.at(worldNanos) + Math.max(nanos, 0)));
  }

  /** Returns the world time at which a clock will reach {@code timeNanos}, at its current rate. */
  public long deadlineAt(int clockId, long timeNanos, long worldNanos) {
    return deadlineAfter(timeNanos - read(clockId, worldNanos), worldNanos);
  }
}
