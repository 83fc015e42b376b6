package dev.faultline.harness.compose;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Variable interpolation in Compose files: {@code $A}, {@code ${A}}, {@code ${A:-default}}, {@code
 * ${A:?error}}, {@code ${A:+replacement}}, and {@code $$} for a literal dollar sign. Without the
 * colon, an empty variable counts as set. An unset variable expands to the empty string.
 */
record Variables(Map<String, String> values) {

  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern WITHIN_BRACES =
      Pattern.compile("(" + NAME + ")(?:(:?[-?+])(.*))?", Pattern.DOTALL);
  private static final Pattern LINE =
      Pattern.compile("\\s*(?:export\\s+)?([^\\s=#]+)\\s*(?:=\\s*(.*?)\\s*)?");

  /** Returns the union of these variables and {@code others}, with these taking precedence. */
  Variables over(Map<String, String> others) {
    Map<String, String> all = new LinkedHashMap<>(others);
    all.putAll(values);
    return new Variables(all);
  }

  /** Returns {@code node} with variables interpolated in all values, but not in keys. */
  YamlNode interpolate(YamlNode node) {
    return switch (node) {
      case YamlNode.Text text ->
          new YamlNode.Text(text.where(), interpolate(text.value(), text.where()));
      case YamlNode.Items(String where, List<YamlNode> items) ->
          new YamlNode.Items(where, items.stream().map(this::interpolate).toList());
      case YamlNode.Mapping(String where, Map<String, YamlNode.Entry> entries) -> {
        Map<String, YamlNode.Entry> filled = new LinkedHashMap<>();
        entries.forEach((key, entry) ->
            filled.put(key, new YamlNode.Entry(entry.where(), interpolate(entry.value()))));
        yield new YamlNode.Mapping(where, filled);
      }
    };
  }

  /**
   * Interpolates the variables in {@code text}.
   *
   * @throws UserError if a reference is malformed, or a required variable is not set
   */
  String interpolate(String text, String where) {
    StringBuilder filled = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      char next = text.charAt(at);
      if (next != '$') {
        filled.append(next);
        at++;
      } else if (text.startsWith("$$", at)) {
        filled.append('$');
        at += 2;
      } else if (text.startsWith("${", at)) {
        int end = closingBrace(text, at + 2);
        if (end < 0) {
          throw new UserError(where, "missing '}' in '" + text.substring(at) + "'");
        }
        filled.append(value(text.substring(at + 2, end), where));
        at = end + 1;
      } else {
        Matcher name = NAME.matcher(text).region(at + 1, text.length());
        if (!name.lookingAt()) {
          throw new UserError(
              where, "'$' must be followed by a variable name; write '$$' for a literal '$'");
        }
        filled.append(values.getOrDefault(name.group(), ""));
        at = name.end();
      }
    }
    return filled.toString();
  }

  private static int closingBrace(String text, int from) {
    int open = 1;
    for (int i = from; i < text.length(); i++) {
      if (text.startsWith("${", i)) {
        open++;
      } else if (text.charAt(i) == '}') {
        open--;
        if (open == 0) {
          return i;
        }
      }
    }
    return -1;
  }

  private String value(String written, String where) {
    Matcher parts = WITHIN_BRACES.matcher(written);
    if (!parts.matches()) {
      throw new UserError(where, "'${" + written + "}' is not a valid variable reference");
    }
    String name = parts.group(1);
    Optional<String> value = Optional.ofNullable(values.get(name));
    String operator = Optional.ofNullable(parts.group(2)).orElse("-");
    String word = Optional.ofNullable(parts.group(3)).orElse("");
    Optional<String> counts =
        operator.startsWith(":") ? value.filter(text -> !text.isEmpty()) : value;
    return switch (operator.charAt(operator.length() - 1)) {
      case '-' -> counts.orElseGet(() -> interpolate(word, where));
      case '+' -> counts.isPresent() ? interpolate(word, where) : "";
      default ->
          counts.orElseThrow(() ->
              new UserError(
                  where,
                  "the variable "
                      + name
                      + " is required but not set"
                      + (word.isEmpty() ? "" : ": " + interpolate(word, where))));
    };
  }

  /**
   * Reads a file such as {@code .env}, with one {@code NAME=value} per line. A name without a value
   * takes its value from these variables, and is omitted if it is not set here.
   */
  Map<String, String> read(Path file) throws IOException {
    Map<String, String> read = new LinkedHashMap<>();
    int number = 0;
    for (String line : TextFile.read(file).lines().toList()) {
      number++;
      if (line.isBlank() || line.strip().startsWith("#")) {
        continue;
      }
      String where = file + ":" + number;
      Matcher parts = LINE.matcher(line);
      if (!parts.matches()) {
        throw new UserError(where, "'" + line + "' must have the form NAME=value");
      }
      String name = parts.group(1);
      if (parts.group(2) == null) {
        if (values.containsKey(name)) {
          read.put(name, values.get(name));
        }
      } else {
        read.put(name, over(read).unquoted(parts.group(2), where));
      }
    }
    return read;
  }

  /**
   * Parses a value from a variable file. Single-quoted text is literal, and other text is
   * interpolated. Outside quotes, whitespace followed by {@code #} starts a comment.
   */
  private String unquoted(String value, String where) {
    if (value.matches("'[^']*'(\\s+#.*)?")) {
      return value.substring(1, value.indexOf('\'', 1));
    }
    if (value.matches("\"(\\\\.|[^\"\\\\])*\"(\\s+#.*)?")) {
      String inside = value.replaceFirst("^\"((?:\\\\.|[^\"\\\\])*)\".*$", "$1");
      return interpolate(inside.replace("\\n", "\n").replace("\\\"", "\""), where);
    }
    return interpolate(value.replaceFirst("(^|\\s+)#.*$", ""), where);
  }
}
