package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.SEEK_CUR;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_SET;
import static dev.faultline.harness.linux.abi.Fcntl.SPLICE_F_NONBLOCK;
import static dev.faultline.harness.linux.abi.Poll.POLLIN;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Errno;
import dev.faultline.harness.unmodified.descriptors.PipeEnd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Answers calls that move data from one file to another: sendfile, splice, tee and vmsplice. */
final class SpliceCalls implements SyscallHandler {

  /** What one call moves at most; programs call again for more. */
  private static final int MOST_BYTES = 1 << 14;

  private final ReadWriteCalls transfers;

  SpliceCalls(ReadWriteCalls transfers) {
    this.transfers = transfers;
  }

  /** A file that data come from or go to; made up, or one of the disk. */
  private record Place(int number, @Nullable OpenDescriptor madeUp, long offsetAt) {

    static Place of(Call call, long number, long offsetAt) {
      return new Place((int) number, OpenDescriptor.find(call, (int) number), offsetAt);
    }

    /** Tells whether no file has the number; the kernel says it of files of the disk. */
    boolean isMissing() {
      return madeUp == null && (number < 0 || number >= FdTable.FIRST);
    }

    boolean isPipe() {
      return madeUp != null && madeUp.what() instanceof PipeEnd;
    }

    /** Returns where a file of the disk is read or written next, or a negative error. */
    long offset(Call call) throws BadAddressException {
      return offsetAt == 0
          ? call.ask(LSEEK, number, 0, SEEK_CUR)
          : Structs.readLong(call, offsetAt);
    }

    void goTo(Call call, long offset) throws BadAddressException {
      if (offsetAt == 0) {
        call.ask(LSEEK, number, offset, SEEK_SET);
      } else {
        Structs.write(call, offsetAt, Structs.room(Long.BYTES).putLong(offset));
      }
    }
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    long first = call.argument(0);
    long second = call.argument(1);
    return switch (call.kind()) {
      case SENDFILE ->
          sendFile(
              call,
              Place.of(call, second, call.argument(2)),
              Place.of(call, first, 0),
              call.argument(3));
      case SPLICE ->
          splice(
              call,
              Place.of(call, first, second),
              Place.of(call, call.argument(2), call.argument(3)),
              call.argument(4),
              call.argument(5));
      case TEE -> {
        Place from = Place.of(call, first, 0);
        Place to = Place.of(call, second, 0);
        yield from.isPipe() && to.isPipe()
            ? move(call, from, to, call.argument(2), call.argument(3))
            : from.isMissing() || to.isMissing() ? -Errno.EBADF : -Errno.EINVAL;
      }
      default -> {
        OpenDescriptor pipe = OpenDescriptor.find(call, (int) first);
        if (pipe == null || !(pipe.what() instanceof PipeEnd end)) {
          yield -Errno.EBADF;
        }
        IoVector parts = IoVector.list(call, second, (int) call.argument(2));
        yield end.isToRead()
            ? transfers.read(call, pipe, parts, 0)
            : transfers.write(call, pipe, parts, 0);
      }
    };
  }

  private long sendFile(Call call, Place from, Place to, long most) throws BadAddressException {
    if (from.isMissing() || to.isMissing()) {
      return -Errno.EBADF;
    }
    if (from.madeUp != null) {
      return -Errno.EINVAL;
    }
    if (to.madeUp != null) {
      return send(call, from, to.madeUp, most);
    }
    long refused = noteWrite(call, to, most);
    return refused == 0 ? KERNEL : refused;
  }

  private long splice(Call call, Place from, Place to, long most, long flags)
      throws BadAddressException {
    if (from.isMissing() || to.isMissing()) {
      return -Errno.EBADF;
    }
    if ((from.isPipe() && from.offsetAt != 0) || (to.isPipe() && to.offsetAt != 0)) {
      return -Errno.ESPIPE;
    }
    boolean hasWrongOffset =
        (from.madeUp != null && from.offsetAt != 0) || (to.madeUp != null && to.offsetAt != 0);
    if (!(from.isPipe() || to.isPipe()) || hasWrongOffset) {
      return -Errno.EINVAL;
    }
    return from.madeUp == null && to.madeUp != null
        ? send(call, from, to.madeUp, most)
        : move(call, from, to, most, flags);
  }

  /** Writes a part of a file of the disk to a made-up one. */
  private long send(Call call, Place from, OpenDescriptor to, long most)
      throws BadAddressException {
    long offset = from.offset(call);
    long data = call.room(MOST_BYTES);
    long there =
        offset < 0
            ? offset
            : call.ask(PREAD64, from.number, data, Math.min(most, MOST_BYTES), offset);
    if (there <= 0) {
      return there;
    }
    long sent = transfers.write(call, to, IoVector.of(data, there), 0);
    if (sent > 0) {
      from.goTo(call, offset + sent);
    }
    return sent;
  }

  /** Moves what a made-up file has to any other; a tee leaves it there, too. */
  private static long move(Call call, Place from, Place to, long most, long flags)
      throws BadAddressException {
    OpenDescriptor source = Objects.requireNonNull(from.madeUp);
    ByteBuffer data = ByteBuffer.allocate((int) Math.min(most, MOST_BYTES));
    int there = source.what().peek(data);
    if (there == 0 || (there < 0 && there != -Errno.EAGAIN)) {
      return there;
    }
    data.flip();
    long moved = there < 0 ? there : put(call, to, data);
    if (moved == -Errno.EAGAIN) {
      boolean isAtOnce = (flags & SPLICE_F_NONBLOCK) != 0 || source.isNonBlocking();
      return isAtOnce ? moved : await(call, source, to);
    }
    if (moved > 0 && call.kind() != TEE) {
      source.what().read(ByteBuffer.allocate((int) moved));
    }
    return moved < 0 ? ReadWriteCalls.failed(call, (int) moved, 0) : moved;
  }

  private static long put(Call call, Place to, ByteBuffer data) throws BadAddressException {
    if (to.madeUp != null) {
      return to.madeUp.what().write(data);
    }
    long refused = noteWrite(call, to, data.remaining());
    long offset = to.offset(call);
    if (refused < 0 || offset < 0) {
      return refused < 0 ? refused : offset;
    }
    long room = call.room(data.remaining());
    call.write(room, Structs.bytes(data.slice()));
    long written = call.ask(PWRITE64, to.number, room, data.remaining(), offset);
    if (written > 0) {
      to.goTo(call, offset + written);
    }
    return written;
  }

  /** Waits for data, or for room for them. */
  private static long await(Call call, OpenDescriptor source, Place to) {
    if (!call.hasWaited() && to.madeUp != null) {
      return source.awaitEither(call, to.madeUp.what());
    }
    return source.await(call, POLLIN, 0);
  }

  /** Tells the disk of what is about to be written; returns 0 or a negative error. */
  private static long noteWrite(Call call, Place to, long most) throws BadAddressException {
    try {
      return DiskCalls.writing(call, to.number, to.offsetAt == 0 ? -1 : to.offset(call), most);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
