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
 * it was polled. Contradictions are reported to {@link LogViolations}.
 */
final class Partitions {
  /** A message that was reported at the same offset as another message, {@code occupant}. */
  private record OffsetConflict(
      Log getOrCreateLog, long offset, Message message, int offsetEvent, Message occupant) {}

  private final List<OffsetConflict> conflicts = new ArrayList<>();
  private final History history;
  private final LogViolations violations;
  private final boolean readCommitted;
  final Map<String, Log> logs = new LinkedHashMap<>();

  Partitions(History history, LogViolations violations, boolean readCommitted) {
    this.history = history;
    this.violations = violations;
    this.readCommitted = readCommitted;
  }

  Log getOrCreateLog(String key) {
    return logs.computeIfAbsent(key, Log::new);
  }

  /** Records the sends of an operation. Operations must be passed in completion order. */
  void recordSends(LogOperation operation) {
    int completion = operation.completion();
    Map<String, Long> operationMaxOffsetByKey = new HashMap<>();
    for (LogOperation.Sent each : operation.sent()) {
      Log log = getOrCreateLog(each.key());
      Message message = log.messages.computeIfAbsent(each.value(), Message::new);
      message.sentRepeatedly |= message.sendEvent >= 0;
      message.sendEvent =
          message.sendEvent < 0
              ? operation.invocation()
              : Math.min(message.sendEvent, operation.invocation());
      message.failed &= operation.outcome() == EventType.FAIL;
      if (operation.isOk()) {
        message.acknowledged = true;
        if (each.offset() != LogOperation.UNKNOWN_OFFSET) {
          log.minAcknowledgedOffset = Math.min(log.minAcknowledgedOffset, each.offset());
          checkSendOrder(log, each.offset(), operationMaxOffsetByKey, completion);
          recordOffset(log, each.offset(), message, completion);
        }
      }
    }
    operationMaxOffsetByKey.forEach((key, offset) -> {
      NavigableMap<Integer, Long> heads = getOrCreateLog(key).maxOffsetByEvent;
      if (heads.isEmpty() || heads.lastEntry().getValue() < offset) {
        heads.put(completion, offset);
      }
    });
  }

  /**
   * Checks that a send's offset exceeds those acknowledged before it was invoked, and those of
   * earlier sends in the same operation.
   */
  private void checkSendOrder(
      Log log, long offset, Map<String, Long> operationMaxOffsetByKey, int completion) {
    Long operationMax = operationMaxOffsetByKey.merge(log.key, offset, Math::max);
    Map.Entry<Integer, Long> head =
        log.maxOffsetByEvent.lowerEntry(history.counterpart(completion));
    boolean decreases = operationMax > offset;
    if (decreases || (head != null && head.getValue() >= offset)) {
      int other = decreases || head == null ? completion : head.getKey();
      long greater = decreases || head == null ? operationMax : head.getValue();
      violations.add(
          LogAnomaly.NONMONOTONIC_SEND,
          log,
          LogViolations.NO_OFFSET,
          () ->
              "a send by %s was assigned offset %d, after offset %d had been returned to %s"
                  .formatted(
                      violations.clientAndTime(completion),
                      offset,
                      greater,
                      violations.clientAndTime(other)),
          other,
          completion);
    }
  }

  /**
   * Records and checks the messages that an operation polled. All sends must have been recorded
   * first.
   */
  void recordPolls(LogOperation operation) {
    int completion = operation.completion();
    for (LogOperation.Polled each : operation.polled()) {
      Log log = getOrCreateLog(each.key());
      Message message = log.messages.computeIfAbsent(each.value(), Message::new);
      checkPolledMessage(log, message, each.offset(), completion);
      if (operation.outcome() == EventType.FAIL) {
        message.polledByAborted = true;
      } else if (message.pollEvent < 0) {
        message.pollEvent = completion;
      }
      if (each.offset() != LogOperation.UNKNOWN_OFFSET) {
        recordOffset(log, each.offset(), message, completion);
      }
    }
  }

  /**
   * Treats an indeterminate transaction as committed if a read-committed consumer received one of
   * its messages. All of its messages must then exist at the offsets reported to its producer.
   */
  void markCommittedIfPolled(LogOperation indeterminate) {
    boolean seen =
        indeterminate.sent().stream()
            .map(each -> getOrCreateLog(each.key()).messages.get(each.value()))
            .anyMatch(
                message -> message != null && message.pollEvent >= 0 && !message.sentRepeatedly);
    for (LogOperation.Sent each : seen ? indeterminate.sent() : List.<LogOperation.Sent>of()) {
      if (each.offset() != LogOperation.UNKNOWN_OFFSET) {
        Message message =
            getOrCreateLog(each.key()).messages.computeIfAbsent(each.value(), Message::new);
        message.acknowledged = true;
        recordOffset(
            getOrCreateLog(each.key()), each.offset(), message, indeterminate.completion());
      }
    }
  }

  private void checkPolledMessage(Log log, Message message, long offset, int completion) {
    int invocation = history.counterpart(completion);
    LogAnomaly kind = null;
    String explanation = "";
    if (message.sendEvent < 0
        ? offset >= log.minAcknowledgedOffset
        : message.sendEvent > completion) {
      kind = LogAnomaly.UNSENT_READ;
      explanation = "but no producer had sent it by then";
    } else if (message.sendEvent >= 0 && message.failed && readCommitted) {
      kind = LogAnomaly.ABORTED_READ;
      explanation = "but its send by " + violations.clientAndTime(message.sendEvent) + " failed";
    } else if (message.sendEvent == invocation && !message.sentRepeatedly && readCommitted) {
      kind = LogAnomaly.PRECOMMITTED_READ;
      explanation = "which it had sent in the same, still uncommitted transaction";
    }
    if (kind != null) {
      String reason = explanation;
      violations.add(
          kind,
          log,
          offset,
          () ->
              "%s polled message %s, %s"
                  .formatted(
                      violations.clientAndTime(completion),
                      LogViolations.text(message.value),
                      reason),
          message.sendEvent,
          completion);
    }
  }

  /**
   * Reports acknowledged messages that were never polled because another message was polled at
   * their offset.
   */
  void reportOverwritten() {
    for (OffsetConflict each : conflicts) {
      Message message = each.message();
      Message occupant = each.occupant();
      if (message.acknowledged
          && message.pollEvent < 0
          && occupant.pollEvent >= 0
          && !occupant.duplicated
          && !message.lost) {
        message.lost = true;
        violations.add(
            LogAnomaly.LOST_WRITE,
            each.getOrCreateLog(),
            each.offset(),
            () ->
                "message %s was assigned offset %d according to %s, but %s polled %s at that offset"
                    .formatted(
                        LogViolations.text(message.value),
                        each.offset(),
                        violations.clientAndTime(each.offsetEvent()),
                        violations.clientAndTime(occupant.pollEvent),
                        LogViolations.text(occupant.value)),
            message.sendEvent,
            occupant.pollEvent);
      }
    }
  }

  /**
   * Records that {@code event} reported {@code message} at {@code offset}, and detects conflicts
   * and duplicates.
   */
  private void recordOffset(Log log, long offset, Message message, int event) {
    Message other = log.byOffset.putIfAbsent(offset, message);
    if (other != null && other != message) {
      conflicts.add(new OffsetConflict(log, offset, message, event, other));
      conflicts.add(new OffsetConflict(log, offset, other, other.offsetEvent, message));
      violations.add(
          LogAnomaly.INCONSISTENT_OFFSETS,
          log,
          LogViolations.NO_OFFSET,
          () ->
              "offset %d holds two messages: %s, according to %s, and %s"
                  .formatted(
                      offset,
                      LogViolations.text(message.value),
                      violations.clientAndTime(event),
                      LogViolations.text(other.value)),
          other.pollEvent < 0 ? other.sendEvent : other.pollEvent,
          event);
    }
    message.duplicated |=
        message.offset != LogOperation.UNKNOWN_OFFSET
            && message.offset != offset
            && !message.sentRepeatedly;
    if (message.offset == LogOperation.UNKNOWN_OFFSET) {
      message.offset = offset;
      message.offsetEvent = event;
    }
  }
}
