package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.F_DUPFD;
import static dev.faultline.harness.linux.abi.Fcntl.F_DUPFD_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETFL;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDWR;
import static dev.faultline.harness.linux.abi.SystemCall.CLOSE;
import static dev.faultline.harness.linux.abi.SystemCall.DUP3;
import static dev.faultline.harness.linux.abi.SystemCall.FCNTL;
import static dev.faultline.harness.linux.abi.SystemCall.MEMFD_CREATE;
import static dev.faultline.harness.linux.abi.SystemCall.OPENAT;

import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.fs.OpenFile;
import dev.faultline.harness.linux.trace.Structs;
import java.nio.charset.StandardCharsets;

/**
 * Allocates file descriptors, and enforces RLIMIT_NOFILE.
 *
 * <p>A split {@link FdTable} is fast: the seccomp filter recognizes real files by their numbers,
 * and creating a socket needs no kernel call. But it has room for only 512 real files, and for 512
 * emulated ones that select(2) can watch. Before a process notices that, its table is unified for
 * good. Numbers and limits are then those of Linux, and every call on a descriptor stops.
 */
public final class FdAllocator {

  /** The exclusive upper bound of the descriptors in a split table, which is FD_SETSIZE. */
  private static final int SPLIT_LIMIT = 1024;

  /** A table is unified if this descriptor is in use. The rest is for calls that are under way. */
  private static final int CROWDED_FD = FdTable.FIRST_EMULATED - 64;

  private static final int STDERR_FILENO = 2;
  private static final byte[] DEV_NULL = "/dev/null\0".getBytes(StandardCharsets.US_ASCII);

  private FdAllocator() {}

  // Emulated files.

  /**
   * Returns a new descriptor for {@code file}, or a negated errno. An unused file is then closed.
   */
  public static int install(Call call, OpenFile file, boolean isCloseOnExec) {
    FdTable table = call.process().fds();
    int fd =
        isSplitAfterMakingRoom(call, 0)
            ? table.lowestFree(0)
            : openPlaceholder(call, isCloseOnExec);
    file.retain();
    if (fd >= 0) {
      table.put(fd, file, isCloseOnExec);
    }
    file.release();
    return fd;
  }

  /** Returns whether {@link #install} would fail with EMFILE. */
  public static boolean isExhausted(Call call) {
    if (isSplitAfterMakingRoom(call, 0)) {
      return false;
    }
    int fd = openPlaceholder(call, /* isCloseOnExec= */ false);
    return fd < 0 || call.inject(CLOSE, fd) < 0;
  }

  /** Completes a dup(2) or an F_DUPFD of an emulated file. */
  public static long duplicate(Call call, OpenFile file, int minFd, boolean isCloseOnExec) {
    FdTable table = call.process().fds();
    long fd =
        isSplitAfterMakingRoom(call, minFd)
            ? table.lowestFree(minFd)
            : call.inject(call.syscall(), call.arguments());
    if (fd >= 0) {
      table.put((int) fd, file, isCloseOnExec);
    }
    return fd;
  }

  /** Completes a dup2(2) or dup3(2) of an emulated file to another, non-negative descriptor. */
  public static long duplicateTo(Call call, OpenFile file, int newFd, boolean isCloseOnExec) {
    FdTable table = call.process().fds();
    long result;
    if (isSplitAfterMakingRoom(call, newFd)) {
      result = table.isInKernelRange(newFd) ? putPlaceholder(call, newFd, isCloseOnExec) : newFd;
    } else {
      result = call.inject(call.syscall(), call.arguments());
    }
    if (result >= 0) {
      table.put(newFd, file, isCloseOnExec);
    }
    return result;
  }

  /** Unifies the table unless it can take an emulated file at {@code minFd} or above. */
  private static boolean isSplitAfterMakingRoom(Call call, int minFd) {
    if (needsKernelLimit(call) || call.process().fds().lowestFree(minFd) >= SPLIT_LIMIT) {
      unify(call);
      return false;
    }
    return true;
  }

  // Real files.

  /** Makes room if a call, whose first argument is not emulated, creates a real descriptor. */
  static void beforeRealCall(Call call) {
    switch (call.syscall()) {
      case OPEN, OPENAT, OPENAT2, CREAT, MEMFD_CREATE -> makeRoomForRealFile(call, 0);
      case DUP2, DUP3 -> makeRoomForRealFile(call, (int) call.argument(1));
      case DUP -> {
        // PostgreSQL measures its limit by duplicating a standard stream until that fails. It then
        // stays within the limit, and would only be slower with a unified table.
        if ((int) call.argument(0) > STDERR_FILENO || needsKernelLimit(call)) {
          makeRoomForRealFile(call, 0);
        }
      }
      default -> {
        if (isDupfd(call)) {
          makeRoomForRealFile(call, (int) call.argument(2));
        }
      }
    }
  }

  /** Prepares for the kernel to allocate a descriptor at {@code minFd} or above. */
  public static void makeRoomForRealFile(Call call, int minFd) {
    LinuxProcess process = call.process();
    if (needsKernelLimit(call) || minFd >= CROWDED_FD || isOpen(process, CROWDED_FD)) {
      unify(call);
    }
  }

  /** Completes a call that has stopped only for this class. Returns false for any other call. */
  static boolean interceptUnscheduled(LinuxThread thread) {
    int fd = (int) thread.argument(0);
    boolean isUntracedFd = fd >= thread.process().tracedFdLimit() && fd < FdTable.FIRST_EMULATED;
    if (thread.syscall() != MEMFD_CREATE && !(isDupfd(thread) && isUntracedFd)) {
      return false;
    }
    beforeRealCall(thread);
    if (thread.process().fds().isUnified()) {
      thread.complete(thread.inject(thread.syscall(), thread.arguments()));
    } else {
      thread.endCall();
    }
    return true;
  }

  private static boolean isDupfd(Call call) {
    int command = (int) call.argument(1);
    return call.syscall() == FCNTL && (command == F_DUPFD || command == F_DUPFD_CLOEXEC);
  }

  // Unified tables.

  /**
   * Returns whether the kernel must enforce RLIMIT_NOFILE: the table is unified, or the limit is
   * low.
   */
  private static boolean needsKernelLimit(Call call) {
    return call.process().fds().isUnified() || call.process().limits().maxOpenFiles() < SPLIT_LIMIT;
  }

  /** Unifies the table if it is split, and passes the process's current limit to the kernel. */
  private static void unify(Call call) {
    LinuxProcess process = call.process();
    FdTable table = process.fds();
    if (!table.isUnified()) {
      process.leader().setFileLimit(FdTable.LIMIT);
      for (int fd : table.fds(FdTable.FIRST_EMULATED, FdTable.LIMIT)) {
        putPlaceholder(call, fd, table.isCloseOnExec(fd));
      }
      table.markUnified();
    }
    ExecSetup.traceRealFds(call);
    long limit = process.limits().maxOpenFiles();
    long granted = process.leader().setFileLimit(limit);
    if (granted < limit && isOpen(process, (int) granted - 1)) {
      process
          .node()
          .reportUnsupported("more than " + granted + " open files on this host (ulimit -Hn)");
    }
  }

  private static boolean isOpen(LinuxProcess process, int fd) {
    return process.node().realFds().call(process, FCNTL, fd, F_GETFL, 0) >= 0;
  }

  /**
   * Opens {@code /dev/null} as {@code fd} to reserve that number. Returns it, or a negated errno.
   */
  private static long putPlaceholder(Call call, int fd, boolean isCloseOnExec) {
    int opened = openPlaceholder(call, isCloseOnExec);
    if (opened < 0 || opened == fd) {
      return opened;
    }
    long result = call.inject(DUP3, opened, fd, isCloseOnExec ? O_CLOEXEC : 0);
    call.inject(CLOSE, opened);
    return result;
  }

  /** Opens {@code /dev/null} in the program. Returns the descriptor or a negated errno. */
  private static int openPlaceholder(Call call, boolean isCloseOnExec) {
    long name = Structs.writeScratch(call, DEV_NULL);
    return (int) call.inject(OPENAT, AT_FDCWD, name, O_RDWR | (isCloseOnExec ? O_CLOEXEC : 0), 0);
  }
}
