package dev.faultline.harness.cli;

import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.ScreenText;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * A block of lines at the bottom of the terminal that is redrawn in place. Lines wider than the
 * terminal are truncated, because a wrapped line could not be erased reliably.
 */
final class LiveLines {

  private static final String ESCAPE = "\u001b[";

  private final PrintWriter out;
  private final IntSupplier width;
  private int columns;
  private List<String> drawn = List.of();

  LiveLines(PrintWriter out, IntSupplier width) {
    this.out = out;
    this.width = width;
  }

  /** Replaces the previously drawn lines with {@code lines}. */
  void draw(List<String> lines) {
    takeAway();
    int most = Math.max(1, columns - 1); // Some terminals wrap once the last column is filled.
    drawn =
        lines.stream()
            .map(line ->
                ScreenText.fitting(ControlCharacters.escape(line).replaceAll("\\s", " "), most))
            .toList();
    drawn.forEach(line -> out.print(line + "\n"));
    out.flush();
  }

  /** Erases the lines, so that subsequent output takes their place. */
  void erase() {
    takeAway();
    out.flush();
  }

  private void takeAway() {
    columns = width.getAsInt();
    int rows = drawn.stream().mapToInt(this::rows).sum();
    if (rows > 0) {
      out.print(ESCAPE + rows + "A" + ESCAPE + "J");
    }
    drawn = List.of();
  }

  /**
   * Returns the number of rows that {@code line} occupies, which exceeds one if the terminal has
   * been narrowed since it was drawn.
   */
  private int rows(String line) {
    return Math.max(1, Math.ceilDiv(ScreenText.columns(line), columns));
  }
}
