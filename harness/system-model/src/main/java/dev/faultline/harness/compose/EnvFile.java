package dev.faultline.harness.compose;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses {@code .env} files and those of {@code env_file}, in the "Env_file format" of the Compose
 * Specification. A name without a value takes that of the variable, and is omitted if it is unset.
 */
final class EnvFile {

  private static final Pattern BLANK_OR_COMMENT = Pattern.compile("\\s+|#[^\n]*");
  private static final Pattern KEY =
      Pattern.compile("(?:export\\h+)?([\\p{L}\\p{N}_.\\[\\]-]+)\\h*(?:([=:])\\h*|\r?\n|\\z)");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([abfnrtv$\\\\]|0[0-3][0-7]{2})");

  private final Path file;
  private final String text;
  private int position;
  private int line = 1;

  private EnvFile(Path file) throws IOException {
    this.file = file;
    this.text = TextFile.read(file);
  }

  /** Reads a file whose values may be quoted, and may refer to variables and earlier lines. */
  static Map<String, String> read(Path file, Variables variables) throws IOException {
    return new EnvFile(file).parse(variables);
  }

  /** Reads a file with {@code format: raw}, whose values are taken literally. */
  static Map<String, String> readRaw(Path file, Variables variables) throws IOException {
    Map<String, String> values = new LinkedHashMap<>();
    for (String line : TextFile.read(file).lines().map(String::stripLeading).toList()) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String[] parts = line.split("=", 2);
        String value = parts.length == 2 ? parts[1] : variables.values().get(parts[0]);
        if (value != null) {
          values.put(parts[0], value);
        }
      }
    }
    return values;
  }

  private Map<String, String> parse(Variables variables) {
    Map<String, String> values = new LinkedHashMap<>();
    Matcher skipped = BLANK_OR_COMMENT.matcher(text);
    Matcher key = KEY.matcher(text);
    while (position < text.length()) {
      if (skipped.region(position, text.length()).lookingAt()) {
        advanceTo(skipped.end());
        continue;
      }
      String sourceLocation = file + ":" + line;
      if (!key.region(position, text.length()).lookingAt()) {
        throw new UserError(
            sourceLocation, "'" + consumeRestOfLine() + "' must have the form NAME=value");
      }
      advanceTo(key.end());
      String value =
          key.group(2) == null
              ? variables.values().get(key.group(1))
              : readValue(variables.withDefaults(values), sourceLocation);
      if (value != null) {
        values.put(key.group(1), value);
      }
    }
    return values;
  }

  /** Single-quoted text is literal. Double-quoted text has escapes, and is interpolated. */
  private String readValue(Variables variables, String sourceLocation) {
    if (text.startsWith("'", position)) {
      return readQuoted(sourceLocation);
    }
    if (text.startsWith("\"", position)) {
      return variables.interpolate(
          ESCAPE
              .matcher(readQuoted(sourceLocation))
              .replaceAll(escape -> Matcher.quoteReplacement(unescape(escape.group(1)))),
          sourceLocation);
    }
    return variables.interpolate(
        consumeRestOfLine().split(" #", 2)[0].stripTrailing(), sourceLocation);
  }

  private static String unescape(String escape) {
    return switch (escape.charAt(0)) {
      case '$' -> "$$";
      case '0' -> Character.toString(Integer.parseInt(escape, 8));
      default -> String.valueOf("\007\b\f\n\r\t\013\\".charAt("abfnrtv\\".indexOf(escape)));
    };
  }

  /** Reads up to the closing quote, which may be on a later line. Unescapes only that quote. */
  private String readQuoted(String sourceLocation) {
    char quote = text.charAt(position);
    StringBuilder value = new StringBuilder();
    for (int i = position + 1; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == quote) {
        advanceTo(i + 1);
        return value.toString();
      }
      if (next == '\\' && i + 1 < text.length()) {
        i++;
        value.append(text.charAt(i) == quote ? "" : "\\").append(text.charAt(i));
      } else {
        value.append(next);
      }
    }
    throw new UserError(sourceLocation, "this quote is never closed");
  }

  private String consumeRestOfLine() {
    int end = text.indexOf('\n', position);
    String rest = text.substring(position, end < 0 ? text.length() : end);
    advanceTo(position + rest.length());
    return rest;
  }

  private void advanceTo(int newPosition) {
    for (; position < newPosition; position++) {
      line += text.charAt(position) == '\n' ? 1 : 0;
    }
  }
}
