package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.F_DUPFD;
import static dev.faultline.harness.linux.abi.Fcntl.F_DUPFD_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETLK;
import static dev.faultline.harness.linux.abi.Fcntl.F_OFD_GETLK;
import static dev.faultline.harness.linux.abi.Fcntl.F_OFD_SETLKW;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETFL;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETLKW;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETOWN;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETOWN_EX;
import static dev.faultline.harness.linux.abi.Fcntl.O_DIRECT;
import static dev.faultline.harness.linux.abi.Ioctl.IOC_IN;
import static dev.faultline.harness.linux.abi.Mman.MAP_SHARED;
import static dev.faultline.harness.linux.abi.Mman.MS_SYNC;
import static dev.faultline.harness.linux.abi.Mman.PROT_EXEC;
import static dev.faultline.harness.linux.abi.Mman.PROT_WRITE;
import static dev.faultline.harness.linux.abi.Seccomp.AUDIT_ARCH_X86_64;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_ABS;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_JEQ;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_JGE;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_JMP;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_JSET;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_K;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_LD;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_RET;
import static dev.faultline.harness.linux.abi.Seccomp.BPF_W;
import static dev.faultline.harness.linux.abi.Seccomp.SECCOMP_DATA_ARCH;
import static dev.faultline.harness.linux.abi.Seccomp.SECCOMP_DATA_ARGS;
import static dev.faultline.harness.linux.abi.Seccomp.SECCOMP_DATA_NR;
import static dev.faultline.harness.linux.abi.Seccomp.SECCOMP_RET_ALLOW;
import static dev.faultline.harness.linux.abi.Seccomp.SECCOMP_RET_ERRNO;
import static dev.faultline.harness.linux.abi.Seccomp.SECCOMP_RET_TRACE;
import static dev.faultline.harness.linux.abi.Seccomp.SIZEOF_SOCK_FILTER;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.TrackedCalls;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Builds the seccomp BPF programs that decide which system calls stop for the tracer. A stop costs
 * roughly ten microseconds, so calls that are deterministic and cannot block run directly.
 */
final class SeccompFilter {

  /** The calls that the scheduler does not see. Some still stop: see {@link #isUnscheduled}. */
  private static final Set<SystemCall> UNSCHEDULED =
      EnumSet.of(
          MMAP,
          MUNMAP,
          MPROTECT,
          MADVISE,
          BRK,
          MREMAP,
          MSYNC,
          MINCORE,
          MLOCK,
          MUNLOCK,
          MLOCK2,
          MEMBARRIER,
          MBIND,
          SET_MEMPOLICY,
          PKEY_ALLOC,
          PKEY_FREE,
          PKEY_MPROTECT,
          RT_SIGACTION,
          RT_SIGPROCMASK,
          RT_SIGRETURN,
          RT_SIGPENDING,
          SIGALTSTACK,
          ARCH_PRCTL,
          PRCTL,
          SET_ROBUST_LIST,
          GET_ROBUST_LIST,
          ACCESS,
          FACCESSAT,
          FACCESSAT2,
          READLINK,
          READLINKAT,
          GETDENTS,
          GETCWD,
          CHDIR,
          FCHDIR,
          CHROOT,
          UMASK,
          CHMOD,
          FCHMOD,
          FCHMODAT,
          FADVISE64,
          READAHEAD,
          GETXATTR,
          LGETXATTR,
          FGETXATTR,
          LISTXATTR,
          SHMDT,
          UTIME,
          UTIMES,
          FUTIMESAT,
          // Changes to directories and files by path. See also UNSCHEDULED_ON_REAL_FDS.
          RENAME,
          RENAMEAT,
          RENAMEAT2,
          MKDIR,
          MKDIRAT,
          RMDIR,
          LINKAT,
          SYMLINK,
          SYMLINKAT,
          TRUNCATE);

  /** The calls that run without a stop if their first argument is a real file descriptor. */
  private static final Set<SystemCall> UNSCHEDULED_ON_REAL_FDS =
      EnumSet.of(
          READ, READV, PREAD64, PREADV, LSEEK, CLOSE, FCNTL, IOCTL, WRITE, WRITEV, PWRITE64,
          PWRITEV, FTRUNCATE);

  /**
   * The calls that fail as on a kernel built without them, because they reveal the host's CPUs.
   * They are not logged as refusals: glibc and libnuma probe for them in every program, and cope.
   */
  private static final Set<SystemCall> SILENT_ENOSYS_CALLS = EnumSet.of(RSEQ, GET_MEMPOLICY);

  /**
   * The calls that are refused without the scheduler seeing them. They would act outside the
   * simulator's control.
   */
  static final Set<SystemCall> UNSUPPORTED =
      EnumSet.of(IO_URING_SETUP, USERFAULTFD, PERF_EVENT_OPEN, BPF);

  // Classic BPF opcodes.
  private static final int LOAD = BPF_LD | BPF_W | BPF_ABS;
  private static final int JUMP_IF_EQUAL = BPF_JMP | BPF_JEQ | BPF_K;
  private static final int JUMP_IF_AT_LEAST = BPF_JMP | BPF_JGE | BPF_K;
  private static final int JUMP_IF_SET = BPF_JMP | BPF_JSET | BPF_K;
  private static final int RETURN = BPF_RET | BPF_K;

  // The offset of args[1] in struct seccomp_data.
  private static final int SECOND_ARGUMENT = SECCOMP_DATA_ARGS + Long.BYTES;

  private static final int MAX_INSTRUCTIONS = 1024;

  private SeccompFilter() {}

  /**
   * Returns whether a call stops only for the {@link WriteMonitor} or {@link ProcPath}. The
   * scheduler does not see such a stop, so the schedule is the same under each {@link Confinement}.
   */
  static boolean isUnscheduled(SystemCall call, LinuxNode node) {
    return UNSCHEDULED.contains(call)
        && isMonitored(call, node.view())
        && !(node.disk().tracksWrites()
            && (TrackedCalls.DIRECTORY_CHANGES.contains(call)
                || TrackedCalls.WRITES.contains(call)));
  }

  private static boolean isMonitored(SystemCall call, FileSystemView view) {
    if (call == PRCTL) {
      return view.container() != null; // For ThreadCapabilities.
    }
    if (call == GETCWD) {
      return true; // For AliasCalls.
    }
    return view.confinement() == Confinement.LANDLOCK
        ? !PathArgument.of(call).isEmpty()
        : stopsUnderEachConfinement(call);
  }

  /**
   * Returns whether a call that names a file stops regardless of the node's {@link Confinement}.
   */
  static boolean stopsUnderEachConfinement(SystemCall call) {
    return PathArgument.mayWrite(call) || ProcPath.UNSCHEDULED.contains(call);
  }

  /**
   * Returns the filter that every program gets, as a {@code struct sock_fprog} followed by its
   * instructions.
   *
   * @param address where these bytes will be placed in the program's memory
   */
  static byte[] base(long address, FileSystemView view) {
    ByteBuffer code = ByteBuffer.allocate(MAX_INSTRUCTIONS * SIZEOF_SOCK_FILTER);
    code.order(ByteOrder.LITTLE_ENDIAN);
    add(code, LOAD, 0, 0, SECCOMP_DATA_ARCH);
    add(code, JUMP_IF_EQUAL, 1, 0, AUDIT_ARCH_X86_64);
    add(code, RETURN, 0, 0, SECCOMP_RET_ERRNO | Errno.ENOSYS);
    add(code, LOAD, 0, 0, SECCOMP_DATA_NR);
    for (SystemCall each : List.of(MMAP, MPROTECT, PKEY_MPROTECT)) { // For HardwareRandom.
      traceOnlyWithFlag(code, each, 2, PROT_EXEC);
    }
    Set<SystemCall> allowed = EnumSet.copyOf(UNSCHEDULED);
    allowed.removeIf(call -> isMonitored(call, view));
    returnIfOneOf(code, allowed, SECCOMP_RET_ALLOW);
    returnIfOneOf(code, SILENT_ENOSYS_CALLS, SECCOMP_RET_ERRNO | Errno.ENOSYS);
    if (view.confinement() == Confinement.LANDLOCK) {
      traceWritingIoctls(code);
    }
    traceFcntlCommands(code);
    traceDirectIo(code);
    int remaining = UNSCHEDULED_ON_REAL_FDS.size();
    for (SystemCall each : UNSCHEDULED_ON_REAL_FDS) {
      add(code, JUMP_IF_EQUAL, remaining--, 0, each.number());
    }
    add(code, RETURN, 0, 0, SECCOMP_RET_TRACE);
    add(code, LOAD, 0, 0, SECCOMP_DATA_ARGS);
    add(code, JUMP_IF_EQUAL, 2, 0, AT_FDCWD);
    add(code, JUMP_IF_AT_LEAST, 0, 1, FdTable.FIRST_EMULATED);
    add(code, RETURN, 0, 0, SECCOMP_RET_TRACE);
    add(code, RETURN, 0, 0, SECCOMP_RET_ALLOW);
    return program(code, address);
  }

  /** Traces the ioctl(2) requests that {@link #restrict} may reject. */
  private static void traceWritingIoctls(ByteBuffer code) {
    add(code, JUMP_IF_EQUAL, 0, 4, IOCTL.number());
    add(code, LOAD, 0, 0, SECOND_ARGUMENT);
    add(code, JUMP_IF_SET, 0, 1, IOC_IN);
    add(code, RETURN, 0, 0, SECCOMP_RET_TRACE);
    add(code, LOAD, 0, 0, SECCOMP_DATA_NR);
  }

  /**
   * Returns the result of a call that must be skipped because it would affect the host through a
   * real descriptor, and otherwise {@link SyscallHandler#PASS_THROUGH}. The filter cannot decide
   * that, because any number can belong to an emulated file.
   */
  static long restrict(Call thread) {
    int command = (int) thread.argument(1);
    // The owner of a descriptor gets SIGIO, and the kernel would take the id for a host process.
    boolean setsOwner =
        thread.syscall() == FCNTL && (command == F_SETOWN || command == F_SETOWN_EX);
    // Landlock allows requests such as FS_IOC_SETFLAGS on a file that is open for reading.
    boolean changesFile =
        thread.syscall() == IOCTL
            && (command & IOC_IN) != 0
            && thread.process().node().view().confinement() == Confinement.LANDLOCK;
    if (!(setsOwner || changesFile) || OpenDescriptor.of(thread) != null) {
      return SyscallHandler.PASS_THROUGH;
    }
    return setsOwner ? 0 : -Errno.ENOTTY;
  }

  /**
   * Traces the fcntl(2) commands that block for a lock, involve a process id, or need the {@link
   * FdAllocator}.
   */
  private static void traceFcntlCommands(ByteBuffer code) {
    List<Integer> commands =
        List.of(
            F_SETLKW,
            F_OFD_SETLKW,
            F_GETLK,
            F_OFD_GETLK,
            F_SETOWN,
            F_SETOWN_EX,
            F_DUPFD,
            F_DUPFD_CLOEXEC);
    add(code, JUMP_IF_EQUAL, 0, 2 * commands.size() + 2, FCNTL.number());
    add(code, LOAD, 0, 0, SECOND_ARGUMENT);
    for (int command : commands) {
      add(code, JUMP_IF_EQUAL, 0, 1, command);
      add(code, RETURN, 0, 0, SECCOMP_RET_TRACE);
    }
    add(code, LOAD, 0, 0, SECCOMP_DATA_NR);
  }

  /** Traces an fcntl(2) that sets O_DIRECT. */
  private static void traceDirectIo(ByteBuffer code) {
    add(code, JUMP_IF_EQUAL, 0, 6, FCNTL.number());
    add(code, LOAD, 0, 0, SECOND_ARGUMENT);
    add(code, JUMP_IF_EQUAL, 0, 3, F_SETFL);
    add(code, LOAD, 0, 0, SECCOMP_DATA_ARGS + 2 * Long.BYTES);
    add(code, JUMP_IF_SET, 0, 1, O_DIRECT);
    add(code, RETURN, 0, 0, SECCOMP_RET_TRACE);
    add(code, LOAD, 0, 0, SECCOMP_DATA_NR);
  }

  /**
   * Returns an additional filter that traces calls on descriptors below {@code end}, for a process
   * that has an emulated file there. The kernel applies the strictest result of all filters.
   */
  static byte[] forFdsBelow(int end, long address) {
    ByteBuffer code = ByteBuffer.allocate(MAX_INSTRUCTIONS * SIZEOF_SOCK_FILTER);
    code.order(ByteOrder.LITTLE_ENDIAN);
    add(code, LOAD, 0, 0, SECCOMP_DATA_ARGS);
    add(code, JUMP_IF_AT_LEAST, 0, 1, end);
    add(code, RETURN, 0, 0, SECCOMP_RET_ALLOW);
    add(code, LOAD, 0, 0, SECCOMP_DATA_NR);
    returnIfOneOf(code, UNSCHEDULED_ON_REAL_FDS, SECCOMP_RET_TRACE);
    add(code, RETURN, 0, 0, SECCOMP_RET_ALLOW);
    return program(code, address);
  }

  /**
   * Returns an additional filter that traces all calls that change files, for a disk that tracks
   * writes. Of the calls on memory, it traces only those that can concern a shared mapping.
   */
  static byte[] forDiskWrites(long address) {
    ByteBuffer code = ByteBuffer.allocate(MAX_INSTRUCTIONS * SIZEOF_SOCK_FILTER);
    code.order(ByteOrder.LITTLE_ENDIAN);
    add(code, LOAD, 0, 0, SECCOMP_DATA_NR);
    traceOnlyWithFlag(code, MMAP, 3, MAP_SHARED);
    traceOnlyWithFlag(code, MPROTECT, 2, PROT_WRITE);
    traceOnlyWithFlag(code, PKEY_MPROTECT, 2, PROT_WRITE);
    traceOnlyWithFlag(code, MSYNC, 2, MS_SYNC);
    returnIfOneOf(code, EnumSet.of(MREMAP), SECCOMP_RET_TRACE);
    returnIfOneOf(code, TrackedCalls.WRITES, SECCOMP_RET_TRACE);
    returnIfOneOf(code, TrackedCalls.DIRECTORY_CHANGES, SECCOMP_RET_TRACE);
    add(code, RETURN, 0, 0, SECCOMP_RET_ALLOW);
    return program(code, address);
  }

  /** Traces {@code call} if the argument with the given index has a flag, and else allows it. */
  private static void traceOnlyWithFlag(ByteBuffer code, SystemCall call, int index, int flag) {
    add(code, JUMP_IF_EQUAL, 0, 4, call.number());
    add(code, LOAD, 0, 0, SECCOMP_DATA_ARGS + index * Long.BYTES);
    add(code, JUMP_IF_SET, 0, 1, flag);
    add(code, RETURN, 0, 0, SECCOMP_RET_TRACE);
    add(code, RETURN, 0, 0, SECCOMP_RET_ALLOW);
  }

  private static byte[] program(ByteBuffer code, long address) {
    code.flip();
    return Structs.allocate(2 * Long.BYTES + code.limit())
        .putLong(code.limit() / SIZEOF_SOCK_FILTER)
        .putLong(address + 2 * Long.BYTES)
        .put(code)
        .array();
  }

  private static void returnIfOneOf(ByteBuffer code, Set<SystemCall> calls, int action) {
    for (SystemCall each : calls) {
      add(code, JUMP_IF_EQUAL, 0, 1, each.number());
      add(code, RETURN, 0, 0, action);
    }
  }

  private static void add(ByteBuffer code, int opcode, int ifTrue, int ifFalse, int value) {
    code.putShort((short) opcode).put((byte) ifTrue).put((byte) ifFalse).putInt(value);
  }
}
