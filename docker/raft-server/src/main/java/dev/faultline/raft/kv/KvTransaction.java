package dev.faultline.raft.kv;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of writes that form one revision. The transaction sees its own writes. Other readers see
 * them only when the resulting snapshot is published.
 */
public final class KvTransaction implements KvView {

  private final KvSnapshot startSnapshot;
  private KeyTree tree;
  private long sizeBytes;

  /**
   * The latest change of this transaction, or of the store if this transaction has written nothing.
   */
  private @Nullable Change newest;

  private boolean written;

  KvTransaction(KvSnapshot startSnapshot) {
    this.startSnapshot = startSnapshot;
    this.tree = startSnapshot.tree();
    this.sizeBytes = startSnapshot.sizeBytes();
    this.newest = startSnapshot.newest();
  }

  public KvSnapshot startSnapshot() {
    return startSnapshot;
  }

  @Override
  public long revision() {
    return written ? startSnapshot.revision() + 1 : startSnapshot.revision();
  }

  @Override
  public KeyTree tree() {
    return tree;
  }

  /** Sets a key, and returns its previous state, or null if it did not exist. */
  public @Nullable KeyValue put(ByteString key, ByteString value, long lease) {
    long revision = startSnapshot.revision() + 1;
    KeyValue before = tree.get(key);
    KeyValue.Builder next =
        before == null
            ? KeyValue.newBuilder().setKey(key).setCreateRevision(revision)
            : before.toBuilder();
    next.setValue(value).setLease(lease).setModRevision(revision).setVersion(next.getVersion() + 1);
    write(next.build(), before);
    return before;
  }

  public List<KeyValue> deleteRange(KeyRange range) {
    long revision = startSnapshot.revision() + 1;
    List<KeyValue> deleted = new ArrayList<>();
    for (KeyValue entry : tree.in(range)) {
      deleted.add(entry);
      write(KeyValue.newBuilder().setKey(entry.getKey()).setModRevision(revision).build(), entry);
    }
    return deleted;
  }

  /**
   * Records the new state of a key, which may be a deletion.
   *
   * @param before the key's current state in this transaction, or null if it is absent
   */
  void write(KeyValue after, @Nullable KeyValue before) {
    // Take the previous value from the start snapshot, because a key may be written more than once
    // in a transaction.
    var change = new Change(after, written ? startSnapshot.get(after.getKey()) : before, newest);
    tree = change.isDeletion() ? tree.without(after.getKey()) : tree.with(after);
    sizeBytes += (change.isDeletion() ? 0 : KvView.sizeBytes(after)) - KvView.sizeBytes(before);
    newest = change;
    written = true;
  }

  /** Returns the store with this transaction's writes applied. */
  public KvSnapshot end() {
    return written
        ? KvSnapshot.of(revision(), tree, sizeBytes, newest, startSnapshot.history())
        : startSnapshot;
  }
}
