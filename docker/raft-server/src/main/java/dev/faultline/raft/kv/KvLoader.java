package dev.faultline.raft.kv;

import com.google.protobuf.CodedInputStream;
import io.etcd.jetcd.api.KeyValue;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reconstructs a store from the output of {@link KvSnapshot#blocks}. */
public final class KvLoader {

  /**
   * The kind of the first record, which holds the oldest readable revision and the compaction
   * revision.
   */
  static final byte STORE = 1;

  /** The kind of a record that holds a key as of the oldest revision. */
  static final byte KEY = 2;

  /**
   * The kind of a record that holds a key's state after a change at the oldest revision or later.
   */
  static final byte CHANGE = 3;

  private long oldest = 1;
  private KeyTree tree = KeyTree.EMPTY;
  private long sizeBytes;
  private @Nullable Change newest;
  private KvHistory history = KvHistory.NONE;

  /**
   * The transaction that collects the changes of the current revision, once that is past the
   * oldest.
   */
  private @Nullable KvTransaction transaction;

  /**
   * Reads a record whose kind byte has already been consumed. Returns false if the kind is not one
   * of the store's.
   */
  public boolean readRecord(byte kind, CodedInputStream in) throws IOException {
    switch (kind) {
      case STORE -> {
        oldest = in.readUInt64();
        history = new KvHistory(in.readUInt64(), List.of());
      }
      case KEY -> {
        KeyValue entry = readKeyValue(in);
        tree = tree.with(entry);
        sizeBytes += KvView.sizeBytes(entry);
      }
      case CHANGE -> applyChange(readKeyValue(in));
      default -> {
        return false;
      }
    }
    return true;
  }

  private static KeyValue readKeyValue(CodedInputStream in) throws IOException {
    return KeyValue.newBuilder()
        .setKey(in.readBytes())
        .setValue(in.readBytes())
        .setCreateRevision(in.readUInt64())
        .setModRevision(in.readUInt64())
        .setVersion(in.readUInt64())
        .setLease(in.readUInt64())
        .build();
  }

  private void applyChange(KeyValue now) {
    if (now.getModRevision() == oldest) {
      // The tree already includes this change, and its previous value is never needed.
      newest = new Change(now, null, newest);
      return;
    }
    if (transaction == null || transaction.revision() < now.getModRevision()) {
      transaction = store().begin();
    }
    transaction.write(now, transaction.get(now.getKey()));
  }

  public KvSnapshot store() {
    return transaction == null
        ? KvSnapshot.of(oldest, tree, sizeBytes, newest, history)
        : transaction.end();
  }
}
