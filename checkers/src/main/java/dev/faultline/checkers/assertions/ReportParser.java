package dev.faultline.checkers.assertions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the JSON that an SDK writes, without letting a report's {@code details} make the report
 * unreadable. Details are arbitrary user data: Python writes {@code NaN} in them, and they can be
 * too large or too deeply nested for a history. Such details are kept as abbreviated text.
 */
final class ReportParser {

  private static final int MAX_DETAILS_DEPTH = 64;
  private static final int MAX_DETAILS_CHARS = 1 << 16;
  private static final int ABBREVIATED_CHARS = 500;

  private static final Pattern DETAILS_KEY = Pattern.compile("\"details\"\\s*:\\s*");
  private static final Pattern REPORT_START = Pattern.compile("\\{\\s*\"antithesis_");

  /** The extent of a JSON value: the index after it, and how deeply it is nested. */
  private record Extent(int end, int depth) {}

  private ReportParser() {}

  /**
   * Parses one report.
   *
   * @throws SyntaxException if anything other than its details is not valid JSON
   */
  static Json parse(String report) {
    int start = detailsStart(report);
    if (start < 0) {
      return JsonReader.parse(report);
    }
    Extent details = extent(report, start);
    if (details.depth <= MAX_DETAILS_DEPTH && details.end - start <= MAX_DETAILS_CHARS) {
      try {
        return JsonReader.parse(report);
      } catch (SyntaxException _) {
        // Try again with the details as text.
      }
    }
    return JsonReader.parse(
        report.substring(0, start)
            + JsonWriter.toString(Json.of(abbreviate(report.substring(start, details.end))))
            + report.substring(details.end));
  }

  static String abbreviate(String text) {
    return text.length() <= ABBREVIATED_CHARS ? text : text.substring(0, ABBREVIATED_CHARS) + "…";
  }

  /**
   * Splits a line before each report. A line has several if a writer was killed in the middle of
   * one, or if concurrent writers write their line ends separately.
   */
  static List<String> split(String line) {
    List<String> parts = new ArrayList<>();
    int from = 0;
    for (Matcher start = REPORT_START.matcher(line); start.find(); ) {
      if (start.start() > from) {
        parts.add(line.substring(from, start.start()));
        from = start.start();
      }
    }
    parts.add(line.substring(from));
    return parts;
  }

  /** Returns whether {@code text} starts a JSON object but ends before its closing brace. */
  static boolean isIncomplete(String text) {
    String report = text.strip();
    return report.startsWith("{") && extent(report + " ", 0).end > report.length();
  }

  /** Returns the index of the value of the report's own {@code details} member, or -1. */
  private static int detailsStart(String report) {
    Matcher key = DETAILS_KEY.matcher(report);
    int depth = 0;
    int i = 0;
    while (i < report.length()) {
      char c = report.charAt(i);
      if (c == '"' && depth == 2 && key.region(i, report.length()).lookingAt()) {
        return key.end();
      }
      depth += nestingDepthChange(c);
      i = c == '"' ? indexAfterString(report, i) : i + 1;
    }
    return -1;
  }

  /** Finds the end of the value at {@code start} by matching only its quotes and brackets. */
  private static Extent extent(String text, int start) {
    int depth = 0;
    int maxDepth = 0;
    int i = start;
    while (i < text.length()) {
      char c = text.charAt(i);
      if (depth == 0 && (maxDepth > 0 || c == ',' || nestingDepthChange(c) < 0)) {
        break;
      }
      depth += nestingDepthChange(c);
      maxDepth = Math.max(maxDepth, depth);
      i = c == '"' ? indexAfterString(text, i) : i + 1;
    }
    return new Extent(i, maxDepth);
  }

  private static int nestingDepthChange(char c) {
    return c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
  }

  private static int indexAfterString(String text, int openingQuote) {
    int i = openingQuote + 1;
    while (i < text.length() && text.charAt(i) != '"') {
      i += text.charAt(i) == '\\' ? 2 : 1;
    }
    return Math.min(i + 1, text.length());
  }
}
