package dev.faultline.raft.kv;

import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The change that one revision made to one key. Each change links to the previous one, so that the
 * history takes little more memory than the written data.
 *
 * @param now the new key-value pair; for a deletion, only the key and the revision
 * @param before the old key-value pair, or null if the key did not exist
 */
public record Change(KeyValue now, @Nullable KeyValue before, @Nullable Change previous) {

  public long revision() {
    return now.getModRevision();
  }

  public boolean isDeletion() {
    return now.getVersion() == 0;
  }

  /** Copies the chain without the changes before {@code revision}. Returns null if none remain. */
  static @Nullable Change since(@Nullable Change newest, long revision) {
    Change retained = null;
    for (Change change : listOldestFirst(newest, revision)) {
      retained = new Change(change.now, change.before, retained);
    }
    return retained;
  }

  /** Returns the chain's changes at or after {@code revision}. */
  static List<Change> listOldestFirst(@Nullable Change newest, long revision) {
    var changes = new ArrayList<Change>();
    for (Change at = newest; at != null && at.revision() >= revision; at = at.previous) {
      changes.add(at);
    }
    return changes.reversed();
  }
}
