package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import com.google.common.collect.Iterables;
import com.google.common.math.IntMath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The buffer of a pipe or a FIFO, and its open ends. See pipe(7) and fifo(7). */
public final class Pipe {

  private static final int MIN_CAPACITY_BYTES = 1 << 12;
  private static final int DEFAULT_CAPACITY_BYTES = 1 << 16;
  private static final int MAX_CAPACITY_BYTES = 1 << 20;

  final ByteQueue content = new ByteQueue();
  private final List<PipeEnd> ends = new ArrayList<>();
  private int capacityBytes = DEFAULT_CAPACITY_BYTES;

  public int capacity() {
    return capacityBytes;
  }

  /** Implements F_SETPIPE_SZ. Returns the new capacity in bytes, or a negative errno. */
  public int resize(int requestedBytes) {
    if (requestedBytes < 0 || requestedBytes > MAX_CAPACITY_BYTES) {
      return requestedBytes < 0 ? -Errno.EINVAL : -Errno.EPERM;
    }
    int rounded = IntMath.ceilingPowerOfTwo(Math.max(requestedBytes, MIN_CAPACITY_BYTES));
    if (rounded < content.size()) {
      return -Errno.EBUSY;
    }
    capacityBytes = rounded;
    List.copyOf(ends).forEach(end -> end.changed(POLLOUT));
    return rounded;
  }

  /** Opens an end that reads, writes, or does both. */
  public PipeEnd open(DescriptorOwner owner, boolean reads, boolean writes) {
    PipeEnd opened = new PipeEnd(owner, this, reads, writes);
    for (PipeEnd each : List.copyOf(ends)) {
      if (each.isPeerOf(opened)) {
        opened.onPeerOpened();
        each.onPeerOpened();
      }
    }
    ends.add(opened);
    return opened;
  }

  /** Returns whether no end is open. */
  public boolean isUnused() {
    return ends.isEmpty();
  }

  /** Returns whether an end is open for reading. */
  public boolean hasReader() {
    return Iterables.any(ends, PipeEnd::isReadEnd);
  }

  boolean hasWriter() {
    return Iterables.any(ends, PipeEnd::isWriteEnd);
  }

  /** Runs {@code notification} for each open end that can exchange data with {@code end}. */
  void forEachPeer(PipeEnd end, Consumer<PipeEnd> notification) {
    for (PipeEnd each : List.copyOf(ends)) {
      if (each.isPeerOf(end)) {
        notification.accept(each);
      }
    }
  }

  void remove(PipeEnd closed) {
    ends.remove(closed);
  }
}
