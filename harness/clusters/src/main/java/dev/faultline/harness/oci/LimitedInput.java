package dev.faultline.harness.oci;

import java.io.IOException;
import java.io.InputStream;

/**
 * Fails when a stream is longer than allowed, which a compressed one does not reveal in advance.
 */
final class LimitedInput extends InputStream {
  private final InputStream in;
  private final long maxBytes;
  private long position;
  private long headerEnd = Long.MAX_VALUE;

  LimitedInput(InputStream in, long maxBytes) {
    this.in = in;
    this.maxBytes = maxBytes;
  }

  /**
   * Allows only {@code bytes} more until {@link #endHeader}, because a header is kept in memory.
   */
  void beginHeader(int bytes) {
    headerEnd = position + bytes;
  }

  void endHeader() {
    headerEnd = Long.MAX_VALUE;
  }

  @Override
  public int read() throws IOException {
    byte[] one = readNBytes(1);
    return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count;
    try {
      count = in.read(buffer, offset, length);
    } catch (IOException _) {
      throw InvalidImageException.damaged("its data is truncated or corrupt");
    }
    position += Math.max(0, count);
    if (position > maxBytes) {
      throw InvalidImageException.tooLarge(maxBytes);
    }
    if (position > headerEnd) {
      throw InvalidImageException.damaged("a layer has an oversized tar header");
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
