package dev.faultline.harness.explain.wire;

import com.google.common.base.CharMatcher;
import dev.faultline.harness.ByteText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes one direction of a connection. Any input is accepted: decoding stops at the first bytes
 * that are incomplete or malformed.
 */
public abstract sealed class WireDecoder
    permits Http1Decoder,
        Http2Decoder,
        MysqlReplyDecoder,
        MysqlRequestDecoder,
        PostgresReplyDecoder,
        PostgresRequestDecoder,
        RespDecoder,
        StreamDecoder {

  /**
   * The messages in one direction of a connection.
   *
   * @param decodedBytes how many leading bytes were understood. They include control frames, for
   *     which there are no messages.
   */
  public record Direction(List<WireMessage> messages, int decodedBytes) {}

  /**
   * The messages of a connection.
   *
   * @param isStateless whether each request stands alone, as in HTTP, and unlike a commit in a
   *     database session
   */
  public record Connection(Direction fromClient, Direction fromServer, boolean isStateless) {}

  private static final Pattern SQL_VERB =
      Pattern.compile("(?s)(?:[\\s(]|/\\*.*?\\*/|--[^\\n]*+)*+(\\w*)");

  final byte[] data;
  final MessageDecoders decoders;
  private final List<WireMessage> messages = new ArrayList<>();

  /** The offset up to which {@link #data} has been decoded. */
  int position;

  WireDecoder(byte[] data, MessageDecoders decoders) {
    this.data = data;
    this.decoders = decoders;
  }

  /** Decodes a connection. If its protocol is unknown, no bytes are decoded. */
  public static Connection decode(byte[] fromClient, byte[] fromServer, MessageDecoders decoders) {
    if (Http2Decoder.hasPreface(fromClient)) {
      Http2Decoder client = new Http2Decoder(fromClient, null, decoders);
      return new Connection(
          client.decodeAll(), new Http2Decoder(fromServer, client, decoders).decodeAll(), true);
    }
    Http1Decoder client = new Http1Decoder(fromClient, null, decoders);
    Direction requests = client.decodeAll();
    Direction responses = new Http1Decoder(fromServer, client, decoders).decodeAll();
    if (requests.decodedBytes() > 0 || responses.decodedBytes() > 0) {
      return new Connection(requests, responses, true);
    }
    Connection custom =
        new Connection(
            new StreamDecoder(fromClient, true, decoders).decodeAll(),
            new StreamDecoder(fromServer, false, decoders).decodeAll(),
            false);
    return custom.fromClient.decodedBytes > 0 || custom.fromServer.decodedBytes > 0
        ? custom
        : decodeDatabaseSession(fromClient, fromServer, decoders).orElse(custom);
  }

  private static Optional<Connection> decodeDatabaseSession(
      byte[] fromClient, byte[] fromServer, MessageDecoders decoders) {
    if (MysqlReplyDecoder.hasGreeting(fromServer)) {
      MysqlReplyDecoder server =
          new MysqlReplyDecoder(fromServer, MysqlRequestDecoder.isReadable(fromClient), decoders);
      Direction replies = server.decodeAll();
      return Optional.of(
          new Connection(
              new MysqlRequestDecoder(fromClient, server, decoders).decodeAll(), replies, false));
    }
    PostgresRequestDecoder postgres = new PostgresRequestDecoder(fromClient, decoders);
    Direction statements = postgres.decodeAll();
    if (statements.decodedBytes > 0) {
      Direction replies =
          new PostgresReplyDecoder(fromServer, postgres.encryptionRequests(), decoders).decodeAll();
      return Optional.of(new Connection(statements, replies, false));
    }
    RespDecoder redis = new RespDecoder(fromClient, null, decoders);
    Direction commands = redis.decodeAll();
    return commands.decodedBytes == 0
        ? Optional.empty()
        : Optional.of(
            new Connection(
                commands, new RespDecoder(fromServer, redis, decoders).decodeAll(), false));
  }

  /** Decodes the next unit at {@link #position}, and returns false if there is none. */
  abstract boolean decodeNext();

  final Direction decodeAll() {
    while (position < data.length && decodeNext()) {
      // The condition advances the position.
    }
    return new Direction(messages, position);
  }

  final void addMessage(int endOffset, int sizeBytes, int exchangeId, String type, String details) {
    String text = ByteText.shorten((type + " " + details).strip());
    messages.add(new WireMessage(endOffset, sizeBytes, exchangeId, type, text));
  }

  /** Adds a message that consists of all bytes since the previous one. */
  final void addMessageUpTo(int endOffset, int exchangeId, String type, String text) {
    int sizeBytes = endOffset - (messages.isEmpty() ? 0 : messages.getLast().end());
    String line = CharMatcher.whitespace().trimAndCollapseFrom(text, ' ');
    messages.add(new WireMessage(endOffset, sizeBytes, exchangeId, type, ByteText.shorten(line)));
  }

  /** Adds an SQL statement, whose type is its first word. */
  final void addStatement(int endOffset, int exchangeId, String sql) {
    Matcher verb = SQL_VERB.matcher(ByteText.shorten(sql));
    String type = verb.lookingAt() ? verb.group(1).toUpperCase(Locale.ROOT) : "";
    // Connection pools test their connections with empty statements.
    addMessageUpTo(
        endOffset,
        exchangeId,
        type.isEmpty() ? "EmptyQuery" : type,
        sql.isBlank() ? "(empty statement)" : sql);
  }
}
