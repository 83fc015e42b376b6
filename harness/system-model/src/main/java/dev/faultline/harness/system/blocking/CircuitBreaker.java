package dev.faultline.harness.system.blocking;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps abandoned calls from piling up in a client library. Each timeout abandons a connection, and
 * the next operation opens another. If the library closes them more slowly, its backlog grows
 * throughout an outage, and a cluster that has recovered still appears not to answer. ZooKeeper
 * 3.6, for example, closes ten connections per second, under a lock that all requests need.
 *
 * <p>If an operation times out while the backlog is large, its node gets only an occasional new
 * connection, until it answers or the backlog has drained. Thread-safe.
 */
final class CircuitBreaker {

  private static final int LARGE_BACKLOG = 128;
  private static final int DRAINED_BACKLOG = 4;
  private static final Duration TRIAL_INTERVAL = Duration.ofSeconds(2);

  /** For each node whose connections are limited, when it may get the next one. */
  private final Map<InetSocketAddress, Long> nextTrialNanos = new LinkedHashMap<>();

  private int backlog;

  /** Counts a running call that no operation waits for. */
  synchronized void callAbandoned() {
    backlog++;
  }

  synchronized void abandonedCallReturned() {
    if (--backlog <= DRAINED_BACKLOG) {
      nextTrialNanos.clear();
    }
  }

  synchronized void timedOut(InetSocketAddress node) {
    if (backlog >= LARGE_BACKLOG) {
      nextTrialNanos.putIfAbsent(node, System.nanoTime());
    }
  }

  synchronized void answered(InetSocketAddress node) {
    nextTrialNanos.remove(node);
  }

  /** Returns whether the caller may open a connection to {@code node} now. */
  synchronized boolean tryAcquire(InetSocketAddress node) {
    Long dueNanos = nextTrialNanos.get(node);
    if (dueNanos == null) {
      return true;
    }
    long nowNanos = System.nanoTime();
    if (nowNanos - dueNanos < 0) {
      return false;
    }
    nextTrialNanos.put(node, nowNanos + TRIAL_INTERVAL.toNanos());
    return true;
  }
}
