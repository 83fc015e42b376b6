package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.transport.Handshake.ProtocolException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes {@link PeerFrame}s, which consist of a length, a CRC32C, a type and fields.
 * Stateless.
 */
final class FrameCodec {

  /**
   * The maximum size of a frame body: well above the largest append request, yet easy to hold in
   * memory.
   */
  static final int MAX_BODY_BYTES = 8 << 20;

  static final int HEADER_BYTES = 2 * Integer.BYTES;

  private static final byte PING = 1;
  private static final byte PONG = 2;

  /** A decoder that rejects every message, for connections that expect only pongs. */
  static final Function<ByteBuffer, Message> NO_MESSAGES =
      _ -> {
        throw new IllegalArgumentException("no message is expected here");
      };

  private FrameCodec() {}

  static int sizeBytes(PeerFrame frame) {
    return HEADER_BYTES
        + switch (frame) {
          case PeerFrame.Ping(long _, int paddingBytes) -> Byte.BYTES + Long.BYTES + paddingBytes;
          case PeerFrame.Pong _ -> Byte.BYTES + Long.BYTES;
          case PeerFrame.Data(var message) -> message.sizeBytes();
        };
  }

  static void write(ByteBuffer out, PeerFrame frame) {
    int start = out.position();
    out.position(start + HEADER_BYTES);
    switch (frame) {
      case PeerFrame.Ping(long token, int paddingBytes) ->
          out.put(PING).putLong(token).put(new byte[paddingBytes]);
      case PeerFrame.Pong(long token) -> out.put(PONG).putLong(token);
      case PeerFrame.Data(var message) -> message.write(out);
    }
    int bodyBytes = out.position() - start - HEADER_BYTES;
    out.putInt(start, bodyBytes);
    out.putInt(start + Integer.BYTES, EntryCodec.crc(out.slice(start + HEADER_BYTES, bodyBytes)));
  }

  static ByteBuf encode(ByteBufAllocator allocator, PeerFrame frame) {
    int sizeBytes = sizeBytes(frame);
    ByteBuf bytes = allocator.ioBuffer(sizeBytes, sizeBytes);
    write(bytes.internalNioBuffer(0, sizeBytes), frame);
    return bytes.writerIndex(sizeBytes);
  }

  /** Reads one frame, or returns null without consuming anything if it is incomplete. */
  static @Nullable PeerFrame read(ByteBuf in, Function<ByteBuffer, Message> messageDecoder)
      throws ProtocolException {
    if (in.readableBytes() < HEADER_BYTES) {
      return null;
    }
    int length = in.getInt(in.readerIndex());
    if (length < 1 || length > MAX_BODY_BYTES) {
      throw new ProtocolException("a frame of " + length + " bytes");
    }
    if (in.readableBytes() - HEADER_BYTES < length) {
      return null;
    }
    int crc = in.skipBytes(Integer.BYTES).readInt();
    ByteBuffer body = in.nioBuffer(in.readerIndex(), length);
    in.skipBytes(length);
    return decode(body, crc, messageDecoder);
  }

  private static PeerFrame decode(
      ByteBuffer body, int crc, Function<ByteBuffer, Message> messageDecoder)
      throws ProtocolException {
    if (EntryCodec.crc(body.duplicate()) != crc) {
      throw new ProtocolException("a frame fails its checksum");
    }
    try {
      PeerFrame frame =
          switch (body.get(body.position())) {
            case PING -> readPing(body);
            case PONG -> new PeerFrame.Pong(body.position(body.position() + 1).getLong());
            default -> new PeerFrame.Data(messageDecoder.apply(body));
          };
      if (body.hasRemaining()) {
        throw new ProtocolException(body.remaining() + " bytes too many in a frame");
      }
      return frame;
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw new ProtocolException("a frame makes no sense: " + e);
    }
  }

  private static PeerFrame readPing(ByteBuffer body) {
    long token = body.position(body.position() + 1).getLong();
    int paddingBytes = body.remaining();
    while (body.hasRemaining()) {
      if (body.get() != 0) {
        throw new IllegalArgumentException("padding that is not zero");
      }
    }
    return new PeerFrame.Ping(token, paddingBytes);
  }

  sealed interface PeerFrame {

    /**
     * Asks the acceptor to respond once it has read the whole frame, including {@code paddingBytes}
     * zeros.
     */
    record Ping(long token, int paddingBytes) implements PeerFrame {}

    /** Echoes a ping's token, or reports with {@link #STILL_READING} that data is arriving. */
    record Pong(long token) implements PeerFrame {

      /**
       * The token that means that the acceptor is still reading. A long message can delay pings
       * considerably.
       */
      static final long STILL_READING = 0;
    }

    record Data(Message message) implements PeerFrame {}
  }
}
