package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The objects of a JSON file: one after another, in an array, or in an array of a wrapper. */
final class JsonRows extends Rows {
  private final List<String> path;
  private final JsonReader json;
  private long count;

  JsonRows(HistoryInput in, List<String> path) throws IOException {
    super(in);
    this.path = path;
    this.json = JsonReader.of(in);
  }

  @Override
  @Nullable Map<String, Json> read() throws IOException {
    try {
      if (count++ == 0) {
        enter();
      }
      in.startRow(json.line());
      return json.nextObject();
    } catch (SyntaxException e) {
      // A killed writer leaves an incomplete object, which is dropped.
      if (!in.isExhausted() || !json.isInsideValue()) {
        throw e;
      }
      isTorn = true;
      return null;
    }
  }

  private void enter() throws IOException {
    for (String member : path) {
      if (!json.enter(member)) {
        throw missingRows(in.file, path);
      }
    }
  }

  @Override
  long line() {
    return json.line();
  }

  @Override
  int column() {
    return json.column();
  }

  /** Reads the file again, because keeping the position of every field would slow all reading. */
  @Override
  Position positionOf(String field) throws IOException {
    try (JsonRows again = new JsonRows(HistoryInput.open(in.file), path)) {
      again.enter();
      for (long row = 1; row < count; row++) {
        var _ = again.json.nextObject();
      }
      again.json.locate(field, -1);
      return new Position(again.line(), again.column());
    }
  }
}
