package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maps each system call to its handler. A call without one fails with ENOSYS and is logged. */
@SuppressWarnings("EnumOrdinal") // An EnumMap is too slow for a lookup on every system call.
public final class SyscallTable {

  /** The calls whose first argument is a file descriptor. */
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

  private static final SyscallHandler UNSUPPORTED_CALL_HANDLER = SyscallTable::refuse;

  /** The handlers, indexed by {@link SystemCall#ordinal}. */
  private final SyscallHandler[] handlers = new SyscallHandler[SystemCall.values().length];

  private final @Nullable SyscallHandler[] unscheduledHandlers =
      new SyscallHandler[handlers.length];
  private final SyscallHandler emulatedFds;

  /**
   * Creates a table that passes calls on real descriptors to the kernel and rejects other calls.
   *
   * @param emulatedFds handles every call whose first argument is an emulated descriptor
   */
  public SyscallTable(SyscallHandler emulatedFds) {
    this.emulatedFds = emulatedFds;
    Arrays.fill(handlers, UNSUPPORTED_CALL_HANDLER);
    register(call -> SyscallHandler.PASS_THROUGH, FD_CALLS.toArray(SystemCall[]::new));
    // Another thread may have replaced an emulated file since the call stopped.
    register(SeccompFilter::restrict, FCNTL, IOCTL);
  }

  /** Returns whether the first argument of {@code call} is a file descriptor. */
  static boolean takesFd(SystemCall call) {
    return FD_CALLS.contains(call);
  }

  /** Logs that the simulator lacks a call, and returns ENOSYS. */
  static long refuse(Call call) {
    return call.refuse("the system call " + call.syscall(), Errno.ENOSYS);
  }

  /** Sets the handler of {@code calls}. It does not get those on emulated descriptors. */
  public void register(SyscallHandler handler, SystemCall... calls) {
    for (SystemCall each : calls) {
      handlers[each.ordinal()] = handler;
    }
  }

  /**
   * Adds a handler for {@code calls} that runs if there is no other, or if that one passes the call
   * through.
   */
  public void registerFallback(SyscallHandler handler, SystemCall... calls) {
    for (SystemCall each : calls) {
      SyscallHandler first = handlers[each.ordinal()];
      SyscallHandler chained =
          call -> {
            long result = first.handle(call);
            return result == SyscallHandler.PASS_THROUGH ? handler.handle(call) : result;
          };
      handlers[each.ordinal()] = first.equals(UNSUPPORTED_CALL_HANDLER) ? handler : chained;
    }
  }

  /**
   * Adds a handler for {@code calls} that runs before the others, which get what it passes through.
   */
  public void registerFirst(SyscallHandler handler, SystemCall... calls) {
    for (SystemCall each : calls) {
      SyscallHandler others = handlers[each.ordinal()];
      register(handler, each);
      registerFallback(others, each);
    }
  }

  /**
   * Sets the handler of calls that the scheduler does not see. It must not block or inject a call.
   */
  public void registerUnscheduled(SyscallHandler handler, SystemCall... calls) {
    for (SystemCall each : calls) {
      unscheduledHandlers[each.ordinal()] = handler;
    }
  }

  /**
   * Completes a call that the scheduler does not see, if its handler does. Returns whether it did.
   */
  boolean completeUnscheduled(LinuxThread call) {
    SyscallHandler handler = unscheduledHandlers[call.syscall().ordinal()];
    long result;
    try {
      result = handler == null ? SyscallHandler.PASS_THROUGH : handler.handle(call);
    } catch (BadAddressException _) {
      result = -Errno.EFAULT;
    }
    if (result == SyscallHandler.PASS_THROUGH) {
      return false;
    }
    call.complete(result);
    return true;
  }

  /** Runs the handler for a thread's current call. See {@link SyscallHandler#handle}. */
  long dispatch(LinuxThread call) {
    if (!call.isKnownSyscall()) {
      call.process().reportUnsupported("system call number " + call.callNumber());
      return -Errno.ENOSYS;
    }
    call.process().node().disk().setCaller(call.process());
    try {
      boolean isEmulated =
          FD_CALLS.contains(call.syscall())
              && (OpenDescriptor.of(call) != null
                  || !call.process().fds().isInKernelRange((int) call.argument(0)));
      if (!isEmulated) {
        FdAllocator.beforeRealCall(call);
      }
      long result = (isEmulated ? emulatedFds : handlers[call.syscall().ordinal()]).handle(call);
      boolean isError = result < 0 && result > SyscallHandler.YIELD;
      return isError ? call.process().node().writeMonitor().observe(call, result) : result;
    } catch (BadAddressException _) {
      return -Errno.EFAULT;
    }
  }
}
