package dev.faultline.raft.log;

import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.log.SegmentFormat.GroupHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

final class SegmentWriter implements AutoCloseable {

  private static final int INITIAL_BUFFER_BYTES = 4 << 10;

  private final LogFile file;

  /** The segment's random number, which the checksum of each group header covers. */
  private final long salt;

  private long endOffset;

  /** The end offset of the preallocated zeros. */
  private long preallocatedEndOffset;

  private ByteBuffer buffer;

  SegmentWriter(LogFile file, long salt, long endOffset) {
    this.file = file;
    this.salt = salt;
    this.endOffset = endOffset;
    this.buffer = file.allocateBuffer(INITIAL_BUFFER_BYTES);
  }

  long sizeBytes() {
    return endOffset;
  }

  /** Writes {@code records} under one checksum, and syncs the file. */
  void append(List<LogRecord> records) throws IOException {
    long totalBytes = 0;
    for (LogRecord record : records) {
      totalBytes += record.sizeBytes();
    }
    if (totalBytes > SegmentFormat.MAX_BODY_BYTES) {
      throw new StorageException("a record of " + totalBytes + " bytes is too large for the log");
    }
    int bodyBytes = (int) totalBytes;
    ByteBuffer group = clearedBuffer(SegmentFormat.GROUP_HEADER_BYTES + bodyBytes);
    group.position(SegmentFormat.GROUP_HEADER_BYTES);
    for (LogRecord record : records) {
      record.write(group);
    }
    group.flip().position(SegmentFormat.GROUP_HEADER_BYTES);
    int bodyCrc = EntryCodec.crc(group.duplicate());
    group.rewind();
    new GroupHeader(salt, endOffset, bodyBytes, bodyCrc).write(group);
    group.rewind();
    int groupBytes = group.remaining();
    file.write(group, endOffset);
    endOffset += groupBytes;
    if (endOffset > preallocatedEndOffset) {
      preallocatedEndOffset = file.preallocate(endOffset);
    }
    file.sync();
  }

  private ByteBuffer clearedBuffer(int capacityBytes) {
    if (buffer.capacity() < capacityBytes) {
      buffer = file.allocateBuffer(Math.max(capacityBytes, 2 * buffer.capacity()));
    }
    return buffer.clear();
  }

  /** Truncates the preallocated space, and returns whether there was any. */
  boolean truncatePreallocation() throws IOException {
    boolean hasPreallocation = preallocatedEndOffset > endOffset;
    if (hasPreallocation) {
      file.truncate(endOffset);
      preallocatedEndOffset = endOffset;
    }
    return hasPreallocation;
  }

  /**
   * Truncates and closes the segment so that another can follow. Only the last segment may have
   * preallocated space.
   */
  void finish() throws IOException {
    if (truncatePreallocation()) {
      file.sync();
    }
    close();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
