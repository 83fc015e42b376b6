package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.O_APPEND;
import static dev.faultline.harness.linux.abi.Fcntl.O_DSYNC;
import static dev.faultline.harness.linux.abi.Fcntl.O_SYNC;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Uio.RWF_APPEND;
import static dev.faultline.harness.linux.abi.Uio.RWF_DSYNC;
import static dev.faultline.harness.linux.abi.Uio.RWF_NOAPPEND;
import static dev.faultline.harness.linux.abi.Uio.RWF_SYNC;
import static dev.faultline.harness.linux.abi.Uio.UIO_MAXIOV;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.IoVector;
import dev.faultline.harness.linux.trace.Structs;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The decoded arguments of a read(2), a write(2), one of their positional and vectored variants, or
 * the destination of a copy_file_range(2).
 *
 * @param position the file offset at which the transfer takes place
 * @param buffers the program's memory; for copy_file_range(2), only its size has a meaning
 * @param isSynchronous whether a write must be durable when it returns
 * @param syncsMetadata whether that includes all of the file's metadata, as with O_SYNC
 */
record FileTransfer(
    int fd,
    FdInfo file,
    long position,
    IoVector buffers,
    boolean isSynchronous,
    boolean syncsMetadata) {

  static final Set<SystemCall> READS = EnumSet.of(READ, READV, PREAD64, PREADV, PREADV2);
  static final Set<SystemCall> WRITES = EnumSet.of(WRITE, WRITEV, PWRITE64, PWRITEV, PWRITEV2);

  /** The offset that stands for the descriptor's current position. */
  private static final long CURRENT_OFFSET = -1;

  /** Returns null if the file is not in the data directory, or the kernel will reject the call. */
  static @Nullable FileTransfer of(Call call) throws BadAddressException {
    return of(call, call.syscall(), call.arguments());
  }

  /** Like {@link #of(Call)}, for another call that is made on behalf of {@code call}. */
  static @Nullable FileTransfer of(Call call, SystemCall syscall, long[] arguments)
      throws BadAddressException {
    long fd = arguments[syscall == COPY_FILE_RANGE ? 2 : 0];
    FdInfo file = FdInfo.ofDataFile(call, fd);
    if (file == null) {
      return null;
    }
    IoVector buffers =
        switch (syscall) {
          case READ, PREAD64, WRITE, PWRITE64 -> IoVector.of(arguments[1], arguments[2]);
          case COPY_FILE_RANGE -> IoVector.of(0, arguments[4] & Long.MAX_VALUE);
          default ->
              arguments[2] < 0 || arguments[2] > UIO_MAXIOV
                  ? null
                  : IoVector.read(call, arguments[1], (int) arguments[2]);
        };
    long offset =
        switch (syscall) {
          case READ, READV, WRITE, WRITEV -> CURRENT_OFFSET;
          case COPY_FILE_RANGE ->
              arguments[3] == 0 ? CURRENT_OFFSET : Structs.readLong(call, arguments[3]);
          default -> arguments[3];
        };
    if (buffers == null || buffers.size() < 0 || offset < CURRENT_OFFSET) {
      return null;
    }

    long flags = syscall == PWRITEV2 ? arguments[5] : 0;
    // O_APPEND overrides even the offset of a pwrite(2).
    boolean appends =
        (file.hasFlag(O_APPEND) && (flags & RWF_NOAPPEND) == 0 && !READS.contains(syscall))
            || (flags & RWF_APPEND) != 0;
    return new FileTransfer(
        (int) fd,
        file,
        appends ? file.sizeBytes() : offset == CURRENT_OFFSET ? file.position() : offset,
        buffers,
        file.hasFlag(O_DSYNC) || (flags & (RWF_DSYNC | RWF_SYNC)) != 0, // O_SYNC includes O_DSYNC.
        (file.flags() & O_SYNC) == O_SYNC || (flags & RWF_SYNC) != 0);
  }

  long length() {
    return buffers.size();
  }
}
