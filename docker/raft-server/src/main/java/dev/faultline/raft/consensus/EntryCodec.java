package dev.faultline.raft.consensus;

import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Serializes log entries, in the same format on disk and on the wire. The format has no version
 * field of its own: the segment header carries the version on disk, and the handshake on the wire.
 */
public final class EntryCodec {

  private static final byte NO_OP = 0;
  private static final byte COMMAND = 1;

  private static final int MAX_NAME_BYTES = 255;
  private static final int ENTRY_HEADER_BYTES = Long.BYTES + Long.BYTES + Byte.BYTES;
  private static final int COMMAND_FIXED_BYTES = 3 * Long.BYTES + Integer.BYTES;

  private EntryCodec() {}

  public static int sizeBytes(Entry entry) {
    return ENTRY_HEADER_BYTES
        + switch (entry.payload()) {
          case Payload.NoOp _ -> 0;
          case Payload.Command command -> sizeBytes(command);
        };
  }

  public static void write(ByteBuffer out, Entry entry) {
    out.putLong(entry.index()).putLong(entry.term());
    switch (entry.payload()) {
      case Payload.NoOp _ -> out.put(NO_OP);
      case Payload.Command command -> {
        out.put(COMMAND);
        writeCommand(out, command);
      }
    }
  }

  public static Entry read(ByteBuffer in) {
    long index = in.getLong();
    long term = in.getLong();
    byte kind = in.get();
    return switch (kind) {
      case NO_OP -> new Entry(index, term, new Payload.NoOp());
      case COMMAND -> new Entry(index, term, readCommand(in));
      default -> throw new IllegalArgumentException("unknown kind of entry " + kind);
    };
  }

  public static int sizeBytes(List<Entry> entries) {
    int sizeBytes = Integer.BYTES;
    for (Entry entry : entries) {
      sizeBytes += sizeBytes(entry);
    }
    return sizeBytes;
  }

  public static void write(ByteBuffer out, List<Entry> entries) {
    out.putInt(entries.size());
    for (Entry entry : entries) {
      write(out, entry);
    }
  }

  public static List<Entry> readAll(ByteBuffer in) {
    int count = readCount(in, ENTRY_HEADER_BYTES);
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      entries.add(read(in));
    }
    return entries;
  }

  public static int sizeBytes(Payload.Command command) {
    return sizeBytes(command.id().origin()) + COMMAND_FIXED_BYTES + command.command().length;
  }

  public static void writeCommand(ByteBuffer out, Payload.Command command) {
    ProposalId id = command.id();
    writeNode(out, id.origin());
    out.putLong(id.incarnation()).putLong(id.sequence()).putLong(id.firstPending());
    out.putInt(command.command().length).put(command.command());
  }

  public static Payload.Command readCommand(ByteBuffer in) {
    var id = new ProposalId(readNode(in), in.getLong(), in.getLong(), in.getLong());
    return new Payload.Command(id, readBytes(in));
  }

  public static byte[] readBytes(ByteBuffer in) {
    var bytes = new byte[readCount(in, 1)];
    in.get(bytes);
    return bytes;
  }

  /**
   * Reads an element count, and checks that the remaining bytes can hold that many elements of at
   * least {@code minElementBytes} each.
   */
  public static int readCount(ByteBuffer in, int minElementBytes) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / minElementBytes) {
      throw new IllegalArgumentException(
          count + " parts do not fit the " + in.remaining() + " bytes that are left");
    }
    return count;
  }

  public static int sizeBytes(@Nullable Enum<?> constant) {
    return 1 + (constant == null ? 0 : constant.name().length());
  }

  /** Writes an enum constant by name, so that adding constants does not change the format. */
  public static void writeEnum(ByteBuffer out, @Nullable Enum<?> constant) {
    byte[] name = (constant == null ? "" : constant.name()).getBytes(StandardCharsets.UTF_8);
    out.put((byte) name.length).put(name);
  }

  public static <E extends Enum<E>> @Nullable E readEnum(ByteBuffer in, Class<E> type) {
    String name = readName(in);
    return name.isEmpty() ? null : Enum.valueOf(type, name);
  }

  public static int crc(ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  public static int sizeBytes(@Nullable NodeId node) {
    return 1 + (node == null ? 0 : node.name().getBytes(StandardCharsets.UTF_8).length);
  }

  public static void writeNode(ByteBuffer out, @Nullable NodeId node) {
    byte[] name = node == null ? new byte[0] : node.name().getBytes(StandardCharsets.UTF_8);
    if (name.length > MAX_NAME_BYTES || (node != null && name.length == 0)) {
      throw new IllegalArgumentException("a node's name has 1 to 255 bytes: '" + node + "'");
    }
    out.put((byte) name.length).put(name);
  }

  public static NodeId readNode(ByteBuffer in) {
    NodeId node = readNodeOrNull(in);
    if (node == null) {
      throw new IllegalArgumentException("a node's name is missing");
    }
    return node;
  }

  public static @Nullable NodeId readNodeOrNull(ByteBuffer in) {
    String name = readName(in);
    return name.isEmpty() ? null : new NodeId(name);
  }

  private static String readName(ByteBuffer in) {
    var name = new byte[Byte.toUnsignedInt(in.get())];
    in.get(name);
    return new String(name, StandardCharsets.UTF_8);
  }
}
