package dev.faultline.harness.compose;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Variable interpolation in Compose files: {@code $A}, {@code ${A}}, {@code ${A:-default}}, {@code
 * ${A:?error}}, {@code ${A:+replacement}}, and {@code $$} for a literal dollar sign. Without the
 * colon, an empty variable counts as set. An unset variable expands to the empty string, with a
 * warning. A dollar sign that starts no reference is kept.
 */
record Variables(Map<String, String> values, Warnings warnings) {

  private static final int MAX_NESTING = 100;

  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern SETTINGS_REFERENCE = Pattern.compile("(\\$?)\\$\\{(" + NAME + ")");
  private static final Pattern REFERENCE_BODY =
      Pattern.compile("(" + NAME + ")(?:(:?[-?+])(.*))?", Pattern.DOTALL);

  /** Returns the union of these variables and {@code defaults}, with these taking precedence. */
  Variables withDefaults(Map<String, String> defaults) {
    Map<String, String> all = new LinkedHashMap<>(defaults);
    all.putAll(values);
    return new Variables(all, warnings);
  }

  /** Returns {@code node} with variables interpolated in all values, but not in keys. */
  YamlNode interpolate(YamlNode node) {
    return mapValues(node, text -> interpolate(text.value(), text.location()));
  }

  /**
   * Interpolates Faultline's own settings. They contain shell scripts, SQL and templates, in which
   * {@code $1}, {@code $$} and {@code ${amount}} have other meanings. A reference therefore needs
   * braces, and a name that is set or in capitals.
   *
   * @param escape is applied to each inserted value
   */
  YamlNode interpolateSettings(YamlNode node, UnaryOperator<String> escape) {
    return mapValues(
        node,
        text -> {
          StringBuilder result = new StringBuilder();
          Matcher start = SETTINGS_REFERENCE.matcher(text.value());
          int position = 0;
          while (start.find(position)) {
            result.append(text.value(), position, start.start());
            String name = start.group(2);
            int end = closingBrace(text.value(), start.start(2));
            position = start.end();
            if (end < 0
                || !(values.containsKey(name) || name.equals(name.toUpperCase(Locale.ROOT)))) {
              result.append(start.group());
            } else if (!start.group(1).isEmpty()) {
              result.append(start.group().substring(1));
            } else {
              position = end + 1;
              result.append(
                  escape.apply(
                      interpolate(
                          text.value().substring(start.start(), position), text.location())));
            }
          }
          return result + text.value().substring(position);
        });
  }

  private static YamlNode mapValues(YamlNode node, Function<YamlNode.Text, String> function) {
    return node.mapTexts(text -> new YamlNode.Text(text.location(), function.apply(text)));
  }

  /**
   * Interpolates the variables in {@code text}.
   *
   * @throws UserError if a reference is malformed, or a required variable is not set
   */
  String interpolate(String text, String location) {
    return interpolate(text, location, 0);
  }

  private String interpolate(String text, String location, int nestingDepth) {
    if (nestingDepth > MAX_NESTING) {
      throw new UserError(location, "variables are nested more than " + MAX_NESTING + " deep");
    }
    StringBuilder result = new StringBuilder();
    Matcher name = NAME.matcher(text);
    int position = 0;
    while (position < text.length()) {
      if (text.startsWith("$$", position)) {
        result.append('$');
        position += 2;
      } else if (text.startsWith("${", position)) {
        int end = closingBrace(text, position + 2);
        if (end < 0) {
          throw new UserError(location, "missing '}' in '" + text.substring(position) + "'");
        }
        result.append(expandReference(text.substring(position + 2, end), location, nestingDepth));
        position = end + 1;
      } else if (text.charAt(position) == '$'
          && name.region(position + 1, text.length()).lookingAt()) {
        result.append(expandReference(name.group(), location, nestingDepth));
        position = name.end();
      } else {
        result.append(text.charAt(position));
        position++;
      }
    }
    return result.toString();
  }

  /** Returns the index of the matching brace or, if the braces are unbalanced, of the last one. */
  private static int closingBrace(String text, int from) {
    int open = 1;
    int last = -1;
    for (int i = from; i < text.length() && open > 0; i++) {
      if (text.charAt(i) == '{') {
        open++;
      } else if (text.charAt(i) == '}') {
        open--;
        last = i;
      }
    }
    return last;
  }

  private String expandReference(String reference, String location, int nestingDepth) {
    Matcher parts = REFERENCE_BODY.matcher(reference);
    if (!parts.matches()) {
      throw new UserError(location, "'${" + reference + "}' is not a valid variable reference");
    }
    String name = parts.group(1);
    Optional<String> value = Optional.ofNullable(values.get(name));
    String operator = parts.group(2);
    if (operator == null) {
      if (value.isEmpty()) {
        warnings.add(location, "the variable " + name + " is not set, so it is empty");
      }
      return value.orElse("");
    }
    String operand = parts.group(3);
    Optional<String> effectiveValue =
        operator.startsWith(":") ? value.filter(text -> !text.isEmpty()) : value;
    return switch (operator.charAt(operator.length() - 1)) {
      case '-' -> effectiveValue.orElseGet(() -> interpolate(operand, location, nestingDepth + 1));
      case '+' ->
          effectiveValue.isPresent() ? interpolate(operand, location, nestingDepth + 1) : "";
      default ->
          effectiveValue.orElseThrow(() ->
              new UserError(
                  location,
                  "the variable "
                      + name
                      + " is required but not set"
                      + (operand.isEmpty()
                          ? ""
                          : ": " + interpolate(operand, location, nestingDepth + 1))));
    };
  }
}
