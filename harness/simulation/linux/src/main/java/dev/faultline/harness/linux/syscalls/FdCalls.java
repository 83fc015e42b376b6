package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.CLOSE_RANGE_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.FD_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.F_DUPFD;
import static dev.faultline.harness.linux.abi.Fcntl.F_DUPFD_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETFD;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETFL;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETOWN;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETOWN_EX;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETPIPE_SZ;
import static dev.faultline.harness.linux.abi.Fcntl.F_OWNER_PGRP;
import static dev.faultline.harness.linux.abi.Fcntl.F_OWNER_PID;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETFD;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETFL;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETOWN;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETOWN_EX;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETPIPE_SZ;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETSIG;
import static dev.faultline.harness.linux.abi.Fcntl.O_ASYNC;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_NONBLOCK;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDWR;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.Ioctl.FIOASYNC;
import static dev.faultline.harness.linux.abi.Ioctl.FIOCLEX;
import static dev.faultline.harness.linux.abi.Ioctl.FIONBIO;
import static dev.faultline.harness.linux.abi.Ioctl.FIONCLEX;
import static dev.faultline.harness.linux.abi.Ioctl.FIONREAD;
import static dev.faultline.harness.linux.abi.Ioctl.TIOCOUTQ;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Uio.UIO_MAXIOV;

import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.net.NetlinkSocket;
import dev.faultline.harness.linux.net.NetworkInterfaces;
import dev.faultline.harness.linux.net.UnixSocket;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdAllocator;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.IoVector;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.kernel.NetworkSocket;
import dev.faultline.harness.simulation.kernel.PipeEnd;

/**
 * Handles the generic calls on emulated file descriptors: read, write, close, dup, fcntl, ioctl,
 * lseek and the stat family.
 */
record FdCalls(ReadWriteCalls transfers, LoopbackNetwork network) implements SyscallHandler {

  @Override
  public long handle(Call call) throws BadAddressException {
    if (call.syscall() == CLOSE_RANGE) {
      return closeRange(call);
    }
    int fd = (int) call.argument(0);
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null) {
      return !call.process().fds().isInKernelRange(fd)
          ? -Errno.EBADF
          : call.syscall() == DUP2 || call.syscall() == DUP3 ? dup2RealFile(call) : PASS_THROUGH;
    }
    return switch (call.syscall()) {
      case READ -> transfers.read(call, file, IoVector.of(call.argument(1), call.argument(2)), 0);
      case WRITE -> transfers.write(call, file, IoVector.of(call.argument(1), call.argument(2)), 0);
      case READV, WRITEV -> readvOrWritev(call, file);
      case CLOSE -> close(call, fd);
      case DUP -> FdAllocator.duplicate(call, file, 0, /* isCloseOnExec= */ false);
      case DUP2, DUP3 -> dup2(call, file, fd);
      case FCNTL -> fcntl(call, file, fd);
      case IOCTL -> ioctl(call, file, fd);
      case FSTAT, NEWFSTATAT, STATX -> EmulatedInodes.stat(call, file.descriptor());
      case LSEEK -> isSeekable(file.descriptor()) ? 0 : -Errno.ESPIPE;
      case PREAD64, PWRITE64, PREADV, PWRITEV, PREADV2, PWRITEV2 -> -Errno.ESPIPE;
      case FSYNC, FDATASYNC, FTRUNCATE, SYNC_FILE_RANGE -> -Errno.EINVAL;
      case FLOCK -> {
        call.process().node().reportIgnored("flock on a pipe or a socket");
        yield 0;
      }

      default -> -Errno.EINVAL;
    };
  }

  /** Implements readv(2) and writev(2). */
  private long readvOrWritev(Call call, OpenDescriptor file) throws BadAddressException {
    int count = (int) call.argument(2);
    if (count < 0 || count > UIO_MAXIOV) {
      return -Errno.EINVAL;
    }
    IoVector parts = IoVector.read(call, call.argument(1), count);
    return call.syscall() == READV
        ? transfers.read(call, file, parts, 0)
        : transfers.write(call, file, parts, 0);
  }

  /** Returns whether lseek(2) succeeds. It does so, without effect, except on pipes and sockets. */
  private static boolean isSeekable(Descriptor descriptor) {
    return !(descriptor instanceof PipeEnd || isSocket(descriptor));
  }

  static boolean isSocket(Descriptor descriptor) {
    return descriptor instanceof NetworkSocket
        || descriptor instanceof UnixSocket
        || descriptor instanceof NetlinkSocket;
  }

  // Closing and duplicating descriptors.

  /**
   * Returns the result of a call that the kernel must repeat on the placeholder, if there is one.
   */
  private static long repeatOnPlaceholder(Call call, int fd) {
    return call.process().fds().isInKernelRange(fd) ? PASS_THROUGH : 0;
  }

  /** Implements close(2). */
  private static long close(Call call, int fd) {
    call.process().fds().close(fd);
    return repeatOnPlaceholder(call, fd);
  }

  /** Implements close_range(2). The kernel handles the real descriptors in the range. */
  private static long closeRange(Call call) {
    int first = (int) Math.min(call.argument(0) & 0xffffffffL, FdTable.LIMIT);
    int last = (int) Math.min(call.argument(1) & 0xffffffffL, FdTable.LIMIT);
    boolean isCloexec = (call.argument(2) & CLOSE_RANGE_CLOEXEC) != 0;
    if (first > last) {
      return -Errno.EINVAL;
    }
    FdTable files = call.process().fds();
    for (int each : files.fds(first, last)) {
      if (isCloexec) {
        files.setCloseOnExec(each, true);
      } else {
        files.close(each);
      }
    }
    return repeatOnPlaceholder(call, first);
  }

  /** Implements dup2(2) and dup3(2) of a real file, closing any emulated file at the target. */
  private static long dup2RealFile(Call call) {
    int newFd = (int) call.argument(1);
    if (call.process().fds().get(newFd) == null) {
      return PASS_THROUGH;
    }
    long result = call.inject(call.syscall(), call.arguments());
    if (result >= 0) {
      call.process().fds().close(newFd);
    }
    return result;
  }

  /** Implements dup2(2) and dup3(2) of an emulated file. */
  private static long dup2(Call call, OpenDescriptor file, int fd) {
    int newFd = (int) call.argument(1);
    long flags = call.syscall() == DUP3 ? call.argument(2) : 0;
    if (newFd == fd) {
      return call.syscall() == DUP2 ? newFd : -Errno.EINVAL;
    }
    if (newFd < 0 || newFd >= FdTable.LIMIT) {
      return -Errno.EBADF;
    }
    return FdAllocator.duplicateTo(call, file, newFd, (flags & O_CLOEXEC) != 0);
  }

  // Flags and metadata.

  /** Implements fcntl(2). Of the status flags, only O_NONBLOCK and O_ASYNC can be changed. */
  private static long fcntl(Call call, OpenDescriptor file, int fd) throws BadAddressException {
    FdTable files = call.process().fds();
    long argument = call.argument(2);
    int command = (int) call.argument(1);
    return switch (command) {
      case F_DUPFD, F_DUPFD_CLOEXEC ->
          argument < 0 || argument >= FdTable.LIMIT
              ? -Errno.EINVAL
              : FdAllocator.duplicate(call, file, (int) argument, command == F_DUPFD_CLOEXEC);
      case F_GETFD -> files.isCloseOnExec(fd) ? FD_CLOEXEC : 0;
      case F_SETFD -> {
        files.setCloseOnExec(fd, (argument & FD_CLOEXEC) != 0);
        yield repeatOnPlaceholder(call, fd);
      }
      case F_GETFL ->
          (file.isNonBlocking() ? O_NONBLOCK : 0)
              | (file.isAsync() ? O_ASYNC : 0)
              | accessMode(file.descriptor());
      case F_SETFL -> {
        file.setNonBlocking((argument & O_NONBLOCK) != 0);
        setAsync(call, file, (argument & O_ASYNC) != 0);
        yield 0;
      }
      case F_SETOWN -> {
        file.signalDrivenIo(call).setOwner((int) argument);
        yield 0;
      }
      case F_GETOWN -> file.signalDrivenIo(call).owner();
      case F_GETOWN_EX -> getOwnerEx(call, file, argument);
      case F_SETOWN_EX, F_SETSIG ->
          call.refuse("fcntl command " + command + " on sockets and pipes", Errno.EINVAL);
      case F_GETPIPE_SZ ->
          file.descriptor() instanceof PipeEnd end ? end.pipe().capacity() : -Errno.EBADF;
      case F_SETPIPE_SZ ->
          file.descriptor() instanceof PipeEnd end
              ? end.pipe().resize((int) argument)
              : -Errno.EBADF;
      default -> -Errno.EINVAL;
    };
  }

  private static void setAsync(Call call, OpenDescriptor file, boolean isAsync) {
    if (isAsync != file.isAsync()) {
      file.signalDrivenIo(call).setEnabled(isAsync);
    }
  }

  /** Implements F_GETOWN_EX, which glibc uses for F_GETOWN. */
  private static long getOwnerEx(Call call, OpenDescriptor file, long address)
      throws BadAddressException {
    int owner = file.signalDrivenIo(call).owner();
    Structs.writeInt(call, address, owner < 0 ? F_OWNER_PGRP : F_OWNER_PID);
    Structs.writeInt(call, address + Integer.BYTES, Math.abs(owner));
    return 0;
  }

  private static int accessMode(Descriptor descriptor) {
    return descriptor instanceof PipeEnd pipe && pipe.isReadEnd() != pipe.isWriteEnd()
        ? (pipe.isReadEnd() ? O_RDONLY : O_WRONLY)
        : O_RDWR;
  }

  /** Implements ioctl(2). TIOCOUTQ always reports an empty send queue. */
  private long ioctl(Call call, OpenDescriptor file, int fd) throws BadAddressException {
    long address = call.argument(2);
    switch ((int) call.argument(1)) {
      case FIONREAD -> Structs.writeInt(call, address, file.descriptor().available());
      case TIOCOUTQ -> Structs.writeInt(call, address, 0);
      case FIONBIO -> file.setNonBlocking(Structs.readInt(call, address) != 0);
      case FIOASYNC -> setAsync(call, file, Structs.readInt(call, address) != 0);
      case FIOCLEX, FIONCLEX -> {
        call.process().fds().setCloseOnExec(fd, (int) call.argument(1) == FIOCLEX);
        return repeatOnPlaceholder(call, fd);
      }
      default -> {
        return isSocket(file.descriptor())
            ? new NetworkInterfaces(call.process().node(), network)
                .ioctl(call, (int) call.argument(1), address)
            : -Errno.ENOTTY;
      }
    }
    return 0;
  }
}
