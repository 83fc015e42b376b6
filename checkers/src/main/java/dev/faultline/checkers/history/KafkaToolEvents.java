package dev.faultline.checkers.history;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts the output of Kafka's verifiable producers and consumers to events for the {@code kafka}
 * checker.
 *
 * <p>A producer has many messages in flight and prints each only when it gets a response. Send
 * times are therefore unknown, and a message that no producer reported may have come from a killed
 * producer. To avoid false ordering constraints, each consumer's first poll is made concurrent with
 * all sends. The sends are in offset order, and the remaining polls follow them.
 */
final class KafkaToolEvents {

  /** A message and its partition, or only its topic if the partition is unknown. */
  record Message(String partitionOrTopic, Json value) {}

  record Sent(int toolIndex, Message message, long offset) {}

  record Failed(int toolIndex, Message message, String errorMemberJson) {}

  /**
   * The messages that one poll returned, by partition. A null map denotes a new partition
   * assignment.
   */
  record Poll(int toolIndex, @Nullable Map<String, List<Json>> received) {}

  private final Path file;
  final List<Sent> sent = new ArrayList<>();
  final List<Failed> failed = new ArrayList<>();
  final List<Poll> polls = new ArrayList<>();

  /**
   * The polls for which only a summary was printed, by index. They are resolved once all
   * acknowledged sends are known.
   */
  final Map<Integer, List<Json>> summaries = new LinkedHashMap<>();

  KafkaToolEvents(Path file) {
    this.file = file;
  }

  static String topicPartitionName(Json summary) {
    return text(summary, "topic") + "-" + number(summary, "partition");
  }

  /** Returns the events as NDJSON. */
  String lines() throws HistoryFormatException {
    sent.sort(
        Comparator.comparing((Sent each) -> each.message().partitionOrTopic())
            .thenComparingLong(Sent::offset));
    inferPolledMessages();
    StringBuilder beforeSends = new StringBuilder();
    StringBuilder afterSends = new StringBuilder();
    appendPolls(beforeSends, afterSends);
    return beforeSends.append(sendEventLines()).append(afterSends).toString();
  }

  private StringBuilder sendEventLines() {
    StringBuilder events = new StringBuilder();
    Set<Message> reported = new HashSet<>();
    for (Sent each : sent) {
      reported.add(each.message());
      Json offset = Json.array(Json.of(each.offset()), each.message().value());
      appendSend(events, "producer " + each.toolIndex(), each.message(), "ok", offset, "");
    }
    Map<Message, Message> unacknowledged = unacknowledged(reported);
    for (Failed each : failed) {
      Message found = unacknowledged.remove(each.message());
      Message message = found == null ? each.message() : found;
      appendSend(
          events,
          "producer " + each.toolIndex(),
          message,
          "info",
          message.value(),
          each.errorMemberJson());
    }
    for (Message each : unacknowledged.values()) {
      appendSend(events, "unknown producer", each, "info", each.value(), "");
    }
    return events;
  }

  /**
   * Appends each consumer's events up to the invocation of its first poll to {@code beforeSends},
   * and the rest to {@code afterSends}.
   */
  private void appendPolls(StringBuilder beforeSends, StringBuilder afterSends) {
    Set<Integer> polling = new HashSet<>();
    for (Poll each : polls) {
      String consumer = "consumer " + each.toolIndex();
      Map<String, List<Json>> received = each.received();
      StringBuilder events = polling.contains(each.toolIndex()) ? afterSends : beforeSends;
      if (received == null) {
        appendEvent(events, consumer, "invoke", "subscribe", Json.NULL, "");
        appendEvent(events, consumer, "ok", "subscribe", Json.NULL, "");
      } else {
        polling.add(each.toolIndex());
        Map<String, Json> logs = new LinkedHashMap<>();
        received.forEach((log, messages) -> logs.put(log, new Json.Array(messages)));
        appendEvent(events, consumer, "invoke", "poll", Json.NULL, "");
        appendEvent(afterSends, consumer, "ok", "poll", new Json.Obj(logs), "");
      }
    }
  }

  /**
   * Returns the messages that were consumed but never acknowledged to a producer. They are keyed by
   * topic and value, because producer errors do not name the partition.
   */
  private Map<Message, Message> unacknowledged(Set<Message> reported) {
    Map<Message, Message> unacknowledged = new LinkedHashMap<>();
    for (Poll poll : polls) {
      if (poll.received() != null) {
        poll.received()
            .forEach((log, messages) -> {
              for (Json each : messages) {
                Message message = new Message(log, elements(each).getLast());
                if (reported.add(message)) {
                  String topic = log.substring(0, log.lastIndexOf('-'));
                  Message other = unacknowledged.put(new Message(topic, message.value()), message);
                  if (other != null) {
                    unacknowledged.put(other, other); // The same value in another partition.
                  }
                }
              }
            });
      }
    }
    return unacknowledged;
  }

  /** Infers the messages of polls that reported only a count and an offset range. */
  private void inferPolledMessages() throws HistoryFormatException {
    Map<String, NavigableMap<Long, Json>> logs = new LinkedHashMap<>();
    for (Sent each : sent) {
      logs.computeIfAbsent(each.message().partitionOrTopic(), _ -> new TreeMap<>())
          .put(each.offset(), each.message().value());
    }
    for (Map.Entry<Integer, List<Json>> poll : summaries.entrySet()) {
      for (Json summary : poll.getValue()) {
        long first = number(summary, "minOffset");
        long last = number(summary, "maxOffset");
        long count = number(summary, "count");
        NavigableMap<Long, Json> acknowledged =
            logs.getOrDefault(topicPartitionName(summary), new TreeMap<>())
                .subMap(first, true, last, true);
        if (acknowledged.size() > count) {
          throw new HistoryFormatException(
              file,
              ("a consumer received only %s of the %s messages that were acknowledged at offsets"
                      + " %s to %s of %s, and its output does not show which")
                  .formatted(count, acknowledged.size(), first, last, topicPartitionName(summary)),
              "run kafka-verifiable-consumer with --verbose to print them");
        }
        List<Json> messages = new ArrayList<>();
        acknowledged.forEach((offset, value) -> messages.add(Json.array(Json.of(offset), value)));
        Map<String, List<Json>> received = polls.get(poll.getKey()).received();
        if (received != null && !messages.isEmpty()) {
          received.put(topicPartitionName(summary), messages);
        }
      }
    }
  }

  private static void appendSend(
      StringBuilder events,
      String process,
      Message message,
      String completionType,
      Json completionValue,
      String errorMemberJson) {
    String key = ",\"key\":" + JsonWriter.toString(Json.of(message.partitionOrTopic()));
    appendEvent(events, process, "invoke", "send", message.value(), key);
    appendEvent(events, process, completionType, "send", completionValue, key + errorMemberJson);
  }

  private static void appendEvent(
      StringBuilder events,
      String process,
      String type,
      String f,
      Json value,
      String extraMembersJson) {
    events.append("{\"process\":\"").append(process).append("\",\"type\":\"").append(type);
    events.append("\",\"f\":\"").append(f).append("\",\"value\":");
    JsonWriter.append(events, value);
    events.append(extraMembersJson).append("}\n");
  }
}
