package dev.faultline.harness.run.load;

import static java.util.stream.Collectors.joining;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.stats.OperationProperties;
import dev.faultline.harness.run.load.HangPattern.Hang;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests the suspicion that connections hang after some number of requests, on the operations that
 * follow its creation. Not thread-safe.
 */
final class ConnectionCheck {
  // So many hangs, over so long a time, make further operations unnecessary.
  private static final int AMPLE_HANGS = 20;
  private static final Duration AMPLE_TIME = Duration.ofSeconds(15);

  private final ConnectionTracker connections;
  private final long startNanos;
  private final Map<HangPattern, Integer> suspectedLimits = new LinkedHashMap<>();
  private List<Hang> hangs = List.of();

  ConnectionCheck(
      ConnectionTracker connections, long healedNanos, long recoveredNanos, long startNanos) {
    this.connections = connections;
    this.startNanos = startNanos;
    for (HangPattern pattern : connections.patterns()) {
      suspect(
          pattern,
          Math.max(
              pattern.suspectedLimit(), pattern.suspectedLateLimit(healedNanos, recoveredNanos)));
    }
    connections.clear(); // What raised a suspicion must not also confirm it.
  }

  /** Evaluates the operations so far, and returns whether more are needed. */
  boolean update(long nowNanos) {
    if (!isSuspicious()) {
      // The limit may only have been underestimated.
      connections.patterns().forEach(pattern -> suspect(pattern, pattern.suspectedLimit()));
    }
    hangs = isSuspicious() ? confirmedHangs(nowNanos) : List.of();
    return isSuspicious()
        && (nowNanos - startNanos < AMPLE_TIME.toNanos() || hangs.size() < AMPLE_HANGS);
  }

  private void suspect(HangPattern pattern, int limit) {
    if (limit > 0) {
      suspectedLimits.put(pattern, limit);
    }
  }

  /** Returns whether there is a suspected limit that no connection has outlived. */
  private boolean isSuspicious() {
    return suspectedLimits.entrySet().stream()
        .anyMatch(each -> each.getKey().maxAgeSince(startNanos) < each.getValue());
  }

  /** Returns the property that was not shown, if the last update confirmed the suspicion. */
  Optional<Property> judge() {
    return hangs.isEmpty() ? Optional.empty() : Optional.of(notShown(hangs));
  }

  private List<Hang> confirmedHangs(long nowNanos) {
    return connections.patterns().stream()
        .map(pattern -> pattern.confirmedHangs(startNanos, nowNanos, connections.maxLatencyNanos()))
        .max(Comparator.comparingInt(List::size))
        .orElseThrow();
  }

  private static Property notShown(List<Hang> hangs) {
    return Property.notShown(
        OperationProperties.afterHealing(hangs.getLast().kind()),
        Cause.UNAVAILABLE,
        "connections to %s kept hanging with no fault active; %s timed out after at least %s each"
            .formatted(
                hangs.stream().map(Hang::node).distinct().sorted().collect(joining(", ")),
                Plurals.of(hangs.size(), "connection"),
                Plurals.of(hangs.stream().mapToInt(Hang::age).min().orElseThrow(), "answer")));
  }
}
