package dev.faultline.results.page;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The requests and responses that a report shows when an operation is selected. To limit the size
 * of the page, it has them for one range of consecutive operations.
 *
 * @param firstRow the row in {@link OperationColumns} of the first of {@code rows}
 */
record OperationDetails(int firstRow, List<Row> rows) {

  private static final int MAX_VALUE_LENGTH = 1_000;

  /**
   * One operation. Values are JSON, and empty if there is none.
   *
   * @param metadata the revisions and other details of the response, by name
   */
  record Row(String request, String response, String error, Map<String, String> metadata) {}

  /** Returns the details of up to {@code maxRows} operations around {@code focusRow}. */
  static OperationDetails around(
      History history, OperationColumns columns, int focusRow, int maxRows) {
    int count = columns.stringTables().count();
    int first = Math.clamp(focusRow - maxRows / 2, 0, Math.max(0, count - maxRows));
    return new OperationDetails(
        first,
        IntStream.range(first, Math.min(count, first + maxRows))
            .mapToObj(row -> detailsOf(history, columns.invocation(row)))
            .toList());
  }

  private static Row detailsOf(History history, int invocation) {
    Json argument = history.value(invocation);
    String request = argument instanceof Json.Null ? "" : toTruncatedJson(argument);
    int completion = history.counterpart(invocation);
    if (completion < 0) {
      return new Row(request, "", "", Map.of());
    }
    Map<String, String> metadata = new LinkedHashMap<>();
    if (history.meta(completion) instanceof Json.Obj(Map<String, Json> members)) {
      members.forEach((name, value) -> metadata.put(name, toTruncatedJson(value)));
    }
    Json result = history.value(completion);
    OperationError error = history.error(completion);
    return new Row(
        request,
        history.type(completion) == EventType.OK ? toTruncatedJson(result) : "",
        error == null ? "" : shorten((error.code() + " " + error.message()).strip()),
        metadata);
  }

  private static String toTruncatedJson(Json value) {
    return shorten(JsonWriter.toString(value));
  }

  private static String shorten(String text) {
    return text.length() <= MAX_VALUE_LENGTH ? text : text.substring(0, MAX_VALUE_LENGTH) + "…";
  }
}
