package dev.faultline.harness.explain.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A packet of the MySQL and MariaDB protocol. Reading past its end throws {@link
 * BufferUnderflowException}.
 *
 * @param sequence its number within a command and the reply, modulo 256
 * @param end the offset after it in the stream
 */
record MysqlPacket(int sequence, ByteBuffer body, int end) {
  private static final int HEADER_BYTES = 4;

  /** Returns the packet at {@code offset}; null if it is incomplete. */
  static @Nullable MysqlPacket at(byte[] data, int offset) {
    int start = offset + HEADER_BYTES;
    if (start > data.length) {
      return null;
    }
    int header = ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN).getInt(offset);
    int length = header & 0xffffff;
    return length > data.length - start
        ? null
        : new MysqlPacket(
            header >>> 24,
            ByteBuffer.wrap(data, start, length).slice().order(ByteOrder.LITTLE_ENDIAN),
            start + length);
  }

  /** Returns its first byte, or -1 if it is empty. */
  int type() {
    return body.limit() == 0 ? -1 : Byte.toUnsignedInt(body.get(0));
  }

  long readUnsigned(int bytes) {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= Byte.toUnsignedLong(body.get()) << (Byte.SIZE * i);
    }
    return value;
  }

  /** Reads a length-encoded integer. */
  long readLength() {
    int first = Byte.toUnsignedInt(body.get());
    return switch (first) {
      case 0xfc -> readUnsigned(2);
      case 0xfd -> readUnsigned(3);
      case 0xfe -> readUnsigned(8);
      default -> first;
    };
  }

  byte[] readBytes(long count) {
    if (count < 0 || count > body.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[(int) count];
    body.get(bytes);
    return bytes;
  }

  void skip(long count) {
    var _ = readBytes(count);
  }

  String readRest() {
    return new String(readBytes(body.remaining()), StandardCharsets.UTF_8);
  }
}
