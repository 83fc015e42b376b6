package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Time.CLOCK_MONOTONIC;
import static dev.faultline.harness.linux.abi.Time.CLOCK_TAI;
import static dev.faultline.harness.linux.abi.Time.CLOCK_THREAD_CPUTIME_ID;
import static dev.faultline.harness.linux.abi.Time.TIMER_ABSTIME;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Answers what programs ask of clocks, and lets them sleep. */
final class ClockCalls implements SyscallHandler {

  private static final int LAST_CLOCK = CLOCK_TAI;

  /** A hundredth of a second, in which times(2) counts. */
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A thread that sleeps for no longer, again and again, only looks after others. */
  private static final long POLLING_SLEEP_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private final LongSupplier now;

  /** Makes them; {@code now} tells the time of the world. */
  ClockCalls(LongSupplier now) {
    this.now = now;
  }

  void registerIn(SyscallTable table) {
    table.register(
        this,
        CLOCK_GETTIME,
        CLOCK_GETRES,
        CLOCK_SETTIME,
        CLOCK_ADJTIME,
        GETTIMEOFDAY,
        SETTIMEOFDAY,
        ADJTIMEX,
        TIME,
        TIMES,
        NANOSLEEP,
        CLOCK_NANOSLEEP,
        SCHED_YIELD);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    LinuxClock clock = call.process().clock();
    long time = now.getAsLong();
    long first = call.argument(0);
    long second = call.argument(1);
    int clockId = (int) first; // Of the clock; those of single threads are below 0.
    return switch (call.syscall()) {
      case CLOCK_GETTIME -> clockGettime(call, clock, time, clockId, second);
      case CLOCK_GETRES -> clockGetres(call, clockId, second);
      case GETTIMEOFDAY -> gettimeofday(call, clock, time, first);
      case TIME -> time(call, clock, time, first);
      case TIMES -> times(call, clock, time, first);
      case NANOSLEEP -> clockNanosleep(call, CLOCK_MONOTONIC, false, first, second);
      case CLOCK_NANOSLEEP ->
          clockId > LAST_CLOCK || clockId == CLOCK_THREAD_CPUTIME_ID
              ? -Errno.EINVAL
              : clockNanosleep(
                  call, clockId, (second & TIMER_ABSTIME) != 0, call.argument(2), call.argument(3));
      case SCHED_YIELD -> YIELD;
      default -> -Errno.EPERM; // None may set clocks.
    };
  }

  /** Implements clock_gettime(2) for the calls that {@link SharedPage} does not handle. */
  private static long clockGettime(
      Call call, LinuxClock clock, long time, int clockId, long address)
      throws BadAddressException {
    if (clockId > LAST_CLOCK) {
      return -Errno.EINVAL;
    }
    TimeStructs.writeTimespec(call, address, clock.read(clockId, time));
    return YIELD; // Most looks need no call: it may wait in a loop.
  }

  /** Implements clock_getres(2). Every clock has a resolution of one nanosecond. */
  private static long clockGetres(Call call, int clockId, long address) throws BadAddressException {
    if (clockId > LAST_CLOCK) {
      return -Errno.EINVAL;
    }
    if (address != 0) {
      TimeStructs.writeTimespec(call, address, 1);
    }
    return 0;
  }

  /** Implements gettimeofday(2). The time zone argument is ignored. */
  private static long gettimeofday(Call call, LinuxClock clock, long time, long address)
      throws BadAddressException {
    if (address != 0) {
      TimeStructs.writeTimeval(call, address, clock.realtime(time));
    }
    return 0;
  }

  /** Implements time(2). */
  private static long time(Call call, LinuxClock clock, long time, long address)
      throws BadAddressException {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.realtime(time));
    if (address != 0) {
      call.write(address, littleEndian(seconds));
    }
    return seconds;
  }

  /** Implements times(2). All CPU time is reported as user time of the process itself. */
  private static long times(Call call, LinuxClock clock, long time, long address)
      throws BadAddressException {
    if (address != 0) {
      call.write(
          address,
          ByteBuffer.allocate(4 * Long.BYTES)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putLong(LinuxClock.cpuNanos(time) / TICK_NANOS)
              .array());
    }
    return clock.monotonic(time) / TICK_NANOS;
  }

  private static byte[] littleEndian(long value) {
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(value).array();
  }

  /** Implements clock_nanosleep(2) and nanosleep(2). */
  private long clockNanosleep(
      Call call, int clockId, boolean isAbsolute, long address, long remainAddress)
      throws BadAddressException {
    if (call.isTimedOut()) {
      return 0;
    }
    if (!call.isRetry()) {
      long nanos = TimeStructs.readTimespec(call, address);
      if (nanos < 0) {
        return -Errno.EINVAL;
      }
      LinuxClock clock = call.process().clock();
      long time = now.getAsLong();
      long end =
          isAbsolute ? clock.deadlineAt(clockId, nanos, time) : clock.deadlineAfter(nanos, time);
      if (end <= time) {
        return 0;
      }
      LinuxThread thread = (LinuxThread) call;
      call.setDeadline(
          isAbsolute || nanos > POLLING_SLEEP_NANOS ? end : thread.pollingSleepDeadline(end));
      if (!isAbsolute && remainAddress != 0) {
        long due = clock.monotonic(time) + nanos;
        call.onCompletion(() -> writeRemaining(call, remainAddress, due));
      }
    }
    return WAIT;
  }

  /** Tells a program that a signal has woken how long it wanted to sleep yet. */
  private void writeRemaining(Call call, long address, long due) {
    long remaining = due - call.process().clock().monotonic(now.getAsLong());
    if (!call.isTimedOut() && remaining > 0) {
      try {
        TimeStructs.writeTimespec(call, address, remaining);
      } catch (BadAddressException _) {
        // The thread has gone, or never had a place for it.
      }
    }
  }
}
