package dev.faultline.harness.explain.wire;

import dev.faultline.harness.ByteText;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One message of the PostgreSQL protocol. The methods that read its body throw {@link
 * BufferUnderflowException} if it is malformed.
 *
 * @param type its first byte; 0 for the messages that begin a connection, which have no type
 * @param end the offset after its last byte
 */
record PostgresFrame(int type, ByteBuffer body, int end) {
  // Object identifiers of types, from the catalog pg_type.
  static final int UNKNOWN_TYPE = 0;
  private static final int BOOL = 16;
  private static final int INT8 = 20;
  private static final int INT2 = 21;
  private static final int INT4 = 23;
  private static final int FLOAT8 = 701;
  private static final int UUID_TYPE = 2950;

  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");
  private static final Pattern TEXT = Pattern.compile("[^\\x00-\\x08\\x0e-\\x1f\\x{fffd}]*");

  /** Returns the message at {@code offset}; null if it is incomplete or has an invalid length. */
  static @Nullable PostgresFrame at(byte[] data, int offset, boolean hasType) {
    int start = offset + (hasType ? 1 : 0);
    int length = data.length - start < Integer.BYTES ? 0 : ByteBuffer.wrap(data).getInt(start);
    return length < Integer.BYTES || length > data.length - start
        ? null
        : new PostgresFrame(
            hasType ? data[offset] : 0,
            ByteBuffer.wrap(data, start + Integer.BYTES, length - Integer.BYTES),
            start + length);
  }

  String readString() {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (byte next = body.get(); next != 0; next = body.get()) {
      text.write(next);
    }
    return text.toString(StandardCharsets.UTF_8);
  }

  int readCount() {
    return Short.toUnsignedInt(body.getShort());
  }

  String readRest() {
    return ByteText.of(readBytes(body.remaining()));
  }

  private byte[] readBytes(int length) {
    if (length > body.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    body.get(bytes);
    return bytes;
  }

  /**
   * Reads a parameter or a column, and returns it as an SQL literal.
   *
   * @param binaryType its type if it is known to be in binary format, or else {@link
   *     #UNKNOWN_TYPE}. Then two, four or eight bytes that begin with a zero are taken for an
   *     integer.
   */
  String readValue(int binaryType) {
    int length = body.getInt();
    if (length < 0) {
      return "NULL";
    }
    byte[] bytes = readBytes(length);
    ByteBuffer value = ByteBuffer.wrap(bytes);
    boolean hasIntegerSize =
        length == Short.BYTES || length == Integer.BYTES || length == Long.BYTES;
    if (hasIntegerSize
        && (List.of(INT2, INT4, INT8).contains(binaryType)
            || (binaryType == UNKNOWN_TYPE && bytes[0] == 0))) {
      return new BigInteger(bytes).toString();
    } else if (binaryType == BOOL && length == 1) {
      return String.valueOf(bytes[0] != 0);
    } else if (binaryType == FLOAT8 && length == Double.BYTES) {
      return String.valueOf(value.getDouble());
    } else if (binaryType == UUID_TYPE && length == 2 * Long.BYTES) {
      return "'" + new UUID(value.getLong(), value.getLong()) + "'";
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (NUMBER.matcher(text).matches()) {
      return text;
    }
    return "'"
        + ByteText.shorten(
            TEXT.matcher(text).matches()
                ? text.replace("'", "''")
                : "\\x" + HexFormat.of().formatHex(bytes))
        + "'";
  }
}
