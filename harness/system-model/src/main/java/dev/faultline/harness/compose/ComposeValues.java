package dev.faultline.harness.compose;

import com.google.common.collect.Maps;
import dev.faultline.harness.YamlNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the types of values that the Compose Specification defines. */
final class ComposeValues {
  private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgt]?)i?b?");
  private static final Pattern DURATION = Pattern.compile("(\\d+(?:\\.\\d+)?)(ns|us|ms|s|m|h)");

  private ComposeValues() {}

  static YamlNode.Text requireScalar(YamlNode value) {
    if (value instanceof YamlNode.Text text) {
      return text;
    }
    throw value.error("expected a single value, not a list or mapping");
  }

  /** Returns the elements of a list. A scalar is treated as a list of one element. */
  static List<String> stringList(String key, YamlNode value) {
    return new YamlNode.Mapping(
            value.location(), Map.of(key, new YamlNode.Entry(value.location(), value)))
        .list(key).stream().map(YamlNode.Text::value).toList();
  }

  /** Returns the entries of a mapping of scalars, as a mutable map. */
  static Map<String, String> stringMap(YamlNode value) {
    return new LinkedHashMap<>(
        Maps.transformValues(value.mapping("this", List.of()).texts(), YamlNode.Text::value));
  }

  static boolean isTrue(YamlNode value) {
    return switch (requireScalar(value).value().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "y", "on" -> true;
      case "false", "no", "n", "off", "" -> false;
      default ->
          throw value.error(
              "'" + requireScalar(value).value() + "' is not a boolean; use true or false");
    };
  }

  static double parseNumber(YamlNode value) {
    try {
      return Double.parseDouble(requireScalar(value).value());
    } catch (NumberFormatException _) {
      throw value.error("'" + requireScalar(value).value() + "' is not a number");
    }
  }

  static int parseInteger(YamlNode value) {
    double number = parseNumber(value);
    if (number != (int) number) {
      throw value.error("'" + requireScalar(value).value() + "' is not a whole number");
    }
    return (int) number;
  }

  /** Parses permission bits: octal after {@code 0} or {@code 0o} as in YAML, otherwise decimal. */
  static int fileMode(YamlNode value) {
    String text = requireScalar(value).value();
    return text.matches("0o?[0-7]{1,4}")
        ? Integer.parseInt(text.replace("o", ""), 8)
        : parseInteger(value);
  }

  static long sizeBytes(YamlNode value) {
    Matcher parts = SIZE.matcher(requireScalar(value).value().toLowerCase(Locale.ROOT).strip());
    if (!parts.matches()) {
      throw value.error(
          "'" + requireScalar(value).value() + "' is not a valid size; write it like 64m or 1gb");
    }
    int power = "bkmgt".indexOf(parts.group(2));
    return Math.round(Double.parseDouble(parts.group(1)) * (1L << (10 * Math.max(0, power))));
  }

  /** Parses a duration such as {@code 1m30s}. */
  static Duration duration(YamlNode value) {
    String text = requireScalar(value).value().strip();
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    List<MatchResult> parts = DURATION.matcher(text).results().toList();
    if (parts.isEmpty()
        || parts.stream().mapToInt(part -> part.group().length()).sum() != text.length()) {
      throw value.error("'" + text + "' is not a valid duration; write it like 10s or 1m30s");
    }
    double nanos = 0;
    for (MatchResult part : parts) {
      nanos +=
          Double.parseDouble(part.group(1))
              * switch (part.group(2)) {
                case "ns" -> 1;
                case "us" -> 1e3;
                case "ms" -> 1e6;
                case "s" -> 1e9;
                case "m" -> 60e9;
                default -> 3600e9;
              };
    }
    return Duration.ofNanos(Math.round(nanos));
  }
}
