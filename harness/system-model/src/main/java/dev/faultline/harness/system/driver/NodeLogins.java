package dev.faultline.harness.system.driver;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the clients of one factory from overloading a node with logins, which are often slow by
 * design. Thread-safe.
 *
 * <p>A run replaces a client after each indeterminate operation, and opens one for each probe. The
 * new client takes over the credentials of a closed one.
 *
 * <p>A server still works on a login that its client has abandoned. If all clients retried at once,
 * its backlog would never drain. An unanswered login therefore limits the concurrent logins to one,
 * and each successful login raises the limit by one.
 */
final class NodeLogins {

  /** The captured values and the cookies of a session. */
  record Credentials(Map<String, CapturedValue> variables, Map<CookieJar.Key, String> cookies) {}

  enum Result {
    SUCCEEDED,
    REJECTED,
    UNANSWERED
  }

  private final Deque<Credentials> idle = new ArrayDeque<>();
  private long limit = Integer.MAX_VALUE;
  private int inProgress;

  synchronized void addIdle(Credentials credentials) {
    idle.push(credentials);
  }

  /** Removes and returns the most recently used credentials that no client has. */
  synchronized Optional<Credentials> takeIdle() {
    return Optional.ofNullable(idle.poll());
  }

  /** Returns whether a login may begin. If so, the caller must call {@link #end} once. */
  synchronized boolean tryBegin() {
    if (inProgress >= limit) {
      return false;
    }
    inProgress++;
    return true;
  }

  synchronized void end(Result result) {
    inProgress--;
    limit =
        switch (result) {
          case SUCCEEDED -> limit + 1;
          case REJECTED -> limit;
          case UNANSWERED -> 1;
        };
  }
}
