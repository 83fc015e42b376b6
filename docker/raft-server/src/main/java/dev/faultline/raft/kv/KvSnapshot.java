package dev.faultline.raft.kv;

import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The whole store at one revision, together with its retained history. Immutable.
 *
 * @param newest the latest change since the last checkpoint, or null if there is none
 */
public record KvSnapshot(
    long revision, KeyTree tree, long sizeBytes, @Nullable Change newest, KvHistory history)
    implements KvView {

  /** The empty store. As in etcd, its revision is 1. */
  public static final KvSnapshot EMPTY = new KvSnapshot(1, KeyTree.EMPTY, 0, null, KvHistory.NONE);

  /** Returns the store after a revision, and records it as a checkpoint if one is due. */
  static KvSnapshot of(
      long revision, KeyTree tree, long sizeBytes, @Nullable Change newest, KvHistory history) {
    if (newest == null || !history.isCheckpointDue(revision)) {
      return new KvSnapshot(revision, tree, sizeBytes, newest, history);
    }
    var checkpoint = new KvSnapshot(revision, tree, sizeBytes, newest, KvHistory.NONE);
    return new KvSnapshot(revision, tree, sizeBytes, null, history.with(checkpoint));
  }

  public KvTransaction begin() {
    return new KvTransaction(this);
  }

  /**
   * Returns the revision of the last compaction, which is the oldest readable one, or -1 if there
   * has been none.
   */
  public long compactedRevision() {
    return history.compactedRevision();
  }

  public long oldestRevision() {
    return Math.max(1, history.compactedRevision());
  }

  /**
   * Serializes the store and its history in blocks. A block ends at the latest with the record that
   * reaches {@code maxBytes}.
   */
  public Iterator<byte[]> blocks(int maxBytes) {
    return new KvBlocks(this, maxBytes);
  }

  /** Returns this store without the history before revision {@code oldest}. */
  public KvSnapshot compacted(long oldest) {
    if (oldest <= history.compactedRevision() || oldest > revision) {
      throw new IllegalArgumentException(
          "cannot compact %d..%d at %d".formatted(history.compactedRevision(), revision, oldest));
    }
    List<KvSnapshot> retained = new ArrayList<>(history.from(oldest));
    if (retained.isEmpty()) {
      return retainingChangesFrom(oldest, new KvHistory(oldest, retained));
    }
    retained.set(0, retained.getFirst().retainingChangesFrom(oldest, KvHistory.NONE));
    return new KvSnapshot(revision, tree, sizeBytes, newest, new KvHistory(oldest, retained));
  }

  private KvSnapshot retainingChangesFrom(long oldest, KvHistory retained) {
    return new KvSnapshot(revision, tree, sizeBytes, Change.since(newest, oldest), retained);
  }

  /**
   * Returns the store as of an earlier revision, which must be neither compacted nor in the future.
   */
  public KvSnapshot at(long targetRevision) {
    if (targetRevision == revision) {
      return this;
    }
    if (targetRevision < history.compactedRevision() || targetRevision > revision) {
      throw new IllegalArgumentException(
          "%d is not within %d..%d"
              .formatted(targetRevision, history.compactedRevision(), revision));
    }
    KvSnapshot from = checkpointAtOrAfter(targetRevision);
    KeyTree oldTree = from.tree;
    long oldSizeBytes = from.sizeBytes;
    for (Change change = from.newest;
        change != null && change.revision() > targetRevision;
        change = change.previous()) {
      KeyValue before = change.before();
      KeyValue after = oldTree.get(change.now().getKey());
      oldTree = before == null ? oldTree.without(change.now().getKey()) : oldTree.with(before);
      oldSizeBytes += KvView.sizeBytes(before) - KvView.sizeBytes(after);
    }
    return new KvSnapshot(targetRevision, oldTree, oldSizeBytes, null, KvHistory.NONE);
  }

  /**
   * Returns the same keys without history, and with the revision reset to their highest
   * modification revision.
   */
  public KvSnapshot atNewestKey() {
    long newestRevision = EMPTY.revision;
    for (KeyValue key : in(KeyRange.ALL)) {
      newestRevision = Math.max(newestRevision, key.getModRevision());
    }
    return new KvSnapshot(
        newestRevision, tree, sizeBytes, null, new KvHistory(newestRevision, List.of()));
  }

  /**
   * Returns changes starting at revision {@code first}, which must not be compacted. The result
   * consists of whole revisions but may end before the latest one. It is empty only if no change is
   * that recent.
   */
  public List<Change> changesFrom(long first) {
    return Change.listOldestFirst(checkpointAtOrAfter(first).newest, first);
  }

  /**
   * Returns the first checkpoint at or after {@code revision}, or this snapshot if there is none.
   */
  private KvSnapshot checkpointAtOrAfter(long revision) {
    List<KvSnapshot> checkpoints = history.from(revision);
    return checkpoints.isEmpty() ? this : checkpoints.getFirst();
  }
}
