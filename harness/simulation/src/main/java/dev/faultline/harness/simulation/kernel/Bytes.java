package dev.faultline.harness.simulation.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/** A FIFO buffer of bytes that have arrived but have not been read yet. */
final class Bytes {

  private final Queue<byte[]> pieces = new ArrayDeque<>();

  /** The number of bytes already read from the first chunk. */
  private int offset;

  private int size;

  int size() {
    return size;
  }

  void add(byte[] piece) {
    if (piece.length > 0) {
      pieces.add(piece);
      size += piece.length;
    }
  }

  /** Consumes the next {@code count} bytes of {@code from} and returns them as a new array. */
  static byte[] take(ByteBuffer from, int count) {
    byte[] piece = new byte[count];
    from.get(piece);
    return piece;
  }

  /** Moves as many bytes as fit into {@code to}, and returns their number. */
  int read(ByteBuffer to) {
    return take(to.remaining(), to::put);
  }

  /** Like {@link #read}, but does not consume the bytes. */
  int peek(ByteBuffer to) {
    int before = to.position();
    int from = offset;
    for (byte[] piece : pieces) {
      to.put(piece, from, Math.min(to.remaining(), piece.length - from));
      from = 0;
    }
    return to.position() - before;
  }

  /** Discards up to {@code most} bytes, and returns the number discarded. */
  int drop(int most) {
    return take(most, (piece, from, count) -> {});
  }

  private interface Reader {
    void read(byte[] piece, int from, int count);
  }

  private int take(int most, Reader reader) {
    int done = 0;
    for (byte[] first; done < most && (first = pieces.peek()) != null; ) {
      int count = Math.min(most - done, first.length - offset);
      reader.read(first, offset, count);
      done += count;
      offset += count;
      if (offset == first.length) {
        pieces.remove();
        offset = 0;
      }
    }
    size -= done;
    return done;
  }
}
