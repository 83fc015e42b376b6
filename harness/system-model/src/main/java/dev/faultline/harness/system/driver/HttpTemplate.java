package dev.faultline.harness.system.driver;

import com.google.common.base.Preconditions;
import com.google.common.xml.XmlEscapers;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.harness.EnvironmentReferences;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the variables in the parts of a request. Unknown variables are left as they are.
 *
 * @param arguments the values from the system file or the workload, which are inserted as written
 * @param captured the values from responses. They are escaped, so that a response cannot change the
 *     structure of a request. So are the values of {@link EnvironmentReferences}
 */
public record HttpTemplate(Map<String, String> arguments, Map<String, CapturedValue> captured) {
  static final Pattern VARIABLE = Pattern.compile("\\{([a-z][\\w-]*)}");

  /** Fills in only references to the environment. */
  public static final HttpTemplate EMPTY = new HttpTemplate(Map.of(), Map.of());

  private static final Pattern VARIABLE_OR_REFERENCE =
      Pattern.compile(VARIABLE + "|" + EnvironmentReferences.REFERENCE);
  private static final Pattern FORM = Pattern.compile("[\\w.%\\[\\]-]+=\\S*");
  private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]*");

  /** As a segment of a path, these would select another resource, even if they were encoded. */
  private static final List<String> RELATIVE_SEGMENTS = List.of("", ".", "..");

  /** Escapes a value, given the part of the template that precedes it. */
  private interface Escaping {
    String apply(CapturedValue value, String before);
  }

  static List<String> variablesIn(String template) {
    return VARIABLE.matcher(template).results().map(found -> found.group(1)).toList();
  }

  /** Returns whether {@code body} has the syntax of an HTML form, as in {@code user=ann&pin=1}. */
  static boolean isForm(String body) {
    return FORM.matcher(body).matches();
  }

  static String percentEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /**
   * Fills in a path and query.
   *
   * @throws IllegalArgumentException if a captured value cannot be a segment of a path
   */
  public String path(String template) {
    return fill(
        template,
        (value, before) -> {
          Preconditions.checkArgument(
              before.contains("?") || !RELATIVE_SEGMENTS.contains(value.text()),
              "the captured value '%s' cannot be part of a path",
              value.text());
          return percentEncode(value.text());
        });
  }

  /**
   * Fills in the value of a header.
   *
   * @throws IllegalArgumentException if a captured value is not printable ASCII
   */
  String header(String template) {
    return fill(
        template,
        (value, _) -> {
          Preconditions.checkArgument(
              HEADER_VALUE.matcher(value.text()).matches(),
              "a captured value or an environment variable has characters that a header cannot contain");
          return value.text();
        });
  }

  /** Fills in a body that is JSON, a form, XML or plain text. */
  public String body(String template) {
    if ((template.startsWith("{") && !template.startsWith("{env:")) || template.startsWith("[")) {
      return fill(template, HttpTemplate::escapeJson);
    }
    if (template.startsWith("<")) {
      return fill(template, (value, _) -> XmlEscapers.xmlAttributeEscaper().escape(value.text()));
    }
    return fill(
        template, (value, _) -> isForm(template) ? percentEncode(value.text()) : value.text());
  }

  private static String escapeJson(CapturedValue value, String before) {
    String quoted = JsonWriter.toString(Json.of(value.text()));
    long quotes = before.replaceAll("\\\\.", "").chars().filter(each -> each == '"').count();
    boolean isInsideString = quotes % 2 == 1;
    return value.isString() && !isInsideString ? quoted : quoted.substring(1, quoted.length() - 1);
  }

  private String fill(String template, Escaping escaping) {
    return VARIABLE_OR_REFERENCE
        .matcher(template)
        .replaceAll(found -> {
          CapturedValue value =
              found.group(1) == null
                  ? new CapturedValue(EnvironmentReferences.expand(found.group()), true)
                  : captured.get(found.group(1));
          return Matcher.quoteReplacement(
              value == null
                  ? arguments.getOrDefault(found.group(1), found.group())
                  : escaping.apply(value, template.substring(0, found.start())));
        });
  }
}
