package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.SystemCall.CLOCK_NANOSLEEP;
import static dev.faultline.harness.linux.abi.SystemCall.EPOLL_PWAIT;
import static dev.faultline.harness.linux.abi.SystemCall.EPOLL_PWAIT2;
import static dev.faultline.harness.linux.abi.SystemCall.EPOLL_WAIT;
import static dev.faultline.harness.linux.abi.SystemCall.GETPID;
import static dev.faultline.harness.linux.abi.SystemCall.GETPPID;
import static dev.faultline.harness.linux.abi.SystemCall.GETRUSAGE;
import static dev.faultline.harness.linux.abi.SystemCall.GETTID;
import static dev.faultline.harness.linux.abi.SystemCall.GETTIMEOFDAY;
import static dev.faultline.harness.linux.abi.SystemCall.NANOSLEEP;
import static dev.faultline.harness.linux.abi.SystemCall.POLL;
import static dev.faultline.harness.linux.abi.SystemCall.PPOLL;
import static dev.faultline.harness.linux.abi.SystemCall.PSELECT6;
import static dev.faultline.harness.linux.abi.SystemCall.SELECT;
import static dev.faultline.harness.linux.abi.SystemCall.TIME;
import static dev.faultline.harness.linux.abi.SystemCall.TIMES;
import static dev.faultline.harness.linux.abi.SystemCall.WAIT4;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.simulation.kernel.Errno;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * Delays a thread that polls, so that virtual time advances in growing steps. Otherwise a loop
 * around a call that never blocks needs five million ptrace stops for each virtual second.
 */
final class PollingBackoff {

  /** How many polls in a row are not delayed. Runtimes spin briefly before they block. */
  private static final int MAX_UNDELAYED_POLLS = 1_000;

  private static final long FIRST_DELAY_NANOS = 1_000;

  /** The longest delay, which is how late a polling thread can notice an event. */
  private static final long MAX_DELAY_NANOS = Duration.ofMillis(1).toNanos();

  /** Each delay is longer than the previous one by this fraction. */
  private static final int GROWTH_DIVISOR = 16;

  /** The calls that have found nothing to do if they return 0 without having blocked. */
  private static final Set<SystemCall> POLLING_CALLS =
      EnumSet.of(
          POLL,
          PPOLL,
          SELECT,
          PSELECT6,
          EPOLL_WAIT,
          EPOLL_PWAIT,
          EPOLL_PWAIT2,
          SystemCall.IO_GETEVENTS,
          SystemCall.IO_PGETEVENTS,
          SystemCall.GETITIMER,
          WAIT4,
          NANOSLEEP,
          CLOCK_NANOSLEEP);

  /**
   * The calls that only read the process's state, and so neither count as a poll nor end a series.
   */
  private static final Set<SystemCall> IGNORED_CALLS =
      EnumSet.of(GETPID, GETPPID, GETTID, GETRUSAGE, TIMES, TIME, GETTIMEOFDAY);

  /**
   * This many reads of the time-stamp counter count as one poll. Working code reads it often too.
   */
  private static final int RDTSCS_PER_POLL = 16;

  /** The longest sleep of a preempted thread. */
  private static final long MAX_SPIN_DELAY_NANOS = Duration.ofMillis(64).toNanos();

  /**
   * How many preemptions in a row only cost {@link #PREEMPTION_NANOS}. A spin lock is soon
   * released.
   */
  private static final int MAX_UNDELAYED_PREEMPTIONS = 16;

  /** The virtual time charged to a thread that was preempted in a busy loop. */
  static final long PREEMPTION_NANOS = Duration.ofMillis(1).toNanos();

  /** The same for a loop that changes memory. Finding it again takes a twentieth of a second. */
  private static final long MAX_BUSY_DELAY_NANOS = Duration.ofMillis(500).toNanos();

  /**
   * Such a loop's delay grows by this fraction, so that a computation of seconds is not distorted.
   */
  private static final int BUSY_GROWTH_DIVISOR = 40;

  private int preemptionsSinceLastCall;
  private int rdtscsSinceLastCall;
  private long spinDelayNanos;
  private int consecutivePolls;
  private long delayNanos;

  /**
   * Notes the result of a call's handler. Returns how long the thread must sleep afterwards, or 0.
   */
  long delayAfter(SystemCall call, long result, boolean hasBlocked) {
    rdtscsSinceLastCall = 0;
    preemptionsSinceLastCall = 0;
    spinDelayNanos = 0;
    boolean isPoll =
        result == -Errno.EAGAIN
            || result == SyscallHandler.YIELD
            || (result == 0 && POLLING_CALLS.contains(call));
    if (hasBlocked || !isPoll) {
      if (consecutivePolls > 0 && !IGNORED_CALLS.contains(call)) {
        consecutivePolls = 0;
        delayNanos = 0;
      }
      return 0;
    }
    return countPollAndGetDelayNanos();
  }

  /** Returns how long the thread must sleep after it has read the time-stamp counter, or 0. */
  long delayAfterRdtsc() {
    return ++rdtscsSinceLastCall % RDTSCS_PER_POLL == 0 ? countPollAndGetDelayNanos() : 0;
  }

  /**
   * Returns how long the thread must sleep after {@link BusyLoopWatchdog} has preempted it, or 0.
   *
   * @param isProvenSpin whether it only waits for another thread, and must therefore notice that
   *     soon
   */
  long delayAfterPreemption(boolean isProvenSpin) {
    if (!isProvenSpin && spinDelayNanos >= MAX_SPIN_DELAY_NANOS) {
      spinDelayNanos =
          Math.min(MAX_BUSY_DELAY_NANOS, spinDelayNanos + spinDelayNanos / BUSY_GROWTH_DIVISOR);
    } else if (++preemptionsSinceLastCall > MAX_UNDELAYED_PREEMPTIONS) {
      spinDelayNanos = Math.clamp(2 * spinDelayNanos, PREEMPTION_NANOS, MAX_SPIN_DELAY_NANOS);
    }
    return spinDelayNanos;
  }

  /** Returns the result of the latest {@link #delayAfterPreemption}, or 0 after a call. */
  long spinDelayNanos() {
    return spinDelayNanos;
  }

  /** Returns whether the thread has polled for so long that it is being delayed. */
  boolean isDelaying() {
    return delayNanos > 0;
  }

  private long countPollAndGetDelayNanos() {
    if (consecutivePolls < MAX_UNDELAYED_POLLS) {
      consecutivePolls++;
      return 0;
    }
    delayNanos = nextDelay(delayNanos);
    return delayNanos;
  }

  static long nextDelay(long previousDelayNanos) {
    return Math.clamp(
        previousDelayNanos + previousDelayNanos / GROWTH_DIVISOR,
        FIRST_DELAY_NANOS,
        MAX_DELAY_NANOS);
  }
}
