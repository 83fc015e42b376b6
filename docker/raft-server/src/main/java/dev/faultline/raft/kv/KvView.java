package dev.faultline.raft.kv;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import org.jspecify.annotations.Nullable;

public sealed interface KvView permits KvSnapshot, KvTransaction {

  long revision();

  KeyTree tree();

  default @Nullable KeyValue get(ByteString key) {
    return tree().get(key);
  }

  default int count(KeyRange range) {
    return tree().count(range);
  }

  /** Returns the keys of a range in ascending order. */
  default Iterable<KeyValue> in(KeyRange range) {
    return tree().in(range);
  }

  /**
   * Returns the size in bytes of an entry's key, value, revisions and version, excluding tree
   * overhead.
   */
  static long sizeBytes(@Nullable KeyValue entry) {
    return entry == null
        ? 0
        : entry.getKey().size() + (long) entry.getValue().size() + 3L * Long.BYTES;
  }
}
