package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.checkers.mapping.Mapping;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rows of a history file, in any syntax. A row is one event or one whole operation. */
abstract class Rows implements Closeable {
  final HistoryInput in;

  /** Collects everything that is ambiguous about this file. */
  final Ambiguities ambiguities = new Ambiguities();

  /** Whether the file ends within a row. */
  boolean isTorn;

  Rows(HistoryInput in) {
    this.in = in;
  }

  /** Opens the rows that {@code mapping} selects in a file of the given format. */
  static Rows open(Path file, HistoryFormat format, Mapping mapping) throws IOException {
    HistoryInput in = HistoryInput.open(file);
    try {
      if (!mapping.rows().patterns().isEmpty()) {
        return new PatternRows(in, mapping);
      }
      return switch (mapping.rows().isTable() ? HistoryFormat.CSV : format) {
        case NDJSON, JSON -> new JsonRows(in, mapping.rows().path());
        case EDN -> new EdnRows(in, mapping.rows().path());
        case JEPSEN_LOG -> new JepsenLog(in);
        case CSV, PLUME -> new TableRows(in, mapping);
      };
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  /** Returns the fields of the next row, or null at the end. */
  final @Nullable Map<String, Json> next() throws IOException {
    try {
      return read();
    } catch (SyntaxException e) {
      throw new HistoryFormatException(
          in.file, e.line(), e.column(), e.problem(), e.remedyOr("correct the file"));
    } catch (CharacterCodingException _) {
      throw HistoryInput.notUtf8(in.file);
    }
  }

  abstract @Nullable Map<String, Json> read() throws IOException;

  /** Returns the line on which the last row starts, counting from 1. */
  abstract long line();

  /** Returns the names of the fields that the file declares, even if no row fills them. */
  List<String> columns() {
    return List.of();
  }

  int column() {
    return 1;
  }

  /** Returns the line and the column of a field of the last row, or else those of the row. */
  Position positionOf(String field) throws IOException {
    return new Position(line(), column());
  }

  /** A place in the file. In a table, the column is the number of a cell. */
  record Position(long line, int column) {}

  /** Returns the error for the last row. */
  final HistoryFormatException malformed(IllegalHistoryException e) throws IOException {
    Position at = positionOf(e.member());
    return new HistoryFormatException(in.file, at.line(), at.column(), e.problem(), e.remedy())
        .needingMapping(e.needsMapping());
  }

  /** After the last row, returns whether the file is truncated. */
  final boolean isTruncated() {
    return isTorn || in.isTruncated();
  }

  @Override
  public final void close() throws IOException {
    in.close();
  }

  static HistoryFormatException missingRows(Path file, List<String> path) {
    return new HistoryFormatException(
        file, "it has no array at ." + String.join(".", path), "correct rows in the mapping");
  }
}
