package dev.faultline.checkers.assertions;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.zip.CRC32;

/** The read position in a growing file of lines. It detects when the file has been rewritten. */
final class TailedFile {

  /** Longer lines are cut to this length, which bounds the memory that a program can use up. */
  private static final int MAX_LINE_BYTES = 16 << 20;

  private static final int BUFFER_BYTES = 1 << 16;

  /** How many of the bytes before the read position are compared to detect a rewrite. */
  private static final int CHECKSUM_BYTES = 4096;

  /** Receives the lines of the file. */
  interface LineHandler {

    /** Handles a line, which is {@code terminated} unless it is the unfinished last one. */
    void accept(String line, boolean terminated);
  }

  /** The offset after the last complete line. */
  private long position;

  private long checksum;
  private long lastLength;

  /** Returns whether the file had this length when it was last read. */
  boolean hadLength(long length) {
    return length == lastLength;
  }

  /**
   * Returns whether the lines that were read have since been replaced, and if so goes back to the
   * start. The length does not show that, because the file may have grown again.
   */
  boolean rewindIfRewritten(RandomAccessFile file) throws IOException {
    if (position == 0 || (position <= file.length() && checksum == checksumBeforePosition(file))) {
      return false;
    }
    position = 0;
    checksum = 0;
    return true;
  }

  /** Reads the new lines. An unterminated last line is passed again by the next call. */
  void read(RandomAccessFile file, LineHandler lines) throws IOException {
    long length = file.length();
    long offset = position;
    byte[] buffer = new byte[BUFFER_BYTES];
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (offset < length) {
      file.seek(offset);
      int count = file.read(buffer);
      if (count < 0) {
        break;
      }
      int from = 0;
      for (int i = 0; i < count; i++) {
        if (buffer[i] == '\n') {
          line.write(buffer, from, Math.min(i - from, MAX_LINE_BYTES - line.size()));
          lines.accept(line.toString(UTF_8), true);
          line.reset();
          from = i + 1;
          position = offset + from;
        }
      }
      line.write(buffer, from, Math.min(count - from, MAX_LINE_BYTES - line.size()));
      offset += count;
    }
    lastLength = offset;
    checksum = checksumBeforePosition(file);
    if (line.size() > 0) {
      lines.accept(line.toString(UTF_8), false);
    }
  }

  private long checksumBeforePosition(RandomAccessFile file) throws IOException {
    byte[] bytes = new byte[(int) Math.min(CHECKSUM_BYTES, position)];
    file.seek(position - bytes.length);
    CRC32 crc = new CRC32();
    crc.update(bytes, 0, Math.max(0, file.read(bytes)));
    return crc.getValue();
  }
}
