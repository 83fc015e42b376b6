package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of the changes to an etcd store, newest first, from which old revisions are
 * restored.
 */
final class EtcdUndoLog {
  private record Change(long revision, Json key, EtcdKv.@Nullable Entry before) {}

  private final Change change;
  private final @Nullable EtcdUndoLog older;
  private final int hash;

  /**
   * Extends {@code older} by a change to {@code key}, which had the entry {@code before} until
   * {@code revision}.
   */
  EtcdUndoLog(long revision, Json key, EtcdKv.@Nullable Entry before, @Nullable EtcdUndoLog older) {
    this.change = new Change(revision, key, before);
    this.older = older;
    hash = 31 * Objects.hashCode(older) + change.hashCode();
  }

  /** Returns the entries that {@code store} had at {@code revision}. */
  static Map<Json, EtcdKv.Entry> entriesAt(EtcdKv.Store store, long revision) {
    Map<Json, EtcdKv.Entry> entries = new HashMap<>(store.entries());
    for (EtcdUndoLog log = store.undoLog();
        log != null && log.change.revision() > revision;
        log = log.older) {
      EtcdKv.Entry before = log.change.before();
      if (before == null) {
        entries.remove(log.change.key());
      } else {
        entries.put(log.change.key(), before);
      }
    }
    return entries;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Logs share their tails.
  public boolean equals(@Nullable Object other) {
    EtcdUndoLog first = this;
    EtcdUndoLog second = other instanceof EtcdUndoLog log ? log : null;
    while (first != second
        && first != null
        && second != null
        && first.change.equals(second.change)) {
      first = first.older;
      second = second.older;
    }
    return first == second;
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
