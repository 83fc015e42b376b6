package dev.faultline.harness.explain;

import java.nio.charset.StandardCharsets;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the credentials of HTTP clients from messages, including those that a node passes on to
 * its database.
 */
final class Secrets {
  private static final String REDACTED = "{secret}";

  /** Shorter values would match unrelated text. */
  private static final Pattern WORD = Pattern.compile("[\\w.~+/%-]{6,}+");

  private static final Pattern HEADER =
      Pattern.compile("(?i)\\n(?:authorization|cookie|[\\w-]*(?:api-?key|token)): *(?:\\w+ )?(.*)");

  /** A credential in JSON, a form or a query string. The first group precedes its value. */
  private static final Pattern FIELD =
      Pattern.compile(
          "(?i)((?:password|secret|token)\" *: *\"|(?:password|secret)=)((?<=\")(?:[^\"\\\\]|\\\\++.)*+|[^&\\s]*+)");

  private final NavigableSet<String> words = new TreeSet<>();

  /** Learns the credentials in the bytes that a client sent on one connection. */
  void addFrom(byte[] requests) {
    String text = new String(requests, StandardCharsets.ISO_8859_1);
    Stream.concat(
            HEADER
                .matcher(text)
                .results()
                .map(header -> header.group(1).replaceAll("[\\w.-]++=(?=[^=;])", " ")),
            FIELD.matcher(text).results().map(field -> field.group(2)))
        .flatMap(value -> WORD.matcher(value).results())
        .forEach(word -> words.add(word.group()));
  }

  String redact(String text) {
    String withoutWords =
        WORD.matcher(text)
            .replaceAll(word -> {
              String next = Objects.requireNonNullElse(words.ceiling(word.group()), "");
              boolean isCutOff = text.startsWith("…", word.end());
              return (isCutOff ? next.startsWith(word.group()) : next.equals(word.group()))
                  ? REDACTED
                  : "$0";
            });
    return FIELD.matcher(withoutWords).replaceAll("$1" + REDACTED);
  }
}
