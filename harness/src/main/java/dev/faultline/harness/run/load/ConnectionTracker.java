package dev.faultline.harness.run.load;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.stats.Rejections;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.run.health.ServiceLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows the clients' connections, and keeps a {@link HangPattern} for all requests, for each node
 * and for each kind of operation. A client is assumed to keep its connection until it gets no
 * response or changes its node. Not thread-safe.
 */
final class ConnectionTracker {
  /** Drivers use the name of an unclassified exception as the error code. */
  private static final Pattern TIMEOUT_CODE =
      Pattern.compile("time-?out|deadline", Pattern.CASE_INSENSITIVE);

  /**
   * A connection that has carried {@code age} answers.
   *
   * @param mayBeHung whether its client may still be using a connection that has timed out
   */
  private record Connection(
      String node, int age, long openedNanos, long answeredNanos, boolean mayBeHung) {}

  private record Request(String node, String kind, long invokedNanos, long earlierSuccesses) {}

  private final Map<Integer, Connection> connectionsByProcess = new LinkedHashMap<>();
  private final Map<Integer, Request> requestsByProcess = new LinkedHashMap<>();

  /** When the latest successful request to each node was invoked. */
  private final Map<String, Long> successNanosByNode = new LinkedHashMap<>();

  private final HangPattern overall = new HangPattern();
  private final Map<String, HangPattern> byNode = new LinkedHashMap<>();
  private final Map<String, HangPattern> byKind = new LinkedHashMap<>();
  private long successes;
  private long maxLatencyNanos;

  void observe(Event event) {
    Request request = requestsByProcess.remove(event.process());
    String node = event.node();
    if (event.type() == EventType.INVOKE && node != null) {
      String kind = OutcomeCounts.kindOf(event.f(), event.value());
      requestsByProcess.put(event.process(), new Request(node, kind, event.timeNanos(), successes));
    } else if (request != null) {
      Connection known = connectionsByProcess.remove(event.process());
      Connection used =
          known != null && known.node().equals(request.node())
              ? known
              : new Connection(
                  request.node(), 0, request.invokedNanos(), request.invokedNanos(), false);
      Connection next = complete(request, used, event);
      if (event.type() != EventType.INFO) {
        connectionsByProcess.put(event.process(), next);
      }
    }
  }

  /** Records the outcome of {@code request}, and returns the connection for the next one. */
  private Connection complete(Request request, Connection used, Event completion) {
    String node = request.node();
    long now = completion.timeNanos();
    OperationError error = completion.error();
    if (error == null || Rejections.includes(error, /* isApplication= */ true)) {
      successes++;
      successNanosByNode.merge(node, request.invokedNanos(), Math::max);
      patternsOf(request).forEach(pattern -> pattern.served(now, used.age()));
    } else if (!ServiceLevel.isResponse(error)) {
      boolean isHang =
          TIMEOUT_CODE.matcher(error.code()).find()
              && !error.code().equals(Defects.DRIVER_TIMEOUT_CODE);
      if (isHang && !used.mayBeHung()) {
        boolean wasOvertaken =
            successNanosByNode.getOrDefault(node, Long.MIN_VALUE) > request.invokedNanos();
        var hang =
            new HangPattern.Hang(
                node,
                request.kind(),
                used.age(),
                used.openedNanos(),
                used.answeredNanos(),
                request.invokedNanos(),
                now - request.invokedNanos(),
                request.earlierSuccesses(),
                wasOvertaken);
        patternsOf(request).forEach(pattern -> pattern.timedOut(hang));
      }
      return new Connection(node, 0, now, now, isHang);
    }
    maxLatencyNanos = Math.max(maxLatencyNanos, now - request.invokedNanos());
    return new Connection(node, used.age() + 1, used.openedNanos(), now, false);
  }

  private List<HangPattern> patternsOf(Request request) {
    return List.of(
        overall,
        byNode.computeIfAbsent(request.node(), unused -> new HangPattern()),
        byKind.computeIfAbsent(request.kind(), unused -> new HangPattern()));
  }

  /** Discards the evidence, but not the ages of the connections. */
  void clear() {
    patterns().forEach(HangPattern::clear);
    maxLatencyNanos = 0;
  }

  long maxLatencyNanos() {
    return maxLatencyNanos;
  }

  List<HangPattern> patterns() {
    return Stream.concat(
            Stream.of(overall), Stream.concat(byNode.values().stream(), byKind.values().stream()))
        .toList();
  }
}
