package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.O_DIRECT;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.simulation.kernel.Poll.EFD_SEMAPHORE;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SignalFd;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.EventFd;
import dev.faultline.harness.simulation.kernel.PipeEnd;

/** Handles the calls that create pipes, eventfds and signalfds. */
final class PipeCalls implements SyscallHandler {

  @Override
  public long handle(Call call) throws BadAddressException {
    return switch (call.syscall()) {
      case PIPE, PIPE2 -> pipe2(call);
      case EVENTFD -> eventfd2(call, 0);
      case EVENTFD2 -> eventfd2(call, call.argument(1));
      case SIGNALFD, SIGNALFD4 -> signalfd4(call);
      default -> -Errno.ENOSYS;
    };
  }

  /** Implements pipe(2) and pipe2(2). O_DIRECT (packet mode) is accepted but has no effect. */
  private static long pipe2(Call call) throws BadAddressException {
    long flags = call.syscall() == PIPE ? 0 : call.argument(1);
    if ((flags & ~(O_DIRECT | OpenDescriptor.CREATION_FLAGS)) != 0) {
      return -Errno.EINVAL;
    }
    if ((flags & O_DIRECT) != 0) {
      call.process().node().reportIgnored("O_DIRECT on a pipe");
    }
    PipeEnd source = PipeEnd.create(call.process().node());
    return OpenDescriptor.openPair(call, source, source.writeEnd(), flags, call.argument(0));
  }

  /** Implements eventfd(2). */
  private static long eventfd2(Call call, long flags) {
    if ((flags & ~(EFD_SEMAPHORE | OpenDescriptor.CREATION_FLAGS)) != 0) {
      return -Errno.EINVAL;
    }
    long count = Integer.toUnsignedLong((int) call.argument(0));
    boolean isSemaphore = (flags & EFD_SEMAPHORE) != 0;
    return OpenDescriptor.open(call, new EventFd(call.process().node(), count, isSemaphore), flags);
  }

  /** Implements signalfd(2): creates a descriptor, or changes the mask of an existing one. */
  private static long signalfd4(Call call) throws BadAddressException {
    long mask = Structs.readLong(call, call.argument(1));
    long flags = call.syscall() == SIGNALFD ? 0 : call.argument(3);
    if (call.argument(2) != Long.BYTES || (flags & ~OpenDescriptor.CREATION_FLAGS) != 0) {
      return -Errno.EINVAL;
    }
    int fd = (int) call.argument(0);
    if (fd == -1) {
      return OpenDescriptor.open(call, new SignalFd((LinuxThread) call, mask), flags);
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null || !(file.descriptor() instanceof SignalFd signals)) {
      return file == null && !FdInfo.isOpenForIo(call, fd) ? -Errno.EBADF : -Errno.EINVAL;
    }
    signals.setMask(mask);
    return fd;
  }
}
