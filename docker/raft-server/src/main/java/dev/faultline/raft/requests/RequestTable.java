package dev.faultline.raft.requests;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.requests.Participant.LeaderRoute;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pending requests of this node's clients, in order of arrival.
 *
 * <p>A request is sent to every new leader that this node learns of. Because messages may be lost,
 * it is also retransmitted to the same leader if the response is overdue.
 */
abstract class RequestTable<T> {

  private static final long NEVER = Long.MAX_VALUE;

  private static final class Pending<T> {
    final long number;
    final T request;
    final long deadlineNanos;
    long sentNanos;

    boolean acknowledged;

    Pending(long number, T request, long nowNanos, long deadlineNanos) {
      this.number = number;
      this.request = request;
      this.sentNanos = nowNanos; // Excludes it from a retransmission that is due in this step.
      this.deadlineNanos = deadlineNanos;
    }
  }

  final Participant node;
  private final Map<Long, Pending<T>> pending = new LinkedHashMap<>();

  /** The oldest pending request, cached because each step needs it several times. */
  private @Nullable Pending<T> oldest;

  private final List<Pending<T>> unsent = new ArrayList<>();
  private long nextResendNanos = NEVER;
  private @Nullable NodeId knownLeader;
  private long knownTerm;

  RequestTable(Participant node) {
    this.node = node;
  }

  abstract void send(LeaderRoute route, NodeId leader, long number, T request);

  abstract void abandon(T request);

  final void add(long number, T request) {
    long nowNanos = node.nowNanos();
    long deadlineNanos = nowNanos + node.config().requestTimeout().toNanos();
    var added = new Pending<>(number, request, nowNanos, deadlineNanos);
    pending.put(number, added);
    unsent.add(added);
  }

  public final int size() {
    return pending.size();
  }

  /**
   * Returns the sequence number of the oldest pending request, or {@code Long.MAX_VALUE} if none.
   */
  final long oldestNumber() {
    Pending<T> first = oldest();
    return first == null ? NEVER : first.number;
  }

  private @Nullable Pending<T> oldest() {
    if (oldest == null && !pending.isEmpty()) {
      oldest = pending.values().iterator().next();
    }
    return oldest;
  }

  /**
   * Stops retransmitting a request to the current leader, but keeps it pending. Returns false if
   * the request is unknown or already acknowledged.
   */
  final boolean acknowledge(long number) {
    Pending<T> found = pending.get(number);
    if (found == null || found.acknowledged) {
      return false;
    }
    found.acknowledged = true;
    return true;
  }

  final @Nullable T remove(long number) {
    Pending<T> removed = pending.remove(number);
    if (removed == null) {
      return null;
    }
    removed.acknowledged = true;
    oldest = removed == oldest ? null : oldest;
    return removed.request;
  }

  final void removeIf(Predicate<T> filter) {
    oldest = null;
    pending
        .values()
        .removeIf(each -> {
          boolean removed = filter.test(each.request);
          each.acknowledged |= removed;
          return removed;
        });
  }

  /**
   * Sends new and overdue requests to the leader, if one is known. After a leader change, sends all
   * pending requests.
   */
  public final void sendPending(LeaderRoute route) {
    NodeId leader = node.leader();
    if (leader == null) {
      unsent.clear(); // The next leader is sent all pending requests.
      knownLeader = null;
      nextResendNanos = NEVER;
      return;
    }
    if (!leader.equals(knownLeader) || knownTerm != node.term()) {
      unsent.clear();
      unsent.addAll(pending.values());
      // The index that the previous leader told a request to wait for may have been lost with that
      // leader.
      unsent.forEach(each -> each.acknowledged = false);
      knownLeader = leader;
      knownTerm = node.term();
    }
    if (unsent.isEmpty()) {
      return;
    }
    long nowNanos = node.nowNanos();
    for (Pending<T> each : unsent) {
      if (!each.acknowledged) {
        each.sentNanos = nowNanos;
        send(route, leader, each.number, each.request);
      }
    }
    unsent.clear();
    boolean local = leader.equals(node.self());
    nextResendNanos = local ? NEVER : Math.min(nextResendNanos, nowNanos + resendTimeoutNanos());
  }

  /** Returns the retransmission timeout, within which a leader normally responds. */
  private long resendTimeoutNanos() {
    return node.config().electionTimeout().toNanos();
  }

  /** Abandons requests that have timed out, and schedules overdue ones for retransmission. */
  public final void tick() {
    long nowNanos = node.nowNanos();
    for (Pending<T> first = oldest();
        first != null && first.deadlineNanos <= nowNanos;
        first = oldest()) {
      remove(first.number);
      abandon(first.request);
    }
    if (nextResendNanos <= nowNanos) {
      nextResendNanos = NEVER;
      pending.values().forEach(each -> resendIfDue(each, nowNanos));
    }
  }

  private void resendIfDue(Pending<T> each, long nowNanos) {
    long dueNanos = each.sentNanos + resendTimeoutNanos();
    if (!each.acknowledged && dueNanos <= nowNanos) {
      unsent.add(each);
    } else if (!each.acknowledged) {
      nextResendNanos = Math.min(nextResendNanos, dueNanos);
    }
  }

  public final long nextDeadlineNanos() {
    Pending<T> first = oldest();
    return first == null ? NEVER : Math.min(first.deadlineNanos, nextResendNanos);
  }
}
