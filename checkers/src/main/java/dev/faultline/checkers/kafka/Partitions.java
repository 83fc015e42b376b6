package dev.faultline.checkers.kafka;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Collects what is known about each partition: the message at each offset, its sender, and whether
 * it was polled. Contradictions are reported to {@link Complaints}.
 */
final class Partitions {
  /** A message that was reported at the same offset as another message, {@code there}. */
  private record Replaced(Log log, long offset, Message message, int reportedBy, Message there) {}

  private final List<Replaced> replaced = new ArrayList<>();
  private final History history;
  private final Complaints complaints;
  private final boolean committedOnly;
  final Map<String, Log> logs = new LinkedHashMap<>();

  Partitions(History history, Complaints complaints, boolean committedOnly) {
    this.history = history;
    this.complaints = complaints;
    this.committedOnly = committedOnly;
  }

  Log log(String key) {
    return logs.computeIfAbsent(key, Log::new);
  }

  /** Records the sends of an operation. Operations must be passed in completion order. */
  void sends(LogOperation operation) {
    int completion = operation.completion();
    Map<String, Long> before = new HashMap<>();
    for (LogOperation.Sent each : operation.sent()) {
      Log log = log(each.key());
      Message message = log.messages.computeIfAbsent(each.value(), Message::new);
      message.repeated |= message.sentBy >= 0;
      message.sentBy =
          message.sentBy < 0
              ? operation.invocation()
              : Math.min(message.sentBy, operation.invocation());
      message.failed &= operation.outcome() == EventType.FAIL;
      if (operation.isOk()) {
        message.acknowledged = true;
        if (each.offset() != LogOperation.UNKNOWN) {
          log.begin = Math.min(log.begin, each.offset());
          mustFollow(log, each.offset(), before, completion);
          is(log, each.offset(), message, completion);
        }
      }
    }
    before.forEach((key, offset) -> {
      NavigableMap<Integer, Long> heads = log(key).heads;
      if (heads.isEmpty() || heads.lastEntry().getValue() < offset) {
        heads.put(completion, offset);
      }
    });
  }

  /**
   * Checks that a send's offset exceeds those acknowledged before it was invoked, and those of
   * earlier sends in the same operation.
   */
  private void mustFollow(Log log, long offset, Map<String, Long> before, int completion) {
    Long own = before.merge(log.key, offset, Math::max);
    Map.Entry<Integer, Long> head = log.heads.lowerEntry(history.counterpart(completion));
    boolean fallsBack = own > offset;
    if (fallsBack || (head != null && head.getValue() >= offset)) {
      int other = fallsBack || head == null ? completion : head.getKey();
      long greater = fallsBack || head == null ? own : head.getValue();
      complaints.add(
          LogAnomaly.NONMONOTONIC_SEND,
          log,
          Complaints.NOWHERE,
          () ->
              "a send by %s was assigned offset %d, after offset %d had been returned to %s"
                  .formatted(complaints.who(completion), offset, greater, complaints.who(other)),
          other,
          completion);
    }
  }

  /**
   * Records and checks the messages that an operation polled. All sends must have been recorded
   * first.
   */
  void polls(LogOperation operation) {
    int completion = operation.completion();
    for (LogOperation.Polled each : operation.polled()) {
      Log log = log(each.key());
      Message message = log.messages.computeIfAbsent(each.value(), Message::new);
      judge(log, message, each.offset(), completion);
      if (operation.outcome() == EventType.FAIL) {
        message.polledInVain = true;
      } else if (message.polledBy < 0) {
        message.polledBy = completion;
      }
      if (each.offset() != LogOperation.UNKNOWN) {
        is(log, each.offset(), message, completion);
      }
    }
  }

  /**
   * Treats an indeterminate transaction as committed if a read-committed consumer received one of
   * its messages. All of its messages must then exist at the offsets reported to its producer.
   */
  void isCommittedIfSeen(LogOperation crashed) {
    boolean seen =
        crashed.sent().stream()
            .map(each -> log(each.key()).messages.get(each.value()))
            .anyMatch(message -> message != null && message.polledBy >= 0 && !message.repeated);
    for (LogOperation.Sent each : seen ? crashed.sent() : List.<LogOperation.Sent>of()) {
      if (each.offset() != LogOperation.UNKNOWN) {
        Message message = log(each.key()).messages.computeIfAbsent(each.value(), Message::new);
        message.acknowledged = true;
        is(log(each.key()), each.offset(), message, crashed.completion());
      }
    }
  }

  private void judge(Log log, Message message, long offset, int completion) {
    int invocation = history.counterpart(completion);
    LogAnomaly kind = null;
    String why = "";
    if (message.sentBy < 0 ? offset >= log.begin : message.sentBy > completion) {
      kind = LogAnomaly.UNSENT_READ;
      why = "but no producer had sent it by then";
    } else if (message.sentBy >= 0 && message.failed && committedOnly) {
      kind = LogAnomaly.ABORTED_READ;
      why = "but its send by " + complaints.who(message.sentBy) + " failed";
    } else if (message.sentBy == invocation && !message.repeated && committedOnly) {
      kind = LogAnomaly.PRECOMMITTED_READ;
      why = "which it had sent in the same, still uncommitted transaction";
    }
    if (kind != null) {
      String reason = why;
      complaints.add(
          kind,
          log,
          offset,
          () ->
              "%s polled message %s, %s"
                  .formatted(complaints.who(completion), Complaints.text(message.value), reason),
          message.sentBy,
          completion);
    }
  }

  /**
   * Reports acknowledged messages that were never polled because another message was polled at
   * their offset.
   */
  void findReplaced() {
    for (Replaced each : replaced) {
      Message message = each.message();
      Message there = each.there();
      if (message.acknowledged
          && message.polledBy < 0
          && there.polledBy >= 0
          && !there.duplicated
          && !message.lost) {
        message.lost = true;
        complaints.add(
            LogAnomaly.LOST_WRITE,
            each.log(),
            each.offset(),
            () ->
                "message %s was assigned offset %d according to %s, but %s polled %s at that offset"
                    .formatted(
                        Complaints.text(message.value),
                        each.offset(),
                        complaints.who(each.reportedBy()),
                        complaints.who(there.polledBy),
                        Complaints.text(there.value)),
            message.sentBy,
            there.polledBy);
      }
    }
  }

  /**
   * Records that {@code event} reported {@code message} at {@code offset}, and detects conflicts
   * and duplicates.
   */
  private void is(Log log, long offset, Message message, int event) {
    Message other = log.byOffset.putIfAbsent(offset, message);
    if (other != null && other != message) {
      replaced.add(new Replaced(log, offset, message, event, other));
      replaced.add(new Replaced(log, offset, other, other.reportedBy, message));
      complaints.add(
          LogAnomaly.INCONSISTENT_OFFSETS,
          log,
          Complaints.NOWHERE,
          () ->
              "offset %d holds two messages: %s, according to %s, and %s"
                  .formatted(
                      offset,
                      Complaints.text(message.value),
                      complaints.who(event),
                      Complaints.text(other.value)),
          other.polledBy < 0 ? other.sentBy : other.polledBy,
          event);
    }
    message.duplicated |=
        message.offset != LogOperation.UNKNOWN && message.offset != offset && !message.repeated;
    if (message.offset == LogOperation.UNKNOWN) {
      message.offset = offset;
      message.reportedBy = event;
    }
  }
}
