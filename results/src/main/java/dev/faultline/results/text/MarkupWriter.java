package dev.faultline.results.text;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Writes XML or HTML, escaping all text. Attributes are passed as alternating names and values. Not
 * thread-safe.
 */
public class MarkupWriter {

  /**
   * Characters that XML 1.0 does not allow even when escaped: control characters and lone
   * surrogates.
   */
  private static final Pattern ILLEGAL =
      Pattern.compile("[^\\t\\n\\r\\x{20}-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]");

  private final StringBuilder output = new StringBuilder();
  private final Deque<String> openElements = new ArrayDeque<>();

  /**
   * The pending terminator of the current start tag while attributes can still be added; otherwise
   * empty.
   */
  private String pendingTagEnd = "";

  /** Begins a document with {@code prologue}, such as {@code <!doctype html>}. */
  public MarkupWriter(String prologue) {
    output.append(prologue).append("\n");
  }

  /** Opens an element. */
  public final MarkupWriter open(String element, Object... attributes) {
    openElements.push(element);
    return beginStartTag(element, ">", attributes);
  }

  /** Writes a self-closing element, such as {@code meta} or an SVG shape. */
  public final MarkupWriter emptyElement(String element, Object... attributes) {
    return beginStartTag(element, "/>", attributes);
  }

  private MarkupWriter beginStartTag(String element, String terminator, Object... attributes) {
    finishStartTag().append("<").append(element);
    pendingTagEnd = terminator;
    return attributes(attributes);
  }

  /** Terminates the pending start tag, if any, and returns the output buffer. */
  private StringBuilder finishStartTag() {
    output.append(pendingTagEnd);
    pendingTagEnd = "";
    return output;
  }

  /** Closes the innermost open element. */
  public final MarkupWriter close() {
    finishStartTag().append("</").append(openElements.pop()).append(">");
    return this;
  }

  public final MarkupWriter text(String text) {
    finishStartTag().append(escaped(text).replace("&quot;", "\""));
    return this;
  }

  /** Writes an element that contains only {@code text}. */
  public final MarkupWriter leaf(String element, String text, Object... attributes) {
    return open(element, attributes).text(text).close();
  }

  /** Writes a link. */
  public final MarkupWriter link(String text, String url) {
    return leaf("a", text, "href", url);
  }

  /**
   * Adds attributes to the most recently started element. Must be called before any of its content
   * is written.
   */
  public final MarkupWriter attributes(Object... attributes) {
    for (int i = 0; i < attributes.length; i += 2) {
      String value =
          attributes[i + 1] instanceof Double number
              ? String.format(Locale.ROOT, "%.1f", number)
              : attributes[i + 1].toString();
      output.append(" %s=\"%s\"".formatted(attributes[i], escaped(value)));
    }
    return this;
  }

  /** Closes every open element, and returns the document. */
  public final String document() {
    while (!openElements.isEmpty()) {
      close();
    }
    return finishStartTag() + "\n";
  }

  /** Masks and escapes {@code text} for use as element content or an attribute value. */
  public static String escaped(String text) {
    return withEntities(SecretMask.OUTPUT.mask(text));
  }

  static String withEntities(String text) {
    return ILLEGAL
        .matcher(text)
        .replaceAll(found -> String.format(Locale.ROOT, "\\\\u%04x", found.group().codePointAt(0)))
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  /** Percent-encodes {@code text} for use in a URL, preserving slashes. */
  public static String urlEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/");
  }
}
