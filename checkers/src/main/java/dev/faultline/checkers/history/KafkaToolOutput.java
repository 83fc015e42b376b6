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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the acknowledged and consumed messages from the output of {@code
 * kafka-verifiable-producer} and {@code kafka-verifiable-consumer}. The outputs of any number of
 * tools may be concatenated.
 *
 * <p>A consumer prints individual messages only with {@code --verbose}. Otherwise it prints the
 * first offset, last offset and message count of each poll. That can show that messages are
 * missing, but not which ones.
 */
final class KafkaToolOutput {

  private static final Pattern EVENT =
      Pattern.compile(
          "(?m)^\\s*\\{[^{}]*\"name\"\\s*:\\s*\"(startup_complete|shutdown_complete"
              + "|producer_send_(success|error)|partitions_(assigned|revoked)|records_consumed"
              + "|record_data|offsets_committed)\"");

  private static final int BEGINNING_BYTES = 1 << 14;

  private final Path file;
  private final KafkaToolEvents events;
  private Map<String, List<Json>> currentPollByPartition = new LinkedHashMap<>();

  /**
   * Identifies the producer or consumer whose output is being read. Each startup event increments
   * it.
   */
  private int toolIndex;

  private KafkaToolOutput(Path file) {
    this.file = file;
    this.events = new KafkaToolEvents(file);
  }

  /**
   * Returns {@code text} as NDJSON events, or null if {@code beginning}, its first characters, is
   * not the output of these tools.
   */
  static @Nullable InputStream translate(Path file, String beginning, InputStream text)
      throws IOException {
    if (!beginning.contains("\"name\"") || !EVENT.matcher(beginning).find()) {
      return null;
    }
    try (text) {
      KafkaToolOutput output = new KafkaToolOutput(file);
      output.read(new LineInput(text));
      return new ByteArrayInputStream(output.events.lines().getBytes(UTF_8));
    }
  }

  /** Returns whether {@code file} is the output of one of these tools. */
  static boolean matchesFile(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return EVENT.matcher(new String(in.readNBytes(BEGINNING_BYTES), UTF_8)).find();
    }
  }

  /** Reads the JSON lines, and skips any log lines between them. */
  private void read(LineInput lines) throws IOException {
    while (lines.next()) {
      int start = eventStart(lines);
      if (start >= 0) {
        try {
          handleEvent(JsonReader.parse(lines.bytes(), start, lines.length()), lines);
        } catch (SyntaxException e) {
          if (lines.isTerminated()) { // An unterminated line means that the writer was killed.
            throw lines.malformed(
                file,
                start + e.column(),
                e.problem(),
                "expected one JSON object per line, as Kafka's verifiable tools print");
          }
        }
      }
    }
    flushCurrentPoll();
  }

  /** Returns the position of the event in a line, where log output may precede it, or -1. */
  private static int eventStart(LineInput line) {
    for (int i = 0; i < line.length(); i++) {
      if (line.bytes()[i] == '{'
          && (i == 0
              || EVENT
                  .matcher(
                      new String(
                          line.bytes(), i, Math.min(line.length() - i, BEGINNING_BYTES), UTF_8))
                  .lookingAt())) {
        return i;
      }
    }
    return -1;
  }

  private void handleEvent(Json event, LineInput line) throws IOException {
    String topic = text(event, "topic");
    String partition = topic + "-" + number(event, "partition");
    Json value = member(event, "value");
    switch (text(event, "name")) {
      case "startup_complete" -> {
        flushCurrentPoll();
        toolIndex++;
      }
      case "producer_send_success" ->
          events.sent.add(
              new KafkaToolEvents.Sent(
                  toolIndex, new KafkaToolEvents.Message(partition, value), offset(event)));
      case "producer_send_error" ->
          events.failed.add(
              new KafkaToolEvents.Failed(
                  toolIndex, new KafkaToolEvents.Message(topic, value), errorMemberJson(event)));
      case "partitions_assigned" -> events.polls.add(new KafkaToolEvents.Poll(toolIndex, null));
      case "record_data" ->
          currentPollByPartition
              .computeIfAbsent(partition, _ -> new ArrayList<>())
              .add(Json.array(member(event, "offset"), value));
      case "records_consumed" -> {
        List<Json> summary = elements(event, "partitions");
        if (currentPollByPartition.isEmpty()) {
          events.summaries.put(events.polls.size(), summary);
        } else if (summary.size() != currentPollByPartition.size()
            || !summary.stream().allMatch(this::summaryMatchesCurrentPoll)) {
          throw line.malformed(
              file,
              1,
              "the preceding messages do not belong to this poll: several consumers wrote to this file",
              "give each consumer a separate output file, and pass their directory");
        }
        events.polls.add(new KafkaToolEvents.Poll(toolIndex, currentPollByPartition));
        currentPollByPartition = new LinkedHashMap<>();
      }
      default -> {} // Other events neither send nor deliver messages.
    }
  }

  /**
   * Returns the offset of a sent message, or -1 if the producer did not wait for an
   * acknowledgement.
   */
  private static long offset(Json event) {
    return member(event, "offset") instanceof Json.Int(long offset) ? offset : -1;
  }

  private static String errorMemberJson(Json event) {
    String code = text(event, "exception").replaceFirst(".*[. ]", "");
    return ",\"error\":{\"code\":%s,\"message\":%s,\"definite\":false}"
        .formatted(
            JsonWriter.toString(Json.of(code)),
            JsonWriter.toString(Json.of(text(event, "message"))));
  }

  private void flushCurrentPoll() {
    if (!currentPollByPartition.isEmpty()) {
      events.polls.add(new KafkaToolEvents.Poll(toolIndex, currentPollByPartition));
      currentPollByPartition = new LinkedHashMap<>();
    }
  }

  private boolean summaryMatchesCurrentPoll(Json summary) {
    List<Json> messages =
        currentPollByPartition.getOrDefault(KafkaToolEvents.topicPartitionName(summary), List.of());
    return !messages.isEmpty()
        && messages.size() == number(summary, "count")
        && elements(messages.getFirst()).getFirst().equals(member(summary, "minOffset"))
        && elements(messages.getLast()).getFirst().equals(member(summary, "maxOffset"));
  }
}
