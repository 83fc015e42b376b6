package dev.faultline.raft.etcd;

import com.google.common.collect.Iterators;
import com.google.protobuf.CodedInputStream;
import dev.faultline.raft.kv.BlockWriter;
import dev.faultline.raft.kv.KvLoader;
import dev.faultline.raft.kv.KvSnapshot;
import dev.faultline.raft.lease.Lease;
import dev.faultline.raft.lease.Leases;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;

/**
 * The serialized form of the store and its leases in a snapshot. Equal contents produce identical
 * bytes. The remaining time of a lease is local to each node and is not included.
 *
 * <p>Blocks contain records, each a kind byte followed by its fields. The first block starts with a
 * format version byte. Kinds below 16 belong to the store ({@link KvLoader}). Kind 16 is a lease:
 * its ID, its TTL in seconds, and the log index of its last renewal.
 */
final class StoredContents implements Iterable<byte[]> {

  private static final byte FORMAT_VERSION = 1;
  private static final byte LEASE = 16;

  private final KvSnapshot store;
  private final int maxBlockBytes;

  /**
   * The first block, which holds the leases. They are mutable, so they are serialized at
   * construction.
   */
  private final byte[] firstBlock;

  StoredContents(KvSnapshot store, Leases leases, int maxBlockBytes) {
    this.store = store;
    this.maxBlockBytes = maxBlockBytes;
    var block = new BlockWriter().put(FORMAT_VERSION, List.of());
    for (Lease lease : leases.all()) {
      block.put(LEASE, List.of(), lease.id(), lease.ttlSeconds(), lease.renewalIndex());
    }
    firstBlock = block.toBytes();
  }

  @Override
  public Iterator<byte[]> iterator() {
    return Iterators.concat(Iterators.singletonIterator(firstBlock), store.blocks(maxBlockBytes));
  }

  /**
   * Reads the blocks produced by {@link #iterator}. Leases are restored as if they had just been
   * renewed.
   */
  static KvSnapshot read(Iterable<byte[]> blocks, Leases leases) {
    var loader = new KvLoader();
    boolean versionRead = false;
    try {
      for (byte[] block : blocks) {
        var in = CodedInputStream.newInstance(block);
        byte version = versionRead ? FORMAT_VERSION : in.readRawByte();
        if (version != FORMAT_VERSION) {
          throw new IllegalArgumentException(
              "a snapshot's contents have format %d, but this server reads %d"
                  .formatted(version, FORMAT_VERSION));
        }
        versionRead = true;
        while (!in.isAtEnd()) {
          byte kind = in.readRawByte();
          if (kind == LEASE) {
            leases.grant(in.readUInt64(), in.readUInt64(), in.readUInt64());
          } else if (!loader.readRecord(kind, in)) {
            throw new IllegalArgumentException("a snapshot has a record of unknown kind " + kind);
          }
        }
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("a part of a snapshot ends early", e);
    }
    KvSnapshot store = loader.store();
    leases.attachKeys(store);
    return store;
  }
}
