package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/** Which family answers which call. What none answers is refused, and the node's log names it. */
@SuppressWarnings("EnumOrdinal") // An EnumMap takes longer, before each call of a program.
final class SyscallTable {

  /** The calls whose first argument is the number of an open file. */
  private static final Set<SystemCall> FD_CALLS =
      EnumSet.of(
          READ,
          WRITE,
          READV,
          WRITEV,
          PREAD64,
          PWRITE64,
          PREADV,
          PWRITEV,
          PREADV2,
          PWRITEV2,
          CLOSE,
          LSEEK,
          FSTAT,
          NEWFSTATAT,
          STATX,
          FSTATFS,
          FTRUNCATE,
          FSYNC,
          FDATASYNC,
          SYNC_FILE_RANGE,
          FLOCK,
          FCNTL,
          IOCTL,
          DUP,
          DUP2,
          DUP3,
          CONNECT,
          BIND,
          LISTEN,
          ACCEPT,
          ACCEPT4,
          SHUTDOWN,
          GETSOCKNAME,
          GETPEERNAME,
          SETSOCKOPT,
          GETSOCKOPT,
          SENDTO,
          SENDMSG,
          SENDMMSG,
          RECVFROM,
          RECVMSG,
          RECVMMSG,
          EPOLL_CTL,
          EPOLL_WAIT,
          EPOLL_PWAIT,
          EPOLL_PWAIT2,
          TIMERFD_SETTIME,
          TIMERFD_GETTIME,
          INOTIFY_ADD_WATCH,
          INOTIFY_RM_WATCH);

  private static final SyscallHandler UNKNOWN =
      call -> {
        call.process().node().reportUnsupported("the system call " + call.syscall());
        return -Errno.ENOSYS;
      };

  /** By the calls' {@linkplain SystemCall#ordinal places}, of which each call asks. */
  private final SyscallHandler[] handlers = new SyscallHandler[SystemCall.values().length];

  private final SyscallHandler emulatedFds;

  /**
   * Makes a table without calls.
   *
   * @param emulatedFds answers every call whose first argument is a made-up file
   */
  SyscallTable(SyscallHandler emulatedFds) {
    this.emulatedFds = emulatedFds;
    Arrays.fill(handlers, UNKNOWN);
    register(call -> SyscallHandler.PASS_THROUGH, FD_CALLS.toArray(SystemCall[]::new));
  }

  /** Has {@code family} answer {@code calls}, but not those on made-up files. */
  void register(SyscallHandler handler, SystemCall... calls) {
    for (SystemCall each : calls) {
      handlers[each.ordinal()] = handler;
    }
  }

  /** Has {@code family} answer what is left to the kernel of {@code calls} so far. */
  void registerFallback(SyscallHandler handler, SystemCall... calls) {
    for (SystemCall each : calls) {
      SyscallHandler first = handlers[each.ordinal()];
      SyscallHandler both =
          call -> {
            long result = first.handle(call);
            return result == SyscallHandler.PASS_THROUGH ? handler.handle(call) : result;
          };
      handlers[each.ordinal()] = first.equals(UNKNOWN) ? handler : both;
    }
  }

  /** Answers the call of a thread; see {@link SyscallHandler#handle}. */
  long dispatch(LinuxThread call) {
    if (!call.isKnown()) {
      call.process().node().reportUnsupported("system call number " + call.callNumber());
      return -Errno.ENOSYS;
    }
    try {
      boolean isEmulated =
          FD_CALLS.contains(call.syscall())
              && (OpenDescriptor.of(call) != null
                  || (int) call.argument(0) >= FdTable.FIRST_EMULATED);
      long result = (isEmulated ? emulatedFds : handlers[call.syscall().ordinal()]).handle(call);
      boolean isError = result < 0 && result > SyscallHandler.YIELD;
      return isError ? call.process().node().writeMonitor().observe(call, result) : result;
    } catch (BadAddressException _) {
      return -Errno.EFAULT;
    }
  }
}
