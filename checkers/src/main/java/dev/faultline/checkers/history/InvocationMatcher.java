package dev.faultline.checkers.history;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Matches each completion with its invocation, and rejects events that cannot follow the previous
 * ones.
 *
 * <p>Only pending operations are retained, so histories of any length can be streamed.
 */
final class InvocationMatcher {

  record PendingInvocation(int index, String f, @Nullable String key) {}

  private final Map<Integer, PendingInvocation> pendingByProcess = new HashMap<>();
  private final boolean allowsUnorderedTimes;
  private long lastTimeNanos;

  InvocationMatcher() {
    this(false);
  }

  InvocationMatcher(boolean allowsUnorderedTimes) {
    this.allowsUnorderedTimes = allowsUnorderedTimes;
  }

  long lastTimeNanos() {
    return lastTimeNanos;
  }

  /**
   * Processes the next event. Returns the invocation that it completes, or null if it is not a
   * completion.
   *
   * @throws IllegalHistoryException if the event cannot follow the previous ones; the state is then
   *     unchanged
   */
  @Nullable PendingInvocation accept(int index, Event event) {
    if (event.timeNanos() < lastTimeNanos && !allowsUnorderedTimes) {
      throw new IllegalHistoryException(
          "time",
          "time decreases from " + lastTimeNanos + " to " + event.timeNanos(),
          "choose the order of events with check --ordered-by file or --ordered-by time");
    }
    PendingInvocation invoked = event.isNemesis() ? null : pendingByProcess.get(event.process());
    if (event.isNemesis()) {
      if (event.type() != EventType.INFO) {
        throw new IllegalHistoryException(
            "type",
            "a nemesis event is of type " + event.type().word(),
            "give nemesis events the type info");
      }
    } else if (event.type() == EventType.INVOKE) {
      checkNonePending(event, invoked);
      pendingByProcess.put(event.process(), new PendingInvocation(index, event.f(), event.key()));
      invoked = null;
    } else {
      if (invoked == null) {
        throw new IllegalHistoryException(
            "process",
            "process " + event.process() + " completes an operation that it did not invoke",
            "record the invocation before its completion");
      }
      checkSameOperation(invoked, event);
      pendingByProcess.remove(event.process());
    }
    lastTimeNanos = event.timeNanos();
    return invoked;
  }

  private static void checkNonePending(Event event, @Nullable PendingInvocation invoked) {
    if (invoked != null) {
      throw new IllegalHistoryException(
          "process",
          "process %s invokes again although its operation of event %s has not completed"
              .formatted(event.process(), invoked.index()),
          "a process may have only one operation in progress; complete the first (with type info if"
              + " its outcome is unknown), or declare in a mapping which field pairs events");
    }
  }

  private static void checkSameOperation(PendingInvocation invoked, Event completion) {
    if (!completion.f().equals(invoked.f())) {
      throw new IllegalHistoryException(
          "f",
          "process %s completes %s but invoked %s"
              .formatted(completion.process(), completion.f(), invoked.f()),
          "a completion must repeat the function of its invocation (event "
              + invoked.index()
              + ")");
    }
    if (completion.key() != null && !Objects.equals(completion.key(), invoked.key())) {
      throw new IllegalHistoryException(
          "key",
          "process %s completes an operation on key %s but invoked it on %s"
              .formatted(
                  completion.process(),
                  completion.key(),
                  invoked.key() == null ? "none" : invoked.key()),
          "a completion must repeat the key of its invocation (event " + invoked.index() + ")");
    }
  }
}
