package dev.faultline.harness.simulation.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/** A FIFO buffer of bytes that have arrived but have not been read yet. */
final class ByteQueue {

  private final Queue<byte[]> chunks = new ArrayDeque<>();

  /** The number of bytes already read from the first chunk. */
  private int offset;

  private int size;

  int size() {
    return size;
  }

  void add(byte[] chunk) {
    if (chunk.length > 0) {
      chunks.add(chunk);
      size += chunk.length;
    }
  }

  /** Consumes the next {@code count} bytes of {@code from} and returns them as a new array. */
  static byte[] take(ByteBuffer from, int count) {
    byte[] chunk = new byte[count];
    from.get(chunk);
    return chunk;
  }

  /** Moves as many bytes as fit into {@code to}, and returns their number. */
  int read(ByteBuffer to) {
    return take(to.remaining(), to::put);
  }

  /** Like {@link #read}, but does not consume the bytes. */
  int peek(ByteBuffer to) {
    int before = to.position();
    int from = offset;
    for (byte[] chunk : chunks) {
      to.put(chunk, from, Math.min(to.remaining(), chunk.length - from));
      from = 0;
    }
    return to.position() - before;
  }

  /** Discards up to {@code maxBytes} bytes, and returns the number discarded. */
  int drop(int maxBytes) {
    return take(maxBytes, (chunk, from, count) -> {});
  }

  private interface ChunkConsumer {
    void read(byte[] chunk, int from, int count);
  }

  /**
   * Removes up to {@code maxBytes} bytes, passes them to {@code reader}, and returns their number.
   */
  private int take(int maxBytes, ChunkConsumer reader) {
    int consumed = 0;
    for (byte[] first; consumed < maxBytes && (first = chunks.peek()) != null; ) {
      int count = Math.min(maxBytes - consumed, first.length - offset);
      reader.read(first, offset, count);
      consumed += count;
      offset += count;
      if (offset == first.length) {
        chunks.remove();
        offset = 0;
      }
    }
    size -= consumed;
    return consumed;
  }
}
