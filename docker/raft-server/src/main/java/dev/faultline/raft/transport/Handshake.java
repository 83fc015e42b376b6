package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.NodeId;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The first bytes of a connection, in both directions. Their format is the same in every version.
 *
 * <p>A name is encoded as a length byte followed by UTF-8. An empty name means no node.
 */
final class Handshake {

  /** The transport version. Version 2 allows padding in pings. */
  static final byte VERSION = 2;

  /** The purpose of a connection that carries another node's messages. */
  static final byte PEER = 1;

  /** The purpose of a connection that only sends pings, to test reachability. */
  static final byte PROBE = 2;

  private static final int MAGIC = 0x464c_5050; // "FLPP"

  private Handshake() {}

  /**
   * The first message from the connecting side. A probe has no name, and may omit the node that it
   * expects to reach.
   */
  record Hello(
      byte version, byte purpose, long clusterId, @Nullable NodeId from, @Nullable NodeId to) {

    void write(ByteBuf out) {
      out.writeInt(MAGIC).writeByte(version).writeByte(purpose).writeLong(clusterId);
      writeText(out, from == null ? "" : from.name());
      writeText(out, to == null ? "" : to.name());
    }

    /** Reads a hello, or returns null without consuming anything if it is incomplete. */
    static @Nullable Hello read(ByteBuf buffer) throws ProtocolException {
      return readIfComplete(
          buffer,
          in -> {
            byte version = readVersion(in);
            byte purpose = in.readByte();
            if (purpose != PEER && purpose != PROBE) {
              throw new ProtocolException("unknown purpose " + purpose);
            }
            return new Hello(version, purpose, in.readLong(), readNode(in), readNode(in));
          });
    }
  }

  /**
   * Writes the acceptor's response. {@code refusal} is the reason for a rejection, or empty to
   * accept.
   */
  static void writeResponse(ByteBuf out, String refusal) {
    writeText(out.writeInt(MAGIC).writeByte(VERSION), refusal);
  }

  /**
   * Reads the acceptor's response, and returns false without consuming anything if it is
   * incomplete. A rejection causes an exception.
   */
  static boolean readResponse(ByteBuf buffer) throws ProtocolException {
    Boolean accepted =
        readIfComplete(
            buffer,
            in -> {
              byte version = readVersion(in);
              String refusal = readText(in);
              if (!refusal.isEmpty()) {
                throw new ProtocolException("refused: " + refusal);
              }
              if (version != VERSION) {
                throw new ProtocolException(
                    "the acceptor speaks version " + version + ", not " + VERSION);
              }
              return true;
            });
    return accepted != null;
  }

  private interface Decoder<T> {
    T from(ByteBuf in) throws ProtocolException;
  }

  private static <T> @Nullable T readIfComplete(ByteBuf buffer, Decoder<T> decoder)
      throws ProtocolException {
    int start = buffer.readerIndex();
    try {
      return decoder.from(buffer);
    } catch (IndexOutOfBoundsException e) {
      buffer.readerIndex(start);
      return null;
    }
  }

  private static byte readVersion(ByteBuf in) throws ProtocolException {
    if (in.readInt() != MAGIC) {
      throw new ProtocolException("not a Raft peer");
    }
    return in.readByte();
  }

  private static void writeText(ByteBuf out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, 255);
    out.writeByte(length).writeBytes(bytes, 0, length);
  }

  private static String readText(ByteBuf in) {
    return in.readSlice(in.readUnsignedByte()).toString(StandardCharsets.UTF_8);
  }

  private static @Nullable NodeId readNode(ByteBuf in) {
    String name = readText(in);
    return name.isEmpty() ? null : new NodeId(name);
  }

  static final class ProtocolException extends IOException {

    ProtocolException(String message) {
      super(message);
    }
  }
}
