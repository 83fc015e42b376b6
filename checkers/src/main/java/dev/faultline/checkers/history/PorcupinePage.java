package dev.faultline.checkers.history;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.number;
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
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private static final String DATA = "const data = ";

  private record Timed(String client, long call, long end, OperationRecords.Outcome outcome) {}

  private PorcupinePage() {}

  static @Nullable InputStream in(Path file, String beginning, InputStream text)
      throws IOException {
    if (!PAGE.matcher(beginning).lookingAt()) {
      return null;
    }
    try (text) {
      String records = records(file, new String(text.readAllBytes(), UTF_8));
      return new ByteArrayInputStream(records.getBytes(UTF_8));
    }
  }

  private static String records(Path file, String page) throws HistoryFormatException {
    List<Json> operations = operations(file, page);
    List<DescribedOperation> described = new ArrayList<>();
    for (Json operation : operations) {
      String description = text(operation, "Description");
      DescribedOperation understood = DescribedOperation.of(description);
      if (understood == null) {
        throw new HistoryFormatException(
            file,
            "cannot parse the operation \"" + description + "\" in this Porcupine visualization",
            "make the model's DescribeOperation return text such as get('x') -> 'a', put('x', 'a') or"
                + " cas(1, 2) -> ok, or write the operations themselves to a file as JSON");
      }
      described.add(understood);
    }
    boolean ofTexts = described.stream().anyMatch(DescribedOperation::appends);
    List<Timed> all = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      all.add(
          new Timed(
              JsonWriter.toString(member(operations.get(i), "ClientId")),
              time(operations.get(i), "Start"),
              time(operations.get(i), "End"),
              described.get(i).outcome(ofTexts)));
    }
    return lines(all);
  }

  /**
   * Returns the events as NDJSON in timestamp order. Events with equal timestamps are treated as
   * concurrent.
   */
  private static String lines(List<Timed> operations) {
    operations.sort(Comparator.comparingLong(Timed::call));
    Map<String, Long> busyUntil = new HashMap<>();
    ProcessNames processes = new ProcessNames();
    List<Event> events = new ArrayList<>();
    for (Timed each : operations) {
      String process = each.client();
      while (busyUntil.getOrDefault(process, Long.MIN_VALUE) >= each.call()) {
        process += "-"; // A client with several operations in flight has a process for each.
      }
      boolean isOver = each.outcome().completion().type() != EventType.INFO;
      busyUntil.put(process, isOver ? each.end() : Long.MAX_VALUE);
      int number = processes.number(process);
      events.add(each.outcome().invocation().withProcess(number).at(each.call()));
      if (each.end() < Long.MAX_VALUE) {
        events.add(each.outcome().completion().withProcess(number).at(each.end()));
      }
    }
    events.sort(
        Comparator.comparingLong(Event::timeNanos)
            .thenComparing(event -> event.type() != EventType.INVOKE));
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < events.size(); i++) {
      HistoryLines.append(lines, i, events.get(i));
    }
    return lines.toString();
  }

  private static List<Json> operations(Path file, String page) throws HistoryFormatException {
    int data = page.lastIndexOf(DATA);
    if (data < 0) {
      throw new HistoryFormatException(
          file,
          "it is an HTML page, but not a Porcupine visualization",
          "pass the history that it was generated from, such as the history.edn next to it");
    }
    int end = page.indexOf('\n', data);
    Json shown;
    try {
      shown = JsonReader.parse(page.substring(data + DATA.length(), end < 0 ? page.length() : end));
    } catch (SyntaxException e) {
      throw new HistoryFormatException(
          file,
          "the operations in this Porcupine visualization are malformed: " + e.problem(),
          "copy or generate the page again");
    }
    List<Json> operations = new ArrayList<>();
    // Versions of Porcupine without annotations store a bare array of partitions.
    (shown instanceof Json.Array(List<Json> alone) ? alone : elements(shown, "Partitions"))
        .forEach(partition -> operations.addAll(elements(partition, "History")));
    return operations;
  }

  /**
   * Returns the originally recorded time. Newer pages also have a version that is adapted for
   * browsers.
   */
  private static long time(Json operation, String name) {
    String recorded = text(operation, "Original" + name);
    return recorded.isEmpty() ? number(operation, name) : Long.parseLong(recorded);
  }
}
