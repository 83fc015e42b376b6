package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Time.CLOCK_BOOTTIME;
import static dev.faultline.harness.linux.abi.Time.CLOCK_BOOTTIME_ALARM;
import static dev.faultline.harness.linux.abi.Time.CLOCK_MONOTONIC;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME;
import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMESPEC;
import static dev.faultline.harness.linux.abi.Time.TFD_TIMER_ABSTIME;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.unmodified.descriptors.Errno;

/** Makes clocks that can be waited for like files, and sets them. */
final class TimerFdCalls implements SyscallHandler {

  private final Scheduler scheduler;

  TimerFdCalls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    if (call.kind() == TIMERFD_CREATE) {
      int clock = (int) call.argument(0);
      boolean isKnown =
          clock == CLOCK_REALTIME
              || clock == CLOCK_MONOTONIC
              || (clock >= CLOCK_BOOTTIME && clock <= CLOCK_BOOTTIME_ALARM);
      return isKnown
          ? OpenDescriptor.open(
              call,
              new TimerFd(call.process().home(), scheduler, call.process().clock(), clock),
              call.argument(1))
          : -Errno.EINVAL;
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null || !(file.what() instanceof TimerFd timer)) {
      return file == null ? -Errno.EBADF : -Errno.EINVAL;
    }
    if (call.kind() == TIMERFD_GETTIME) {
      tell(call, timer, call.argument(1));
      return 0;
    }
    long every = TimeStructs.readSpec(call, call.argument(2));
    long first = TimeStructs.readSpec(call, call.argument(2) + SIZEOF_TIMESPEC);
    if (every < 0 || first < 0) {
      return -Errno.EINVAL;
    }
    if (call.argument(3) != 0) {
      tell(call, timer, call.argument(3));
    }
    timer.set(first, (call.argument(1) & TFD_TIMER_ABSTIME) != 0, every);
    return 0;
  }

  private static void tell(Call call, TimerFd timer, long to) throws BadAddressException {
    TimeStructs.writeSpec(call, to, timer.everyNanos());
    TimeStructs.writeSpec(call, to + SIZEOF_TIMESPEC, timer.leftNanos());
  }
}
