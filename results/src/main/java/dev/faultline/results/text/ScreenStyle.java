package dev.faultline.results.text;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The layout settings for terminal output: its size, and whether verdicts are coloured.
 *
 * @param width the number of columns; only commands and paths may be longer, so that they can be
 *     copied
 * @param height how many rows of output are assumed to stay visible
 */
public record ScreenStyle(int width, int height, boolean colour) {

  /** The style of text that is stored in files. */
  public static final ScreenStyle STORED =
      new ScreenStyle(ScreenText.WIDTH, Integer.MAX_VALUE, false);

  /** The 24 rows of a small terminal, less room for the prompt and for a few closing notes. */
  private static final int TERMINAL_HEIGHT = 19;

  /** The minimum width at which tables are readable. A narrower terminal wraps the lines itself. */
  private static final int MIN_WIDTH = 40;

  private static final Pattern VERDICT_PATTERN =
      Pattern.compile(
          "\\b(VALID|INVALID|UNKNOWN|UNFINISHED|DIFFERENT|LIMIT MISSED|NOT READY|NOT STARTED)\\b");
  private static final String RESET = "\u001b[0m";

  public ScreenStyle {
    width = Math.max(MIN_WIDTH, width);
  }

  /** Creates the style of a terminal. */
  public ScreenStyle(int width, boolean colour) {
    this(width, TERMINAL_HEIGHT, colour);
  }

  /**
   * Wraps {@code text} after the prefix {@code prefix} to this style's width; see {@link
   * ScreenText#wrap(String, String)}.
   */
  public List<String> wrap(String prefix, String text) {
    return ScreenText.wrap(prefix, text, width);
  }

  /** Breaks {@code line} to fit this style's width, preserving its internal spacing. */
  public List<String> fold(String line) {
    return ScreenText.fold(line, width);
  }

  /** Returns {@code text} with its verdict words coloured, if colour is enabled. */
  public String colourVerdicts(String text) {
    return colour
        ? VERDICT_PATTERN
            .matcher(text)
            .replaceAll(verdict -> ansiCode(verdict.group()) + verdict.group() + RESET)
        : text;
  }

  private static String ansiCode(String verdict) {
    return switch (verdict) {
      case "VALID" -> "\u001b[1;32m";
      case "INVALID" -> "\u001b[1;31m";
      default -> "\u001b[1;33m";
    };
  }
}
