package dev.faultline.harness.cli;

import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.ScreenText;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * A few lines at the end of a terminal that are drawn again in place. A line that is wider than the
 * terminal is cut: one that went on in a second row could not be taken away again.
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

  /** Draws {@code lines} in place of those that stand there. */
  void draw(List<String> lines) {
    takeAway();
    int most =
        Math.max(1, columns - 1); // A filled last column begins another row in some terminals.
    drawn =
        lines.stream()
            .map(line ->
                ScreenText.fitting(ControlCharacters.escape(line).replaceAll("\\s", " "), most))
            .toList();
    drawn.forEach(line -> out.print(line + "\n"));
    out.flush();
  }

  /** Takes the lines away, so that what is printed next stands in their place. */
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

  /** A terminal that was made narrower since then has broken lines into several rows. */
  private int rows(String line) {
    return Math.max(1, Math.ceilDiv(ScreenText.columns(line), columns));
  }
}
