package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.EntryLog;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a node has learned are chosen. Slots may be decided in any order, and the log
 * extends up to the first undecided one. Entries never change, but a snapshot may replace a prefix
 * of them.
 */
final class ChosenLog extends EntryLog {

  private final SortedMap<Long, Entry> outOfOrderBySlot = new TreeMap<>();

  ChosenLog(BootState boot) {
    super(boot.snapshot() == null ? 0 : boot.snapshot().index(), term(boot.snapshot()));
    if (!boot.log().isEmpty()) {
      // The term of an entry before the snapshot is never needed.
      restart(boot.log().getFirst().index() - 1, term(boot.snapshot()));
      entries.addAll(boot.log());
    }
  }

  private static long term(@Nullable Snapshot snapshot) {
    return snapshot == null ? 0 : snapshot.term();
  }

  void learn(Entry entry) {
    if (entry.index() > lastIndex()) {
      outOfOrderBySlot.put(entry.index(), entry);
      appendContiguous();
    }
  }

  private void appendContiguous() {
    while (!outOfOrderBySlot.isEmpty() && outOfOrderBySlot.firstKey() == lastIndex() + 1) {
      entries.add(outOfOrderBySlot.remove(outOfOrderBySlot.firstKey()));
    }
  }

  /**
   * Replaces the log with {@code snapshot}, retaining later entries that were learned out of order.
   */
  void restart(Snapshot snapshot) {
    restart(snapshot.index(), snapshot.term());
    outOfOrderBySlot.headMap(snapshot.index() + 1).clear();
    appendContiguous();
  }

  /**
   * Returns the entries starting at {@code from}, up to the first that brings their total size to
   * {@code maxBytes}. The batch has at least one entry.
   */
  List<Entry> batch(long from, int maxBytes) {
    long to = from - 1;
    long sizeBytes = 0;
    while (to < lastIndex() && (to < from || sizeBytes < maxBytes)) {
      sizeBytes += EntryCodec.sizeBytes(entryAt(++to));
    }
    return slice(from, to);
  }
}
