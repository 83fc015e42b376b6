package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Time.CLOCK_MONOTONIC;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME;
import static dev.faultline.harness.linux.abi.Time.CLOCK_TAI;
import static dev.faultline.harness.linux.abi.Time.CLOCK_THREAD_CPUTIME_ID;
import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMEX;
import static dev.faultline.harness.linux.abi.Time.TICK_NANOS;
import static dev.faultline.harness.linux.abi.Time.TIMER_ABSTIME;
import static dev.faultline.harness.linux.abi.Time.TIMEX_TICK;
import static dev.faultline.harness.linux.abi.Time.TIMEX_TIME;

import dev.faultline.harness.linux.abi.Time;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Handles the system calls that read clocks or sleep, and sched_yield(2).
 *
 * @param now supplies the simulation time
 */
record ClockCalls(LongSupplier now) implements SyscallHandler {

  private static final int LAST_CLOCK = CLOCK_TAI;

  /** Relative sleeps up to this length count as polling, and may be extended. */
  private static final long POLLING_SLEEP_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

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
    int clockId = (int) first; // The CPU clocks of specific threads have negative ids.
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
      case ADJTIMEX -> adjtimex(call, clock.realtime(time), first);
      case CLOCK_ADJTIME ->
          clockId == CLOCK_REALTIME
              ? adjtimex(call, clock.realtime(time), second)
              : -Errno.EOPNOTSUPP;
      case SCHED_YIELD -> YIELD;
      default -> -Errno.EPERM; // Programs may not set or adjust a clock.
    };
  }

  /** Implements clock_gettime(2) for the calls that {@link SharedPage} does not handle. */
  private static long clockGettime(
      Call call, LinuxClock clock, long simulationNanos, int clockId, long address)
      throws BadAddressException {
    if (clockId > LAST_CLOCK) {
      return -Errno.EINVAL;
    }
    TimeStructs.writeTimespec(call, address, clock.read(clockId, simulationNanos));
    return YIELD; // Most reads avoid this call, so the thread may be spinning on the clock.
  }

  /**
   * Implements adjtimex(2) for reading. The clock always claims to be synchronized, without error.
   */
  private static long adjtimex(Call call, long realtimeNanos, long address)
      throws BadAddressException {
    if (Structs.readInt(call, address) != 0) { // The member modes.
      return -Errno.EPERM;
    }
    Structs.write(
        call,
        address,
        Structs.allocate(SIZEOF_TIMEX)
            .put(TIMEX_TIME, TimeStructs.timeval(realtimeNanos))
            .putLong(TIMEX_TICK, TICK_NANOS / 1_000));
    return 0;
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
  private static long gettimeofday(Call call, LinuxClock clock, long simulationNanos, long address)
      throws BadAddressException {
    if (address != 0) {
      TimeStructs.writeTimeval(call, address, clock.realtime(simulationNanos));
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
  private static long times(Call call, LinuxClock clock, long simulationNanos, long address)
      throws BadAddressException {
    if (address != 0) {
      call.write(
          address,
          Structs.allocate(4 * Long.BYTES)
              .putLong(LinuxClock.cpuNanos(simulationNanos) / TICK_NANOS)
              .array());
    }
    return clock.monotonic(simulationNanos) / TICK_NANOS;
  }

  private static byte[] littleEndian(long value) {
    return Structs.allocate(Long.BYTES).putLong(value).array();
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
      if (isAbsolute && Time.isRealtime(clockId)) {
        call.setRealtimeDeadline(nanos);
      } else {
        boolean isPolling = !isAbsolute && nanos <= POLLING_SLEEP_NANOS;
        call.setDeadline(isPolling ? ((LinuxThread) call).pollingSleepDeadline(end) : end);
      }
      if (!isAbsolute && remainAddress != 0) {
        long dueMonotonicNanos = clock.monotonic(time) + nanos;
        call.onCompletion(() -> writeRemaining(call, remainAddress, dueMonotonicNanos));
      }
    }
    return WAIT;
  }

  /** Writes the remaining time of a sleep that a signal interrupted. */
  private void writeRemaining(Call call, long address, long dueMonotonicNanos) {
    long remaining = dueMonotonicNanos - call.process().clock().monotonic(now.getAsLong());
    if (!call.isTimedOut() && remaining > 0) {
      try {
        TimeStructs.writeTimespec(call, address, remaining);
      } catch (BadAddressException _) {
        // The thread has exited, or the address was invalid.
      }
    }
  }
}
