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

  private final Store storeBefore;
  private final boolean keepsUndoLog;
  private Map<Json, Entry> entries;
  private Map<Json, Json> leaseByKey;
  private Set<Json> revokedLeases;
  private long compactedRevision;
  private @Nullable EtcdUndoLog undoLog;
  private boolean hasChangedEntries;

  /**
   * Begins a transaction. Unless {@code keepsUndoLog} is set, the caller must verify the keys read
   * at old revisions.
   */
  EtcdTransaction(Store storeBefore, boolean keepsUndoLog) {
    this.storeBefore = storeBefore;
    this.keepsUndoLog = keepsUndoLog;
    entries = storeBefore.entries();
    leaseByKey = storeBefore.leases();
    revokedLeases = storeBefore.revokedLeases();
    compactedRevision = storeBefore.compacted();
    undoLog = storeBefore.undoLog();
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
        return result == null || isPossibleRangeResult(EtcdRange.of(key), result);
      }
      case EtcdKv.PUT ->
          set(
              key,
              new Entry(
                  step.value(),
                  entry == null ? 1 : entry.version() + 1,
                  storeBefore.revision() + 1));
      case EtcdKv.DELETE -> {
        if (entry != null) {
          set(key, null);
        }
        return !(result instanceof Json.Int(long count))
            || result.equals(step.value())
            || count == (entry == null ? 0 : 1);
      }
      case "attach" -> {
        leaseByKey = new HashMap<>(leaseByKey);
        leaseByKey.put(key, step.value());
        return entry != null && !revokedLeases.contains(step.value());
      }
      case "grant" -> {
        if (revokedLeases.contains(key)) {
          revokedLeases = new HashSet<>(revokedLeases);
          revokedLeases.remove(key);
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
        storeBefore.revision() + (hasChangedEntries ? 1 : 0),
        entries,
        leaseByKey,
        revokedLeases,
        compactedRevision,
        undoLog);
  }

  private void revoke(Json lease) {
    revokedLeases = new HashSet<>(revokedLeases);
    revokedLeases.add(lease);
    // set() replaces the map of leases instead of modifying it.
    leaseByKey.forEach((key, attached) -> {
      if (attached.equals(lease)) {
        set(key, null);
      }
    });
  }

  /**
   * Compacts at {@code revision} if it is available, and returns whether that outcome matches
   * {@code result}.
   */
  private boolean compact(long revision, @Nullable Json result) {
    Json expected =
        revision <= compactedRevision
            ? COMPACTED
            : revision > storeBefore.revision() ? FUTURE : Json.NULL;
    if (expected instanceof Json.Null) {
      compactedRevision = revision;
    }
    return expected.equals(result == null ? Json.NULL : result);
  }

  private boolean isPossibleRangeResult(EtcdRange range, Json result) {
    long revision = range.revision();
    if (revision > storeBefore.revision()) {
      return result.equals(FUTURE);
    }
    if (revision > 0 && revision < compactedRevision && !range.watched()) {
      return result.equals(COMPACTED);
    }
    if (result instanceof Json.Text) {
      return false;
    }
    if (revision <= 1) {
      return range.returns(revision == 1 ? Map.of() : entries, result);
    }
    return !keepsUndoLog || range.returns(EtcdUndoLog.entriesAt(storeBefore, revision), result);
  }

  /** Writes or deletes {@code key}, which also detaches it from its lease. */
  private void set(Json key, @Nullable Entry entry) {
    if (!hasChangedEntries) {
      entries = new HashMap<>(entries);
      hasChangedEntries = true;
    }
    Entry old = entry == null ? entries.remove(key) : entries.put(key, entry);
    if (keepsUndoLog) {
      undoLog = new EtcdUndoLog(storeBefore.revision() + 1, key, old, undoLog);
    }
    if (leaseByKey.containsKey(key)) {
      leaseByKey = new HashMap<>(leaseByKey);
      leaseByKey.remove(key);
    }
  }
}
