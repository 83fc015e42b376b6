package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Time.CLOCK_PROCESS_CPUTIME_ID;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME;
import static dev.faultline.harness.linux.abi.Time.CLOCK_THREAD_CPUTIME_ID;

import dev.faultline.harness.linux.abi.Time;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.programs.ProgramCluster;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The POSIX clocks of one node, derived from simulation time. All values are in nanoseconds. The
 * monotonic clock goes backwards only at a reboot. See clock_gettime(2).
 */
public final class LinuxClock {

  /** The uptime at the start of a simulation. Programs do not expect it to be near zero. */
  static final long INITIAL_UPTIME_NANOS = Duration.ofSeconds(1000).toNanos();

  private static final long EPOCH_NANOS =
      TimeUnit.SECONDS.toNanos(ProgramCluster.EPOCH.getEpochSecond());

  /**
   * CPU time is reported as an eighth of simulation time, because the real value is not
   * deterministic.
   */
  private static final int CPU_TIME_DIVISOR = 8;

  private final SimulatedClock clock;
  private long monotonicOffsetNanos = INITIAL_UPTIME_NANOS;

  /** The latest monotonic time that a program may have read from the shared page. */
  private long lastObservedNanos;

  public LinuxClock(SimulatedClock clock) {
    this.clock = clock;
  }

  /** Returns CLOCK_MONOTONIC at the given simulation time. */
  public long monotonic(long trueTimeNanos) {
    return Math.max(clock.monotonicAt(trueTimeNanos) + monotonicOffsetNanos, lastObservedNanos);
  }

  /** Sets CLOCK_MONOTONIC for a reboot. No program may be running. */
  void resetMonotonic(long uptimeNanos, long trueTimeNanos) {
    monotonicOffsetNanos = uptimeNanos - clock.monotonicAt(trueTimeNanos);
    lastObservedNanos = 0;
  }

  /** Returns CLOCK_REALTIME at the given simulation time. */
  public long realtime(long trueTimeNanos) {
    return clock.wallAt(trueTimeNanos) + EPOCH_NANOS;
  }

  /** Records a monotonic time that a program has seen. Later readings are never lower. */
  void markObserved(long monotonicNanos) {
    lastObservedNanos = monotonicNanos;
  }

  /** Returns the value of a clock at the given simulation time. */
  public long read(int clockId, long trueTimeNanos) {
    return Time.isRealtime(clockId)
        ? realtime(trueTimeNanos)
        : clockId == CLOCK_PROCESS_CPUTIME_ID || clockId == CLOCK_THREAD_CPUTIME_ID || clockId < 0
            ? cpuNanos(trueTimeNanos)
            : monotonic(trueTimeNanos);
  }

  /** Returns the deterministic CPU time reported for every process and thread. */
  public static long cpuNanos(long trueTimeNanos) {
    return trueTimeNanos / CPU_TIME_DIVISOR;
  }

  /**
   * Returns the simulation time at which the monotonic clock will have advanced by {@code nanos}.
   */
  public long deadlineAfter(long nanos, long trueTimeNanos) {
    return Math.max(
        trueTimeNanos,
        clock.whenMonotonicReaches(clock.monotonicAt(trueTimeNanos) + Math.max(nanos, 0)));
  }

  /**
   * Returns the simulation time at which a clock will reach {@code timeNanos}, at its current rate.
   */
  public long deadlineAt(int clockId, long timeNanos, long trueTimeNanos) {
    return Time.isRealtime(clockId)
        ? clock.whenWallReaches(timeNanos - EPOCH_NANOS, trueTimeNanos)
        : deadlineAfter(timeNanos - read(clockId, trueTimeNanos), trueTimeNanos);
  }

  /**
   * Runs {@code task} when a clock reaches {@code timeNanos}. A timer on CLOCK_REALTIME follows
   * that clock when it is set. See clock_settime(2).
   */
  public Scheduler.Timer schedule(Scheduler scheduler, int clockId, long timeNanos, Runnable task) {
    return Time.isRealtime(clockId)
        ? new RealtimeTimer(scheduler, timeNanos, task)
        : scheduler.at(deadlineAt(clockId, timeNanos, scheduler.nowNanos()), task);
  }

  /** Runs {@code task} each time that CLOCK_REALTIME is set, until the result is cancelled. */
  public Scheduler.Timer onSet(Runnable task) {
    SimulatedClock.Listener listener =
        wasSet -> {
          if (wasSet) {
            task.run();
          }
        };
    clock.addListener(listener);
    return () -> clock.removeListener(listener);
  }

  /** A timer for an absolute CLOCK_REALTIME, which is rescheduled when the clock fault changes. */
  private final class RealtimeTimer implements Scheduler.Timer, SimulatedClock.Listener {

    private final Scheduler scheduler;
    private final long timeNanos;
    private final Runnable task;
    private Scheduler.@Nullable Timer next;

    RealtimeTimer(Scheduler scheduler, long timeNanos, Runnable task) {
      this.scheduler = scheduler;
      this.timeNanos = timeNanos;
      this.task = task;
      clock.addListener(this);
      reschedule();
    }

    @Override
    public void changed(boolean wasSet) {
      reschedule();
    }

    private void reschedule() {
      if (next != null) {
        next.cancel();
      }
      next =
          scheduler.at(deadlineAt(CLOCK_REALTIME, timeNanos, scheduler.nowNanos()), this::expire);
    }

    private void expire() {
      clock.removeListener(this);
      task.run();
    }

    @Override
    public void cancel() {
      clock.removeListener(this);
      if (next != null) {
        next.cancel();
      }
    }
  }
}
