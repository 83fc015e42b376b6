package dev.faultline.harness.explain.wire;

import dev.faultline.harness.ByteText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes the commands or the replies of a Redis connection, in RESP2 or RESP3. */
final class RespDecoder extends WireDecoder {
  private static final int MAX_DEPTH = 32;
  private static final Pattern LENGTH = Pattern.compile("\\d{1,9}");
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w:./{}*@=+-]+");

  /** The commands after which the server no longer sends exactly one reply to each. */
  private static final Pattern STARTS_STREAM = Pattern.compile("[PS]?SUBSCRIBE|P?SYNC|MONITOR");

  /** The decoder of the commands if this one decodes replies, and otherwise null. */
  private final @Nullable RespDecoder commandDecoder;

  private int pairedCommands = Integer.MAX_VALUE;
  private int exchange;

  /** The offset of the next value. It becomes the position once a message is complete. */
  private int cursor;

  RespDecoder(byte[] data, @Nullable RespDecoder commandDecoder, MessageDecoders decoders) {
    super(data, decoders);
    this.commandDecoder = commandDecoder;
  }

  @Override
  boolean decodeNext() {
    cursor = position;
    boolean isComplete = commandDecoder == null ? decodeCommand() : decodeReply(commandDecoder);
    if (isComplete) {
      position = cursor;
    }
    return isComplete;
  }

  private boolean decodeCommand() {
    String count = data[cursor++] == '*' ? readLine() : null;
    List<String> words = count == null ? null : readElements(count, 1, 0);
    if (words == null || words.isEmpty()) {
      return false;
    }
    String command = words.getFirst().toUpperCase(Locale.ROOT);
    if (STARTS_STREAM.matcher(command).matches()) {
      pairedCommands = Math.min(pairedCommands, exchange + 1);
    }
    boolean mayHavePassword = command.equals("AUTH") || command.equals("HELLO");
    addMessageUpTo(
        cursor,
        nextExchange(pairedCommands),
        command,
        mayHavePassword ? command : String.join(" ", words));
    return true;
  }

  private boolean decodeReply(RespDecoder commands) {
    byte type = data[cursor];
    String value = readValue(0);
    if (value == null) {
      return false;
    }
    boolean isPushOrAttribute = type == '>' || type == '|';
    addMessageUpTo(
        cursor,
        isPushOrAttribute ? WireMessage.UNPAIRED : nextExchange(commands.pairedCommands),
        type == '-' || type == '!' ? "error" : "reply",
        value);
    return true;
  }

  private int nextExchange(int limit) {
    return exchange < limit ? exchange++ : WireMessage.UNPAIRED;
  }

  /** Returns the next value as text; null if it is incomplete or malformed. */
  private @Nullable String readValue(int depth) {
    int type = cursor < data.length ? data[cursor++] : 0;
    String line = readLine();
    if (line == null || depth > MAX_DEPTH) {
      return null;
    }
    if (type == '_' || ((type == '$' || type == '*') && line.equals("-1"))) {
      return "(nil)";
    }
    return switch (type) {
      case '+', '-', ':', ',', '(', '#' -> line;
      case '$', '=', '!' -> readBulkString(line);
      case '*', '~', '>', '%', '|' -> {
        List<String> elements = readElements(line, type == '%' || type == '|' ? 2 : 1, depth);
        yield elements == null ? null : ByteText.shorten(elements.toString());
      }
      default -> null;
    };
  }

  private @Nullable List<String> readElements(String count, int valuesPerEntry, int depth) {
    if (!LENGTH.matcher(count).matches()) {
      return null;
    }
    List<String> elements = new ArrayList<>();
    for (int left = valuesPerEntry * Integer.parseInt(count); left > 0; left--) {
      String element = readValue(depth + 1);
      if (element == null) {
        return null;
      }
      elements.add(element);
    }
    return elements;
  }

  private @Nullable String readBulkString(String length) {
    if (!LENGTH.matcher(length).matches() || Integer.parseInt(length) > data.length - cursor) {
      return null;
    }
    int start = cursor;
    cursor += Integer.parseInt(length);
    String text = ByteText.of(data, start, cursor);
    if (!Objects.equals(readLine(), "")) {
      return null;
    }
    return PLAIN_WORD.matcher(text).matches() ? text : '"' + text + '"';
  }

  private @Nullable String readLine() {
    for (int at = cursor; at + 1 < data.length; at++) {
      if (data[at] == '\r' && data[at + 1] == '\n') {
        String line = ByteText.of(data, cursor, at);
        cursor = at + 2;
        return line;
      }
    }
    return null;
  }
}
