package dev.faultline.results.text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A table, divided into sections, with one column per compared item. It is filled once, and then
 * rendered for the terminal, Markdown or HTML.
 */
public final class SideBySideTable<T> {

  private static final int LABEL_WIDTH = 22;
  private static final int GAP = 2;
  private static final int MIN_CELL_WIDTH = 8;

  /**
   * A titled group of rows.
   *
   * @param brief whether the section is also shown on the terminal
   */
  public record Section(String title, boolean brief, List<Row> rows) {}

  /** A row, with one cell per compared item. */
  public record Row(String label, List<String> cells) {}

  private final List<T> items;
  private final List<String> headers;
  private final List<Section> sections = new ArrayList<>();

  /**
   * Creates an empty table with a column for each of {@code items}, whose header {@code header}
   * supplies.
   */
  public SideBySideTable(List<T> items, Function<T, String> header) {
    this.items = List.copyOf(items);
    this.headers = items.stream().map(header).toList();
  }

  /** Starts a section that is shown in all formats. */
  public void section(String title) {
    section(title, true);
  }

  /** Starts a section, which is shown on the terminal only if {@code showOnTerminal} is true. */
  public void section(String title, boolean showOnTerminal) {
    sections.add(new Section(title, showOnTerminal, new ArrayList<>()));
  }

  /** Adds a row to the current section. {@code cell} supplies the text for each item. */
  public void row(String label, Function<T, String> cell) {
    sections.getLast().rows().add(new Row(label, items.stream().map(cell).toList()));
  }

  /** Returns the sections that have rows, with non-breaking spaces in cells made ordinary. */
  public List<Section> sections() {
    return sections.stream()
        .filter(section -> !section.rows().isEmpty())
        .map(section ->
            new Section(
                section.title(),
                section.brief(),
                section.rows().stream()
                    .map(row ->
                        new Row(
                            row.label(),
                            row.cells().stream().map(ScreenText::withPlainSpaces).toList()))
                    .toList()))
        .toList();
  }

  /** Writes all sections to {@code document}. */
  public void writeTo(MarkdownDocument document) {
    List<String> columns = new ArrayList<>(List.of(""));
    columns.addAll(headers);
    for (Section section : sections()) {
      document.heading(section.title());
      document.table(
          columns,
          section.rows().stream()
              .map(row -> Stream.concat(Stream.of(row.label()), row.cells().stream()).toList())
              .toList());
    }
  }

  /**
   * Renders the brief sections for a terminal of {@code width} columns. A cell that is wider than
   * its column wraps onto the next line.
   */
  public List<String> lines(int width) {
    List<String> lines = new ArrayList<>(layOut("", LABEL_WIDTH, headers, width));
    for (Section section : sections) {
      if (section.brief() && !section.rows().isEmpty()) {
        lines.addAll(ScreenText.wrap("  ", section.title(), width));
        section
            .rows()
            .forEach(
                row -> lines.addAll(layOut("    " + row.label(), LABEL_WIDTH, row.cells(), width)));
      }
    }
    return lines;
  }

  /**
   * Lays out one row in {@code width} columns. A label that is wider than {@code labelWidth} gets a
   * line of its own.
   */
  public static List<String> layOut(String label, int labelWidth, List<String> texts, int width) {
    int cellWidth = Math.max(MIN_CELL_WIDTH, (width - labelWidth) / texts.size() - GAP);
    List<List<String>> cells =
        texts.stream()
            .map(cell -> ScreenText.hardWrap(keepRemarkTogether(cell), cellWidth))
            .toList();
    int height = cells.stream().mapToInt(List::size).max().orElse(0);
    List<String> lines = new ArrayList<>();
    if (label.length() > labelWidth) {
      lines.add(label);
    }
    for (int i = 0; i < height; i++) {
      StringBuilder line = new StringBuilder(padRight(lines.isEmpty() ? label : "", labelWidth));
      for (List<String> cell : cells) {
        line.append(" ".repeat(GAP))
            .append(padRight(i < cell.size() ? cell.get(i) : "", cellWidth));
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }

  /** Makes a cell wrap before its trailing parenthesis rather than within it. */
  private static String keepRemarkTogether(String cell) {
    int start = cell.lastIndexOf(" (") + 1;
    return start > 0 && cell.endsWith(")")
        ? cell.substring(0, start) + ScreenText.nonBreaking(cell.substring(start))
        : cell;
  }

  private static String padRight(String text, int width) {
    return text + " ".repeat(Math.max(0, width - text.length()));
  }
}
