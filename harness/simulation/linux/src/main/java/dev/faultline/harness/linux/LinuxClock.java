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
  private static final long BOOTED_NANOS = Duration.ofSeconds(1000).toNanos();

  private static final long EPOCH_NANOS =
      TimeUnit.SECONDS.toNanos(UnmodifiedServers.EPOCH.getEpochSecond());

  /** Programs are said to use an eighth of the time; how much it is must not be told. */
  private static final int SHARE_OF_PROCESSOR = 8;

  private final SimulatedClock clock;

  /** The latest time that a program was shown. */
  private long shownNanos;

  LinuxClock(SimulatedClock clock) {
    this.clock = clock;
  }

  static boolean isWall(int number) {
    return number == CLOCK_REALTIME
        || number == CLOCK_REALTIME_COARSE
        || number == CLOCK_REALTIME_ALARM
        || number == CLOCK_TAI;
  }

  /** Returns what the monotonic clock shows at a time of the world. */
  long monotonic(long worldNanos) {
    return Math.max(clock.at(worldNanos) + BOOTED_NANOS, shownNanos);
  }

  /** Returns what the clock on the wall shows. */
  long wall(long worldNanos) {
    return clock.wallAt(worldNanos) + EPOCH_NANOS;
  }

  /** Notes what a program has seen. */
  void shown(long monotonicNanos) {
    shownNanos = monotonicNanos;
  }

  /** Returns what the clock with {@code number} shows at a time of the world. */
  long at(int number, long worldNanos) {
    return isWall(number)
        ? wall(worldNanos)
        : number == CLOCK_PROCESS_CPUTIME_ID || number == CLOCK_THREAD_CPUTIME_ID || number < 0
            ? processorNanos(worldNanos)
            : monotonic(worldNanos);
  }

  /** Returns how much processor time a program has used; as much in each run of a seed. */
  static long processorNanos(long worldNanos) {
    return worldNanos / SHARE_OF_PROCESSOR;
  }

  /** Returns the time of the world at which {@code nanos} have passed on the monotonic clock. */
  long after(long nanos, long worldNanos) {
    return Math.max(worldNanos, clock.whenItShows(clock.at(worldNanos) + Math.max(nanos, 0)));
  }

  /** Returns when the clock with {@code number} shows {@code timeNanos}, if it goes on so. */
  long when(int number, long timeNanos, long worldNanos) {
    return after(timeNanos - at(number, worldNanos), worldNanos);
  }
}
