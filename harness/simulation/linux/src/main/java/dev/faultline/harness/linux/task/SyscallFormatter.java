package dev.faultline.harness.linux.task;

import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_MSGHDR;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.IoVector;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.system.NodeEvent;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Formats a system call and its result for the event log, much like strace(1). Logs are compared
 * between runs, so the text summarizes written data and omits addresses, which may be randomized.
 */
final class SyscallFormatter {

  /** Arguments from this value up are assumed to be addresses. */
  private static final long MAX_PRINTED_VALUE = 1 << 20;

  /**
   * Arguments below this value are assumed to be stack addresses, whose low 32 bits are negative.
   */
  private static final long MIN_PRINTED_VALUE = -4096;

  private static final int MAX_DATA_BYTES = 1 << 20;

  private SyscallFormatter() {}

  /** Formats the call that a thread is stopped in, before its handler can close a descriptor. */
  static String call(LinuxThread call) {
    if (!call.isKnownSyscall()) {
      return "system call number " + call.callNumber();
    }
    StringJoiner text = new StringJoiner(", ", call.syscall() + "(", ")");
    for (int i = 0; i < argumentCount(call.syscall()); i++) {
      try {
        text.add(formatArgument(call, i));
      } catch (BadAddressException _) {
        text.add("...");
      }
    }
    return text.toString();
  }

  /** Returns how many arguments are shown: all those of common calls, or else the first four. */
  private static int argumentCount(SystemCall call) {
    return switch (call) {
      case GETPID, GETTID, GETPPID, SCHED_YIELD, FORK, VFORK, PAUSE, SYNC -> 0;
      case CLOSE, FSYNC, FDATASYNC, UNLINK, RMDIR, DUP, EXIT, EXIT_GROUP, EXECVE, UNAME, PIPE -> 1;
      case LISTEN,
          SHUTDOWN,
          BIND,
          CONNECT,
          FTRUNCATE,
          FSTAT,
          STAT,
          LSTAT,
          RENAME,
          MKDIR,
          KILL,
          DUP2,
          FLOCK,
          NANOSLEEP,
          CLOCK_GETTIME,
          PIPE2 ->
          2;
      case READ,
          WRITE,
          READV,
          WRITEV,
          OPEN,
          ACCEPT,
          SOCKET,
          SENDMSG,
          RECVMSG,
          POLL,
          FCNTL,
          IOCTL,
          LSEEK,
          FUTEX,
          TGKILL,
          UNLINKAT,
          MKDIRAT,
          GETDENTS64,
          GETSOCKNAME,
          GETPEERNAME,
          GETRANDOM ->
          3;
      case SENDTO -> 5;
      default -> 4;
    };
  }

  private static String formatArgument(LinuxThread call, int index) throws BadAddressException {
    SystemCall syscall = call.syscall();
    long value = call.argument(index);
    for (PathArgument each : PathArgument.of(syscall)) {
      if (index == each.pathIndex()) {
        return '"' + FdFormatter.ofPath(call, each.readPath(call, call.arguments())) + '"';
      }
      if (index == each.dirfdIndex()) {
        return FdFormatter.ofFd(call, (int) value);
      }
    }
    boolean isFd =
        switch (syscall) {
          case EPOLL_CTL -> index == 0 || index == 2;
          case FALLOCATE, GETDENTS64, SYNCFS -> index == 0;
          default -> index == 0 && SyscallTable.takesFd(syscall);
        };
    if (isFd) {
      return FdFormatter.ofFd(call, (int) value);
    }
    if (syscall == SystemCall.SENDTO
        ? index == 4
        : index == 1 && (syscall == SystemCall.BIND || syscall == SystemCall.CONNECT)) {
      return FdFormatter.ofSocketAddress(call, value, (int) call.argument(index + 1));
    }
    long number = (int) value < 0 ? (int) value : value;
    return number >= MIN_PRINTED_VALUE && number < MAX_PRINTED_VALUE
        ? Long.toString(number)
        : "...";
  }

  /** Formats the result of a handler or of the kernel, to follow the text of {@link #call}. */
  static String result(LinuxThread call, long result) {
    if (result == SyscallHandler.WAIT) {
      return " blocks";
    }
    if (result == SyscallHandler.PASS_THROUGH) {
      return " passed to the kernel";
    }
    if (result < 0) {
      return " = " + (result == SyscallHandler.YIELD ? "0" : Errno.name((int) result));
    }
    StringBuilder text = new StringBuilder(" = ");
    boolean isAddress = call.syscall() == SystemCall.MMAP || call.syscall() == SystemCall.SHMAT;
    boolean isAccept = call.syscall() == SystemCall.ACCEPT || call.syscall() == SystemCall.ACCEPT4;
    text.append(
        isAddress
            ? "..."
            : isAccept ? FdFormatter.ofFd(call, (int) result) : Long.toString(result));
    try {
      IoVector data = result > 0 && result < MAX_DATA_BYTES ? writtenBuffers(call) : null;
      if (data != null) {
        text.append(ofData(data.gather(call, 0, (int) result)));
      }
    } catch (BadAddressException _) {
      text.append(", unknown bytes");
    }
    return text.toString();
  }

  /** Returns the buffers that a write or send call read from, or null for any other call. */
  private static @Nullable IoVector writtenBuffers(LinuxThread call) throws BadAddressException {
    return switch (call.syscall()) {
      case WRITE, PWRITE64, SENDTO -> IoVector.of(call.argument(1), call.argument(2));
      case WRITEV, PWRITEV, PWRITEV2 ->
          IoVector.read(call, call.argument(1), (int) call.argument(2));
      case SENDMSG -> IoVector.ofMessage(call, Structs.read(call, call.argument(1), SIZEOF_MSGHDR));
      default -> null;
    };
  }

  /** Formats a write that went through the {@link GoIoFastPath}. */
  static String ofWrite(LinuxThread thread, int fd, byte[] data) {
    return "write(%s, ..., %d) without a stop = %2$d%s"
        .formatted(FdFormatter.ofFd(thread, fd), data.length, ofData(data));
  }

  private static String ofData(byte[] data) {
    return NodeEvent.SyscallReturned.DATA + new String(data, StandardCharsets.ISO_8859_1);
  }
}
