package dev.faultline.raft.log;

import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.log.SegmentFormat.GroupHeader;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

final class SegmentReader {

  interface Visitor {
    void visit(LogRecord record, long offset) throws IOException;
  }

  private final Path path;
  private final Protocol protocol;
  private final boolean last;
  private final ByteBuffer segment;

  /** The segment's random number, which the checksum of each group header covers. */
  final long salt;

  /** Reads the whole segment into memory. Only the last segment may end with a torn write. */
  SegmentReader(LogFile file, Path path, Protocol protocol, long number, boolean last)
      throws IOException {
    this.path = path;
    this.protocol = protocol;
    this.last = last;
    this.segment = SegmentFormat.read(file, path, 0, file.sizeBytes());
    this.salt = SegmentFormat.readSalt(segment.slice(), path, number);
  }

  /** Visits the records in order, and returns the offset at which the valid data ends. */
  long replay(Visitor visitor) throws IOException {
    int offset = SegmentFormat.SEGMENT_HEADER_BYTES;
    while (offset < segment.limit()) {
      ByteBuffer body = readGroup(offset);
      if (body == null) {
        if (protocol.policy().keeps(Rule.REJECT_CORRUPT_LOG)) {
          throwIfCorrupt(offset);
        }
        return offset;
      }
      int next = offset + SegmentFormat.GROUP_HEADER_BYTES + body.remaining();
      replayGroup(body, offset, visitor);
      offset = next;
    }
    return offset;
  }

  private void replayGroup(ByteBuffer body, long offset, Visitor visitor) throws IOException {
    while (body.hasRemaining()) {
      LogRecord record;
      try {
        record = LogRecord.read(body, protocol);
      } catch (IllegalArgumentException | BufferUnderflowException e) {
        // The checksum matches, so this is not a torn write.
        throw new CorruptLogException(path, offset, "a record makes no sense: " + e.getMessage());
      }
      visitor.visit(record, offset);
    }
  }

  /**
   * Returns the body of the record group at {@code offset}, or null if it is incomplete or damaged.
   */
  private @Nullable ByteBuffer readGroup(int offset) {
    GroupHeader header = SegmentFormat.readGroupHeader(segment.position(offset), salt, offset);
    if (header == null || header.lengthBytes() > segment.remaining()) {
      return null;
    }
    ByteBuffer body = segment.slice(segment.position(), header.lengthBytes());
    return EntryCodec.crc(body.duplicate()) == header.bodyCrc() ? body : null;
  }

  /** Returns whether the segment contains only preallocated zeros from {@code offset} onward. */
  boolean endsAt(long offset) {
    int start = Math.toIntExact(offset);
    int length = segment.limit() - start;
    return segment.slice(start, length).mismatch(ByteBuffer.allocate(length)) < 0;
  }

  /**
   * Throws if the invalid group at {@code offset} is corrupt rather than torn. It must once have
   * been durable if a later group or segment exists.
   */
  private void throwIfCorrupt(int offset) throws IOException {
    if (!last) {
      throw new CorruptLogException(
          path, offset, "a group of records is damaged, and later segments follow");
    }
    if (endsAt(offset)) {
      return;
    }
    for (int i = offset + 1; i <= segment.limit() - SegmentFormat.GROUP_HEADER_BYTES; i++) {
      if (SegmentFormat.readGroupHeader(segment.position(i), salt, i) != null) {
        throw new CorruptLogException(
            path, offset, "a group of records is damaged, and another one follows at offset " + i);
      }
    }
  }
}
