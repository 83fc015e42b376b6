package dev.faultline.checkers.transactions;

import java.util.ArrayList;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;

/**
 * Builds an SVG document of boxes, text and right-angled arrows. It has a white background so that
 * it is legible on any page.
 */
final class Svg {

  /** The approximate width of a character in the monospaced font, in pixels. */
  static final double CHARACTER_WIDTH = 7.2;

  private static final int FONT_SIZE = 12;
  private static final double CORNER_RADIUS = 6;

  private final StringBuilder body = new StringBuilder();
  private final Formatter out = new Formatter(body, Locale.ROOT);

  void box(double left, double top, double width, double height, String fill, String stroke) {
    out.format(
        "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" rx=\"4\" fill=\"%s\""
            + " stroke=\"%s\"/>",
        left, top, width, height, fill, stroke);
  }

  /**
   * Draws {@code text} starting at {@code left} on the baseline {@code y}, with {@code tooltip} as
   * its tooltip.
   */
  void text(double left, double y, String colour, String text, String tooltip) {
    // The length is fixed, so that the text fits its box in every font.
    out.format(
        "<text x=\"%.1f\" y=\"%.1f\" fill=\"%s\" textLength=\"%.1f\""
            + " lengthAdjust=\"spacingAndGlyphs\" xml:space=\"preserve\">",
        left, y, colour, width(text));
    if (!tooltip.equals(text)) {
      body.append("<title>").append(escaped(tooltip)).append("</title>");
    }
    body.append(escaped(text)).append("</text>");
  }

  /**
   * Draws an arrow with rounded bends through {@code corners}, a list of alternating x and y
   * coordinates.
   */
  void arrow(String colour, String markerId, double... corners) {
    out.format("<path d=\"M%.1f %.1f", corners[0], corners[1]);
    for (int i = 2; i + 3 < corners.length; i += 2) {
      appendRoundedCorner(corners, i);
    }
    int last = corners.length - 2;
    out.format(
        "L%.1f %.1f\" fill=\"none\" stroke=\"%s\" stroke-width=\"1.6\""
            + " marker-end=\"url(#%s)\"/>",
        corners[last], corners[last + 1], colour, markerId);
  }

  private void appendRoundedCorner(double[] corners, int xIndex) {
    double x = corners[xIndex];
    double y = corners[xIndex + 1];
    double[] before = towards(x, y, corners[xIndex - 2], corners[xIndex - 1]);
    double[] after = towards(x, y, corners[xIndex + 2], corners[xIndex + 3]);
    out.format("L%.1f %.1fQ%.1f %.1f %.1f %.1f", before[0], before[1], x, y, after[0], after[1]);
  }

  /**
   * Returns the point at the corner radius from one corner towards another, but at most halfway.
   */
  private static double[] towards(double x, double y, double toX, double toY) {
    double length = Math.hypot(toX - x, toY - y);
    double part = length == 0 ? 0 : Math.min(CORNER_RADIUS, length / 2) / length;
    return new double[] {x + (toX - x) * part, y + (toY - y) * part};
  }

  void defineArrowHead(String markerId, String colour) {
    out.format(
        "<marker id=\"%s\" markerWidth=\"9\" markerHeight=\"8\" refX=\"8\" refY=\"4\""
            + " orient=\"auto\" markerUnits=\"userSpaceOnUse\"><path d=\"M0 0L9 4L0 8z\""
            + " fill=\"%s\"/></marker>",
        markerId, colour);
  }

  String document(double width, double height, String title) {
    return String.format(
            Locale.ROOT,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%1$.0f\" height=\"%2$.0f\""
                + " viewBox=\"0 0 %1$.0f %2$.0f\" role=\"img\" font-family=\"monospace\""
                + " font-size=\"%3$d\"><title>%4$s</title>",
            width,
            height,
            FONT_SIZE,
            escaped(title))
        + "<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>"
        + body
        + "</svg>";
  }

  static double width(String text) {
    return text.codePointCount(0, text.length()) * CHARACTER_WIDTH;
  }

  /**
   * Returns {@code text}, with its middle replaced by an ellipsis if it has more than {@code
   * maxLength} characters.
   */
  static String shortened(String text, int maxLength) {
    int length = text.codePointCount(0, text.length());
    if (length <= maxLength) {
      return text;
    }
    int half = (maxLength - 1) / 2;
    return text.substring(0, text.offsetByCodePoints(0, half))
        + "…"
        + text.substring(text.offsetByCodePoints(text.length(), -half));
  }

  /**
   * Wraps {@code text} into lines of at most {@code maxLength} characters, breaking at spaces where
   * possible. Text beyond {@code maxLines} lines is replaced by an ellipsis.
   */
  static List<String> wrap(String text, int maxLength, int maxLines) {
    List<String> lines = new ArrayList<>();
    String rest = text;
    while (rest.codePointCount(0, rest.length()) > maxLength && lines.size() < maxLines - 1) {
      int end = rest.offsetByCodePoints(0, maxLength);
      int space = rest.lastIndexOf(' ', end);
      int cut = space > 0 ? space : end;
      lines.add(rest.substring(0, cut));
      rest = rest.substring(cut).stripLeading();
    }
    boolean overflows = rest.codePointCount(0, rest.length()) > maxLength;
    lines.add(
        overflows ? rest.substring(0, rest.offsetByCodePoints(0, maxLength - 1)) + "…" : rest);
    return lines;
  }

  private static String escaped(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    text.codePoints()
        .forEach(character -> {
          switch (character) {
            case '&' -> escaped.append("&amp;");
            case '<' -> escaped.append("&lt;");
            case '>' -> escaped.append("&gt;");
            default -> escaped.appendCodePoint(isXmlCharacter(character) ? character : '\uFFFD');
          }
        });
    return escaped.toString();
  }

  private static boolean isXmlCharacter(int character) {
    return character >= ' '
        && (character < Character.MIN_SURROGATE || character > Character.MAX_SURROGATE)
        && character != 0xFFFE
        && character != 0xFFFF;
  }
}
