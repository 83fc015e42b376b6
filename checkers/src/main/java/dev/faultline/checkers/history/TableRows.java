package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.checkers.mapping.Mapping;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table, such as a CSV file. The header may follow a title, and determines whether
 * cells are separated by commas, semicolons, tabs or vertical bars. An empty cell is a missing
 * field.
 */
final class TableRows extends Rows {
  static final String SEPARATORS = ",;\t|";

  private static final int HEADER_SEARCH_LINES = 20;
  private static final int HEADER_SEARCH_CHARS = 1 << 16;
  private static final int MIN_COLUMNS = 2;
  private static final int MAX_CELL_CHARS = 16 << 20;
  private static final Pattern NAME = Pattern.compile("[\\p{L}_#@][^{}\\[\\]=]{0,79}");

  /** The names of the columns, and the line after which the rows start. */
  private record Header(List<String> names, char separator, int line, boolean isPadded) {
    long nameCount() {
      return names.stream().filter(name -> !name.isEmpty()).count();
    }
  }

  /** Collects the cells of one row, and is reused for the next. */
  private static final class Cells extends AbstractBaseCsvCallbackHandler<Cells> {
    final List<String> texts = new ArrayList<>();
    final BitSet quoted = new BitSet();
    long line;

    @Override
    protected void handleBegin(long startingLine) {
      texts.clear();
      quoted.clear();
      line = startingLine;
    }

    @Override
    protected void handleField(int index, char[] chars, int offset, int length, boolean isQuoted) {
      texts.add(length == 0 ? "" : new String(chars, offset, length));
      quoted.set(index, isQuoted);
    }

    @Override
    protected Cells buildRecord() {
      return this;
    }
  }

  private final Header header;
  private final TextCells values;
  private final @Nullable Pattern skip;
  private final Iterator<Cells> records;
  private long line;

  TableRows(HistoryInput in, Mapping mapping) throws IOException {
    super(in);
    values = new TextCells(mapping);
    skip = mapping.rows().skip();
    BufferedReader text = new BufferedReader(new InputStreamReader(in, UTF_8.newDecoder()));
    List<String> firstLines;
    try (HistoryInput again = HistoryInput.open(in.file)) {
      firstLines =
          new String(again.readNBytes(HEADER_SEARCH_CHARS), UTF_8)
              .lines()
              .limit(HEADER_SEARCH_LINES)
              .toList();
    }
    List<String> declared = mapping.rows().columns();
    header =
        declared.isEmpty()
            ? findHeader(firstLines)
            : new Header(declared, separatorOf(String.join("\n", firstLines)), 0, false);
    line = header.line();
    Set<String> seen = new HashSet<>();
    for (String name : header.names()) {
      if (!name.isEmpty() && !seen.add(name.toLowerCase(Locale.ROOT))) {
        throw malformed(
            new IllegalHistoryException(
                name, "two columns are named '" + name + "'", "give each column a unique name"));
      }
    }
    try {
      for (int i = 0; i < header.line(); i++) {
        var _ = text.readLine();
      }
    } catch (CharacterCodingException _) {
      throw HistoryInput.notUtf8(in.file);
    }
    records = parser(header.separator(), header.isPadded()).build(new Cells(), text).iterator();
  }

  /** Returns the separator that is most frequent in {@code text}. */
  static char separatorOf(String text) {
    return SEPARATORS
        .chars()
        .mapToObj(separator -> (char) separator)
        .max(Comparator.comparingLong(each -> text.chars().filter(c -> c == each).count()))
        .orElseThrow();
  }

  private static CsvReader.CsvReaderBuilder parser(char separator, boolean isPadded) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .trimWhitespacesAroundQuotes(isPadded)
        .maxBufferSize(MAX_CELL_CHARS);
  }

  /** Returns the first of the lines with the most cells, among those that consist of names. */
  private Header findHeader(List<String> lines) throws HistoryFormatException {
    Header best = new Header(List.of(), ',', 0, false);
    for (int i = 0; i < lines.size(); i++) {
      char separator = separatorOf(lines.get(i));
      List<String> cells = List.of(lines.get(i).split(Pattern.quote("" + separator), -1));
      List<String> names = cells.stream().map(cell -> cell.replace("\"", "").strip()).toList();
      boolean isPadded = cells.stream().anyMatch(cell -> !cell.equals(cell.strip()));
      Header header = new Header(names, separator, i + 1, isPadded);
      // Data that follows the header may also consist of words, and fill a column without a name.
      if (header.nameCount() > best.nameCount()
          && (best.nameCount() <= MIN_COLUMNS || header.names().size() > best.names().size())
          && names.stream().allMatch(name -> name.isEmpty() || NAME.matcher(name).matches())) {
        best = header;
      }
    }
    if (best.nameCount() < MIN_COLUMNS) {
      throw new HistoryFormatException(
              in.file,
              "it is neither in a named format nor a table with a header",
              "declare its lines under rows in a mapping")
          .needingMapping(true);
    }
    return best;
  }

  @Override
  @Nullable Map<String, Json> read() throws IOException {
    try {
      while (records.hasNext()) {
        Cells cells = records.next();
        line = header.line() + cells.line;
        boolean isUnterminated = in.isExhausted(); // Only then does the parser reach the end.
        if (isUnterminated && cells.quoted.get(cells.texts.size() - 1) && in.lastByte() != '"') {
          throw new SyntaxException(
              line, cells.texts.size(), "unterminated quoted field", "add the closing quote");
        }
        Map<String, Json> row = isSkipped(cells) ? Map.of() : fieldsOf(cells);
        if (isUnterminated && !row.isEmpty() && cells.texts.size() < header.nameCount()) {
          isTorn = true;
          return null;
        }
        if (!row.isEmpty()) {
          return row;
        }
      }
      return null;
    } catch (IllegalHistoryException e) {
      throw malformed(e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (CsvParseException e) {
      if (e.getCause() instanceof ReadDeadline.ExpiredException expired) {
        throw expired;
      }
      throw new SyntaxException(
          line + 1, 1, "the row is malformed, or has a cell of over 16 MB", "check its quotes");
    }
  }

  /** Concatenated files repeat their header, and Markdown and SQL shells underline it. */
  private boolean isSkipped(Cells cells) {
    return cells.texts.equals(header.names())
        || (cells.line == 1 && String.join("", cells.texts).matches("[-+:= ]+"))
        || (skip != null
            && skip.matcher(String.join("" + header.separator(), cells.texts)).lookingAt());
  }

  private Map<String, Json> fieldsOf(Cells cells) {
    Map<String, Json> row = new LinkedHashMap<>();
    for (int i = 0; i < cells.texts.size(); i++) {
      String cell = cells.texts.get(i);
      String text = cells.quoted.get(i) ? cell : cell.strip();
      String name = i < header.names().size() ? header.names().get(i) : "";
      if (text.isEmpty()) {
        continue;
      }
      if (name.isEmpty() && i >= header.names().size()) {
        throw new SyntaxException(
            line,
            i + 1,
            "'" + text + "' is in a column that has no header",
            "quote any value that contains '" + header.separator() + "'");
      }
      name = name.isEmpty() ? "column" + (i + 1) : name;
      Json value = values.value(name, text, cells.quoted.get(i));
      if (text.length() != cell.length() && !header.isPadded() && value instanceof Json.Text) {
        throw new IllegalHistoryException(
            name,
            "the spaces around '" + text + "' may or may not belong to it",
            "remove them, or put the cell in quotes");
      }
      row.put(name, value);
    }
    return row;
  }

  @Override
  List<String> columns() {
    return header.names();
  }

  @Override
  long line() {
    return line;
  }

  @Override
  Position positionOf(String field) {
    return new Position(
        line,
        IntStream.range(0, header.names().size())
                .filter(i -> header.names().get(i).equalsIgnoreCase(field))
                .findFirst()
                .orElse(0)
            + 1);
  }
}
