package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Translates a table of events or operations, such as a CSV file, to NDJSON. The header names the
 * members, and the delimiter may be a comma, semicolon, tab or vertical bar. Each row becomes a
 * JSON object with the same line number.
 */
final class OperationTable extends GeneratedTextStream {

  private static final List<Character> DELIMITERS = List.of(',', ';', '\t', '|');

  /**
   * The number of lines searched for the header, which may follow a title or Excel's delimiter
   * hint.
   */
  private static final int HEADER_SEARCH_LINES = 10;

  private static final int MAX_ROW_MEGABYTES = 16;
  private static final int MAX_ROW_LINES = 1_000;
  private static final int MAX_COLUMNS = 10_000;

  private static final int MIN_COLUMNS = 3;
  private static final Pattern COLUMN_NAME = Pattern.compile("[A-Za-z][\\w .()/:-]*");

  private static final List<EventMember> OPERATION_COLUMNS =
      List.of(EventMember.F, EventMember.TYPE);
  private static final List<EventMember> PROCESS_OR_TIME_COLUMNS =
      List.of(EventMember.PROCESS, EventMember.TIME, EventMember.CALL);

  /** A cell and the character position in its line at which it starts, counting from 1. */
  private record Cell(String text, int column, boolean isQuoted) {
    boolean hasPadding() {
      return !isQuoted && !text.equals(text.strip());
    }
  }

  /**
   * The column names and the delimiter.
   *
   * @param isPadded whether there are spaces around its cells
   */
  private record Header(List<String> names, char delimiter, boolean isPadded, TableValues values) {}

  private final Path file;
  private final LineInput lines;
  private @Nullable Header header;

  private OperationTable(Path file, InputStream text) {
    super(text);
    this.file = file;
    this.lines = new LineInput(file, text, MAX_ROW_MEGABYTES);
  }

  /**
   * Returns {@code text} as NDJSON, or null if {@code beginning}, its first characters, has no
   * table header.
   */
  static @Nullable InputStream translate(Path file, String beginning, InputStream text) {
    boolean hasCrLineEndings = beginning.indexOf('\n') < 0 && beginning.indexOf('\r') >= 0;
    if (!matchesStart(hasCrLineEndings ? beginning.replace('\r', '\n') : beginning)) {
      return null;
    }
    if (!hasCrLineEndings) {
      return new OperationTable(file, text);
    }
    // Spreadsheets on macOS still end lines with a carriage return.
    return new OperationTable(
        file,
        new FilterInputStream(text) {
          @Override
          public int read(byte[] into, int start, int length) throws IOException {
            int count = super.read(into, start, length);
            for (int i = start; i < start + count; i++) {
              into[i] = into[i] == '\r' ? (byte) '\n' : into[i];
            }
            return count;
          }
        });
  }

  /** Returns whether one of the first lines of {@code beginning} is the header of such a table. */
  static boolean matchesStart(String beginning) {
    return beginning
        .lines()
        .limit(HEADER_SEARCH_LINES)
        .anyMatch(line -> tryParseHeader(line) != null);
  }

  private static @Nullable Header tryParseHeader(String line) {
    if (line.startsWith("{")) {
      return null;
    }
    for (char delimiter : DELIMITERS) {
      List<Cell> cells = cells(line, delimiter);
      List<String> names =
          cells == null ? List.of() : cells.stream().map(cell -> cell.text().strip()).toList();
      while (!names.isEmpty() && names.getLast().isEmpty()) {
        names = names.subList(0, names.size() - 1);
      }
      if (cells != null
          && names.size() >= MIN_COLUMNS
          && names.stream().allMatch(name -> name.isEmpty() || COLUMN_NAME.matcher(name).matches())
          && hasAnyColumn(names, OPERATION_COLUMNS)
          && hasAnyColumn(names, PROCESS_OR_TIME_COLUMNS)) {
        return new Header(
            names, delimiter, cells.stream().anyMatch(Cell::hasPadding), new TableValues(names));
      }
    }
    return null;
  }

  private static boolean hasAnyColumn(List<String> names, List<EventMember> meanings) {
    return names.stream()
        .anyMatch(name -> meanings.stream().anyMatch(each -> each.rank(name) >= 0));
  }

  @Override
  @Nullable String nextChunk() throws IOException {
    if (!lines.next()) {
      return null;
    }
    String line = lines.text();
    long firstLine = lines.line();
    Header currentHeader = header;
    if (currentHeader == null) {
      header = tryParseHeader(line.stripTrailing());
      rejectDuplicateColumns(header);
      return "\n";
    }
    List<Cell> cells = cells(withoutLineEnd(line), currentHeader.delimiter());
    StringBuilder row = new StringBuilder(cells == null ? line : "");
    while (cells == null) {
      if (!lines.next()) {
        throw malformed(firstLine, 1, "unterminated quoted field", "add the closing quote");
      }
      if (lines.line() - firstLine >= MAX_ROW_LINES
          || row.length() + lines.length() > MAX_ROW_MEGABYTES << 20) {
        throw malformed(
            firstLine,
            1,
            "the row exceeds the limit of %d lines or %d MB"
                .formatted(MAX_ROW_LINES, MAX_ROW_MEGABYTES),
            "look for a missing closing quote");
      }
      String nextLine = lines.text();
      row.append('\n').append(nextLine);
      if (nextLine.indexOf('"') >= 0) {
        cells = cells(withoutLineEnd(row.toString()), currentHeader.delimiter());
      }
    }
    if (cells.size() > MAX_COLUMNS) {
      throw malformed(
          firstLine,
          1,
          "the row exceeds the limit of " + MAX_COLUMNS + " columns",
          "look for a missing quote or line break");
    }
    String blanks = "\n".repeat((int) (lines.line() - firstLine));
    boolean isTorn = !lines.isTerminated() && cells.size() < currentHeader.names().size();
    return (isTorn ? "{" : rowToJson(currentHeader, cells, firstLine))
        + blanks
        + (lines.isTerminated() ? "\n" : "");
  }

  private static String withoutLineEnd(String row) {
    int end = row.length();
    while (end > 0 && row.charAt(end - 1) == '\r') {
      end--;
    }
    return row.substring(0, end);
  }

  private String rowToJson(Header header, List<Cell> cells, long line) throws IOException {
    StringBuilder object = new StringBuilder();
    TableValues values = header.values();
    boolean isPadded =
        header.isPadded()
            || IntStream.range(0, cells.size())
                .anyMatch(i -> !values.holdsData(i) && cells.get(i).hasPadding());
    for (int i = 0; i < cells.size(); i++) {
      Cell cell = cells.get(i);
      String text = cell.isQuoted() && values.holdsData(i) ? cell.text() : cell.text().strip();
      String name = i < header.names().size() ? header.names().get(i) : "";
      if (text.isEmpty()) {
        continue; // An empty cell is an absent member.
      }
      if (name.isEmpty()) {
        throw malformed(
            line,
            cell.column(),
            "'" + text + "' is in a column that has no header",
            "the header has "
                + header.names().size()
                + " columns; quote any value that contains '"
                + header.delimiter()
                + "'");
      }
      JsonWriter.appendString(object.append(object.isEmpty() ? "{" : ","), name);
      JsonWriter.append(
          object.append(':'),
          values.holdsData(i)
              ? dataOf(i, cell, text, isPadded, values, line)
              : TableValues.parse(text));
    }
    return object.isEmpty() ? "" : object.append('}').toString();
  }

  /** Returns the value of a cell that may hold a key or a value. */
  private Json dataOf(
      int column, Cell cell, String text, boolean isPadded, TableValues values, long line)
      throws IOException {
    if (text.indexOf('\ufffd') >= 0) {
      throw HistoryInput.notUtf8(file);
    }
    Json value = TableValues.parse(text);
    if (value instanceof Json.Text && !isPadded && cell.hasPadding()) {
      throw malformed(
          line,
          cell.column(),
          "the spaces around '" + text + "' may or may not belong to it",
          "remove them, or put the cell in quotes");
    }
    Optional<String> other = values.otherSpelling(column, text, cell.isQuoted(), value);
    if (other.isPresent()) {
      throw malformed(
          line,
          cell.column(),
          "'%s' and '%s' may be one value or two".formatted(other.get(), text),
          "use one spelling, or record the history as JSON");
    }
    return value;
  }

  private void rejectDuplicateColumns(@Nullable Header header) throws IOException {
    Set<String> names = new HashSet<>();
    for (String name : header == null ? List.<String>of() : header.names()) {
      if (!name.isEmpty() && !names.add(name)) {
        throw malformed(
            lines.line(),
            1,
            "two columns are named '" + name + "'",
            "give each column a unique name");
      }
    }
  }

  private HistoryFormatException malformed(long line, int column, String problem, String remedy) {
    return new HistoryFormatException(file, line, column, problem, remedy);
  }

  /**
   * Splits a row into cells. Returns null if it ends inside quotes, and so continues on the next
   * line. Stops after more than {@link #MAX_COLUMNS} cells.
   */
  private static @Nullable List<Cell> cells(String row, char delimiter) {
    List<Cell> cells = new ArrayList<>();
    StringBuilder cell = new StringBuilder();
    int start = 0;
    boolean isQuoted = false;
    int quotedLength = -1;
    for (int i = 0; i <= row.length() && cells.size() <= MAX_COLUMNS; i++) {
      char c = i == row.length() ? delimiter : row.charAt(i);
      if (isQuoted) {
        if (i == row.length()) {
          return null;
        }
        if (c == '"' && i + 1 < row.length() && row.charAt(i + 1) == '"') {
          i++; // A doubled quote is an escaped quote.
          cell.append(c);
        } else if (c == '"') {
          isQuoted = false;
          quotedLength = cell.length();
        } else {
          cell.append(c);
        }
      } else if (c == '"' && cell.chars().allMatch(Character::isWhitespace)) {
        isQuoted = true;
        cell.setLength(0);
      } else if (c == delimiter) {
        boolean wasQuoted = quotedLength >= 0 && cell.substring(quotedLength).isBlank();
        cells.add(
            new Cell(
                cell.substring(0, wasQuoted ? quotedLength : cell.length()), start + 1, wasQuoted));
        quotedLength = -1;
        cell.setLength(0);
        start = i + 1;
      } else {
        cell.append(c);
      }
    }
    return cells;
  }
}
