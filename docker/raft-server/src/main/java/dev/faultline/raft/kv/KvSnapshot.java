package dev.faultline.raft.kv;

import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The whole store at one revision, together with its retained history. Immutable.
 *
 * @param newest the latest change since the last checkpoint (milestone), or null if there is none
 */
public record KvSnapshot(
    long revision, KeyTree tree, long sizeBytes, @Nullable Change newest, Past past)
    implements KvView {

  /** The empty store. As in etcd, its revision is 1. */
  public static final KvSnapshot EMPTY = new KvSnapshot(1, KeyTree.EMPTY, 0, null, Past.NONE);

  /** Returns the store after a revision, and records it as a checkpoint if one is due. */
  static KvSnapshot of(
      long revision, KeyTree tree, long sizeBytes, @Nullable Change newest, Past past) {
    if (newest == null || !past.isDue(revision)) {
      return new KvSnapshot(revision, tree, sizeBytes, newest, past);
    }
    var milestone = new KvSnapshot(revision, tree, sizeBytes, newest, Past.NONE);
    return new KvSnapshot(revision, tree, sizeBytes, null, past.with(milestone));
  }

  public KvTransaction begin() {
    return new KvTransaction(this);
  }

  /**
   * Returns the revision of the last compaction, which is the oldest readable one, or -1 if there
   * has been none.
   */
  public long compactedRevision() {
    return past.compacted();
  }

  public long oldestRevision() {
    return Math.max(1, past.compacted());
  }

  public Iterator<byte[]> blocks(int maxBytes) {
    return new KvBlocks(this, maxBytes);
  }

  public KvSnapshot compacted(long oldest) {
    if (oldest <= past.compacted() || oldest > revision) {
      throw new IllegalArgumentException(
          "cannot compact %d..%d at %d".formatted(past.compacted(), revision, oldest));
    }
    List<KvSnapshot> retained = new ArrayList<>(past.from(oldest));
    if (retained.isEmpty()) {
      return knowingChangesFrom(oldest, new Past(oldest, retained));
    }
    retained.set(0, retained.getFirst().knowingChangesFrom(oldest, Past.NONE));
    return new KvSnapshot(revision, tree, sizeBytes, newest, new Past(oldest, retained));
  }

  private KvSnapshot knowingChangesFrom(long oldest, Past retained) {
    return new KvSnapshot(revision, tree, sizeBytes, Change.since(newest, oldest), retained);
  }

  /**
   * Returns the store as of an earlier revision, which must be neither compacted nor in the future.
   */
  public KvSnapshot at(long earlier) {
    if (earlier == revision) {
      return this;
    }
    if (earlier < past.compacted() || earlier > revision) {
      throw new IllegalArgumentException(
          "%d is not within %d..%d".formatted(earlier, past.compacted(), revision));
    }
    KvSnapshot from = milestone(earlier);
    KeyTree then = from.tree;
    long sizeThen = from.sizeBytes;
    for (Change change = from.newest;
        change != null && change.revision() > earlier;
        change = change.previous()) {
      KeyValue before = change.before();
      KeyValue after = then.get(change.now().getKey());
      then = before == null ? then.without(change.now().getKey()) : then.with(before);
      sizeThen += KvView.sizeBytes(before) - KvView.sizeBytes(after);
    }
    return new KvSnapshot(earlier, then, sizeThen, null, Past.NONE);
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
        newestRevision, tree, sizeBytes, null, new Past(newestRevision, List.of()));
  }

  /**
   * Returns changes starting at revision {@code first}, which must not be compacted. The result
   * consists of whole revisions but may end before the latest one. It is empty only if no change is
   * that recent.
   */
  public List<Change> changesFrom(long first) {
    return Change.ascending(milestone(first).newest, first);
  }

  /**
   * Returns the first checkpoint at or after {@code revision}, or this snapshot if there is none.
   */
  private KvSnapshot milestone(long revision) {
    List<KvSnapshot> milestones = past.from(revision);
    return milestones.isEmpty() ? this : milestones.getFirst();
  }
}
