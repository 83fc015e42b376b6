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
  private static final Set<SystemCall> ON_FILES =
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
        call.process().home().lacks("the system call " + call.kind());
        return -Errno.ENOSYS;
      };

  /** By the calls' {@linkplain SystemCall#ordinal places}, of which each call asks. */
  private final SyscallHandler[] families = new SyscallHandler[SystemCall.values().length];

  private final SyscallHandler madeUpFiles;

  /**
   * Makes a table without calls.
   *
   * @param madeUpFiles answers every call whose first argument is a made-up file
   */
  SyscallTable(SyscallHandler madeUpFiles) {
    this.madeUpFiles = madeUpFiles;
    Arrays.fill(families, UNKNOWN);
    put(call -> SyscallHandler.KERNEL, ON_FILES.toArray(SystemCall[]::new));
  }

  /** Has {@code family} answer {@code calls}, but not those on made-up files. */
  void put(SyscallHandler family, SystemCall... calls) {
    for (SystemCall each : calls) {
      families[each.ordinal()] = family;
    }
  }

  /** Has {@code family} answer what is left to the kernel of {@code calls} so far. */
  void putLast(SyscallHandler family, SystemCall... calls) {
    for (SystemCall each : calls) {
      SyscallHandler first = families[each.ordinal()];
      SyscallHandler both =
          call -> {
            long answer = first.answer(call);
            return answer == SyscallHandler.KERNEL ? family.answer(call) : answer;
          };
      families[each.ordinal()] = first.equals(UNKNOWN) ? family : both;
    }
  }

  /** Answers the call of a thread; see {@link SyscallHandler#answer}. */
  long answer(LinuxThread call) {
    if (!call.isKnown()) {
      call.process().home().lacks("system call number " + call.callNumber());
      return -Errno.ENOSYS;
    }
    try {
      boolean isMadeUp =
          ON_FILES.contains(call.kind())
              && (OpenDescriptor.of(call) != null || (int) call.argument(0) >= FdTable.FIRST);
      long answer = (isMadeUp ? madeUpFiles : families[call.kind().ordinal()]).answer(call);
      boolean isError = answer < 0 && answer > SyscallHandler.YIELD;
      return isError ? call.process().home().writes().observe(call, answer) : answer;
    } catch (BadAddressException _) {
      return -Errno.EFAULT;
    }
  }
}
