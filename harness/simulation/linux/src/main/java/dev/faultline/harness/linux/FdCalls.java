package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.Errno;
import dev.faultline.harness.unmodified.descriptors.NetworkSocket;
import dev.faultline.harness.unmodified.descriptors.PipeEnd;
import java.nio.ByteBuffer;

/** Answers what programs do with the numbers of made-up files, and ask of them. */
final class FdCalls implements SyscallHandler {

  // fcntl.h.
  private static final int COPY = 0;
  private static final int GET_CLOSED_AT_EXEC = 1;
  private static final int SET_CLOSED_AT_EXEC = 2;
  private static final int GET_FLAGS = 3;
  private static final int SET_FLAGS = 4;
  private static final int SET_OWNER = 8;
  private static final int COPY_CLOSED_AT_EXEC = 1030;
  private static final int SET_PIPE_SIZE = 1031;
  private static final int GET_PIPE_SIZE = 1032;
  private static final int WRITE_ONLY = 1;
  private static final int READ_AND_WRITE = 2;
  private static final int AT_FOLDER = -100;

  /** A flag of close_range(2). */
  private static final int CLOSES_AT_EXEC = 4;

  // sys/ioctl.h.
  private static final int HOW_MUCH_TO_READ = 0x541B;
  private static final int HOW_MUCH_TO_SEND = 0x5411;
  private static final int SET_NON_BLOCKING = 0x5421;
  private static final int DO_NOT_CLOSE_AT_EXEC = 0x5450;
  private static final int CLOSE_AT_EXEC = 0x5451;

  // sys/stat.h.
  private static final int STAT_BYTES = 144;
  private static final int ALL_STAT_BYTES = 256;
  private static final int BASIC = 0x7ff;
  private static final int SOCKET_MODE = 0140777;
  private static final int PIPE_MODE = 0010600;
  private static final int DEVICE_MODE = 0020666;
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
        if (count < 0 || count > IoVector.MOST) {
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
    ByteBuffer state = Structs.room(ALL_STAT_BYTES);
    state.putInt(0, BASIC).putInt(4, 4096).putInt(16, 1).putShort(28, (short) mode(file));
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
    boolean isLater = (call.argument(2) & CLOSES_AT_EXEC) != 0;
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
      long nothing = call.ask(OPENAT, AT_FOLDER, name, READ_AND_WRITE, 0);
      if (nothing < 0) {
        return nothing;
      }
      if (nothing != to) {
        call.ask(DUP3, nothing, to, flags & OpenDescriptor.CLOSED_AT_EXEC);
        call.ask(CLOSE, nothing);
      }
    }
    call.process().files().put(to, file, (flags & OpenDescriptor.CLOSED_AT_EXEC) != 0);
    return to;
  }

  // What is asked of a file.

  private static long control(Call call, OpenDescriptor file, int number) {
    FdTable files = call.process().files();
    long argument = call.argument(2);
    int command = (int) call.argument(1);
    return switch (command) {
      case COPY, COPY_CLOSED_AT_EXEC ->
          argument < 0 || argument >= FdTable.END
              ? -Errno.EINVAL
              : files.add(
                  file, command == COPY_CLOSED_AT_EXEC, Math.max((int) argument, FdTable.FIRST));
      case GET_CLOSED_AT_EXEC -> files.isClosedAtExec(number) ? 1 : 0;
      case SET_CLOSED_AT_EXEC -> {
        files.closeAtExec(number, (argument & 1) != 0);
        yield number < FdTable.FIRST ? KERNEL : 0;
      }
      case GET_FLAGS ->
          (file.isNonBlocking() ? OpenDescriptor.NON_BLOCKING : 0) | access(file.what());
      case SET_FLAGS -> {
        file.setNonBlocking((argument & OpenDescriptor.NON_BLOCKING) != 0);
        yield 0;
      }
      case SET_OWNER -> 0;
      case GET_PIPE_SIZE, SET_PIPE_SIZE ->
          file.what() instanceof PipeEnd ? PipeEnd.MOST_BYTES : -Errno.EBADF;
      default -> -Errno.EINVAL;
    };
  }

  private static int access(Descriptor what) {
    return what instanceof PipeEnd pipe ? (pipe.isToRead() ? 0 : WRITE_ONLY) : READ_AND_WRITE;
  }

  private static long ask(Call call, OpenDescriptor file, int number) throws BadAddressException {
    long at = call.argument(2);
    switch ((int) call.argument(1)) {
      case HOW_MUCH_TO_READ -> Structs.writeInt(call, at, file.what().available());
      case HOW_MUCH_TO_SEND -> Structs.writeInt(call, at, 0);
      case SET_NON_BLOCKING -> file.setNonBlocking(Structs.readInt(call, at) != 0);
      case CLOSE_AT_EXEC -> call.process().files().closeAtExec(number, true);
      case DO_NOT_CLOSE_AT_EXEC -> call.process().files().closeAtExec(number, false);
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
    ByteBuffer state = Structs.room(STAT_BYTES);
    state.putLong(16, 1); // Links.
    state.putInt(24, mode(file));
    state.putLong(56, 4096); // A good size for a transfer.
    Structs.write(call, to, state);
    return 0;
  }
}
