package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The place in an HTTP response from which a variable gets its value. */
@FunctionalInterface
interface HttpCapture {
  /** Returns the value in {@code response}, if it has one. */
  Optional<CapturedValue> from(HttpReply response);

  /**
   * Parses a JSON pointer, {@code header NAME [REGEX]}, {@code cookie NAME} or {@code body REGEX}.
   */
  static HttpCapture parse(YamlNode.Text source) {
    if (source.value().startsWith("/")) {
      return atPointer(source.value());
    }
    String[] words = source.value().strip().split("\\s+", 2);
    return switch (words.length == 2 ? words[0] : "") {
      case "header" -> {
        String[] nameAndRegex = words[1].split("\\s+", 2);
        Pattern part = compile(nameAndRegex.length == 2 ? nameAndRegex[1] : "(.+)", source);
        yield response ->
            response
                .headers()
                .firstValue(nameAndRegex[0])
                .flatMap(header -> firstGroup(part, header));
      }
      case "cookie" ->
          response -> {
            CookieJar cookies = new CookieJar();
            cookies.update(response);
            return cookies.values().entrySet().stream()
                .filter(cookie -> cookie.getKey().name().equals(words[1]))
                .findFirst()
                .map(cookie -> new CapturedValue(cookie.getValue(), true));
          };
      case "body" -> {
        Pattern part = compile(words[1], source);
        yield response -> firstGroup(part, response.body());
      }
      default ->
          throw source.error(
              "cannot capture '"
                  + source.value()
                  + "'; write a JSON pointer such as /id, 'header NAME', 'cookie NAME' or 'body REGEX'");
    };
  }

  /** Captures the string, number or boolean at a JSON pointer. */
  static HttpCapture atPointer(String pointer) {
    return response -> {
      try {
        // A double would change the digits of an amount.
        JsonNode body =
            JsonMapper.shared()
                .reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .readTree(response.body());
        return Optional.of(body.at(pointer))
            .filter(found -> found.isString() || found.isNumber() || found.isBoolean())
            .map(found -> new CapturedValue(found.asString(), found.isString()));
      } catch (JacksonException _) {
        return Optional.empty();
      }
    };
  }

  private static Pattern compile(String regex, YamlNode.Text source) {
    try {
      Pattern pattern = Pattern.compile(regex);
      if (pattern.matcher("").groupCount() == 0) {
        throw source.error("put parentheses around the part of '" + regex + "' to capture");
      }
      return pattern;
    } catch (PatternSyntaxException e) {
      throw source.error("'" + regex + "' is not a regular expression: " + e.getDescription());
    }
  }

  private static Optional<CapturedValue> firstGroup(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .findFirst()
        .map(match -> match.group(1))
        .map(group -> new CapturedValue(group, true));
  }
}
