package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Time.CLOCK_BOOTTIME;
import static dev.faultline.harness.linux.abi.Time.CLOCK_BOOTTIME_ALARM;
import static dev.faultline.harness.linux.abi.Time.CLOCK_MONOTONIC;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME;
import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMESPEC;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Errno;

/** Handles timerfd_create(2), timerfd_settime(2) and timerfd_gettime(2). */
record TimerFdCalls(Scheduler scheduler) implements SyscallHandler {

  @Override
  public long handle(Call call) throws BadAddressException {
    if (call.syscall() == TIMERFD_CREATE) {
      return timerfdCreate(call);
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null || !(file.descriptor() instanceof TimerFd timer)) {
      return file == null ? -Errno.EBADF : -Errno.EINVAL;
    }
    if (call.syscall() == TIMERFD_GETTIME) {
      writeItimerspec(call, timer, call.argument(1));
      return 0;
    }
    return timerfdSettime(call, timer);
  }

  /** Implements timerfd_create(2). */
  private long timerfdCreate(Call call) {
    int clock = (int) call.argument(0);
    boolean isKnown =
        clock == CLOCK_REALTIME
            || clock == CLOCK_MONOTONIC
            || (clock >= CLOCK_BOOTTIME && clock <= CLOCK_BOOTTIME_ALARM);
    return isKnown
        ? OpenDescriptor.open(
            call,
            new TimerFd(call.process().node(), scheduler, call.process().clock(), clock),
            call.argument(1))
        : -Errno.EINVAL;
  }

  /** Implements timerfd_settime(2). */
  private static long timerfdSettime(Call call, TimerFd timer) throws BadAddressException {
    long interval = TimeStructs.readTimespec(call, call.argument(2));
    long initial = TimeStructs.readTimespec(call, call.argument(2) + SIZEOF_TIMESPEC);
    if (interval < 0 || initial < 0) {
      return -Errno.EINVAL;
    }
    if (call.argument(3) != 0) {
      writeItimerspec(call, timer, call.argument(3));
    }
    timer.set(initial, call.argument(1), interval);
    return 0;
  }

  private static void writeItimerspec(Call call, TimerFd timer, long address)
      throws BadAddressException {
    TimeStructs.writeTimespec(call, address, timer.intervalNanos());
    TimeStructs.writeTimespec(call, address + SIZEOF_TIMESPEC, timer.remainingNanos());
  }
}
