package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Errno;

/** Handles inotify_init(2), inotify_add_watch(2) and inotify_rm_watch(2). See {@link Inotify}. */
record InotifyCalls(Scheduler scheduler) implements SyscallHandler {

  @Override
  public long handle(Call call) throws BadAddressException {
    if (call.syscall() == INOTIFY_INIT || call.syscall() == INOTIFY_INIT1) {
      long flags = call.syscall() == INOTIFY_INIT ? 0 : call.argument(0);
      return (flags & ~OpenDescriptor.CREATION_FLAGS) != 0
          ? -Errno.EINVAL
          : OpenDescriptor.open(call, new Inotify(call.process().node(), scheduler), flags);
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null || !(file.descriptor() instanceof Inotify inotify)) {
      return file == null ? -Errno.EBADF : -Errno.EINVAL;
    }
    return call.syscall() == INOTIFY_ADD_WATCH
        ? inotify.inotifyAddWatch(
            (LinuxThread) call, call.readString(call.argument(1)), (int) call.argument(2))
        : inotify.inotifyRmWatch((int) call.argument(1));
  }
}
