package dev.faultline.raft.log;

import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

final class SegmentFormat {

  /**
   * The format version. Version 2 differs from version 1 only in the {@link LogRecord.Start} at the
   * start of each segment.
   */
  static final int VERSION = 2;

  private static final int FIRST_VERSION = 1;
  static final int SEGMENT_HEADER_BYTES = 32;
  static final int GROUP_HEADER_BYTES = 16;

  /**
   * The maximum size of a group body. It exceeds any valid group, and limits the allocation that a
   * corrupt length can cause.
   */
  static final int MAX_BODY_BYTES = 64 << 20;

  private static final long SEGMENT_MAGIC = 0x464c_5241_4654_4c47L; // "FLRAFTLG"
  private static final int GROUP_MAGIC = 0x464c_4752; // "FLGR"

  private SegmentFormat() {}

  /**
   * The header of a group: the records that are written together under one checksum. The file's
   * random {@code salt} and the group's {@code offset} are not stored here but are covered by the
   * header's checksum, so a copy of the group is invalid anywhere else.
   */
  record GroupHeader(long salt, long offset, int lengthBytes, int bodyCrc) {

    void write(ByteBuffer out) {
      out.putInt(GROUP_MAGIC).putInt(lengthBytes).putInt(bodyCrc).putInt(crc());
    }

    private int crc() {
      var scratch = ByteBuffer.allocate(2 * Long.BYTES + 2 * Integer.BYTES);
      scratch.putLong(salt).putLong(offset).putInt(lengthBytes).putInt(bodyCrc).flip();
      return EntryCodec.crc(scratch);
    }
  }

  static ByteBuffer segmentHeader(long number, long salt) {
    var header = ByteBuffer.allocate(SEGMENT_HEADER_BYTES);
    header.putLong(SEGMENT_MAGIC).putInt(VERSION).putLong(number).putLong(salt);
    header.putInt(EntryCodec.crc(header.duplicate().flip()));
    return header.flip();
  }

  /** Validates the header of segment {@code number}, and returns its salt. */
  static long readSalt(ByteBuffer header, Path file, long number) throws CorruptLogException {
    if (header.remaining() < SEGMENT_HEADER_BYTES) {
      throw new CorruptLogException(file, 0, "the segment's header is incomplete");
    }
    if (header.getLong() != SEGMENT_MAGIC) {
      throw new CorruptLogException(file, 0, "this is not a segment of a Raft log");
    }
    int version = header.getInt();
    if (version < FIRST_VERSION || version > VERSION) {
      throw new CorruptLogException(
          file, 0, "format version %d, but this server reads %d".formatted(version, VERSION));
    }
    long storedNumber = header.getLong();
    long salt = header.getLong();
    if (header.getInt()
        != EntryCodec.crc(header.duplicate().rewind().limit(header.position() - 4))) {
      throw new CorruptLogException(file, 0, "the segment's header fails its checksum");
    }
    if (storedNumber != number) {
      throw new CorruptLogException(file, 0, "this is segment " + storedNumber + " by its header");
    }
    return salt;
  }

  static @Nullable GroupHeader readGroupHeader(ByteBuffer in, long salt, long offset) {
    if (in.remaining() < GROUP_HEADER_BYTES || in.getInt() != GROUP_MAGIC) {
      return null;
    }
    var header = new GroupHeader(salt, offset, in.getInt(), in.getInt());
    boolean plausible = header.lengthBytes() >= 0 && header.lengthBytes() <= MAX_BODY_BYTES;
    return plausible && in.getInt() == header.crc() ? header : null;
  }

  static ByteBuffer read(LogFile file, Path path, long offset, long length) throws IOException {
    var bytes = ByteBuffer.allocate(Math.toIntExact(length));
    while (bytes.hasRemaining()) {
      if (file.read(bytes, offset + bytes.position()) < 0) {
        throw new StorageException(path + " became shorter while it was read");
      }
    }
    return bytes.flip();
  }
}
