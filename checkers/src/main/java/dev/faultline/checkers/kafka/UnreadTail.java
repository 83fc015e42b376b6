package dev.faultline.checkers.kafka;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds acknowledged messages at the end of a log that never arrived, although a consumer tried to
 * read to the end. Jepsen calls them <i>unseen</i>. They may be lost or merely late, so they make
 * the verdict UNKNOWN.
 *
 * <p>A consumer has read to the end of its logs if its last successful poll returned nothing. A
 * message is overdue if such a poll began after the message was acknowledged. The final phase of a
 * Faultline run polls all logs to their ends, so there every message is overdue.
 */
final class UnreadTail {

  /**
   * A consumer since its last assign or subscribe.
   *
   * @param logs the logs that it consumes; empty if the history does not name them
   * @param firstPoll the completion of its first successful poll, or -1
   */
  private record Session(Set<String> logs, int firstPoll) {}

  /** A poll that returned nothing, and the first poll of the same consumer. */
  private record EmptyPoll(int invocation, int firstPoll) {}

  private final History history;
  private final boolean startsAtLatest;

  /** For each log with unread messages, the last polls that were empty, by process. */
  private final Map<String, Map<Integer, EmptyPoll>> emptyPolls = new HashMap<>();

  /**
   * Creates a detector.
   *
   * @param startsAtLatest whether consumers skip the messages that precede their first poll
   */
  UnreadTail(History history, boolean startsAtLatest) {
    this.history = history;
    this.startsAtLatest = startsAtLatest;
  }

  /** Returns a description of the overdue messages, or null if there are none. */
  @Nullable String check(Collection<Log> logs, List<LogOperation> operations) {
    Map<String, List<Message>> tails = new HashMap<>();
    for (Log log : logs) {
      List<Message> tail = tail(log);
      if (!tail.isEmpty()) {
        tails.put(log.key, tail);
        emptyPolls.put(log.key, new HashMap<>());
      }
    }
    if (tails.isEmpty()) {
      return null;
    }
    trackConsumers(operations);
    boolean hasFinalPhase = FaultWindows.of(history).phase(Phase.FINAL).isPresent();
    long count = 0;
    String example = "";
    for (Log log : logs) {
      for (Message message : tails.getOrDefault(log.key, List.of())) {
        if ((hasFinalPhase || isOverdue(log, message)) && count++ == 0) {
          example = LogViolations.text(message.value) + (log.key.isEmpty() ? "" : " in " + log.key);
        }
      }
    }
    return count == 0
        ? null
        : "consumers tried to read to the end, but %s never polled, such as %s; the history does not show whether messages were lost or only delayed"
            .formatted(
                Plurals.of(count, "acknowledged message was", "acknowledged messages were"),
                example);
  }

  /** Returns the acknowledged messages that follow all polled ones, in the order of their sends. */
  private static List<Message> tail(Log log) {
    long lastPolled =
        log.messages.values().stream()
            .filter(message -> message.pollEvent >= 0)
            .mapToLong(message -> message.offset)
            .max()
            .orElse(LogOperation.UNKNOWN_OFFSET);
    return log.messages.values().stream()
        .filter(
            message -> message.acknowledged && message.pollEvent < 0 && !message.polledByAborted)
        .filter(
            message -> message.offset == LogOperation.UNKNOWN_OFFSET || message.offset > lastPolled)
        .sorted(Comparator.comparingInt(message -> message.sendEvent))
        .toList();
  }

  private void trackConsumers(List<LogOperation> operations) {
    Map<Integer, Session> sessions = new HashMap<>();
    for (LogOperation operation : operations) {
      String f = operation.f();
      if (f.equals(LogOperation.ASSIGN) || f.equals(LogOperation.SUBSCRIBE)) {
        Set<String> logs = new HashSet<>();
        for (Json log : Members.elements(history.value(operation.invocation()))) {
          logs.add(LogOperation.keyText(log));
        }
        sessions.put(operation.process(), new Session(logs, -1));
      } else if (operation.isPolling() && operation.isOk()) {
        Session session = sessions.getOrDefault(operation.process(), new Session(Set.of(), -1));
        if (session.firstPoll() < 0) {
          session = new Session(session.logs(), operation.completion());
          sessions.put(operation.process(), session);
        }
        updateEmptyPolls(operation, session);
      }
    }
  }

  private void updateEmptyPolls(LogOperation poll, Session session) {
    String onlyLog = history.key(poll.invocation());
    emptyPolls.forEach((log, polls) -> {
      boolean isConsumed =
          onlyLog != null
              ? onlyLog.equals(log)
              : session.logs().isEmpty() || session.logs().contains(log);
      if (poll.polled().stream().anyMatch(message -> message.key().equals(log))) {
        polls.remove(poll.process());
      } else if (isConsumed && poll.polled().isEmpty()) {
        polls.put(poll.process(), new EmptyPoll(poll.invocation(), session.firstPoll()));
      }
    });
  }

  private boolean isOverdue(Log log, Message message) {
    int acknowledged = history.counterpart(message.sendEvent);
    return emptyPolls.getOrDefault(log.key, Map.of()).values().stream()
        .anyMatch(poll ->
            poll.invocation() > acknowledged
                && (!startsAtLatest || poll.firstPoll() < message.sendEvent));
  }
}
