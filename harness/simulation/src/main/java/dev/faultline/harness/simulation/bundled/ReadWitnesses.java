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
final class ReadWitnesses {

  /**
   * The node's state when a client requested a read.
   *
   * @param term the last term in which it had been leader
   * @param round the last heartbeat round that it had started in that term
   * @param leaderAnswers the number of read index responses that it had received
   * @param committedIndex the highest index that any node had committed
   */
  private record PendingRead(long term, long round, long leaderAnswers, long committedIndex) {}

  /**
   * A served read: whether leadership was confirmed for it, and the commit index that it must
   * reflect if so.
   */
  record Served(boolean confirmed, long committedIndex) {}

  /** A read request to the leader, from one of its clients or from a follower. */
  private record Question(NodeId from, long token) {}

  private final NodeId self;
  private final Map<Long, PendingRead> reads = new HashMap<>(); // Never iterated.

  /** The last heartbeat round that each follower has acknowledged in this term. */
  private final Map<NodeId, Long> followed = new HashMap<>();

  private long term;
  private long round;
  private long leaderAnswers;

  /**
   * The requests that this leader has not answered, each with the last round started before it
   * arrived.
   */
  private final SequencedMap<Question, Long> open = new LinkedHashMap<>();

  /** The requests that must be answered once a majority has acknowledged {@code dueRound}. */
  private final Set<Question> due = new LinkedHashSet<>();

  /** The last request that was left waiting when a later one for the same round was answered. */
  private @Nullable Question passedOver;

  private long dueRound;
  private long dueMembers;

  /** The last log index when {@code dueRound} began, or 0 until then. */
  private long dueIndex;

  ReadWitnesses(NodeId self) {
    this.self = self;
  }

  /**
   * Records an append request that the node sends as leader.
   *
   * @param lastIndex the node's last log index
   */
  void leads(RaftMessage.AppendRequest request, long lastIndex) {
    if (request.term() != term) {
      term = request.term();
      round = 0;
      followed.clear();
      open.clear();
      due.clear();
    }
    if (request.round() > round) {
      round = request.round();
      dueIndex = dueIndex == 0 && round >= dueRound ? lastIndex : dueIndex;
    }
  }

  /**
   * Records an input to the node.
   *
   * @param leads whether the node is leader both before and after the step
   * @param committedIndex the highest index that any node has committed
   */
  void takes(Input input, boolean leads, long committedIndex) {
    switch (input) {
      case Input.Read(long token) -> {
        reads.put(token, new PendingRead(term, round, leaderAnswers, committedIndex));
        if (leads) {
          open.putIfAbsent(new Question(self, token), round);
        }
      }
      case Input.Receive(NodeId from, RaftMessage.AppendResponse answer)
          when answer.term() == term && !answer.isToEarlierTerm() ->
          followed.merge(from, answer.round(), Math::max);
      case Input.Receive(NodeId from, RaftMessage.ReadIndexRequest(long requestTerm, long token))
          when leads && requestTerm == term ->
          open.putIfAbsent(new Question(from, token), round);
      case Input.Receive(var unused, RaftMessage.ReadIndexResponse unused2) -> leaderAnswers++;
      default -> {}
    }
  }

  /** Records that the read {@code token} is being served, and returns whether it was confirmed. */
  Served serve(long token, Configuration members) {
    answers(self, token);
    PendingRead requested = reads.remove(token);
    if (requested == null) {
      return new Served(true, 0);
    }
    boolean confirmed =
        leaderAnswers > requested.leaderAnswers()
            // Every round of a later term began after the request.
            || isFollowed(requested.term() == term ? requested.round() + 1 : 0, members);
    return new Served(confirmed, requested.committedIndex());
  }

  /**
   * Records that the node has answered or dropped a read request. The network may deliver a
   * duplicate of the request later.
   */
  void answers(NodeId to, long token) {
    Question answered = new Question(to, token);
    Long since = open.remove(answered);
    due.remove(answered);
    if (!open.isEmpty() && open.firstEntry().getValue().equals(since)) {
      passedOver = open.firstEntry().getKey();
    }
  }

  /**
   * Returns whether a majority has acknowledged a round that began after the request, or the leader
   * and {@code from} form a majority by themselves.
   */
  boolean isConfirmed(NodeId from, long token, Configuration members) {
    Long since = open.get(new Question(from, token));
    return since == null
        || isFollowed(since + 1, members)
        || (members.quorum() <= 2 && members.voters().contains(from));
  }

  /**
   * Returns whether a majority, including this node, has acknowledged round {@code least} or a
   * later one.
   */
  private boolean isFollowed(long least, Configuration members) {
    long followers =
        followed.entrySet().stream()
            .filter(last -> last.getValue() >= least && members.voters().contains(last.getKey()))
            .count();
    return followers + 1 >= members.quorum();
  }

  /**
   * Runs the periodic liveness check on a leader. Returns a description if a read that was pending
   * at the last check is still unanswered, although a majority has acknowledged a round that began
   * since then.
   *
   * @param maySettle whether the leader has committed an entry in its term, without which it has no
   *     read index
   */
  Optional<String> unanswered(Configuration members, boolean maySettle, long appliedIndex) {
    boolean isSilent =
        dueIndex > 0
            && appliedIndex >= dueIndex
            && members.index() == dueMembers
            && isFollowed(dueRound, members)
            && !due.isEmpty();
    Optional<String> unanswered =
        isSilent
            ? Optional.of(
                "it does not answer a read"
                    + (due.contains(passedOver)
                        ? ", while it has answered another one that waited for the same round of heartbeats"
                        : ""))
            : Optional.empty();
    due.clear();
    if (maySettle) {
      due.addAll(open.keySet());
    }
    dueRound = round + 1;
    dueIndex = 0;
    dueMembers = members.index();
    return unanswered;
  }
}
