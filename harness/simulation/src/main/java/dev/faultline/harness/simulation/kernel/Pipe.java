package dev.faultline.harness.simulation.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The buffer of a pipe or a FIFO, and its open ends. See pipe(7) and fifo(7). */
public final class Pipe {

  final ByteQueue content = new ByteQueue();
  private final List<PipeEnd> ends = new ArrayList<>();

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
    for (PipeEnd each : ends) {
      if (each.isReadEnd()) {
        return true;
      }
    }
    return false;
  }

  boolean hasWriter() {
    for (PipeEnd each : ends) {
      if (each.isWriteEnd()) {
        return true;
      }
    }
    return false;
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
