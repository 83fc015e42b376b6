package dev.faultline.raft.kv;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code from} (inclusive) to {@code to} (exclusive, or unbounded if null). May be
 * empty.
 */
public record KeyRange(ByteString from, @Nullable ByteString to) {

  /**
   * etcd's key order, which is lexicographic by unsigned bytes. Every lookup uses it, and
   * protobuf's own comparator is three times slower because it creates an iterator for each key.
   */
  public static final Comparator<ByteString> ORDER = KeyRange::compare;

  public static final KeyRange ALL = new KeyRange(ByteString.EMPTY, null);

  /**
   * A single zero byte. Appending it to a key gives the key's successor. etcd also uses it for an
   * unbounded range end.
   */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private static int compare(ByteString left, ByteString right) {
    int shared = Math.min(left.size(), right.size());
    for (int i = 0; i < shared; i++) {
      int order = Byte.compareUnsigned(left.byteAt(i), right.byteAt(i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(left.size(), right.size());
  }

  public static KeyRange of(ByteString key) {
    return new KeyRange(key, key.concat(ZERO));
  }

  /**
   * Returns the range that a key and range end denote in an etcd request. An empty end means the
   * key alone, and a single zero byte means all keys from {@code key} onward. Any other {@code
   * rangeEnd} is an exclusive upper bound.
   */
  public static KeyRange of(ByteString key, ByteString rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return of(key);
    }
    return new KeyRange(key, rangeEnd.equals(ZERO) ? null : rangeEnd);
  }

  boolean isOneKey() {
    return to != null
        && to.size() == from.size() + 1
        && to.byteAt(from.size()) == 0
        && to.startsWith(from);
  }

  public boolean contains(ByteString key) {
    return ORDER.compare(key, from) >= 0 && (to == null || ORDER.compare(key, to) < 0);
  }
}
