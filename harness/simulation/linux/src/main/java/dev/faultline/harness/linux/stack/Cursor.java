package dev.faultline.harness.linux.stack;

import java.nio.ByteBuffer;

/** A position in a little-endian buffer, from which numbers are read in sequence. */
final class Cursor {

  private final ByteBuffer bytes;
  int position;

  Cursor(ByteBuffer bytes, int position) {
    this.bytes = bytes;
    this.position = position;
  }

  int unsignedByte() {
    return bytes.get(position++) & 0xff;
  }

  /** Reads a signed number of 1, 2, 4 or 8 bytes. */
  long readSigned(int sizeBytes) {
    int at = position;
    position += sizeBytes;
    return switch (sizeBytes) {
      case 1 -> bytes.get(at);
      case 2 -> bytes.getShort(at);
      case 4 -> bytes.getInt(at);
      default -> bytes.getLong(at);
    };
  }

  long readUnsigned(int sizeBytes) {
    return readSigned(sizeBytes) & (-1L >>> (Long.SIZE - sizeBytes * Byte.SIZE));
  }

  /** Reads an unsigned LEB128 number, which Go calls a varint. */
  long unsignedLeb128() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      int next = unsignedByte();
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        return value;
      }
    }
  }

  long signedLeb128() {
    int start = position;
    long value = unsignedLeb128();
    int unusedBits = Math.max(0, Long.SIZE - 7 * (position - start));
    return value << unusedBits >> unusedBits;
  }

  /** Reads a block that begins with its length as an unsigned LEB128 number. */
  ByteBuffer block() {
    int length = (int) unsignedLeb128();
    position += length;
    return bytes.slice(position - length, length).order(bytes.order());
  }
}
