package dev.faultline.results;

import java.util.ArrayList;
import java.util.List;

/** Models an 80x24 terminal for tests. */
public final class Terminals {

  private static final int COLUMNS = 80;
  private static final int ROWS_ABOVE_PROMPT = 23;

  private Terminals() {}

  /** Returns the rows of {@code output} that are still visible when the prompt returns. */
  public static String visible(String output) {
    List<String> rows = new ArrayList<>();
    for (String line : output.lines().toList()) {
      for (int from = 0; from == 0 || from < line.length(); from += COLUMNS) {
        rows.add(line.substring(from, Math.min(line.length(), from + COLUMNS)));
      }
    }
    return String.join(
        "\n", rows.subList(Math.max(0, rows.size() - ROWS_ABOVE_PROMPT), rows.size()));
  }
}
