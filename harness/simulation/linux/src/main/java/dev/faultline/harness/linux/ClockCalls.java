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
  private static final long NAP_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private final LongSupplier now;

  /** Makes them; {@code now} tells the time of the world. */
  ClockCalls(LongSupplier now) {
    this.now = now;
  }

  void addTo(SyscallTable table) {
    table.put(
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
  public long answer(Call call) throws BadAddressException {
    LinuxClock clock = call.process().clock();
    long time = now.getAsLong();
    long first = call.argument(0);
    long second = call.argument(1);
    int number = (int) first; // Of the clock; those of single threads are below 0.
    return switch (call.kind()) {
      case CLOCK_GETTIME -> {
        if (number > LAST_CLOCK) {
          yield -Errno.EINVAL;
        }
        TimeStructs.writeSpec(call, second, clock.at(number, time));
        yield YIELD; // Most looks need no call: it may wait in a loop.
      }
      case CLOCK_GETRES -> {
        if (number > LAST_CLOCK) {
          yield -Errno.EINVAL;
        }
        if (second != 0) {
          TimeStructs.writeSpec(call, second, 1);
        }
        yield 0;
      }
      case GETTIMEOFDAY -> {
        if (first != 0) {
          TimeStructs.writeValue(call, first, clock.wall(time));
        }
        yield 0;
      }
      case TIME -> {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.wall(time));
        if (first != 0) {
          call.write(first, number(seconds));
        }
        yield seconds;
      }
      case TIMES -> {
        if (first != 0) {
          call.write(
              first,
              ByteBuffer.allocate(4 * Long.BYTES)
                  .order(ByteOrder.LITTLE_ENDIAN)
                  .putLong(LinuxClock.processorNanos(time) / TICK_NANOS)
                  .array());
        }
        yield clock.monotonic(time) / TICK_NANOS;
      }
      case NANOSLEEP -> sleep(call, CLOCK_MONOTONIC, false, first, second);
      case CLOCK_NANOSLEEP ->
          number > LAST_CLOCK || number == CLOCK_THREAD_CPUTIME_ID
              ? -Errno.EINVAL
              : sleep(
                  call, number, (second & TIMER_ABSTIME) != 0, call.argument(2), call.argument(3));
      case SCHED_YIELD -> YIELD;
      default -> -Errno.EPERM; // None may set clocks.
    };
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(value).array();
  }

  private long sleep(Call call, int number, boolean isAbsolute, long address, long restAt)
      throws BadAddressException {
    if (call.isLate()) {
      return 0;
    }
    if (!call.hasWaited()) {
      long nanos = TimeStructs.readSpec(call, address);
      if (nanos < 0) {
        return -Errno.EINVAL;
      }
      LinuxClock clock = call.process().clock();
      long time = now.getAsLong();
      long end = isAbsolute ? clock.when(number, nanos, time) : clock.after(nanos, time);
      if (end <= time) {
        return 0;
      }
      LinuxThread thread = (LinuxThread) call;
      call.waitUntil(isAbsolute || nanos > NAP_NANOS ? end : thread.nap(end));
      if (!isAbsolute && restAt != 0) {
        long due = clock.monotonic(time) + nanos;
        call.atEnd(() -> tellRest(call, restAt, due));
      }
    }
    return WAIT;
  }

  /** Tells a program that a signal has woken how long it wanted to sleep yet. */
  private void tellRest(Call call, long address, long due) {
    long rest = due - call.process().clock().monotonic(now.getAsLong());
    if (!call.isLate() && rest > 0) {
      try {
        TimeStructs.writeSpec(call, address, rest);
      } catch (BadAddressException _) {
        // The thread has gone, or never had a place for it.
      }
    }
  }
}
