package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.StageFailure;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.plan.ProtocolEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Detects protocol events before any other node learns of them. Confined to the event loop.
 *
 * <p>Polling would notice an election only after the new leader has replicated its first entry.
 * While something waits for an event, each message between nodes is therefore stopped at its
 * receiver until the sender has reported its status. A fault that the event triggers starts before
 * the message is delivered.
 *
 * <p>Messages are not decoded. Followers normally talk only to the leader, so a message between two
 * other nodes is taken as a request for a vote, and the next one in the opposite direction as the
 * answer. If nodes report their terms, the candidate's must be the higher one, which excludes
 * pre-votes and gossip.
 */
final class ProtocolWatcher {
  /** A node that is slow to report its status must not delay its messages into a timeout. */
  private static final Duration MAX_MESSAGE_DELAY = Duration.ofMillis(80);

  /** The time in which a triggered step applies its fault, which takes several tasks. */
  private static final Duration INJECTION_TIME = Duration.ofMillis(2);

  /** After a longer time without a wait, the statuses are too old to compare with. */
  private static final Duration MAX_IDLE_TIME = Duration.ofMillis(100);

  /**
   * Without positions, a new leader is assumed to commit after one to this many replies, in turn.
   * The true number depends on the logs, and the first acknowledged write comes too late.
   */
  private static final int MAX_REPLIES_TO_COMMIT = 3;

  private record Wait(
      ProtocolEvent event, Predicate<String> nodes, Consumer<ProtocolObservation> onEvent) {}

  private final ClusterAccess access;
  private final Predicate<Link> isCut;
  private final LongSupplier acknowledgedWrites;
  private final List<Wait> waits = new ArrayList<>();
  private final Map<String, WatchedNode> nodes = new LinkedHashMap<>();
  private final Set<Link> unansweredRequests = new HashSet<>();
  private long idleSinceNanos;
  private int elections;

  ProtocolWatcher(ClusterAccess access, Predicate<Link> isCut, LongSupplier acknowledgedWrites) {
    this.access = access;
    this.isCut = isCut;
    this.acknowledgedWrites = acknowledgedWrites;
  }

  /**
   * Calls {@code onEvent} at the next {@code event} of a node that {@code eligible} accepts.
   *
   * @return a task that cancels the wait
   */
  Runnable await(
      ProtocolEvent event, Predicate<String> eligible, Consumer<ProtocolObservation> onEvent) {
    boolean isOutdated =
        waits.isEmpty() && access.loop.nowNanos() - idleSinceNanos > MAX_IDLE_TIME.toNanos();
    if (isOutdated || nodes.isEmpty()) {
      unansweredRequests.clear();
      for (String name : access.roles.clientNodes()) {
        WatchedNode node = new WatchedNode(name);
        nodes.put(name, node);
        var _ = node.refresh();
      }
    }
    Wait wait = new Wait(event, eligible, onEvent);
    waits.add(wait);
    access.cluster.interceptMessages(this::intercept);
    return () -> cancel(wait);
  }

  void stop() {
    List.copyOf(waits).forEach(this::cancel);
  }

  private void cancel(Wait wait) {
    if (waits.remove(wait) && waits.isEmpty()) {
      idleSinceNanos = access.loop.nowNanos();
      access.cluster.interceptMessages(null);
    }
  }

  private CompletableFuture<?> intercept(Link link) {
    WatchedNode sender = nodes.get(link.from());
    WatchedNode receiver = nodes.get(link.to());
    if (sender == null
        || receiver == null
        || waits.stream().noneMatch(wait -> wait.event.hasPeer() || wait.nodes.test(link.from()))) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    access.loop.post(() ->
        access.call(
            () -> refreshEnds(sender, receiver),
            MAX_MESSAGE_DELAY,
            (_, timeout) -> {
              if (timeout == null && !isCut.test(link)) {
                classifyMessage(link, sender.status, receiver.status);
              }
              access.loop.after(
                  INJECTION_TIME.toNanos(),
                  () -> {
                    receiver.repliesToCommit--;
                    released.complete(true);
                  });
            }));
    return released;
  }

  private CompletableFuture<Void> refreshEnds(WatchedNode sender, WatchedNode receiver) {
    return waits.stream().anyMatch(wait -> wait.event.hasPeer())
        ? CompletableFuture.allOf(sender.refresh(), receiver.refresh())
        : CompletableFuture.allOf(sender.refresh());
  }

  private void classifyMessage(
      Link link, @Nullable NodeStatus sender, @Nullable NodeStatus receiver) {
    boolean isAnswer = unansweredRequests.remove(link.reverse());
    if (sender == null
        || receiver == null
        || sender.claimsLeadership()
        || receiver.claimsLeadership()) {
      return;
    }
    boolean hasTerms = sender.state().term().isPresent() && receiver.state().term().isPresent();
    boolean namesLeader = sender.leader() != null && !NodeStatus.UNNAMED.equals(sender.leader());
    if (isAnswer) {
      report(new ProtocolObservation(ProtocolEvent.VOTED, link.from(), link.to(), !hasTerms));
    } else if (!namesLeader && (!hasTerms || sender.term() > receiver.term())) {
      unansweredRequests.add(link);
      report(new ProtocolObservation(ProtocolEvent.CAMPAIGNING, link.from(), link.to(), !hasTerms));
    }
  }

  private void report(ProtocolObservation observation) {
    for (Wait wait : List.copyOf(waits)) {
      if (wait.event == observation.event() && wait.nodes.test(observation.node())) {
        cancel(wait);
        wait.onEvent.accept(observation);
      }
    }
  }

  /** Returns how far a node has committed or applied the log; 0 if it reports neither. */
  private static long position(NodeStatus status) {
    return Math.max(status.commitIndex(), status.reportsAppliedIndex() ? status.appliedIndex() : 0);
  }

  /** The last status of a node. At most one query is outstanding. */
  private final class WatchedNode {
    private final String name;
    private @Nullable NodeStatus status;
    private boolean hasBaseline;
    private long writesAtLastStatus;
    private long repliesToCommit = Long.MAX_VALUE;
    private boolean isQuerying;
    private @Nullable CompletableFuture<Boolean> nextQuery;

    WatchedNode(String name) {
      this.name = name;
    }

    /** Returns a stage that completes when a query that begins after this call has ended. */
    CompletableFuture<Boolean> refresh() {
      CompletableFuture<Boolean> result = nextQuery == null ? new CompletableFuture<>() : nextQuery;
      nextQuery = result;
      queryIfIdle();
      return result;
    }

    private void queryIfIdle() {
      CompletableFuture<Boolean> query = nextQuery;
      if (isQuerying || query == null) {
        return;
      }
      nextQuery = null;
      isQuerying = true;
      access.call(
          () -> access.cluster.status(name),
          ClusterAccess.QUERY_TIMEOUT,
          (reported, error) -> {
            isQuerying = false;
            if (error == null || !StageFailure.isTimeout(error)) { // A slow node keeps its role.
              update(reported);
            }
            query.complete(true);
            queryIfIdle();
          });
    }

    private void update(@Nullable NodeStatus current) {
      NodeStatus previous = status;
      long writes = acknowledgedWrites.getAsLong();
      if (hasBaseline && current != null && current.claimsLeadership() && reachesAnyPeer()) {
        boolean lacksPosition = position(current) == 0;
        if (previous == null || !previous.claimsLeadership()) {
          repliesToCommit = 1L + elections++ % MAX_REPLIES_TO_COMMIT;
          report(new ProtocolObservation(ProtocolEvent.ELECTED, name, null, false));
        } else if (lacksPosition
            ? repliesToCommit <= 0 || writes > writesAtLastStatus
            : position(current) > position(previous)) {
          report(new ProtocolObservation(ProtocolEvent.COMMITTED, name, null, lacksPosition));
        }
      }
      status = current;
      hasBaseline = true;
      writesAtLastStatus = writes;
    }

    private boolean reachesAnyPeer() {
      return nodes.keySet().stream()
          .anyMatch(peer -> !peer.equals(name) && !isCut.test(new Link(name, peer)));
    }
  }
}
