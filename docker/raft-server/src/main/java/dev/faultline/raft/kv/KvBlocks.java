package dev.faultline.raft.kv;

import com.google.common.collect.AbstractIterator;
import io.etcd.jetcd.api.KeyValue;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a store in blocks: all keys at the oldest readable revision, followed by every change
 * from that revision on. The store is immutable, so serialization can run concurrently with writes.
 */
final class KvBlocks extends AbstractIterator<byte[]> {

  /** The target block size. A block ends with the record that reaches this size. */
  private static final int BLOCK_BYTES = 512 << 10;

  private final int blockBytes;
  private final Iterator<KeyValue> keys;
  private final Iterator<Change> changes;
  private BlockWriter block = new BlockWriter();

  KvBlocks(KvSnapshot store, int maxBytes) {
    blockBytes = Math.min(BLOCK_BYTES, maxBytes);
    KvSnapshot oldest = store.at(store.oldestRevision());
    block.put(KvLoader.STORE, List.of(), oldest.revision(), store.compactedRevision());
    keys = oldest.in(KeyRange.ALL).iterator();
    changes =
        Stream.iterate(
                store.changesFrom(oldest.revision()),
                batch -> !batch.isEmpty(),
                batch -> store.changesFrom(batch.getLast().revision() + 1))
            .flatMap(List::stream)
            .iterator();
  }

  @Override
  protected byte @Nullable [] computeNext() {
    while (keys.hasNext() && hasRoom()) {
      write(KvLoader.KEY, keys.next());
    }
    while (changes.hasNext() && hasRoom()) {
      write(KvLoader.CHANGE, changes.next().now());
    }
    byte[] full = block.toBytes();
    block = new BlockWriter();
    return full.length == 0 ? endOfData() : full;
  }

  private boolean hasRoom() {
    return block.out.getTotalBytesWritten() < blockBytes;
  }

  private void write(byte kind, KeyValue entry) {
    block.put(
        kind,
        List.of(entry.getKey(), entry.getValue()),
        entry.getCreateRevision(),
        entry.getModRevision(),
        entry.getVersion(),
        entry.getLease());
  }
}
