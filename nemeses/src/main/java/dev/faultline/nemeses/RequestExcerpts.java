package dev.faultline.nemeses;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Quotes the requests of one connection, for the description of a call fault. Not thread-safe.
 *
 * <p>Most requests begin with text that identifies them. A PostgreSQL client, however, sends the
 * text of a prepared statement only once, so that is remembered.
 */
final class RequestExcerpts {
  private static final int MAX_EXCERPT_LENGTH = 48;
  private static final int MAX_SCANNED_BYTES = 128;
  private static final int MAX_STATEMENTS = 1024;
  private static final Pattern PRINTABLE_RUN = Pattern.compile("[ -~]{3,}");
  private static final Pattern REDIS_COMMAND = Pattern.compile("\\*\\d+\r\n\\$");
  private static final Pattern REDIS_FRAMING = Pattern.compile("(?md)^[*$]\\d+\r$|[^ -~]");

  private static final String REDACTED = "{secret}";

  // The clients' credentials are unknown here, so they are recognized by their context.
  private static final String CREDENTIAL_NAME = "(?i)" + CredentialNames.IN_TRAFFIC;

  /** A value in a key, path, query, header or JSON object. The first group precedes it. */
  private static final Pattern NAMED_CREDENTIAL =
      Pattern.compile(
          "("
              + CREDENTIAL_NAME
              + "(?:\" ?: ?\"|[/=]|: ?(?:Bearer |Basic )?))(?!\\$\\d)((?<=\")[^\"]+|[^\\s&'\"]+)");

  /** The string literals of a statement that has named a credential before them. */
  private static final Pattern CREDENTIAL_LITERALS =
      Pattern.compile("(" + CREDENTIAL_NAME + "[^']*+').+");

  /** A long word with a digit, such as a token that is itself a Redis key. */
  private static final Pattern RANDOM_WORD = Pattern.compile("(?=[\\w+/-]*\\d)[\\w+/-]{20,}");

  // The types of PostgreSQL's messages. Each is followed by a length that includes itself.
  private static final byte PARSE = 'P';
  private static final byte BIND = 'B';
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  private final SequencedMap<String, String> statementsByName = new LinkedHashMap<>();

  /** The last statement that the latest data prepared or executed; empty if there is none. */
  private String statement = "";

  /** Receives each piece of data that the caller sends, without consuming it. */
  void observe(ByteBuffer data) {
    statement = "";
    for (int at = data.position(); data.limit() - at >= HEADER_BYTES; ) {
      byte type = data.get(at);
      int length = data.getInt(at + 1);
      if (type < 'A' || length < Integer.BYTES || length >= data.limit() - at) {
        return;
      }
      if (type == PARSE || type == BIND) {
        observeStatement(
            type, beginning(data.slice(at + HEADER_BYTES, length - Integer.BYTES)).split("\0", 3));
      }
      at += 1 + length;
    }
  }

  /**
   * Parse begins with a statement's name and text, and Bind with a portal and a statement's name.
   */
  private void observeStatement(byte type, String[] fields) {
    if (fields.length < 2) {
      return;
    }
    if (type == BIND) {
      statement = statementsByName.getOrDefault(fields[1], "");
      return;
    }
    statement = fields[1];
    statementsByName.putLast(fields[0], statement);
    if (statementsByName.size() > MAX_STATEMENTS) {
      statementsByName.pollFirstEntry();
    }
  }

  /** Quotes the data that was observed last. Returns an empty string if it is mostly binary. */
  String of(ByteBuffer data) {
    if (!statement.isEmpty()) {
      return redactAndShorten(statement);
    }
    String bytes = beginning(data);
    if (REDIS_COMMAND.matcher(bytes).lookingAt()) {
      String command =
          REDIS_FRAMING.matcher(bytes).replaceAll(" ").replaceFirst("(?i)(?<= AUTH) .*", "");
      return redactAndShorten(RANDOM_WORD.matcher(command).replaceAll(REDACTED));
    }
    String text =
        PRINTABLE_RUN
            .matcher(bytes)
            .results()
            .map(found ->
                found.group().substring(endsLengthPrefix(data, found.start()) ? 1 : 0).strip())
            .collect(Collectors.joining(" "));
    return text.length() * 5 < bytes.length() * 2 ? "" : redactAndShorten(text);
  }

  private static String beginning(ByteBuffer data) {
    byte[] bytes = new byte[Math.min(data.remaining(), MAX_SCANNED_BYTES)];
    data.get(data.position(), bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static String redactAndShorten(String text) {
    String line = text.replaceAll("[^!-~]+", " ").strip();
    line = CREDENTIAL_LITERALS.matcher(line).replaceAll("$1" + REDACTED + "'");
    line = NAMED_CREDENTIAL.matcher(line).replaceAll("$1" + REDACTED);
    return line.length() > MAX_EXCERPT_LENGTH
        ? line.substring(0, MAX_EXCERPT_LENGTH) + "..."
        : line;
  }

  /**
   * Returns whether the byte at {@code offset} is the last of a 32-bit length prefix, and so is
   * printable only by chance. Some protocols, such as PostgreSQL's, count the prefix itself.
   */
  private static boolean endsLengthPrefix(ByteBuffer data, int offset) {
    int start = offset + 1 - Integer.BYTES;
    if (start < 0) {
      return false;
    }
    int length = data.slice().getInt(start);
    int following = data.remaining() - offset - 1;
    return length == following || length == following + Integer.BYTES;
  }
}
