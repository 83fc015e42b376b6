package dev.faultline.results.text;

import dev.faultline.checkers.Conjunctions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Wraps and aligns text for terminal output. */
public final class ScreenText {

  /** The line width of text that is stored in files. Terminal output uses the terminal's width. */
  public static final int WIDTH = 100;

  private static final Pattern WHITESPACE = Pattern.compile("\\s+");

  /** The non-breaking space. {@link #WHITESPACE} does not treat it as whitespace. */
  private static final char NO_BREAK_SPACE = '\u00a0';

  /** The indentation of continuation lines. */
  private static final String CONTINUATION_INDENT = "        ";

  /** The first combining mark. All characters below it are one column wide. */
  private static final int FIRST_COMBINING_MARK = 0x300;

  private static final Pattern DOUBLE_WIDTH_CHARACTER =
      Pattern.compile(
          "[\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsHangul}\\p{IsEmoji_Presentation}"
              + "\\u3000-\\u303e\\uff01-\\uff60\\uffe0-\\uffe6]");

  /** Matches a long list of numbers, capturing the first five and the rest. */
  private static final Pattern LONG_LIST =
      Pattern.compile("((?:-?\\d+, ?){5}+)((?:-?\\d+, ?){4,}+-?\\d+)");

  private ScreenText() {}

  /**
   * Abbreviates each long list of numbers in {@code sentence} to its first five and a count of the
   * rest.
   */
  public static String withoutLongLists(String sentence) {
    return LONG_LIST
        .matcher(sentence)
        .replaceAll(list -> list.group(1) + "… " + list.group(2).split(",").length + " more");
  }

  /** Joins {@code items} as an English list: {@code kill, pause and slow}. */
  public static String joinWithAnd(List<String> items) {
    return Conjunctions.and(items);
  }

  /**
   * Replaces spaces with non-breaking ones, so that {@link #wrap} keeps {@code text} on one line.
   */
  public static String nonBreaking(String text) {
    return text.replace(' ', NO_BREAK_SPACE);
  }

  /** Reverses {@link #nonBreaking}, replacing non-breaking spaces with ordinary ones. */
  public static String withPlainSpaces(String text) {
    return text.replace(NO_BREAK_SPACE, ' ');
  }

  /**
   * Wraps {@code text} to {@code width} columns. The first line starts with {@code prefix}, and the
   * others are indented by its length. A word that is longer than a line is not split.
   */
  public static List<String> wrap(String prefix, String text, int width) {
    return wrapLines(prefix, text, width, false);
  }

  /** Wraps {@code text} after the prefix {@code prefix}, at the width used for files. */
  public static List<String> wrap(String prefix, String text) {
    return wrap(prefix, text, WIDTH);
  }

  /** Wraps a line to {@code width}, with its continuation lines indented by two more blanks. */
  public static String wrapListLine(String line, int width) {
    String indent = line.startsWith(" ") ? "  " : "";
    return String.join("\n  ", wrap(indent, line.strip(), width - 2));
  }

  /** Wraps {@code text} to {@code width} characters, splitting words that are too long. */
  static List<String> hardWrap(String text, int width) {
    return wrapLines("", text, width, true);
  }

  private static List<String> wrapLines(
      String prefix, String text, int width, boolean splitsWords) {
    List<String> lines = new ArrayList<>();
    String margin = " ".repeat(prefix.length());
    StringBuilder line = new StringBuilder(prefix);
    boolean empty = true;
    for (String word : words(text, width - prefix.length())) {
      String rest = withPlainSpaces(word);
      if (!empty && displayWidth(line.toString()) + 1 + displayWidth(rest) > width) {
        lines.add(line.toString());
        line = new StringBuilder(margin);
        empty = true;
      }
      line.append(empty ? "" : " ");
      while (splitsWords && line.length() + rest.length() > width) {
        int availableWidth = width - line.length();
        lines.add(line + rest.substring(0, availableWidth));
        rest = rest.substring(availableWidth);
        line = new StringBuilder(margin);
      }
      line.append(rest);
      empty = false;
    }
    lines.add(line.toString().stripTrailing());
    return lines;
  }

  /**
   * Splits {@code text} into words. Words joined by non-breaking spaces stay together if they fit
   * in {@code availableWidth} columns.
   */
  private static List<String> words(String text, int availableWidth) {
    return WHITESPACE
        .splitAsStream(text.strip())
        .flatMap(word ->
            displayWidth(word) > availableWidth
                ? Arrays.stream(withPlainSpaces(word).split(" "))
                : Stream.of(word))
        .toList();
  }

  /**
   * Breaks {@code line}, such as a table row, at spaces to fit {@code width} columns. Internal
   * spacing is preserved, and continuation lines are indented.
   */
  public static List<String> fold(String line, int width) {
    List<String> lines = new ArrayList<>();
    String rest = line;
    while (displayWidth(rest) > width) {
      int end = breakIndex(rest, width);
      if (end < 0) {
        break;
      }
      lines.add(rest.substring(0, end).stripTrailing());
      rest = CONTINUATION_INDENT + rest.substring(end).strip();
    }
    lines.add(rest);
    return lines;
  }

  /**
   * Returns the index of the space at which to break {@code line}, or a negative value if it is a
   * single word.
   */
  private static int breakIndex(String line, int width) {
    int margin = line.length() - line.stripLeading().length();
    int end = line.lastIndexOf(' ', truncate(line, width).length());
    return end > margin ? end : line.indexOf(' ', Math.max(margin, end + 1));
  }

  /**
   * Appends {@code remark} to {@code line}, or puts it on the following lines if it does not fit.
   */
  public static List<String> withRemark(String line, String remark, int width) {
    if (remark.isEmpty()) {
      return fold(line, width);
    }
    if (displayWidth(line) + 3 + displayWidth(remark) <= width) {
      return List.of(line + "   " + withPlainSpaces(remark));
    }
    List<String> lines = new ArrayList<>(fold(line, width));
    lines.addAll(wrap(CONTINUATION_INDENT, remark, width));
    return Collections.unmodifiableList(lines);
  }

  /** Returns the longest prefix of {@code text} that fits into {@code width} columns. */
  public static String truncate(String text, int width) {
    int used = 0;
    for (int i = 0; i < text.length(); ) {
      int character = text.codePointAt(i);
      used += displayWidth(character);
      if (used > width) {
        return text.substring(0, i);
      }
      i += Character.charCount(character);
    }
    return text;
  }

  /** Returns the display width of {@code text} in terminal columns. */
  public static int displayWidth(String text) {
    return text.codePoints().map(ScreenText::displayWidth).sum();
  }

  /**
   * Returns a character's display width: 0 for combining marks and format characters, 2 for East
   * Asian wide characters and emoji, and otherwise 1.
   */
  private static int displayWidth(int character) {
    if (character < FIRST_COMBINING_MARK) {
      return 1;
    }
    return switch (Character.getType(character)) {
      case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK, Character.FORMAT -> 0;
      default -> DOUBLE_WIDTH_CHARACTER.matcher(Character.toString(character)).matches() ? 2 : 1;
    };
  }

  /**
   * Aligns {@code rows} into columns, and returns one line per row, starting with {@code indent}.
   * Columns that contain only numbers, with or without a unit, are right-aligned. Empty columns are
   * omitted.
   */
  public static List<String> align(String indent, List<List<String>> rows) {
    List<StringBuilder> lines = rows.stream().map(_ -> new StringBuilder(indent)).toList();
    int columns = rows.isEmpty() ? 0 : rows.getFirst().size();
    for (int i = 0; i < columns; i++) {
      int column = i;
      List<String> cells = rows.stream().map(row -> row.get(column)).toList();
      int width = cells.stream().mapToInt(String::length).max().orElse(0);
      if (width == 0) {
        continue;
      }
      boolean numeric = cells.stream().allMatch(cell -> cell.matches("[-\\d.]+( s)?|\\?|null|"));
      String gap = isNextToDash(rows.getFirst(), column) ? " " : "  ";
      for (int row = 0; row < cells.size(); row++) {
        String cell = cells.get(row);
        String padding = " ".repeat(width - cell.length());
        lines.get(row).append(numeric ? padding + cell : cell + padding).append(gap);
      }
    }
    return lines.stream().map(line -> line.toString().stripTrailing()).toList();
  }

  /**
   * Reports whether {@code column} or the next one is a range dash, which gets narrower gaps on
   * both sides.
   */
  private static boolean isNextToDash(List<String> row, int column) {
    return IntStream.of(column, column + 1).anyMatch(i -> i < row.size() && row.get(i).equals("–"));
  }
}
