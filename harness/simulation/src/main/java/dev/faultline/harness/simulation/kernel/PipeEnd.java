package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The read end or the write end of an emulated pipe. See pipe(7). */
public final class PipeEnd extends Descriptor {

  /** The capacity of a pipe, as on Linux by default. */
  public static final int MAX_BYTES = 1 << 16;

  /** PIPE_BUF: writes of up to this many bytes are atomic. */
  private static final int PIPE_BUF = 1 << 12;

  private final Bytes content;
  private final boolean isReadEnd;
  private @Nullable PipeEnd other;

  private PipeEnd(Owner owner, Bytes content, boolean isReadEnd) {
    super(owner);
    this.content = content;
    this.isReadEnd = isReadEnd;
  }

  /** Creates a pipe and returns its read end, whose {@link #other} is the write end. */
  public static PipeEnd create(Owner owner) {
    Bytes content = new Bytes();
    PipeEnd source = new PipeEnd(owner, content, true);
    PipeEnd sink = new PipeEnd(owner, content, false);
    source.other = sink;
    sink.other = source;
    return source;
  }

  public PipeEnd other() {
    if (other == null) {
      throw new IllegalStateException("a pipe has two ends");
    }
    return other;
  }

  @Override
  protected int events() {
    boolean isAlone = other().isClosed();
    if (isReadEnd) {
      return (content.size() > 0 ? POLLIN : 0) | (isAlone ? POLLHUP : 0);
    }
    return (hasRoom() ? POLLOUT : 0) | (isAlone ? POLLERR : 0);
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
      return isClosed() || other().isClosed() ? 0 : -Errno.EAGAIN;
    }
    boolean hadRoom = hasRoom();
    int count = content.read(to);
    if (!hadRoom) {
      other().changed(POLLOUT);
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
    other().changed();
    return count;
  }

  @Override
  public int write(ByteBuffer from) {
    if (isReadEnd) {
      return -Errno.EBADF;
    }
    if (isClosed() || other().isClosed()) {
      return -Errno.EPIPE;
    }
    int count = Math.min(from.remaining(), MAX_BYTES - content.size());
    if (count < Math.min(from.remaining(), PIPE_BUF)) {
      return -Errno.EAGAIN;
    }
    content.add(Bytes.take(from, count));
    other().changed(POLLIN);
    return count;
  }

  @Override
  protected void closing() {
    if (!other().isClosed()) {
      other().changed();
    }
  }
}
