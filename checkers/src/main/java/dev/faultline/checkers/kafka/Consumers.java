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
 * Follows each consumer from message to message, and finds where it went back or passed over
 * something.
 *
 * <p>Within one poll a log is given in its order and without a gap. From one poll to the next that
 * holds too if the consumer was assigned its keys. One that subscribed may have lost a key to
 * another consumer in between, and got it back: what it passed over is lost only if no consumer was
 * ever given it, and none can have been, since no poll without an answer lies in between.
 *
 * <p>After a transaction that was aborted a consumer goes back to where that began.
 */
final class Consumers {

  private record Position(long offset, int event) {}

  /** A consumer between two changes of what it consumes. */
  private static final class Session {
    private boolean assigned;
    private final Map<String, Position> positions = new HashMap<>();
  }

  private final History history;
  private final Partitions partitions;
  private final Complaints complaints;
  private final Map<Integer, Session> sessions = new HashMap<>();

  /** By the invocation of each poll without an answer: the latest end of all up to it. */
  private final NavigableMap<Integer, Integer> unanswered = new TreeMap<>();

  /** How often a consumer that subscribed went back or ahead, as it may. */
  long jumps;

  Consumers(History history, Partitions partitions, Complaints complaints) {
    this.history = history;
    this.partitions = partitions;
    this.complaints = complaints;
  }

  void follow(List<LogOperation> operations) {
    operations.stream()
        .filter(each -> each.isPolling() && !each.isOk() && !each.isAborted())
        .sorted(Comparator.comparingInt(LogOperation::invocation))
        .forEach(each -> {
          int before = unanswered.isEmpty() ? -1 : unanswered.lastEntry().getValue();
          unanswered.put(each.invocation(), Math.max(before, each.completion()));
        });
    operations.forEach(this::follow);
  }

  private void follow(LogOperation operation) {
    String f = operation.f();
    Session session = sessions.computeIfAbsent(operation.process(), unused -> new Session());
    if (f.equals(LogOperation.ASSIGN) || f.equals(LogOperation.SUBSCRIBE)) {
      session.assigned = f.equals(LogOperation.ASSIGN);
      session.positions.clear();
    } else if (operation.isPolling()) {
      Map<String, Position> positions =
          operation.isAborted() ? new HashMap<>(session.positions) : session.positions;
      Map<String, Integer> lastPoll = new HashMap<>();
      for (LogOperation.Polled each : operation.polled()) {
        if (each.offset() == LogOperation.UNKNOWN) {
          continue;
        }
        Integer before = lastPoll.put(each.key(), each.poll());
        Position next = new Position(each.offset(), operation.completion());
        Position last = positions.put(each.key(), next);
        if (last != null) {
          boolean firm = session.assigned || (before != null && before == each.poll());
          step(partitions.log(each.key()), last, next, firm);
        }
      }
      if (!operation.isOk() && !operation.isAborted()) {
        session.positions.clear(); // What was given and not told may have moved it.
      }
    }
  }

  /**
   * Judges one step of a consumer.
   *
   * @param firm whether the log must go on where it was
   */
  private void step(Log log, Position last, Position next, boolean firm) {
    if (next.offset() <= last.offset()) {
      if (firm) {
        add(LogAnomaly.NONMONOTONIC_POLL, log, last, next, () -> moved(last, next), -1);
      } else {
        jumps++;
      }
      return;
    }
    if (next.offset() == last.offset() + 1) {
      return;
    }
    long[] offsets = log.offsets();
    boolean passedOver = false;
    for (int i = log.after(last.offset()); offsets[i] < next.offset(); i++) {
      Message message = log.at(offsets[i]);
      if (message == null || message.polledBy >= 0 || !message.acknowledged) {
        passedOver = true;
      } else if (!message.lost && (firm || !canBeElsewhere(last, next))) {
        message.lost = true;
        add(
            LogAnomaly.LOST_WRITE,
            log,
            last,
            next,
            () ->
                "message %s was assigned offset %d according to %s, but %s, and %s ever polled it"
                    .formatted(
                        Complaints.text(message.value),
                        message.offset,
                        complaints.who(message.toldBy),
                        moved(last, next),
                        message.polledInVain ? "only an aborted transaction" : "no consumer"),
            message.sentBy);
      }
    }
    if (passedOver && firm) {
      long skipped = offsets[log.after(last.offset())];
      add(
          LogAnomaly.POLL_SKIP,
          log,
          last,
          next,
          () -> moved(last, next) + ", although there is a message at offset " + skipped,
          -1);
    } else if (passedOver) {
      jumps++;
    }
  }

  /** Tells whether a poll that was never answered can have taken something between two others. */
  private boolean canBeElsewhere(Position last, Position next) {
    Map.Entry<Integer, Integer> before = unanswered.lowerEntry(next.event());
    return before != null && before.getValue() > history.counterpart(last.event());
  }

  private String moved(Position last, Position next) {
    return "%s polled offset %d after offset %d"
        .formatted(complaints.who(next.event()), next.offset(), last.offset());
  }

  private void add(
      LogAnomaly kind, Log log, Position last, Position next, Supplier<String> claim, int sent) {
    long offset = Math.min(last.offset(), next.offset());
    complaints.add(kind, log, offset, claim, sent, last.event(), next.event());
  }
}
