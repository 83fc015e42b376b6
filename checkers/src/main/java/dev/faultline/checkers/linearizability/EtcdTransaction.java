package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.EtcdKv.Entry;
import dev.faultline.checkers.linearizability.EtcdKv.Step;
import dev.faultline.checkers.linearizability.EtcdKv.Store;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps of one {@link EtcdKv} transaction to a copy of the store, and verifies their
 * results.
 */
final class EtcdTransaction {
  static final Json COMPACTED = Json.of("compacted");
  private static final Json FUTURE = Json.of("future");

  private final Store before;
  private final boolean keepsUndoLog;
  private Map<Json, Entry> entries;
  private Map<Json, Json> leases;
  private Set<Json> revoked;
  private long compacted;
  private @Nullable EtcdUndoLog undoLog;
  private boolean changed;

  /**
   * Begins a transaction. Unless {@code keepsUndoLog} is set, the caller must verify the keys read
   * at old revisions.
   */
  EtcdTransaction(Store before, boolean keepsUndoLog) {
    this.before = before;
    this.keepsUndoLog = keepsUndoLog;
    entries = before.entries();
    leases = before.leases();
    revoked = before.revoked();
    compacted = before.compacted();
    undoLog = before.undoLog();
  }

  /**
   * Applies {@code step}, and returns whether it can return {@code result}, which is null if
   * unknown.
   */
  boolean apply(Step step, @Nullable Json result) {
    Json key = step.key();
    Entry entry = entries.get(key);
    switch (step.function()) {
      case EtcdKv.GET -> {
        return result == null || EtcdKv.matchesRead(entry, result);
      }
      case EtcdKv.RANGE -> {
        return result == null || canReturn(EtcdRange.of(key), result);
      }
      case EtcdKv.PUT ->
          set(
              key,
              new Entry(
                  step.value(), entry == null ? 1 : entry.version() + 1, before.revision() + 1));
      case EtcdKv.DELETE -> {
        if (entry != null) {
          set(key, null);
        }
        return !(result instanceof Json.Int(long count))
            || result.equals(step.value())
            || count == (entry == null ? 0 : 1);
      }
      case "attach" -> {
        leases = new HashMap<>(leases);
        leases.put(key, step.value());
        return entry != null && !revoked.contains(step.value());
      }
      case "grant" -> {
        if (revoked.contains(key)) {
          revoked = new HashSet<>(revoked);
          revoked.remove(key);
        }
      }
      case EtcdKv.REVOKE -> revoke(key);
      case "compact" -> {
        return compact(((Json.Int) key).value(), result);
      }
      default -> throw new IllegalArgumentException("not an operation: " + step);
    }
    return true;
  }

  Store commit() {
    return new Store(
        before.revision() + (changed ? 1 : 0), entries, leases, revoked, compacted, undoLog);
  }

  private void revoke(Json lease) {
    revoked = new HashSet<>(revoked);
    revoked.add(lease);
    // set() replaces the map of leases instead of modifying it.
    leases.forEach((key, attached) -> {
      if (attached.equals(lease)) {
        set(key, null);
      }
    });
  }

  private boolean compact(long revision, @Nullable Json result) {
    Json expected =
        revision <= compacted ? COMPACTED : revision > before.revision() ? FUTURE : Json.NULL;
    if (expected instanceof Json.Null) {
      compacted = revision;
    }
    return expected.equals(result == null ? Json.NULL : result);
  }

  private boolean canReturn(EtcdRange range, Json result) {
    long revision = range.revision();
    if (revision > before.revision()) {
      return result.equals(FUTURE);
    }
    if (revision > 0 && revision < compacted && !range.watched()) {
      return result.equals(COMPACTED);
    }
    if (result instanceof Json.Text) {
      return false;
    }
    if (revision <= 1) {
      return range.returns(revision == 1 ? Map.of() : entries, result);
    }
    return !keepsUndoLog || range.returns(EtcdUndoLog.entriesAt(before, revision), result);
  }

  /** Writes or deletes {@code key}, which also detaches it from its lease. */
  private void set(Json key, @Nullable Entry entry) {
    if (!changed) {
      entries = new HashMap<>(entries);
      changed = true;
    }
    Entry old = entry == null ? entries.remove(key) : entries.put(key, entry);
    if (keepsUndoLog) {
      undoLog = new EtcdUndoLog(before.revision() + 1, key, old, undoLog);
    }
    if (leases.containsKey(key)) {
      leases = new HashMap<>(leases);
      leases.remove(key);
    }
  }
}
