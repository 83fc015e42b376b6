package dev.faultline.harness.explain.wire;

import dev.faultline.harness.ByteText;
import dev.faultline.results.text.NumberText;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decodes what a MySQL or MariaDB server sends. All packets of the reply to a command are one
 * message.
 */
final class MysqlReplyDecoder extends WireDecoder {
  private static final Pattern GREETING = Pattern.compile("\n\\d+\\.\\d+\\.\\d+");
  private static final int OK = 0;
  private static final int EOF = 0xfe;
  private static final int ERR = 0xff;
  private static final int PREPARE_OK_BYTES = 12;

  private final boolean isReadable;

  /** The offset of the reply to each command. Exchange 0 is the handshake. */
  private final List<Integer> replyOffsets = new ArrayList<>();

  /** Creates a decoder. Unless the session {@code isReadable}, it stops after the greeting. */
  MysqlReplyDecoder(byte[] data, boolean isReadable, MessageDecoders decoders) {
    super(data, decoders);
    this.isReadable = isReadable;
  }

  static boolean hasGreeting(byte[] data) {
    MysqlPacket first = MysqlPacket.at(data, 0);
    return first != null && first.sequence() == 0 && GREETING.matcher(first.readRest()).lookingAt();
  }

  /** Returns the first packet of the reply to a command; null if there is none. */
  @Nullable MysqlPacket reply(int exchange) {
    return exchange > replyOffsets.size()
        ? null
        : MysqlPacket.at(data, replyOffsets.get(exchange - 1));
  }

  @Override
  boolean decodeNext() {
    MysqlPacket first = MysqlPacket.at(data, position);
    if (first == null) {
      return false;
    }
    if (first.sequence() == 1) {
      replyOffsets.add(position);
    }
    List<String> rows = new ArrayList<>();
    MysqlPacket last = first;
    MysqlPacket next = MysqlPacket.at(data, first.end());
    while (position > 0 && next != null && next.sequence() == ((last.sequence() + 1) & 0xff)) {
      String text = ByteText.of(data, next.end() - next.body().limit(), next.end());
      boolean isColumnDefinition = text.startsWith("\\x03def");
      if (next.type() < EOF && !isColumnDefinition) {
        rows.add(text);
      }
      last = next;
      next = MysqlPacket.at(data, last.end());
    }
    try {
      addMessageUpTo(
          last.end(),
          replyOffsets.size(),
          last.type() == ERR ? "error" : "reply",
          describe(last.type() == ERR ? last : first, rows));
    } catch (BufferUnderflowException _) {
      return false;
    }
    position = last.end();
    return isReadable;
  }

  private String describe(MysqlPacket packet, List<String> rows) {
    packet.skip(1);
    if (packet.type() == ERR) {
      return "ERROR "
          + packet.readUnsigned(2)
          + " "
          + packet.readRest().replaceFirst("^#(\\w{5})", "($1) ");
    }
    if (packet.sequence() != 1) {
      return "handshake";
    }
    if (packet.type() == OK) {
      // The reply to COM_STMT_PREPARE has a statement's id in place of the affected rows.
      return packet.body().limit() == PREPARE_OK_BYTES
          ? "OK"
          : "OK, " + NumberText.count(packet.readLength(), "row");
    }
    return NumberText.count(rows.size(), "row")
        + (rows.isEmpty() ? "" : ": " + String.join(", ", rows));
  }
}
