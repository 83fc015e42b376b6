package dev.faultline.harness.linux.abi;

/** Clocks and timers. See clock_gettime(2), setitimer(2) and timerfd_create(2). */
public final class Time {

  // Clock ids.
  public static final int CLOCK_REALTIME = 0;
  public static final int CLOCK_MONOTONIC = 1;
  public static final int CLOCK_PROCESS_CPUTIME_ID = 2;
  public static final int CLOCK_THREAD_CPUTIME_ID = 3;
  public static final int CLOCK_REALTIME_COARSE = 5;
  public static final int CLOCK_BOOTTIME = 7;
  public static final int CLOCK_REALTIME_ALARM = 8;
  public static final int CLOCK_BOOTTIME_ALARM = 9;
  public static final int CLOCK_TAI = 11;

  // Flags that make a timeout absolute.
  public static final int TIMER_ABSTIME = 1;
  public static final int TFD_TIMER_ABSTIME = 1;

  // The first and the last timer of setitimer(2).
  public static final int ITIMER_REAL = 0;
  public static final int ITIMER_PROF = 2;

  // Size of struct timespec.
  public static final int SIZEOF_TIMESPEC = 16;

  // Size of struct timeval.
  public static final int SIZEOF_TIMEVAL = 16;

  // The flag of timerfd_settime(2) that makes reads fail after the clock was set.
  public static final int TFD_TIMER_CANCEL_ON_SET = 2;

  // Size and member offsets of struct timex. See adjtimex(2).
  public static final int SIZEOF_TIMEX = 208;
  public static final int TIMEX_TIME = 72;
  public static final int TIMEX_TICK = 88;

  // The clock tick of times(2) and proc(5).
  public static final int USER_HZ = 100;
  public static final long TICK_NANOS = 1_000_000_000 / USER_HZ;

  private Time() {}

  /**
   * Returns the clock that measures a timer. Setting CLOCK_REALTIME affects only absolute timers.
   */
  public static int timerClock(int clockId, boolean isAbsolute) {
    return !isAbsolute && isRealtime(clockId) ? CLOCK_MONOTONIC : clockId;
  }

  /** Returns whether a clock shows the wall-clock time, which can be set. */
  public static boolean isRealtime(int clockId) {
    return clockId == CLOCK_REALTIME
        || clockId == CLOCK_REALTIME_COARSE
        || clockId == CLOCK_REALTIME_ALARM
        || clockId == CLOCK_TAI;
  }
}
