package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.unmodified.descriptors.Errno;

/** Tells programs of changes in folders, as inotify(7) does. */
final class InotifyCalls implements SyscallHandler {

  private final Scheduler scheduler;

  InotifyCalls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    if (call.kind() == INOTIFY_INIT || call.kind() == INOTIFY_INIT1) {
      long flags = call.kind() == INOTIFY_INIT ? 0 : call.argument(0);
      return (flags & ~OpenDescriptor.FLAGS) != 0
          ? -Errno.EINVAL
          : OpenDescriptor.open(call, new Inotify(call.process().home(), scheduler), flags);
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null || !(file.what() instanceof Inotify changes)) {
      return file == null ? -Errno.EBADF : -Errno.EINVAL;
    }
    return call.kind() == INOTIFY_ADD_WATCH
        ? changes.add((LinuxThread) call, call.readText(call.argument(1)), (int) call.argument(2))
        : changes.remove((int) call.argument(1));
  }
}
