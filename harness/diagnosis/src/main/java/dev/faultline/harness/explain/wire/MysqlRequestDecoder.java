package dev.faultline.harness.explain.wire;

import dev.faultline.harness.ByteText;
import java.math.BigDecimal;
import java.nio.BufferUnderflowException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes what a client sends to MySQL or MariaDB. Each execution of a prepared statement shows its
 * SQL text and parameters. See "Client/Server Protocol" in MySQL's source documentation.
 */
final class MysqlRequestDecoder extends WireDecoder {
  private static final int CLIENT_COMPRESS = 1 << 5;
  private static final int CLIENT_SSL = 1 << 11;
  private static final int CLIENT_ZSTD_COMPRESSION_ALGORITHM = 1 << 26;
  private static final int CLIENT_QUERY_ATTRIBUTES = 1 << 27;

  private static final int COM_QUIT = 0x01;
  private static final int COM_QUERY = 0x03;
  private static final int COM_PING = 0x0e;
  private static final int COM_STMT_PREPARE = 0x16;
  private static final int COM_STMT_EXECUTE = 0x17;
  private static final int COM_STMT_SEND_LONG_DATA = 0x18;
  private static final int COM_STMT_CLOSE = 0x19;

  /** MariaDB's id for the statement that was prepared last. */
  private static final int LAST_STATEMENT = -1;

  private static final int UNSIGNED = 0x8000;

  /** A parameter, or quoted text, which cannot contain one. */
  private static final Pattern PARAMETER = Pattern.compile("'[^']*+'|\"[^\"]*+\"|`[^`]*+`|(\\?)");

  /**
   * A prepared statement. An execution sends the {@code types} of its parameters only if they have
   * changed.
   */
  private record Statement(String sql, int parameterCount, List<Integer> types) {}

  private final MysqlReplyDecoder server;
  private final Map<Integer, Statement> statements = new LinkedHashMap<>();
  private int exchange;
  private boolean hasLongData;

  /**
   * Creates a decoder. {@code server} must have decoded the replies, which have the ids of
   * statements.
   */
  MysqlRequestDecoder(byte[] data, MysqlReplyDecoder server, MessageDecoders decoders) {
    super(data, decoders);
    this.server = server;
  }

  /** Returns whether a client has asked for neither encryption nor compression. */
  static boolean isReadable(byte[] data) {
    return !hasCapability(data, CLIENT_SSL | CLIENT_COMPRESS | CLIENT_ZSTD_COMPRESSION_ALGORITHM);
  }

  private static boolean hasCapability(byte[] data, int flags) {
    MysqlPacket login = MysqlPacket.at(data, 0);
    return login != null
        && login.body().limit() >= Integer.BYTES
        && (login.body().getInt() & flags) != 0;
  }

  @Override
  boolean decodeNext() {
    MysqlPacket packet = MysqlPacket.at(data, position);
    if (packet == null) {
      return false;
    }
    try {
      if (packet.sequence() == 0) {
        decodeCommand(packet);
      } else if (exchange == 0) {
        addMessageUpTo(packet.end(), exchange, "Startup", "Startup: login");
      }
    } catch (BufferUnderflowException _) {
      return false;
    }
    position = packet.end();
    return isReadable(data);
  }

  private void decodeCommand(MysqlPacket packet) {
    packet.skip(1);
    switch (packet.type()) {
      // With CLIENT_QUERY_ATTRIBUTES, two bytes announce that there are none.
      case COM_QUERY ->
          addStatement(packet.end(), ++exchange, packet.readRest().replaceFirst("^\0\1", ""));
      case COM_STMT_PREPARE -> prepare(packet);
      case COM_STMT_EXECUTE -> {
        addStatement(packet.end(), ++exchange, executedSql(packet));
        hasLongData = false;
      }
      case COM_STMT_SEND_LONG_DATA -> hasLongData = true;
      case COM_QUIT, COM_STMT_CLOSE -> {} // They have no reply.
      case COM_PING -> addMessageUpTo(packet.end(), ++exchange, "PING", "PING");
      default -> addMessageUpTo(packet.end(), ++exchange, "Command", "Command " + packet.type());
    }
  }

  private void prepare(MysqlPacket packet) {
    String sql = packet.readRest();
    MysqlPacket reply = server.reply(++exchange);
    statements.remove(LAST_STATEMENT);
    if (reply != null && reply.body().get() == 0) {
      int id = reply.body().getInt();
      reply.skip(2); // The number of columns.
      Statement statement = new Statement(sql, (int) reply.readUnsigned(2), new ArrayList<>());
      statements.put(id, statement);
      statements.put(LAST_STATEMENT, statement);
    }
    addMessageUpTo(packet.end(), exchange, "Prepare", "Prepare: " + sql);
  }

  private String executedSql(MysqlPacket packet) {
    Statement statement = statements.get(packet.body().getInt());
    if (statement == null) {
      return "EXECUTE";
    }
    if (statement.parameterCount == 0 || hasLongData) {
      return statement.sql;
    }
    packet.skip(5); // The flags and the iteration count.
    boolean hasNames = hasCapability(data, CLIENT_QUERY_ATTRIBUTES);
    long count = hasNames ? packet.readLength() : statement.parameterCount;
    BitSet nulls = BitSet.valueOf(packet.readBytes(Math.ceilDiv(count, Byte.SIZE)));
    if (packet.body().get() == 1) {
      statement.types.clear();
      while (statement.types.size() < count) {
        statement.types.add((int) packet.readUnsigned(2));
        packet.skip(hasNames ? packet.readLength() : 0);
      }
    }
    Deque<String> values = new ArrayDeque<>();
    for (int type : statement.types) {
      values.add(nulls.get(values.size()) ? "NULL" : readValue(packet, type));
    }
    return PARAMETER
        .matcher(statement.sql)
        .replaceAll(match ->
            Matcher.quoteReplacement(
                match.group(1) == null || values.isEmpty() ? match.group() : values.remove()));
  }

  private static String readValue(MysqlPacket packet, int type) {
    return switch (type & 0xff) {
      case 1 -> readInteger(packet, type, 1); // TINY
      case 2, 13 -> readInteger(packet, type, 2); // SHORT, YEAR
      case 3, 9 -> readInteger(packet, type, 4); // LONG, INT24
      case 8 -> readInteger(packet, type, 8); // LONGLONG
      case 4 -> Float.toString(packet.body().getFloat());
      case 5 -> { // DOUBLE, as which JavaScript also sends integers
        double value = packet.body().getDouble();
        yield Double.isFinite(value)
            ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
            : Double.toString(value);
      }
      default -> "'" + ByteText.of(packet.readBytes(packet.readLength())) + "'";
    };
  }

  private static String readInteger(MysqlPacket packet, int type, int bytes) {
    long value = packet.readUnsigned(bytes);
    int spareBits = Long.SIZE - bytes * Byte.SIZE;
    return (type & UNSIGNED) != 0
        ? Long.toUnsignedString(value)
        : Long.toString((value << spareBits) >> spareBits);
  }
}
