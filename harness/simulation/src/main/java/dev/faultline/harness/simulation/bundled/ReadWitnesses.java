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
 * Knows whether a Raft node may answer a read: whether a majority has followed it, or a leader has
 * told it a read index, since the client asked (thesis, section 6.4). Knows also whether a leader
 * must answer by now.
 */
final class ReadWitnesses {

  /**
   * How the node stood when a client asked it.
   *
   * @param term the last term that it had led
   * @param round the last round of heartbeats that it had begun there
   * @param leaderAnswers how often a leader had told it a read index
   * @param committedIndex what any node had committed by then
   */
  private record Asked(long term, long round, long leaderAnswers, long committedIndex) {}

  /** A read that is answered, and what it has to see if it has witnesses. */
  record Served(boolean confirmed, long committedIndex) {}

  /** What a leader is asked, by a client of its own or by a follower. */
  private record Question(NodeId from, long token) {}

  private final NodeId self;
  private final Map<Long, Asked> reads = new HashMap<>(); // Only ever asked for one.

  /** The last round that each follower has answered in this term. */
  private final Map<NodeId, Long> followed = new HashMap<>();

  private long term;
  private long round;
  private long leaderAnswers;

  /** What this leader has yet to answer, with the last round that it had begun before. */
  private final SequencedMap<Question, Long> open = new LinkedHashMap<>();

  /** What it has to have answered once a majority has followed it in a round, and why not yet. */
  private final Set<Question> due = new LinkedHashSet<>();

  /** The last one that waited on when a later one was answered that waited for the same round. */
  private @Nullable Question passedOver;

  private long dueRound;
  private long dueMembers;

  /** How long the log was when that round began; 0 before. */
  private long dueIndex;

  ReadWitnesses(NodeId self) {
    this.self = self;
  }

  /**
   * Takes a request that the node sends as a leader.
   *
   * @param lastIndex how long its log is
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
   * Takes what comes to the node.
   *
   * @param leads whether it leads before and after
   * @param committedIndex what any node has committed by now
   */
  void takes(Input input, boolean leads, long committedIndex) {
    switch (input) {
      case Input.Read(long token) -> {
        reads.put(token, new Asked(term, round, leaderAnswers, committedIndex));
        if (leads) {
          open.putIfAbsent(new Question(self, token), round);
        }
      }
      case Input.Receive(NodeId from, RaftMessage.AppendResponse answer)
          when answer.term() == term && !answer.isToEarlierTerm() ->
          followed.merge(from, answer.round(), Math::max);
      case Input.Receive(NodeId from, RaftMessage.ReadIndexRequest(long asked, long token))
          when leads && asked == term ->
          open.putIfAbsent(new Question(from, token), round);
      case Input.Receive(var unused, RaftMessage.ReadIndexResponse unused2) -> leaderAnswers++;
      default -> {}
    }
  }

  /** Takes that the read {@code token} is answered now. */
  Served serve(long token, Configuration members) {
    answers(self, token);
    Asked asked = reads.remove(token);
    if (asked == null) {
      return new Served(true, 0);
    }
    boolean confirmed =
        leaderAnswers > asked.leaderAnswers()
            // All of a later term came after.
            || isFollowed(asked.term() == term ? asked.round() + 1 : 0, members);
    return new Served(confirmed, asked.committedIndex());
  }

  /**
   * Takes that the node answers a follower, or gives up a read of its own. The network may bring
   * the same question once more.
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
   * Tells whether a majority has followed it in a round that began after {@code from} asked, or the
   * two are a majority by themselves.
   */
  boolean isConfirmed(NodeId from, long token, Configuration members) {
    Long since = open.get(new Question(from, token));
    return since == null
        || isFollowed(since + 1, members)
        || (members.quorum() <= 2 && members.voters().contains(from));
  }

  /** Tells whether a majority, with this node, has answered a round from {@code least} on. */
  private boolean isFollowed(long least, Configuration members) {
    long followers =
        followed.entrySet().stream()
            .filter(last -> last.getValue() >= least && members.voters().contains(last.getKey()))
            .count();
    return followers + 1 >= members.quorum();
  }

  /**
   * Looks at a leader. Tells of reads that it has not answered though it could: those that it knew
   * at the last look, if a majority has followed it in a round that has begun since.
   *
   * @param maySettle whether it has committed an entry of its term, without which it knows no index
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
