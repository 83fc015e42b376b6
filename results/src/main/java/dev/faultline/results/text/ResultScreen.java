package dev.faultline.results.text;

import java.util.ArrayList;
import java.util.List;

/**
 * Builds the text that a command prints when it finishes: the verdict and its headline, labelled
 * details, and the path of the HTML report.
 *
 * <p>If the details would push the verdict off a terminal, the verdict is repeated above the path
 * of the report. Not thread-safe.
 */
public final class ResultScreen {

  private static final int MAX_REPEATED_LINES = 8;

  private final ScreenStyle style;
  private final List<String> verdict;
  private final List<String> lines = new ArrayList<>();

  /** Starts a screen with a verdict word, such as {@code INVALID}, and its explanation. */
  public ResultScreen(ScreenStyle style, String word, String headline) {
    this.style = style;
    this.verdict = new ArrayList<>(style.wrap(String.format("%-8s ", word), headline));
    verdict.set(0, style.paint(word) + verdict.getFirst().substring(word.length()));
    lines.addAll(verdict);
  }

  /** Returns {@code label} indented and padded so that the text after all labels lines up. */
  public static String label(String label) {
    return String.format("  %-10s ", label);
  }

  /** Adds labelled text, wrapped to the screen width. Adds nothing if the text is empty. */
  public void text(String label, String text) {
    if (!text.isEmpty()) {
      lines.addAll(style.wrap(label(label), text));
    }
  }

  /** Adds a command or a path on a single line, so that it can be copied. */
  public void verbatim(String label, String text) {
    lines.add(label(label) + text);
  }

  /** Adds lines that are already laid out. */
  public void lines(List<String> more) {
    lines.addAll(more);
  }

  /** Returns the whole screen, with {@code path} on its last line. */
  public String endWith(String label, String path) {
    String last = label(label) + path;
    List<String> all = new ArrayList<>(lines);
    if (lines.stream().mapToInt(this::rows).sum() + rows(last) > style.height()) {
      all.add("");
      all.addAll(verdict.stream().limit(MAX_REPEATED_LINES).toList());
      if (verdict.size() > MAX_REPEATED_LINES) {
        all.add("         … (continued above)");
      }
    }
    all.add(last);
    return String.join("\n", all) + "\n";
  }

  /** Returns how many rows {@code line} occupies after the terminal has wrapped it. */
  private int rows(String line) {
    return line.lines()
        .mapToInt(part -> Math.max(0, ScreenText.columns(part) - 1) / style.width())
        .map(extra -> extra + 1)
        .reduce(Integer::sum)
        .orElse(1);
  }
}
