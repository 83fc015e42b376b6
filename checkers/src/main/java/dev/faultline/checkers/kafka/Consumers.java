package dev.faultline.checkers.kafka;

import dev.faultline.checkers.history.History;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Tracks the position of each consumer, and detects where it moved backwards or skipped messages.
 *
 * <p>One poll must return a partition's messages in order and without gaps. The same holds across
 * polls if the partitions were assigned manually. A subscribed consumer, however, may lose a
 * partition in a rebalance and regain it later. A message that it skipped is lost only if no
 * consumer received it and no indeterminate poll in between could have consumed it.
 *
 * <p>After an aborted transaction, a consumer rewinds to its position at the start of that
 * transaction.
 */
final class Consumers {

  private record Position(long offset, int pollCompletionEvent) {}

  /** A consumer's state since its last assign or subscribe. */
  private static final class Session {
    private boolean manuallyAssigned;
    private final Map<String, Position> positions = new HashMap<>();
  }

  private final History history;
  private final Partitions partitions;
  private final LogViolations violations;
  private final Map<Integer, Session> sessionsByProcess = new HashMap<>();

  /**
   * Maps the invocation of each indeterminate poll to the latest completion of any such poll
   * invoked up to then.
   */
  private final NavigableMap<Integer, Integer> indeterminatePolls = new TreeMap<>();

  /** The number of permitted jumps, backwards or forwards, by subscribed consumers. */
  long jumps;

  Consumers(History history, Partitions partitions, LogViolations violations) {
    this.history = history;
    this.partitions = partitions;
    this.violations = violations;
  }

  void track(List<LogOperation> operations) {
    operations.stream()
        .filter(each -> each.isPolling() && !each.isOk() && !each.isAborted())
        .sorted(Comparator.comparingInt(LogOperation::invocation))
        .forEach(each -> {
          int before =
              indeterminatePolls.isEmpty() ? -1 : indeterminatePolls.lastEntry().getValue();
          indeterminatePolls.put(each.invocation(), Math.max(before, each.completion()));
        });
    operations.forEach(this::track);
  }

  private void track(LogOperation operation) {
    String f = operation.f();
    Session session = sessionsByProcess.computeIfAbsent(operation.process(), _ -> new Session());
    if (f.equals(LogOperation.ASSIGN) || f.equals(LogOperation.SUBSCRIBE)) {
      session.manuallyAssigned = f.equals(LogOperation.ASSIGN);
      session.positions.clear();
    } else if (operation.isPolling()) {
      Map<String, Position> positions =
          operation.isAborted() ? new HashMap<>(session.positions) : session.positions;
      Map<String, Integer> lastPoll = new HashMap<>();
      for (LogOperation.Polled each : operation.polled()) {
        if (each.offset() == LogOperation.UNKNOWN_OFFSET) {
          continue;
        }
        Integer before = lastPoll.put(each.key(), each.poll());
        Position next = new Position(each.offset(), operation.completion());
        Position last = positions.put(each.key(), next);
        if (last != null) {
          boolean mustBeContiguous =
              session.manuallyAssigned || (before != null && before == each.poll());
          checkMove(partitions.getOrCreateLog(each.key()), last, next, mustBeContiguous);
        }
      }
      if (!operation.isOk() && !operation.isAborted()) {
        session.positions.clear(); // Unreported messages may have advanced the position.
      }
    }
  }

  /**
   * Checks a consumer's move from one polled offset to the next.
   *
   * @param mustBeContiguous whether the consumer must continue exactly where it left off
   */
  private void checkMove(Log log, Position last, Position next, boolean mustBeContiguous) {
    if (next.offset() <= last.offset()) {
      if (mustBeContiguous) {
        report(LogAnomaly.NONMONOTONIC_POLL, log, last, next, () -> describeMove(last, next), -1);
      } else {
        jumps++;
      }
      return;
    }
    if (next.offset() == last.offset() + 1) {
      return;
    }
    long[] offsets = log.offsets();
    boolean skippedMessages = false;
    for (int i = log.indexAfter(last.offset()); offsets[i] < next.offset(); i++) {
      Message message = log.at(offsets[i]);
      if (message == null || message.pollEvent >= 0 || !message.acknowledged) {
        skippedMessages = true;
      } else if (!message.lost && (mustBeContiguous || !mayBeConsumedElsewhere(last, next))) {
        message.lost = true;
        report(
            LogAnomaly.LOST_WRITE,
            log,
            last,
            next,
            () ->
                "message %s was assigned offset %d according to %s, but %s, and %s ever polled it"
                    .formatted(
                        LogViolations.text(message.value),
                        message.offset,
                        violations.clientAndTime(message.offsetEvent),
                        describeMove(last, next),
                        message.polledByAborted ? "only an aborted transaction" : "no consumer"),
            message.sendEvent);
      }
    }
    if (skippedMessages && mustBeContiguous) {
      long skipped = offsets[log.indexAfter(last.offset())];
      report(
          LogAnomaly.POLL_SKIP,
          log,
          last,
          next,
          () -> describeMove(last, next) + ", although there is a message at offset " + skipped,
          -1);
    } else if (skippedMessages) {
      jumps++;
    }
  }

  /** Returns whether an indeterminate poll may have consumed messages between these two polls. */
  private boolean mayBeConsumedElsewhere(Position last, Position next) {
    Map.Entry<Integer, Integer> before = indeterminatePolls.lowerEntry(next.pollCompletionEvent());
    return before != null && before.getValue() > history.counterpart(last.pollCompletionEvent());
  }

  private String describeMove(Position last, Position next) {
    return "%s polled offset %d after offset %d"
        .formatted(
            violations.clientAndTime(next.pollCompletionEvent()), next.offset(), last.offset());
  }

  private void report(
      LogAnomaly kind,
      Log log,
      Position last,
      Position next,
      Supplier<String> description,
      int sendEvent) {
    long offset = Math.min(last.offset(), next.offset());
    violations.add(
        kind,
        log,
        offset,
        description,
        sendEvent,
        last.pollCompletionEvent(),
        next.pollCompletionEvent());
  }
}
