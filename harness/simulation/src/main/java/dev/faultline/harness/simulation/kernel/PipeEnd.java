package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An open end of a {@link Pipe}. The end of a FIFO can be open for both reading and writing. */
public final class PipeEnd extends Descriptor {

  /** PIPE_BUF: writes of up to this many bytes are atomic. */
  private static final int PIPE_BUF = 1 << 12;

  private final Pipe pipe;
  private final ByteQueue content;
  private final boolean isReadEnd;
  private final boolean isWriteEnd;
  private boolean hasPeerOpened;
  private @Nullable PipeEnd writeEnd;

  PipeEnd(DescriptorOwner owner, Pipe pipe, boolean isReadEnd, boolean isWriteEnd) {
    super(owner);
    this.pipe = pipe;
    this.content = pipe.content;
    this.isReadEnd = isReadEnd;
    this.isWriteEnd = isWriteEnd;
    this.hasPeerOpened = isReadEnd && isWriteEnd;
  }

  /** Creates a pipe and returns its read end, whose {@link #writeEnd} is the write end. */
  public static PipeEnd create(DescriptorOwner owner) {
    Pipe pipe = new Pipe();
    PipeEnd readEnd = pipe.open(owner, /* reads= */ true, /* writes= */ false);
    readEnd.writeEnd = pipe.open(owner, /* reads= */ false, /* writes= */ true);
    return readEnd;
  }

  public Pipe pipe() {
    return pipe;
  }

  /** Opens another end of the same pipe, which does not wait for an opposite one. */
  public PipeEnd reopen(boolean reads, boolean writes) {
    PipeEnd opened = pipe.open(owner(), reads, writes);
    opened.onPeerOpened();
    return opened;
  }

  /** Returns the write end that {@link #create} opened together with this read end. */
  public PipeEnd writeEnd() {
    if (writeEnd == null) {
      throw new IllegalStateException("this is not the read end of an anonymous pipe");
    }
    return writeEnd;
  }

  @Override
  protected int events() {
    int events = 0;
    if (isReadEnd) {
      events |=
          (content.size() > 0 ? POLLIN : 0) | (hasPeerOpened && !pipe.hasWriter() ? POLLHUP : 0);
    }
    if (isWriteEnd) {
      events |= (hasRoomForAtomicWrite() ? POLLOUT : 0) | (pipe.hasReader() ? 0 : POLLERR);
    }
    return events;
  }

  boolean isPeerOf(PipeEnd end) {
    return (isReadEnd && end.isWriteEnd) || (isWriteEnd && end.isReadEnd);
  }

  void onPeerOpened() {
    if (!hasPeerOpened) {
      hasPeerOpened = true;
      changed();
    }
  }

  /** Returns whether an opposite end has been open, which is what open(2) of a FIFO waits for. */
  public boolean hasPeerOpened() {
    return hasPeerOpened;
  }

  public boolean isWriteEnd() {
    return isWriteEnd;
  }

  private boolean hasRoomForAtomicWrite() {
    return content.size() <= pipe.capacity() - PIPE_BUF;
  }

  public boolean isReadEnd() {
    return isReadEnd;
  }

  @Override
  public int available() {
    return content.size();
  }

  @Override
  public int read(ByteBuffer to) {
    if (!isReadEnd) {
      return -Errno.EBADF;
    }
    if (content.size() == 0) {
      return isClosed() || !pipe.hasWriter() ? 0 : -Errno.EAGAIN;
    }
    boolean hadRoom = hasRoomForAtomicWrite();
    int count = content.read(to);
    if (!hadRoom) {
      pipe.forEachPeer(this, each -> each.changed(POLLOUT));
    }
    return count;
  }

  @Override
  public int peek(ByteBuffer to) {
    return !isReadEnd || content.size() == 0 ? read(to) : content.peek(to);
  }

  /** Discards up to {@code maxBytes} bytes from a wakeup pipe, and returns the number discarded. */
  public int drain(int maxBytes) {
    int count = content.drop(maxBytes);
    pipe.forEachPeer(this, PipeEnd::changed);
    return count;
  }

  @Override
  public int write(ByteBuffer from) {
    if (!isWriteEnd) {
      return -Errno.EBADF;
    }
    if (isClosed() || !pipe.hasReader()) {
      return -Errno.EPIPE;
    }
    int count = Math.min(from.remaining(), pipe.capacity() - content.size());
    if (count < Math.min(from.remaining(), PIPE_BUF)) {
      return -Errno.EAGAIN;
    }
    content.add(ByteQueue.take(from, count));
    pipe.forEachPeer(this, each -> each.changed(POLLIN));
    return count;
  }

  @Override
  protected void onClose() {
    pipe.remove(this);
    pipe.forEachPeer(this, PipeEnd::changed);
  }
}
