package dev.faultline.harness.explain;

import dev.faultline.harness.ByteText;
import dev.faultline.nemeses.CredentialNames;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Removes the credentials of HTTP clients from messages, including those that a node passes on to
 * its database.
 */
final class Secrets {
  private static final String REDACTED = "{secret}";

  /** Shorter values would match unrelated text. */
  private static final int MIN_LENGTH = 6;

  private static final Pattern WORD = Pattern.compile("[\\w.~+/%-]++");

  private static final Pattern HEADER =
      Pattern.compile(
          "(?i)\\n[\\w-]*" + CredentialNames.CONFIGURED + "(?<!set-cookie): *(?:\\w+ )?(.*)");

  /**
   * A credential in JSON, a form or a query string. The first group precedes its value. A token
   * that is a small number is a fencing token, which an explanation needs.
   */
  private static final Pattern FIELD =
      Pattern.compile(
          "(?i)(?!token=\\d{1,5}(?![^&\\s]))("
              + CredentialNames.CONFIGURED
              + "(?:\" *: *\"|=))((?<=\")(?:[^\"\\\\]|\\\\++.)*+|[^&\\s]*+)");

  /** On a connection, the next message follows a body without a separator. */
  private static final Pattern MESSAGE_START =
      Pattern.compile("(?:GET|HEAD|POST|PUT|PATCH|DELETE) /|HTTP/1\\.[01] \\d");

  private static final JsonMapper JSON = new JsonMapper();

  private final NavigableSet<String> values = new TreeSet<>();

  /** Learns the credentials in the bytes that a client sent, or received, on one connection. */
  void addFrom(byte[] messages) {
    String text =
        MESSAGE_START.matcher(new String(messages, StandardCharsets.UTF_8)).replaceAll("\n$0");
    HEADER
        .matcher(text)
        .results()
        .map(header -> header.group(1).replaceAll("[\\w.-]++=(?=[^=;])", " "))
        .flatMap(value -> WORD.matcher(value).results())
        .forEach(word -> add(word.group(), false));
    FIELD
        .matcher(text)
        .results()
        .forEach(field -> add(field.group(2), field.group(1).endsWith("\"")));
  }

  /** Adds a value as it was sent, and as it appears in SQL, in a URL and in binary messages. */
  private void add(String sent, boolean isJson) {
    String plain = decode(sent, isJson);
    if (plain.length() >= MIN_LENGTH) {
      Collections.addAll(
          values,
          sent,
          plain,
          plain.replace("'", "''"),
          URLEncoder.encode(plain, StandardCharsets.UTF_8),
          ByteText.of(plain.getBytes(StandardCharsets.UTF_8)));
    }
  }

  private static String decode(String sent, boolean isJson) {
    try {
      return isJson
          ? JSON.readTree('"' + sent + '"').asString()
          : URLDecoder.decode(sent, StandardCharsets.UTF_8);
    } catch (JacksonException | IllegalArgumentException _) {
      return sent;
    }
  }

  String redact(String text) {
    StringBuilder redacted = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      int end = endOfSecret(text, at);
      if (end > at) {
        redacted.append(REDACTED);
        at = end;
      } else {
        redacted.append(text.charAt(at++));
      }
    }
    return FIELD.matcher(redacted).replaceAll("$1" + REDACTED);
  }

  /**
   * Returns the end of the longest secret at {@code start}, which may be cut off; {@code start} if
   * there is none.
   */
  private int endOfSecret(String text, int start) {
    int longest = start;
    for (int end = start + MIN_LENGTH; end <= text.length(); end++) {
      String prefix = text.substring(start, end);
      String next = values.ceiling(prefix);
      if (next == null || !next.startsWith(prefix)) {
        break;
      }
      if (next.equals(prefix) || text.startsWith("…", end)) {
        longest = end;
      }
    }
    return longest;
  }
}
