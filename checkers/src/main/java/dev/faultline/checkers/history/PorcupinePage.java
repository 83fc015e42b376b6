package dev.faultline.checkers.history;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Extracts a history from Porcupine's HTML visualization, which is the only record that the tests
 * of MIT's course 6.5840 leave.
 *
 * <p>The page has the client and times of each operation, but the operation itself only as a
 * {@linkplain DescribedOperation textual description}.
 */
final class PorcupinePage {

  private static final Pattern PAGE = Pattern.compile("(?i)\\s*<(!doctype\\s+html|html)\\b");
  private static final String DATA_PREFIX = "const data = ";

  private PorcupinePage() {}

  /**
   * Returns the page's history as NDJSON, or null if {@code beginning}, its first characters, is
   * not HTML.
   */
  static @Nullable InputStream translate(Path file, String beginning, InputStream text)
      throws IOException {
    if (!PAGE.matcher(beginning).lookingAt()) {
      return null;
    }
    try (text) {
      String records = toNdjson(file, new String(text.readAllBytes(), UTF_8));
      return new ByteArrayInputStream(records.getBytes(UTF_8));
    }
  }

  private static String toNdjson(Path file, String page) throws HistoryFormatException {
    List<Json> operations = extractOperations(file, page);
    List<DescribedOperation> described = new ArrayList<>();
    for (Json operation : operations) {
      String description = text(operation, "Description");
      DescribedOperation parsed = DescribedOperation.of(description);
      if (parsed == null) {
        throw new HistoryFormatException(
            file,
            "cannot parse the operation \"" + description + "\" in this Porcupine visualization",
            "make the model's DescribeOperation return text such as get('x') -> 'a', put('x', 'a') or"
                + " cas(1, 2) -> ok, or write the operations themselves to a file as JSON");
      }
      described.add(parsed);
    }
    boolean stringValues = described.stream().anyMatch(DescribedOperation::appends);
    OperationTimeline timeline = new OperationTimeline();
    for (int i = 0; i < operations.size(); i++) {
      Json operation = operations.get(i);
      long call = time(file, operation, "Start");
      long end = time(file, operation, "End");
      if (end < call) {
        throw new HistoryFormatException(
            file,
            "an operation returned at " + end + ", before its call at " + call,
            "take both times from one monotonic clock");
      }
      EventPair pair = described.get(i).toEvents(stringValues);
      timeline.add(
          member(operation, "ClientId"), call, end, pair.invocation().value(), pair.completion());
    }
    List<Event> events = new ArrayList<>();
    boolean _ = timeline.forEachEvent(/* keepsClientOrder= */ false, events::add);
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < events.size(); i++) {
      HistoryLines.append(lines, i, events.get(i));
    }
    return lines.toString();
  }

  private static List<Json> extractOperations(Path file, String page)
      throws HistoryFormatException {
    int data = page.lastIndexOf(DATA_PREFIX);
    if (data < 0) {
      throw new HistoryFormatException(
          file,
          "it is an HTML page, but not a Porcupine visualization",
          "pass the history that it was generated from, such as the history.edn next to it");
    }
    int end = page.indexOf('\n', data);
    Json root;
    try {
      root =
          JsonReader.parse(
              page.substring(data + DATA_PREFIX.length(), end < 0 ? page.length() : end));
    } catch (SyntaxException e) {
      throw new HistoryFormatException(
          file,
          "the operations in this Porcupine visualization are malformed: " + e.problem(),
          "copy or generate the page again");
    }
    List<Json> operations = new ArrayList<>();
    // Versions of Porcupine without annotations store a bare array of partitions.
    (root instanceof Json.Array(List<Json> partitions) ? partitions : elements(root, "Partitions"))
        .forEach(partition -> operations.addAll(elements(partition, "History")));
    return operations;
  }

  /**
   * Returns the originally recorded time. Newer pages also have a version that is adapted for
   * browsers.
   */
  private static long time(Path file, Json operation, String name) throws HistoryFormatException {
    String recorded = text(operation, "Original" + name);
    try {
      return Long.parseLong(
          recorded.isEmpty() ? JsonWriter.toString(member(operation, name)) : recorded);
    } catch (NumberFormatException _) {
      throw new HistoryFormatException(
          file, "an operation has no integer " + name, "copy or generate the page again");
    }
  }
}
