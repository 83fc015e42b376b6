package dev.faultline.harness.simulation.bundled;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.RaftMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the ReadIndex protocol for one Raft node (Raft thesis, section 6.4). A node may serve a
 * read only if, since the client's request, a majority has confirmed its leadership or a leader has
 * sent it a read index. This class also detects reads that a leader should have answered by now.
 */
final class ReadIndexTracker {

  /**
   * The node's state when a client requested a read.
   *
   * @param term the last term in which it had been leader
   * @param heartbeatRound the last heartbeat round that it had started in that term
   * @param readIndexResponseCount the number of read index responses that it had received
   * @param committedIndex the highest index that any node had committed
   */
  private record PendingRead(
      long term, long heartbeatRound, long readIndexResponseCount, long committedIndex) {}

  /**
   * A served read: whether leadership was confirmed for it, and the commit index that it must
   * reflect if so.
   */
  record ServedRead(boolean confirmed, long committedIndex) {}

  /** A read request to the leader, from one of its clients or from a follower. */
  private record ReadRequest(NodeId from, long token) {}

  private final NodeId self;
  private final Map<Long, PendingRead> pendingReadsByToken = new HashMap<>(); // Never iterated.

  /** The last heartbeat round that each follower has acknowledged in this term. */
  private final Map<NodeId, Long> ackedRounds = new HashMap<>();

  private long term;
  private long heartbeatRound;
  private long readIndexResponseCount;

  /**
   * The requests that this leader has not answered, each with the last round started before it
   * arrived.
   */
  private final SequencedMap<ReadRequest, Long> pendingRequests = new LinkedHashMap<>();

  /** The requests that must be answered once a majority has acknowledged {@code dueRound}. */
  private final Set<ReadRequest> dueRequests = new LinkedHashSet<>();

  /** The last request that was left waiting when a later one for the same round was answered. */
  private @Nullable ReadRequest skippedRequest;

  /** The first heartbeat round that begins after the last liveness check. */
  private long dueRound;

  /** The log index of the membership configuration at the last liveness check. */
  private long dueConfigurationIndex;

  /** The last log index when {@code dueRound} began, or 0 until then. */
  private long dueIndex;

  ReadIndexTracker(NodeId self) {
    this.self = self;
  }

  /**
   * Records an append request that the node sends as leader.
   *
   * @param lastIndex the node's last log index
   */
  void onAppendSent(RaftMessage.AppendRequest request, long lastIndex) {
    if (request.term() != term) {
      term = request.term();
      heartbeatRound = 0;
      ackedRounds.clear();
      pendingRequests.clear();
      dueRequests.clear();
    }
    if (request.round() > heartbeatRound) {
      heartbeatRound = request.round();
      dueIndex = dueIndex == 0 && heartbeatRound >= dueRound ? lastIndex : dueIndex;
    }
  }

  /**
   * Records an input to the node.
   *
   * @param isLeader whether the node is leader both before and after the step
   * @param committedIndex the highest index that any node has committed
   */
  void onInput(Input input, boolean isLeader, long committedIndex) {
    switch (input) {
      case Input.Read(long token) -> {
        pendingReadsByToken.put(
            token, new PendingRead(term, heartbeatRound, readIndexResponseCount, committedIndex));
        if (isLeader) {
          pendingRequests.putIfAbsent(new ReadRequest(self, token), heartbeatRound);
        }
      }
      case Input.Receive(NodeId from, RaftMessage.AppendResponse response)
          when response.term() == term && !response.isToEarlierTerm() ->
          ackedRounds.merge(from, response.round(), Math::max);
      case Input.Receive(NodeId from, RaftMessage.ReadIndexRequest(long requestTerm, long token))
          when isLeader && requestTerm == term ->
          pendingRequests.putIfAbsent(new ReadRequest(from, token), heartbeatRound);
      case Input.Receive(var _, RaftMessage.ReadIndexResponse _) -> readIndexResponseCount++;
      default -> {}
    }
  }

  /** Records that the read {@code token} is being served, and returns whether it was confirmed. */
  ServedRead serve(long token, Configuration members) {
    markAnswered(self, token);
    PendingRead requested = pendingReadsByToken.remove(token);
    if (requested == null) {
      return new ServedRead(true, 0);
    }
    boolean confirmed =
        readIndexResponseCount > requested.readIndexResponseCount()
            // Every round of a later term began after the request.
            || isAckedByMajority(
                requested.term() == term ? requested.heartbeatRound() + 1 : 0, members);
    return new ServedRead(confirmed, requested.committedIndex());
  }

  /**
   * Records that the node has answered or dropped a read request. The network may deliver a
   * duplicate of the request later.
   */
  void markAnswered(NodeId to, long token) {
    ReadRequest answered = new ReadRequest(to, token);
    Long arrivalRound = pendingRequests.remove(answered);
    dueRequests.remove(answered);
    if (!pendingRequests.isEmpty()
        && pendingRequests.firstEntry().getValue().equals(arrivalRound)) {
      skippedRequest = pendingRequests.firstEntry().getKey();
    }
  }

  /**
   * Returns whether a majority has acknowledged a round that began after the request, or the leader
   * and {@code from} form a majority by themselves.
   */
  boolean isConfirmed(NodeId from, long token, Configuration members) {
    Long arrivalRound = pendingRequests.get(new ReadRequest(from, token));
    return arrivalRound == null
        || isAckedByMajority(arrivalRound + 1, members)
        || (members.quorum() <= 2 && members.voters().contains(from));
  }

  /**
   * Returns whether a majority, including this node, has acknowledged round {@code minRound} or a
   * later one.
   */
  private boolean isAckedByMajority(long minRound, Configuration members) {
    long followers =
        ackedRounds.entrySet().stream()
            .filter(last -> last.getValue() >= minRound && members.voters().contains(last.getKey()))
            .count();
    return followers + 1 >= members.quorum();
  }

  /**
   * Runs the periodic liveness check on a leader. Returns a description if a read that was pending
   * at the last check is still unanswered, although a majority has acknowledged a round that began
   * since then.
   *
   * @param hasCommittedInTerm whether the leader has committed an entry in its term, without which
   *     it has no read index
   */
  Optional<String> findUnansweredRead(
      Configuration members, boolean hasCommittedInTerm, long appliedIndex) {
    boolean isOverdue =
        dueIndex > 0
            && appliedIndex >= dueIndex
            && members.index() == dueConfigurationIndex
            && isAckedByMajority(dueRound, members)
            && !dueRequests.isEmpty();
    Optional<String> unanswered =
        isOverdue
            ? Optional.of(
                "it does not answer a read"
                    + (dueRequests.contains(skippedRequest)
                        ? ", while it has answered another one that waited for the same round of heartbeats"
                        : ""))
            : Optional.empty();
    dueRequests.clear();
    if (hasCommittedInTerm) {
      dueRequests.addAll(pendingRequests.keySet());
    }
    dueRound = heartbeatRound + 1;
    dueIndex = 0;
    dueConfigurationIndex = members.index();
    return unanswered;
  }
}
