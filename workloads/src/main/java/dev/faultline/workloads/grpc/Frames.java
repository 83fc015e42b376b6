package dev.faultline.workloads.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A buffer of outgoing HTTP/2 frames (RFC 9113, section 6). */
final class Frames {

  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;

  // Flags.
  static final int ACK = 1;
  static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  static final int SETTINGS_INITIAL_WINDOW_SIZE = 4;
  static final int ERROR_CANCEL = 8;

  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  /** The initial size of every flow-control window, until a peer announces another. */
  static final int DEFAULT_WINDOW_BYTES = (1 << 16) - 1;

  private static final int SETTINGS_ENABLE_PUSH = 2;
  private static final int SETTING_BYTES = 6;

  private final ByteBuf buffer = Unpooled.buffer();

  /**
   * Returns the client connection preface. It disables push, sets the receive window of each
   * stream, and extends that of the connection to the maximum.
   */
  static byte[] connectionPreface(int streamWindowBytes) {
    Frames frames = new Frames();
    frames.buffer.writeBytes(PREFACE);
    frames
        .add(SETTINGS, 0, 0, 2 * SETTING_BYTES)
        .writeShort(SETTINGS_ENABLE_PUSH)
        .writeInt(0)
        .writeShort(SETTINGS_INITIAL_WINDOW_SIZE)
        .writeInt(streamWindowBytes);
    frames.addIntFrame(WINDOW_UPDATE, 0, Integer.MAX_VALUE - DEFAULT_WINDOW_BYTES);
    return frames.drain();
  }

  /**
   * Writes a frame header, and returns the buffer to which the caller must write {@code length}
   * bytes of payload.
   */
  ByteBuf add(int type, int flags, int streamId, int length) {
    return buffer.writeMedium(length).writeByte(type).writeByte(flags).writeInt(streamId);
  }

  void addIntFrame(int type, int streamId, int payload) {
    add(type, 0, streamId, Integer.BYTES).writeInt(payload);
  }

  /** Adds a request's HEADERS frame, encoded in HPACK (RFC 7541) without the dynamic table. */
  void addHeaders(
      int streamId, String scheme, String authority, String method, @Nullable Duration timeout) {
    ByteBuf headers = Unpooled.buffer().writeByte(0x83); // POST
    headers.writeByte(scheme.equals("https") ? 0x87 : 0x86);
    writeHpackString(headers.writeByte(4), "/" + method);
    writeHpackString(headers.writeByte(1), authority);
    writeHpackString(headers.writeByte(0x0f).writeByte(0x10), "application/grpc"); // content-type
    writeHpackString(writeHpackString(headers.writeByte(0), "te"), "trailers");
    if (timeout != null) {
      writeHpackString(
          writeHpackString(headers.writeByte(0), "grpc-timeout"), timeout.toMillis() + "m");
    }
    add(HEADERS, END_HEADERS, streamId, headers.readableBytes()).writeBytes(headers);
  }

  private static ByteBuf writeHpackString(ByteBuf out, String text) {
    out.writeByte(text.length()).writeCharSequence(text, StandardCharsets.US_ASCII);
    return out;
  }

  boolean isEmpty() {
    return !buffer.isReadable();
  }

  /** Returns the buffered frames and clears the buffer. */
  byte[] drain() {
    byte[] bytes = ByteBufUtil.getBytes(buffer);
    buffer.clear();
    return bytes;
  }
}
