package dev.faultline.raft.log;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.EntryLog;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

final class LogReplay extends EntryLog {

  private static final long UNKNOWN = -1;

  final Protocol protocol;
  private final NodeId self;
  private DurableState state;
  private final long firstIncarnation;
  private long incarnation;
  private @Nullable Snapshot snapshot;

  LogReplay(NodeId self, Protocol protocol, long firstIncarnation) {
    super(0, 0);
    this.firstIncarnation = firstIncarnation;
    this.self = self;
    this.protocol = protocol;
    this.state = protocol.initialState();
  }

  BootState toBootState() {
    long nextIncarnation = incarnation == 0 ? firstIncarnation : incarnation + 1;
    return new BootState(state, snapshot, entries, nextIncarnation);
  }

  /**
   * Sets the snapshot from which the log continues, and returns whether the log already matched its
   * last entry.
   */
  boolean continueFrom(Snapshot newest) {
    snapshot = newest;
    return continueFrom(newest.index(), newest.term());
  }

  /**
   * Returns whether the log matches the given entry. If not, its entries are discarded, because any
   * that conflict were never committed.
   */
  private boolean continueFrom(long index, long term) {
    boolean isMatch = matches(index, term);
    if (!isMatch) {
      restart(index, term);
    }
    return isMatch;
  }

  void apply(LogRecord record, Path file, long offset) throws IOException {
    switch (record) {
      case LogRecord.Boot boot -> applyBoot(boot, file, offset);
      case LogRecord.State(DurableState next) -> {
        if (next.term() < state.term()) {
          throw new CorruptLogException(
              file, offset, "term %d after term %d".formatted(next.term(), state.term()));
        }
        state = next;
      }
      case LogRecord.Append(Entry entry) -> applyEntry(entry, file, offset);
      case LogRecord.Start(long index, long term) -> {
        if (continueFrom(index, term)) {
          truncateFrom(index + 1);
        }
      }
    }
  }

  private void applyBoot(LogRecord.Boot boot, Path file, long offset) throws IOException {
    if (!boot.node().equals(self)) {
      throw new StorageException(
          "the data directory %s belongs to node %s, not to %s; give every node a directory of its own"
              .formatted(file.getParent(), boot.node(), self));
    }
    if (boot.incarnation() < incarnation) {
      throw new CorruptLogException(
          file, offset, "incarnation %d after %d".formatted(boot.incarnation(), incarnation));
    }
    incarnation = boot.incarnation();
  }

  private void applyEntry(Entry entry, Path file, long offset) throws IOException {
    if (entry.index() < 1 || entry.index() > lastIndex() + 1) {
      throw new CorruptLogException(
          file, offset, "entry %d, but the log ends at %d".formatted(entry.index(), lastIndex()));
    }
    if (entry.index() <= previousIndex()) {
      restart(entry.index() - 1, UNKNOWN); // It replaced an entry of a since deleted segment.
    }
    truncateFrom(entry.index());
    entries.add(entry);
  }
}
