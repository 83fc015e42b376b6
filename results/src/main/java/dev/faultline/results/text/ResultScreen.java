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

  private static final int MAX_REPEATED_VERDICT_LINES = 8;

  private final ScreenStyle style;
  private final List<String> verdictLines;
  private final List<String> lines = new ArrayList<>();

  /** Starts a screen with a verdict word, such as {@code INVALID}, and its explanation. */
  public ResultScreen(ScreenStyle style, String verdictLabel, String headline) {
    this.style = style;
    this.verdictLines = new ArrayList<>(style.wrap(String.format("%-8s ", verdictLabel), headline));
    verdictLines.set(
        0,
        style.colourVerdicts(verdictLabel)
            + verdictLines.getFirst().substring(verdictLabel.length()));
    lines.addAll(verdictLines);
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
  public void lines(List<String> extraLines) {
    lines.addAll(extraLines);
  }

  /** Returns the whole screen, with {@code path} on its last line. */
  public String endWith(String label, String path) {
    String last = label(label) + path;
    List<String> all = new ArrayList<>(lines);
    if (lines.stream().mapToInt(this::rows).sum() + rows(last) > style.height()) {
      all.add("");
      all.addAll(verdictLines.stream().limit(MAX_REPEATED_VERDICT_LINES).toList());
      if (verdictLines.size() > MAX_REPEATED_VERDICT_LINES) {
        all.add("         … (continued above)");
      }
    }
    all.add(last);
    return String.join("\n", all) + "\n";
  }

  /** Returns how many rows {@code line} occupies after the terminal has wrapped it. */
  private int rows(String line) {
    return line.lines()
        .mapToInt(part -> Math.max(0, ScreenText.displayWidth(part) - 1) / style.width())
        .map(extra -> extra + 1)
        .reduce(Integer::sum)
        .orElse(1);
  }
}
