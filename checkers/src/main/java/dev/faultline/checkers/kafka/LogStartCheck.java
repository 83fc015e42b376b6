package dev.faultline.checkers.kafka;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.history.EventType;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages missing at the start of a log: acknowledged messages whose offsets precede the
 * first polled message.
 *
 * <p>They are lost if consumers start at the earliest offset, but not if consumers start at the
 * latest. The history proves the former if a consumer received a message that was acknowledged
 * before the first poll began. This does not apply if a transaction was open at that time, because
 * for read-committed consumers the log ends before an open transaction.
 */
final class LogStartCheck {

  private final Partitions partitions;
  private final LogViolations violations;
  private final List<LogOperation> operations;

  /** Indeterminate polls, which may have consumed messages without reporting them. */
  private final List<LogOperation> indeterminatePolls;

  /** Why the verdict is UNKNOWN, or null if it does not depend on where consumers start. */
  private @Nullable String unknownReason;

  LogStartCheck(Partitions partitions, LogViolations violations, List<LogOperation> operations) {
    this.partitions = partitions;
    this.violations = violations;
    this.operations = operations;
    indeterminatePolls =
        operations.stream()
            .filter(each -> each.isPolling() && !each.isOk() && !each.isAborted())
            .toList();
  }

  /**
   * Reports the missing messages as lost writes.
   *
   * @param earliest whether consumers are known to start at the earliest offset
   * @return an explanation if the verdict depends on where consumers start and that is unknown;
   *     otherwise null
   */
  @Nullable String check(boolean earliest) {
    boolean startsAtEarliest = earliest || provesStartAtEarliest();
    for (Log log : partitions.logs.values()) {
      log.messages.values().stream()
          .filter(
              message -> message.pollEvent >= 0 && message.offset != LogOperation.UNKNOWN_OFFSET)
          .min(Comparator.comparingLong(message -> message.offset))
          .ifPresent(firstPolled -> check(log, firstPolled, startsAtEarliest));
    }
    return unknownReason;
  }

  /**
   * Reports the messages missing before the first polled one as lost, or sets {@code unknownReason}
   * if consumers may have started after them.
   */
  private void check(Log log, Message firstPolled, boolean startsAtEarliest) {
    // An indeterminate poll may have consumed messages, after which other polls continued.
    int lastIndeterminatePoll =
        indeterminatePolls.stream()
            .filter(poll -> poll.invocation() < firstPolled.pollEvent)
            .mapToInt(LogOperation::completion)
            .max()
            .orElse(-1);
    List<Message> missing =
        log.messages.values().stream()
            .filter(message ->
                message.acknowledged
                    && message.pollEvent < 0
                    && !message.lost
                    && message.offset != LogOperation.UNKNOWN_OFFSET
                    && message.offset < firstPolled.offset
                    && message.sendEvent > lastIndeterminatePoll)
            .sorted(Comparator.comparingLong(message -> message.offset))
            .toList();
    if (missing.isEmpty()) {
      return;
    }
    if (!startsAtEarliest) {
      unknownReason =
          "%s at the start of %s %s never polled, which is data loss only if consumers start at the earliest offset; use --model kafka=earliest or --model kafka=latest"
              .formatted(
                  Plurals.of(missing.size(), "message"),
                  log.key.isEmpty() ? "the log" : log.key,
                  missing.size() == 1 ? "was" : "were");
      return;
    }
    for (Message message : missing) {
      message.lost = true;
      violations.add(
          LogAnomaly.LOST_WRITE,
          log,
          message.offset,
          () ->
              "message %s was assigned offset %d according to %s, but the first offset ever polled is %d, by %s"
                  .formatted(
                      LogViolations.text(message.value),
                      message.offset,
                      violations.clientAndTime(message.offsetEvent),
                      firstPolled.offset,
                      violations.clientAndTime(firstPolled.pollEvent)),
          message.sendEvent,
          firstPolled.pollEvent);
    }
  }

  private boolean provesStartAtEarliest() {
    Optional<LogOperation> poll =
        operations.stream()
            .filter(LogOperation::isPolling)
            .min(Comparator.comparingInt(LogOperation::invocation));
    int firstPollEvent = poll.map(LogOperation::invocation).orElse(-1);
    return operations.stream()
            .noneMatch(each ->
                !each.sent().isEmpty()
                    && each.invocation() < firstPollEvent
                    && (each.completion() > firstPollEvent || each.outcome() == EventType.INFO))
        && operations.stream()
            .filter(each -> each.isOk() && each.completion() < firstPollEvent)
            .flatMap(each ->
                each.sent().stream()
                    .map(sent -> partitions.getOrCreateLog(sent.key()).messages.get(sent.value())))
            .anyMatch(message -> message != null && message.pollEvent >= 0);
  }
}
