package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An open end of a {@link Pipe}. The end of a FIFO can be open for both reading and writing. */
public final class PipeEnd extends Descriptor {

  /** The capacity of a pipe, as on Linux by default. */
  public static final int MAX_BYTES = 1 << 16;

  /** PIPE_BUF: writes of up to this many bytes are atomic. */
  private static final int PIPE_BUF = 1 << 12;

  private final Pipe pipe;
  private final Bytes content;
  private final boolean isReadEnd;
  private final boolean isWriteEnd;
  private boolean hasMetPartner;
  private @Nullable PipeEnd other;

  PipeEnd(Owner owner, Pipe pipe, boolean isReadEnd, boolean isWriteEnd) {
    super(owner);
    this.pipe = pipe;
    this.content = pipe.content;
    this.isReadEnd = isReadEnd;
    this.isWriteEnd = isWriteEnd;
    this.hasMetPartner = isReadEnd && isWriteEnd;
  }

  /** Creates a pipe and returns its read end, whose {@link #other} is the write end. */
  public static PipeEnd create(Owner owner) {
    Pipe pipe = new Pipe();
    PipeEnd source = pipe.open(owner, /* reads= */ true, /* writes= */ false);
    source.other = pipe.open(owner, /* reads= */ false, /* writes= */ true);
    return source;
  }

  /** Returns the write end that {@link #create} opened together with this read end. */
  public PipeEnd other() {
    if (other == null) {
      throw new IllegalStateException("this is not the read end of an anonymous pipe");
    }
    return other;
  }

  @Override
  protected int events() {
    int events = 0;
    if (isReadEnd) {
      events |=
          (content.size() > 0 ? POLLIN : 0) | (hasMetPartner && !pipe.hasWriter() ? POLLHUP : 0);
    }
    if (isWriteEnd) {
      events |= (hasRoom() ? POLLOUT : 0) | (pipe.hasReader() ? 0 : POLLERR);
    }
    return events;
  }

  boolean isPartnerOf(PipeEnd end) {
    return (isReadEnd && end.isWriteEnd) || (isWriteEnd && end.isReadEnd);
  }

  void meetPartner() {
    if (!hasMetPartner) {
      hasMetPartner = true;
      changed();
    }
  }

  /** Returns whether an opposite end has been open, which is what open(2) of a FIFO waits for. */
  public boolean hasMetPartner() {
    return hasMetPartner;
  }

  public boolean isWriteEnd() {
    return isWriteEnd;
  }

  private boolean hasRoom() {
    return content.size() <= MAX_BYTES - PIPE_BUF;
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
    boolean hadRoom = hasRoom();
    int count = content.read(to);
    if (!hadRoom) {
      pipe.forPartners(this, each -> each.changed(POLLOUT));
    }
    return count;
  }

  @Override
  public int peek(ByteBuffer to) {
    return !isReadEnd || content.size() == 0 ? read(to) : content.peek(to);
  }

  /** Discards up to {@code most} bytes from a wakeup pipe, and returns the number discarded. */
  public int drain(int most) {
    int count = content.drop(most);
    pipe.forPartners(this, PipeEnd::changed);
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
    int count = Math.min(from.remaining(), MAX_BYTES - content.size());
    if (count < Math.min(from.remaining(), PIPE_BUF)) {
      return -Errno.EAGAIN;
    }
    content.add(Bytes.take(from, count));
    pipe.forPartners(this, each -> each.changed(POLLIN));
    return count;
  }

  @Override
  protected void closing() {
    pipe.remove(this);
    pipe.forPartners(this, PipeEnd::changed);
  }
}
