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

  private static final String ANSI_CSI = "\u001b[";

  private final PrintWriter out;
  private final IntSupplier terminalWidth;
  private int lastKnownColumns;
  private List<String> drawnLines = List.of();

  LiveLines(PrintWriter out, IntSupplier terminalWidth) {
    this.out = out;
    this.terminalWidth = terminalWidth;
  }

  /** Replaces the previously drawn lines with {@code lines}. */
  void draw(List<String> lines) {
    eraseWithoutFlush();
    int maxWidth =
        Math.max(1, lastKnownColumns - 1); // Some terminals wrap once the last column is filled.
    drawnLines =
        lines.stream()
            .map(line ->
                ScreenText.truncate(
                    ControlCharacters.escape(line).replaceAll("\\s", " "), maxWidth))
            .toList();
    drawnLines.forEach(line -> out.print(line + "\n"));
    out.flush();
  }

  /** Erases the lines, so that subsequent output takes their place. */
  void erase() {
    eraseWithoutFlush();
    out.flush();
  }

  private void eraseWithoutFlush() {
    lastKnownColumns = terminalWidth.getAsInt();
    int rows = drawnLines.stream().mapToInt(this::rows).sum();
    if (rows > 0) {
      out.print(ANSI_CSI + rows + "A" + ANSI_CSI + "J");
    }
    drawnLines = List.of();
  }

  /**
   * Returns the number of rows that {@code line} occupies, which exceeds one if the terminal has
   * been narrowed since it was drawn.
   */
  private int rows(String line) {
    return Math.max(1, Math.ceilDiv(ScreenText.displayWidth(line), lastKnownColumns));
  }
}
