package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.simulation.bundled.IncarnationObserver.Step;
import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.core.RaftMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Detects coverage points between the start of a Raft node and its next crash. A coverage point is
 * a rare protocol event that can trigger a bug, such as a split vote. The node's {@link
 * RaftLogModel} supplies the state of its log before each step.
 */
final class RaftCoveragePoints {

  /** The coverage points. */
  enum Point {
    COMPETING_VOTE_REQUESTS("two candidates of one term asked a node for its vote"),
    VOTE_REQUEST_AFTER_RESTART("a node was asked for its vote in the term that it came back with"),
    VOTE_DENIED_FOR_STALE_LOG("a candidate was refused a vote because its log was old"),
    ELECTION_WITHOUT_WINNER("an election had no winner"),
    CANDIDATE_LOST("a candidate lost to another of its term"),
    LATE_VOTE("a vote came after its election"),
    LEADER_DEPOSED("a leader heard of a later term"),
    LEADER_LOST_QUORUM("a leader made way because no majority answered"),
    STEPPED_DOWN_WITH_PROPOSALS("a leader stepped down while proposals waited"),
    STEPPED_DOWN_WITH_READS("a leader stepped down while reads waited"),
    STEPPED_DOWN_WITH_ENTRIES("a leader stepped down with entries that were not committed"),
    STALE_LEADER_REQUEST("a request of an earlier leader came after a later one was known"),
    LOG_MISMATCH("a follower's log did not match its leader's"),
    ENTRIES_LOST("a node came back without entries that it had taken"),
    ENTRIES_OVERWRITTEN("a follower's entries were overwritten"),
    COMMIT_BEYOND_REQUEST("a follower heard of commits among entries that were not checked yet"),
    OLD_TERM_COMMITTED("a leader committed entries of an earlier one"),
    PROPOSED_TO_SECOND_LEADER("a proposal was sent to a second leader"),
    COMMITTED_TWICE("a proposal was committed twice"),
    READ_BEFORE_COMMIT("a new leader was asked to read before it had committed anything"),
    RESTARTED_WITH_SNAPSHOT("a node came back with a snapshot"),
    CRASHED_WRITING_SNAPSHOT("a node crashed while it wrote a snapshot"),
    SNAPSHOT_INSTALLED("a follower took a snapshot in place of its log"),
    SNAPSHOT_LATE("a snapshot came when its follower had caught up"),
    OVERWRITTEN_AFTER_SNAPSHOT("entries that followed a snapshot were overwritten");

    /** The description shown to users. It also identifies the point in stored hunts. */
    final String text;

    Point(String text) {
      this.text = text;
    }
  }

  private final Consumer<Point> listener;
  private final RaftLogModel log;
  private final boolean hasRestarted;
  private final long recoveredTerm;

  /** The latest vote request from each candidate. */
  private final Map<NodeId, RaftMessage.VoteRequest> latestVoteRequests = new HashMap<>();

  /** The leader to which each of this node's proposals was last forwarded, by sequence number. */
  private final TreeMap<Long, NodeId> proposalLeaders = new TreeMap<>();

  private long readsInFlight;

  /** The index of the first entry of the term in which this node is, or last was, leader. */
  private long termStartIndex;

  private boolean hasSnapshot;

  /**
   * Starts observing a new incarnation.
   *
   * @param log the node's log, which must reflect the state before each observed step
   * @param before the previous incarnation's log
   */
  RaftCoveragePoints(
      BootState boot, RaftLogModel log, RaftLogModel before, Consumer<Point> listener) {
    this.listener = listener;
    this.log = log;
    hasRestarted = boot.incarnation() > 1;
    recoveredTerm = boot.state().term();
    hasSnapshot = boot.snapshot() != null;
    reportIf(Point.RESTARTED_WITH_SNAPSHOT, hasSnapshot);
    reportIf(Point.CRASHED_WRITING_SNAPSHOT, before.writingSnapshot());
    reportIf(Point.ENTRIES_LOST, log.lastIndex() < before.lastIndex());
  }

  private void reportIf(Point point, boolean condition) {
    if (condition) {
      listener.accept(point);
    }
  }

  /** Observes the inputs of the node's next step. */
  void beforeStep(List<Input> inputs, ConsensusStatus status) {
    for (Input input : inputs) {
      switch (input) {
        case Input.Receive(NodeId from, Message message) ->
            onReceive(from, (RaftMessage) message, status);
        case Input.Read _ -> {
          readsInFlight++;
          onReadRequest(status);
        }
        case Input.Compact _ -> hasSnapshot = true;
        case Input.SnapshotReceived(Snapshot snapshot) ->
            reportIf(Point.SNAPSHOT_LATE, snapshot.index() <= status.commitIndex());
        default -> {}
      }
    }
  }

  private void onReceive(NodeId from, RaftMessage message, ConsensusStatus status) {
    switch (message) {
      case RaftMessage.VoteRequest request when !request.preVote() ->
          onVoteRequest(from, request, status);
      case RaftMessage.VoteResponse response ->
          reportIf(
              Point.LATE_VOTE,
              response.granted() && !response.preVote() && response.term() < status.term());
      case RaftMessage.AppendRequest request -> {
        long end = request.prevLogIndex() + request.entries().size();
        reportIf(Point.STALE_LEADER_REQUEST, request.term() < status.term());
        reportIf(
            Point.COMMIT_BEYOND_REQUEST,
            request.commitIndex() > end && status.lastLogIndex() > end);
      }
      case RaftMessage.ReadIndexRequest _ -> onReadRequest(status);
      default -> {}
    }
  }

  private void onVoteRequest(NodeId from, RaftMessage.VoteRequest request, ConsensusStatus status) {
    boolean hasRivalCandidate =
        (status.role() == Role.CANDIDATE && status.term() == request.term())
            || latestVoteRequests.entrySet().stream()
                .anyMatch(other ->
                    other.getValue().term() == request.term() && !other.getKey().equals(from));
    reportIf(Point.COMPETING_VOTE_REQUESTS, hasRivalCandidate);
    reportIf(
        Point.VOTE_REQUEST_AFTER_RESTART,
        hasRestarted && request.term() == recoveredTerm && status.term() == recoveredTerm);
    latestVoteRequests.put(from, request);
  }

  private void onReadRequest(ConsensusStatus status) {
    reportIf(
        Point.READ_BEFORE_COMMIT,
        status.role() == Role.LEADER && status.commitIndex() < termStartIndex);
  }

  /** Observes a completed step that has not yet been applied to the log model. */
  void afterStep(Step step) {
    onStatusChange(step.before(), step.after());
    for (Effect effect : step.effects()) {
      onEffect(effect, step);
    }
  }

  /** Detects role changes by comparing the status before and after a step. */
  private void onStatusChange(ConsensusStatus before, ConsensusStatus after) {
    boolean sameTerm = after.term() == before.term();
    if (before.role() == Role.CANDIDATE && sameTerm) {
      reportIf(Point.ELECTION_WITHOUT_WINNER, after.role() == Role.PRE_CANDIDATE);
      reportIf(Point.CANDIDATE_LOST, after.role() == Role.FOLLOWER);
    }
    if (before.role() == Role.LEADER && after.role() != Role.LEADER) {
      reportIf(sameTerm ? Point.LEADER_LOST_QUORUM : Point.LEADER_DEPOSED, true);
      reportIf(Point.STEPPED_DOWN_WITH_PROPOSALS, after.pendingProposals() > 0);
      reportIf(Point.STEPPED_DOWN_WITH_READS, readsInFlight > 0);
      reportIf(Point.STEPPED_DOWN_WITH_ENTRIES, before.lastLogIndex() > after.commitIndex());
    }
    if (before.role() != Role.LEADER && after.role() == Role.LEADER) {
      termStartIndex = before.lastLogIndex() + 1;
    }
  }

  private void onEffect(Effect effect, Step step) {
    switch (effect) {
      case Effect.Send(NodeId to, Message message) ->
          onSend(to, (RaftMessage) message, step.after().lastLogIndex());
      case Effect.Persist persist -> onPersist(persist);
      case Effect.Apply(Entry entry, boolean duplicate) -> {
        reportIf(Point.COMMITTED_TWICE, duplicate && !isProposedByLeader(entry));
        reportIf(
            Point.OLD_TERM_COMMITTED,
            step.after().role() == Role.LEADER
                && entry.term() < step.after().term()
                && entry.index() > step.before().commitIndex());
      }
      case Effect.ReadReady _ -> readsInFlight--;
      case Effect.ReadDropped _ -> readsInFlight--;
      default -> {}
    }
  }

  /** Returns whether the leader itself proposed the entry, as it does to promote a new member. */
  private static boolean isProposedByLeader(Entry entry) {
    return entry.payload() instanceof Payload.Command(var id, var _) && id.sequence() == 0;
  }

  private void onPersist(Effect.Persist persist) {
    if (persist.snapshot() != null) {
      reportIf(Point.SNAPSHOT_INSTALLED, true);
      hasSnapshot = true;
    }
    boolean overwritten =
        !persist.entries().isEmpty() && persist.entries().getFirst().index() <= log.lastIndex();
    reportIf(Point.ENTRIES_OVERWRITTEN, overwritten);
    reportIf(Point.OVERWRITTEN_AFTER_SNAPSHOT, overwritten && hasSnapshot);
  }

  private void onSend(NodeId to, RaftMessage message, long lastLogIndex) {
    switch (message) {
      case RaftMessage.VoteResponse response when !response.granted() && !response.preVote() -> {
        RaftMessage.VoteRequest request = latestVoteRequests.get(to);
        reportIf(
            Point.VOTE_DENIED_FOR_STALE_LOG,
            request != null
                && request.term() == response.term()
                && LogEnd.of(request).compareTo(new LogEnd(log.lastTerm(), lastLogIndex)) < 0);
      }
      case RaftMessage.AppendResponse response ->
          reportIf(Point.LOG_MISMATCH, !response.accepted() && response.conflictIndex() > 0);
      case RaftMessage.ForwardProposal(var _, var command) -> onForward(command.id(), to);
      default -> {}
    }
  }

  private void onForward(ProposalId id, NodeId leader) {
    proposalLeaders.headMap(id.firstPending()).clear();
    NodeId earlier = proposalLeaders.put(id.sequence(), leader);
    reportIf(
        Point.PROPOSED_TO_SECOND_LEADER,
        !Objects.requireNonNullElse(earlier, leader).equals(leader));
  }
}
