package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.CLOSE_RANGE_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.FD_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.F_DUPFD;
import static dev.faultline.harness.linux.abi.Fcntl.F_DUPFD_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETFD;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETFL;
import static dev.faultline.harness.linux.abi.Fcntl.F_GETPIPE_SZ;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETFD;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETFL;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETOWN;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETPIPE_SZ;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_NONBLOCK;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDWR;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.Ioctl.FIOCLEX;
import static dev.faultline.harness.linux.abi.Ioctl.FIONBIO;
import static dev.faultline.harness.linux.abi.Ioctl.FIONCLEX;
import static dev.faultline.harness.linux.abi.Ioctl.FIONREAD;
import static dev.faultline.harness.linux.abi.Ioctl.TIOCOUTQ;
import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STAT;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STATX;
import static dev.faultline.harness.linux.abi.Stat.STATX_BASIC_STATS;
import static dev.faultline.harness.linux.abi.Stat.STX_BLKSIZE;
import static dev.faultline.harness.linux.abi.Stat.STX_MASK;
import static dev.faultline.harness.linux.abi.Stat.STX_MODE;
import static dev.faultline.harness.linux.abi.Stat.STX_NLINK;
import static dev.faultline.harness.linux.abi.Stat.ST_BLKSIZE;
import static dev.faultline.harness.linux.abi.Stat.ST_MODE;
import static dev.faultline.harness.linux.abi.Stat.ST_NLINK;
import static dev.faultline.harness.linux.abi.Stat.S_IFCHR;
import static dev.faultline.harness.linux.abi.Stat.S_IFIFO;
import static dev.faultline.harness.linux.abi.Stat.S_IFSOCK;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Uio.UIO_MAXIOV;

import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.Errno;
import dev.faultline.harness.unmodified.descriptors.NetworkSocket;
import dev.faultline.harness.unmodified.descriptors.PipeEnd;
import java.nio.ByteBuffer;

/** Answers what programs do with the numbers of made-up files, and ask of them. */
final class FdCalls implements SyscallHandler {

  private static final int SOCKET_MODE = S_IFSOCK | 0777;
  private static final int PIPE_MODE = S_IFIFO | 0600;
  private static final int DEVICE_MODE = S_IFCHR | 0666;
  private static final int OTHER_MODE = 0600;

  private static final byte[] NOTHING = {'/', 'd', 'e', 'v', '/', 'n', 'u', 'l', 'l', 0};

  private final ReadWriteCalls transfers;

  FdCalls(ReadWriteCalls transfers) {
    this.transfers = transfers;
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    if (call.kind() == CLOSE_RANGE) {
      return closeMany(call);
    }
    int number = (int) call.argument(0);
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null) {
      return number >= FdTable.FIRST
          ? -Errno.EBADF
          : call.kind() == DUP2 || call.kind() == DUP3 ? replace(call) : KERNEL;
    }
    return switch (call.kind()) {
      case READ -> transfers.read(call, file, IoVector.of(call.argument(1), call.argument(2)), 0);
      case WRITE -> transfers.write(call, file, IoVector.of(call.argument(1), call.argument(2)), 0);
      case READV, WRITEV -> {
        int count = (int) call.argument(2);
        if (count < 0 || count > UIO_MAXIOV) {
          yield -Errno.EINVAL;
        }
        IoVector parts = IoVector.list(call, call.argument(1), count);
        yield call.kind() == READV
            ? transfers.read(call, file, parts, 0)
            : transfers.write(call, file, parts, 0);
      }
      case CLOSE -> close(call, number);
      case DUP -> call.process().files().add(file, false, FdTable.FIRST);
      case DUP2, DUP3 -> copyTo(call, file, number);
      case FCNTL -> control(call, file, number);
      case IOCTL -> ask(call, file, number);
      case FSTAT -> describe(call, file, call.argument(1));
      case NEWFSTATAT -> describe(call, file, call.argument(2));
      case LSEEK -> isSeekable(file.what()) ? 0 : -Errno.ESPIPE;
      case PREAD64, PWRITE64, PREADV, PWRITEV, PREADV2, PWRITEV2 -> -Errno.ESPIPE;
      case FSYNC, FDATASYNC, FTRUNCATE, SYNC_FILE_RANGE -> -Errno.EINVAL;
      case FLOCK -> 0;
      case STATX -> describeAll(call, file);
      default -> -Errno.EINVAL;
    };
  }

  /** Fills a {@code struct statx}. */
  private static long describeAll(Call call, OpenDescriptor file) throws BadAddressException {
    ByteBuffer state = Structs.room(SIZEOF_STATX);
    state
        .putInt(STX_MASK, STATX_BASIC_STATS)
        .putInt(STX_BLKSIZE, PAGE_SIZE)
        .putInt(STX_NLINK, 1)
        .putShort(STX_MODE, (short) mode(file));
    Structs.write(call, call.argument(4), state);
    return 0;
  }

  /** What is neither a pipe nor a socket takes a new position, and has none. */
  private static boolean isSeekable(Descriptor what) {
    return !(what instanceof PipeEnd || isSocket(what));
  }

  static boolean isSocket(Descriptor what) {
    return what instanceof NetworkSocket
        || what instanceof UnixSocket
        || what instanceof NetlinkSocket;
  }

  // Numbers.

  private static long close(Call call, int number) {
    call.process().files().close(number);
    return number < FdTable.FIRST ? KERNEL : 0;
  }

  /** Closes all files from one number to another, or has them closed at exec. */
  private static long closeMany(Call call) {
    int first = (int) Math.min(call.argument(0) & 0xffffffffL, FdTable.END);
    int last = (int) Math.min(call.argument(1) & 0xffffffffL, FdTable.END);
    boolean isLater = (call.argument(2) & CLOSE_RANGE_CLOEXEC) != 0;
    if (first > last) {
      return -Errno.EINVAL;
    }
    FdTable files = call.process().files();
    for (int each : files.numbers(first, last)) {
      if (isLater) {
        files.closeAtExec(each, true);
      } else {
        files.close(each);
      }
    }
    return first >= FdTable.FIRST ? 0 : KERNEL;
  }

  /** Has a file of the disk take a number that may have stood for a made-up one. */
  private static long replace(Call call) {
    int to = (int) call.argument(1);
    if (to >= FdTable.FIRST) {
      call.process().home().lacks("dup2 of a regular file to descriptor " + to);
      return -Errno.EBADF;
    }
    call.process().files().close(to);
    return KERNEL;
  }

  /** Has one more number stand for {@code file}: a low one is taken from the kernel's. */
  private static long copyTo(Call call, OpenDescriptor file, int number)
      throws BadAddressException {
    int to = (int) call.argument(1);
    long flags = call.kind() == DUP3 ? call.argument(2) : 0;
    if (to == number) {
      return call.kind() == DUP2 ? to : -Errno.EINVAL;
    }
    if (to < 0 || to >= FdTable.END) {
      return -Errno.EBADF;
    }
    if (to < FdTable.FIRST) {
      long name = call.room(NOTHING.length);
      call.write(name, NOTHING);
      long nothing = call.ask(OPENAT, AT_FDCWD, name, O_RDWR, 0);
      if (nothing < 0) {
        return nothing;
      }
      if (nothing != to) {
        call.ask(DUP3, nothing, to, flags & O_CLOEXEC);
        call.ask(CLOSE, nothing);
      }
    }
    call.process().files().put(to, file, (flags & O_CLOEXEC) != 0);
    return to;
  }

  // What is asked of a file.

  private static long control(Call call, OpenDescriptor file, int number) {
    FdTable files = call.process().files();
    long argument = call.argument(2);
    int command = (int) call.argument(1);
    return switch (command) {
      case F_DUPFD, F_DUPFD_CLOEXEC ->
          argument < 0 || argument >= FdTable.END
              ? -Errno.EINVAL
              : files.add(
                  file, command == F_DUPFD_CLOEXEC, Math.max((int) argument, FdTable.FIRST));
      case F_GETFD -> files.isClosedAtExec(number) ? FD_CLOEXEC : 0;
      case F_SETFD -> {
        files.closeAtExec(number, (argument & FD_CLOEXEC) != 0);
        yield number < FdTable.FIRST ? KERNEL : 0;
      }
      case F_GETFL -> (file.isNonBlocking() ? O_NONBLOCK : 0) | access(file.what());
      case F_SETFL -> {
        file.setNonBlocking((argument & O_NONBLOCK) != 0);
        yield 0;
      }
      case F_SETOWN -> 0;
      case F_GETPIPE_SZ, F_SETPIPE_SZ ->
          file.what() instanceof PipeEnd ? PipeEnd.MOST_BYTES : -Errno.EBADF;
      default -> -Errno.EINVAL;
    };
  }

  private static int access(Descriptor what) {
    return what instanceof PipeEnd pipe ? (pipe.isToRead() ? O_RDONLY : O_WRONLY) : O_RDWR;
  }

  private static long ask(Call call, OpenDescriptor file, int number) throws BadAddressException {
    long at = call.argument(2);
    switch ((int) call.argument(1)) {
      case FIONREAD -> Structs.writeInt(call, at, file.what().available());
      case TIOCOUTQ -> Structs.writeInt(call, at, 0);
      case FIONBIO -> file.setNonBlocking(Structs.readInt(call, at) != 0);
      case FIOCLEX -> call.process().files().closeAtExec(number, true);
      case FIONCLEX -> call.process().files().closeAtExec(number, false);
      default -> {
        return isSocket(file.what())
            ? NetworkInterfaces.ask(call, (int) call.argument(1), at)
            : -Errno.ENOTTY;
      }
    }
    return 0;
  }

  private static int mode(OpenDescriptor file) {
    if (file.what() instanceof DevRandom) {
      return DEVICE_MODE;
    }
    return isSocket(file.what())
        ? SOCKET_MODE
        : file.what() instanceof PipeEnd ? PIPE_MODE : OTHER_MODE;
  }

  private static long describe(Call call, OpenDescriptor file, long to) throws BadAddressException {
    ByteBuffer state = Structs.room(SIZEOF_STAT);
    state.putLong(ST_NLINK, 1);
    state.putInt(ST_MODE, mode(file));
    state.putLong(ST_BLKSIZE, PAGE_SIZE);
    Structs.write(call, to, state);
    return 0;
  }
}
