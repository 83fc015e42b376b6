package dev.faultline.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;

public interface LogFile extends AutoCloseable {

  long sizeBytes() throws IOException;

  /**
   * Reads up to {@code target.remaining()} bytes at {@code offset}. Returns the number of bytes
   * read, or -1 at the end of the file.
   */
  int read(ByteBuffer target, long offset) throws IOException;

  /** Allocates a buffer of the kind that this file writes most efficiently. */
  default ByteBuffer allocateBuffer(int capacityBytes) {
    return ByteBuffer.allocate(capacityBytes);
  }

  /** Writes all remaining bytes of {@code source} at {@code offset}. */
  void write(ByteBuffer source, long offset) throws IOException;

  /**
   * Preallocates zeros after {@code offset}, the end of the file, if that makes syncs faster.
   * Returns the new file size.
   */
  default long preallocate(long offset) throws IOException {
    return offset;
  }

  void truncate(long sizeBytes) throws IOException;

  /**
   * Makes all writes and truncations durable. After an exception it is unknown how much is durable,
   * and a second call may not report the loss.
   */
  void sync() throws IOException;

  @Override
  void close() throws IOException;
}
