package dev.faultline.results.text;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The look of a screen: how wide its lines are, and whether verdicts are coloured.
 *
 * @param width how many columns there are; commands and paths alone may be longer, to be copied
 * @param height how many rows of output are assumed to stay visible
 */
public record ScreenStyle(int width, int height, boolean colour) {

  /** The style of text that is kept in files. */
  public static final ScreenStyle STORED =
      new ScreenStyle(ScreenText.WIDTH, Integer.MAX_VALUE, false);

  /** The 24 rows of a small terminal, less room for the prompt and for a few closing notes. */
  private static final int TERMINAL_HEIGHT = 19;

  /** Less than this is no width to read tables in; a terminal breaks their lines by itself then. */
  private static final int LEAST_WIDTH = 40;

  private static final Pattern WORD =
      Pattern.compile(
          "\\b(VALID|INVALID|UNKNOWN|UNFINISHED|LIMIT MISSED|NOT READY|NOT STARTED)\\b");
  private static final String RESET = "\u001b[0m";

  public ScreenStyle {
    width = Math.max(LEAST_WIDTH, width);
  }

  /** Creates the style of a terminal. */
  public ScreenStyle(int width, boolean colour) {
    this(width, TERMINAL_HEIGHT, colour);
  }

  /** Returns {@code text} after {@code lead}, as {@link ScreenText#wrap(String, String)} does. */
  public List<String> wrap(String lead, String text) {
    return ScreenText.wrap(lead, text, width);
  }

  /** Returns a line that keeps its blanks, in several lines if it does not fit into one. */
  public List<String> fold(String line) {
    return ScreenText.fold(line, width);
  }

  /** Returns {@code text} with the words of verdicts coloured, if they are to be. */
  public String paint(String text) {
    return colour
        ? WORD.matcher(text).replaceAll(word -> code(word.group()) + word.group() + RESET)
        : text;
  }

  private static String code(String word) {
    return switch (word) {
      case "VALID" -> "\u001b[1;32m";
      case "INVALID" -> "\u001b[1;31m";
      default -> "\u001b[1;33m";
    };
  }
}
