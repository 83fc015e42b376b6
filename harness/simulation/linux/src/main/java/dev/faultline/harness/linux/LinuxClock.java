package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Time.CLOCK_PROCESS_CPUTIME_ID;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME_ALARM;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME_COARSE;
import static dev.faultline.harness.linux.abi.Time.CLOCK_TAI;
import static dev.faultline.harness.linux.abi.Time.CLOCK_THREAD_CPUTIME_ID;

import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.UnmodifiedServers;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The clocks of a node by the numbers that programs know them by; none ever shows less again. */
final class LinuxClock {

  /** For how long a machine has run when a simulation begins; programs expect some time. */
  private static final long INITIAL_UPTIME_NANOS = Duration.ofSeconds(1000).toNanos();

  private static final long EPOCH_NANOS =
      TimeUnit.SECONDS.toNanos(UnmodifiedServers.EPOCH.getEpochSecond());

  /** Programs are said to use an eighth of the time; how much it is must not be told. */
  private static final int CPU_TIME_DIVISOR = 8;

  private final SimulatedClock clock;

  /** The latest time that a program was shown. */
  private long lastObservedNanos;

  LinuxClock(SimulatedClock clock) {
    this.clock = clock;
  }

  static boolean isRealtime(int clockId) {
    return clockId == CLOCK_REALTIME
        || clockId == CLOCK_REALTIME_COARSE
        || clockId == CLOCK_REALTIME_ALARM
        || clockId == CLOCK_TAI;
  }

  /** Returns what the monotonic clock shows at a time of the world. */
  long monotonic(long worldNanos) {
    return Math.max(clock.at(worldNanos) + INITIAL_UPTIME_NANOS, lastObservedNanos);
  }

  /** Returns what the clock on the wall shows. */
  long realtime(long worldNanos) {
    return clock.wallAt(worldNanos) + EPOCH_NANOS;
  }

  /** Notes what a program has seen. */
  void markObserved(long monotonicNanos) {
    lastObservedNanos = monotonicNanos;
  }

  /** Returns what the clock with {@code number} shows at a time of the world. */
  long read(int clockId, long worldNanos) {
    return isRealtime(clockId)
        ? realtime(worldNanos)
        : clockId == CLOCK_PROCESS_CPUTIME_ID || clockId == CLOCK_THREAD_CPUTIME_ID || clockId < 0
            ? cpuNanos(worldNanos)
            : monotonic(worldNanos);
  }

  /** Returns how much processor time a program has used; as much in each run of a seed. */
  static long cpuNanos(long worldNanos) {
    return worldNanos / CPU_TIME_DIVISOR;
  }

  /** Returns the time of the world at which {@code nanos} have passed on the monotonic clock. */
  long deadlineAfter(long nanos, long worldNanos) {
    return Math.max(worldNanos, clock.whenItShows(clock.at(worldNanos) + Math.max(nanos, 0)));
  }

  /** Returns when the clock with {@code number} shows {@code timeNanos}, if it goes on so. */
  long deadlineAt(int clockId, long timeNanos, long worldNanos) {
    return deadlineAfter(timeNanos - read(clockId, worldNanos), worldNanos);
  }
}
