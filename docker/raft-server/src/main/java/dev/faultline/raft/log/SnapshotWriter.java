package dev.faultline.raft.log;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.log.SegmentFormat.GroupHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;

/** Writes a snapshot file in chunks and syncs each one, so that log writes can be interleaved. */
final class SnapshotWriter implements AutoCloseable {

  private final LogFile file;

  /** Distinguishes this file's groups from copies of them. */
  private final long salt;

  private final Iterator<byte[]> blocks;
  private long endOffset;

  SnapshotWriter(LogFile file, Snapshot snapshot, long salt) throws IOException {
    this.file = file;
    this.salt = salt;
    this.blocks = snapshot.contents().iterator();
    var header = ByteBuffer.allocate(SnapshotDirectory.HEADER_BYTES);
    header
        .putLong(SnapshotDirectory.MAGIC)
        .putInt(SnapshotDirectory.VERSION)
        .putLong(snapshot.index())
        .putLong(snapshot.term());
    header.putLong(salt).putInt(EntryCodec.crc(header.duplicate().flip()));
    append(header);
    appendGroup(snapshot.protocolState());
  }

  /**
   * Writes at least one block, continues until {@code minBytes} are written, and syncs. Returns
   * false once the file is complete.
   */
  boolean writeNextChunk(long minBytes) throws IOException {
    long targetOffset = endOffset + minBytes;
    boolean hasMore;
    do {
      hasMore = blocks.hasNext();
      appendGroup(hasMore ? blocks.next() : new byte[0]);
    } while (hasMore && endOffset < targetOffset);
    file.sync();
    return hasMore;
  }

  private void appendGroup(byte[] body) throws IOException {
    var group = ByteBuffer.allocate(SegmentFormat.GROUP_HEADER_BYTES + body.length);
    int bodyCrc = EntryCodec.crc(ByteBuffer.wrap(body));
    new GroupHeader(salt, endOffset, body.length, bodyCrc).write(group);
    append(group.put(body));
  }

  private void append(ByteBuffer bytes) throws IOException {
    file.write(bytes.flip(), endOffset);
    endOffset += bytes.limit();
  }

  long sizeBytes() {
    return endOffset;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
