package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** An input stream whose text is generated from another stream on demand, one piece at a time. */
abstract class GeneratedTextStream extends InputStream {

  private final InputStream source;
  private byte[] chunk = new byte[0];
  private int position;

  /** Creates a stream. Closing it also closes {@code source}. */
  GeneratedTextStream(InputStream source) {
    this.source = source;
  }

  /** Returns the next piece of text, or null at the end. */
  abstract @Nullable String nextChunk() throws IOException;

  @Override
  public final int read() throws IOException {
    return fillBuffer() ? chunk[position++] & 0xff : -1;
  }

  @Override
  public final int read(byte[] into, int start, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fillBuffer()) {
      return -1;
    }
    int count = Math.min(length, chunk.length - position);
    System.arraycopy(chunk, position, into, start, count);
    position += count;
    return count;
  }

  @Override
  public final void close() throws IOException {
    source.close();
  }

  /** Generates text until there are unread bytes. Returns false at the end of the stream. */
  private boolean fillBuffer() throws IOException {
    while (position == chunk.length) {
      String next = nextChunk();
      if (next == null) {
        return false;
      }
      chunk = next.getBytes(UTF_8);
      position = 0;
    }
    return true;
  }
}
