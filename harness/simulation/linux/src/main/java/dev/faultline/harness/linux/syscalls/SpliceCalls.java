package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.SEEK_CUR;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_SET;
import static dev.faultline.harness.linux.abi.Fcntl.SPLICE_F_NONBLOCK;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.IoVector;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.PipeEnd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Handles sendfile(2), splice(2), tee(2) and vmsplice(2), which copy data between descriptors. */
record SpliceCalls(ReadWriteCalls transfers) implements SyscallHandler {

  /** The most bytes that one call transfers to or from a real file, through scratch memory. */
  private static final int MAX_TRANSFER_BYTES = 1 << 14;

  /**
   * The source or destination of a transfer. {@code emulated} is null for a real file, and {@code
   * offsetAddress} is 0 if the descriptor's own file offset applies.
   */
  private record Endpoint(int fd, @Nullable OpenDescriptor emulated, long offsetAddress) {

    static Endpoint of(Call call, long fd, long offsetAddress) {
      return new Endpoint((int) fd, OpenDescriptor.find(call, (int) fd), offsetAddress);
    }

    boolean isBadFd(Call call) {
      return emulated == null && !FdInfo.isOpenForIo(call, fd);
    }

    boolean isPipe() {
      return emulated != null && emulated.descriptor() instanceof PipeEnd;
    }

    /** Returns the offset at which a real file is accessed next, or a negated errno. */
    long offset(Call call) throws BadAddressException {
      if (offsetAddress == 0) {
        return call.inject(LSEEK, fd, 0, SEEK_CUR);
      }
      long offset = Structs.readLong(call, offsetAddress);
      return offset < 0 ? -Errno.EINVAL : offset;
    }

    void seek(Call call, long offset) throws BadAddressException {
      if (offsetAddress == 0) {
        call.inject(LSEEK, fd, offset, SEEK_SET);
      } else {
        Structs.write(call, offsetAddress, Structs.allocate(Long.BYTES).putLong(offset));
      }
    }
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    long arg0 = call.argument(0);
    long arg1 = call.argument(1);
    return switch (call.syscall()) {
      case SENDFILE ->
          sendfile(
              call,
              Endpoint.of(call, arg1, call.argument(2)),
              Endpoint.of(call, arg0, 0),
              call.argument(3));
      case SPLICE ->
          splice(
              call,
              Endpoint.of(call, arg0, arg1),
              Endpoint.of(call, call.argument(2), call.argument(3)),
              call.argument(4),
              call.argument(5));
      case TEE -> tee(call, arg0, arg1);
      case COPY_FILE_RANGE -> copyFileRange(call);
      default -> vmsplice(call, arg0, arg1);
    };
  }

  /** Rejects a copy_file_range(2) unless both files are real. Programs then read and write. */
  private static long copyFileRange(Call call) {
    return OpenDescriptor.of(call) == null
            && OpenDescriptor.find(call, (int) call.argument(2)) == null
        ? PASS_THROUGH
        : -Errno.EINVAL;
  }

  /** Implements tee(2). */
  private static long tee(Call call, long fdIn, long fdOut) throws BadAddressException {
    Endpoint from = Endpoint.of(call, fdIn, 0);
    Endpoint to = Endpoint.of(call, fdOut, 0);
    return from.isPipe() && to.isPipe()
        ? copyFromEmulated(call, from, to, call.argument(2), call.argument(3))
        : from.isBadFd(call) || to.isBadFd(call) ? -Errno.EBADF : -Errno.EINVAL;
  }

  /** Implements vmsplice(2) as a plain read or write of the pipe. The flags are ignored. */
  private long vmsplice(Call call, long fd, long iov) throws BadAddressException {
    OpenDescriptor pipe = OpenDescriptor.find(call, (int) fd);
    if (pipe == null || !(pipe.descriptor() instanceof PipeEnd end)) {
      return -Errno.EBADF;
    }
    IoVector parts = IoVector.read(call, iov, (int) call.argument(2));
    return end.isReadEnd()
        ? transfers.read(call, pipe, parts, 0)
        : transfers.write(call, pipe, parts, 0);
  }

  /** Implements sendfile(2). The source must be a real file. */
  private long sendfile(Call call, Endpoint from, Endpoint to, long maxBytes)
      throws BadAddressException {
    if (from.isBadFd(call) || to.isBadFd(call)) {
      return -Errno.EBADF;
    }
    if (from.emulated != null) {
      return -Errno.EINVAL;
    }
    if (to.emulated != null) {
      return copyFromRealFile(call, from, to.emulated, maxBytes);
    }
    long error = recordWrite(call, to, maxBytes);
    return error == 0 ? PASS_THROUGH : error;
  }

  /** Implements splice(2). */
  private long splice(Call call, Endpoint from, Endpoint to, long maxBytes, long flags)
      throws BadAddressException {
    if (from.isBadFd(call) || to.isBadFd(call)) {
      return -Errno.EBADF;
    }
    if ((from.isPipe() && from.offsetAddress != 0) || (to.isPipe() && to.offsetAddress != 0)) {
      return -Errno.ESPIPE;
    }
    boolean hasInvalidOffset =
        (from.emulated != null && from.offsetAddress != 0)
            || (to.emulated != null && to.offsetAddress != 0);
    if (!(from.isPipe() || to.isPipe()) || hasInvalidOffset) {
      return -Errno.EINVAL;
    }
    return from.emulated == null && to.emulated != null
        ? copyFromRealFile(call, from, to.emulated, maxBytes)
        : copyFromEmulated(call, from, to, maxBytes, flags);
  }

  /** Copies one chunk from a real file to an emulated one, and advances the source offset. */
  private long copyFromRealFile(Call call, Endpoint from, OpenDescriptor to, long maxBytes)
      throws BadAddressException {
    long offset = from.offset(call);
    long data = call.scratch(MAX_TRANSFER_BYTES);
    long available =
        offset < 0
            ? offset
            : call.inject(PREAD64, from.fd, data, Math.min(maxBytes, MAX_TRANSFER_BYTES), offset);
    if (available <= 0) {
      return available;
    }
    long sent = transfers.write(call, to, IoVector.of(data, available), 0);
    if (sent > 0) {
      from.seek(call, offset + sent);
    }
    return sent;
  }

  /**
   * Copies available data from an emulated file to any file. Only tee(2) leaves it in the source.
   */
  private static long copyFromEmulated(
      Call call, Endpoint from, Endpoint to, long maxBytes, long flags) throws BadAddressException {
    OpenDescriptor source = Objects.requireNonNull(from.emulated);
    int limitBytes =
        Math.max(MAX_TRANSFER_BYTES, to.emulated == null ? 0 : source.descriptor().available());
    ByteBuffer data = ByteBuffer.allocate((int) Math.min(maxBytes, limitBytes));
    int available = source.descriptor().peek(data);
    if (available == 0 || (available < 0 && available != -Errno.EAGAIN)) {
      return available;
    }
    data.flip();
    long moved = available < 0 ? available : write(call, to, data);
    if (moved == -Errno.EAGAIN) {
      boolean isNonBlocking = (flags & SPLICE_F_NONBLOCK) != 0 || source.isNonBlocking();
      return isNonBlocking ? moved : await(call, source, to);
    }
    if (moved > 0 && call.syscall() != TEE) {
      source.descriptor().read(ByteBuffer.allocate((int) moved));
    }
    return moved < 0 ? ReadWriteCalls.raiseIfBrokenPipe(call, (int) moved, 0) : moved;
  }

  /**
   * Writes without blocking, and advances a real file's offset. Returns the byte count or a negated
   * errno.
   */
  private static long write(Call call, Endpoint to, ByteBuffer data) throws BadAddressException {
    if (to.emulated != null) {
      return to.emulated.descriptor().write(data);
    }
    long error = recordWrite(call, to, data.remaining());
    long offset = to.offset(call);
    if (error < 0 || offset < 0) {
      return error < 0 ? error : offset;
    }
    long scratch = call.scratch(data.remaining());
    call.write(scratch, Structs.bytes(data.slice()));
    long written = call.inject(PWRITE64, to.fd, scratch, data.remaining(), offset);
    if (written > 0) {
      to.seek(call, offset + written);
    }
    return written;
  }

  /** Blocks until the source is readable or an emulated destination is writable. */
  private static long await(Call call, OpenDescriptor source, Endpoint to) {
    if (!call.isRetry() && to.emulated != null) {
      return source.awaitReadableOrWritable(call, to.emulated.descriptor());
    }
    return source.await(call, POLLIN, 0);
  }

  /** Reports an imminent write to the disk model. Returns 0 or a negated errno. */
  private static long recordWrite(Call call, Endpoint to, long maxBytes)
      throws BadAddressException {
    try {
      return DiskCalls.beforeWrite(
          call, to.fd, to.offsetAddress == 0 ? -1 : to.offset(call), maxBytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
