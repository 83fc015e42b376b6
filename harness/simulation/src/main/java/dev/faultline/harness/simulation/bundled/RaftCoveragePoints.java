package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.harness.simulation.bundled.WatchedIncarnation.Step;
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
 * Detects coverage points in one incarnation of a Raft node: situations that some bug requires, and
 * that not every run produces. The node's {@link LogCopy} supplies the state of its log before each
 * step.
 */
final class RaftCoveragePoints {

  /** The coverage points. */
  enum Point {
    VOTE_WANTED_TWICE("two candidates of one term asked a node for its vote"),
    VOTE_WANTED_AFTER_RESTART("a node was asked for its vote in the term that it came back with"),
    OLD_LOG_REFUSED("a candidate was refused a vote because its log was old"),
    ELECTION_WITHOUT_WINNER("an election had no winner"),
    CANDIDATE_LOST("a candidate lost to another of its term"),
    LATE_VOTE("a vote came after its election"),
    LEADER_DEPOSED("a leader heard of a later term"),
    LEADER_ALONE("a leader made way because no majority answered"),
    STEPPED_DOWN_WITH_PROPOSALS("a leader stepped down while proposals waited"),
    STEPPED_DOWN_WITH_READS("a leader stepped down while reads waited"),
    STEPPED_DOWN_WITH_ENTRIES("a leader stepped down with entries that were not committed"),
    OLD_LEADER_HEARD("a request of an earlier leader came after a later one was known"),
    LOG_REFUSED("a follower's log did not match its leader's"),
    ENTRIES_LOST("a node came back without entries that it had taken"),
    ENTRIES_OVERWRITTEN("a follower's entries were overwritten"),
    COMMIT_BEYOND_REQUEST("a follower heard of commits among entries that were not checked yet"),
    OLD_TERM_COMMITTED("a leader committed entries of an earlier one"),
    PROPOSED_TO_SECOND_LEADER("a proposal was sent to a second leader"),
    COMMITTED_TWICE("a proposal was committed twice"),
    READ_BEFORE_COMMIT("a new leader was asked to read before it had committed anything"),
    BEGAN_WITH_SNAPSHOT("a node came back with a snapshot"),
    CRASHED_WRITING_SNAPSHOT("a node crashed while it wrote a snapshot"),
    SNAPSHOT_INSTALLED("a follower took a snapshot in place of its log"),
    SNAPSHOT_LATE("a snapshot came when its follower had caught up"),
    OVERWRITTEN_AFTER_SNAPSHOT("entries that followed a snapshot were overwritten");

    /** The description shown to users. */
    final String text;

    Point(String text) {
      this.text = text;
    }
  }

  private final Consumer<Point> reached;
  private final LogCopy log;
  private final boolean cameBack;
  private final long firstTerm;

  /** The latest vote request from each candidate. */
  private final Map<NodeId, RaftMessage.VoteRequest> candidates = new HashMap<>();

  /** The leader to which each of this node's proposals was last forwarded, by sequence number. */
  private final TreeMap<Long, NodeId> proposalLeaders = new TreeMap<>();

  private long readsInFlight;

  /** The index of the first entry of the term in which this node is, or last was, leader. */
  private long termBegins;

  private boolean hasSnapshot;

  /**
   * Starts observing a new incarnation.
   *
   * @param log the node's log, which must reflect the state before each observed step
   * @param before the previous incarnation's log
   */
  RaftCoveragePoints(BootState boot, LogCopy log, LogCopy before, Consumer<Point> reached) {
    this.reached = reached;
    this.log = log;
    cameBack = boot.incarnation() > 1;
    firstTerm = boot.state().term();
    hasSnapshot = boot.snapshot() != null;
    report(Point.BEGAN_WITH_SNAPSHOT, hasSnapshot);
    report(Point.CRASHED_WRITING_SNAPSHOT, before.writesSnapshot());
    report(Point.ENTRIES_LOST, log.lastIndex() < before.lastIndex());
  }

  private void report(Point point, boolean holds) {
    if (holds) {
      reached.accept(point);
    }
  }

  /** Observes the inputs of the node's next step. */
  void takes(List<Input> inputs, ConsensusStatus status) {
    for (Input input : inputs) {
      switch (input) {
        case Input.Receive(NodeId from, Message message) ->
            heard(from, (RaftMessage) message, status);
        case Input.Read unused -> {
          readsInFlight++;
          readWanted(status);
        }
        case Input.Compact unused -> hasSnapshot = true;
        case Input.SnapshotReceived(Snapshot snapshot) ->
            report(Point.SNAPSHOT_LATE, snapshot.index() <= status.commitIndex());
        default -> {}
      }
    }
  }

  private void heard(NodeId from, RaftMessage message, ConsensusStatus status) {
    switch (message) {
      case RaftMessage.VoteRequest request when !request.preVote() ->
          voteWanted(from, request, status);
      case RaftMessage.VoteResponse answer ->
          report(
              Point.LATE_VOTE,
              answer.granted() && !answer.preVote() && answer.term() < status.term());
      case RaftMessage.AppendRequest request -> {
        long end = request.prevLogIndex() + request.entries().size();
        report(Point.OLD_LEADER_HEARD, request.term() < status.term());
        report(
            Point.COMMIT_BEYOND_REQUEST,
            request.commitIndex() > end && status.lastLogIndex() > end);
      }
      case RaftMessage.ReadIndexRequest unused -> readWanted(status);
      default -> {}
    }
  }

  private void voteWanted(NodeId from, RaftMessage.VoteRequest request, ConsensusStatus status) {
    boolean another =
        (status.role() == Role.CANDIDATE && status.term() == request.term())
            || candidates.entrySet().stream()
                .anyMatch(other ->
                    other.getValue().term() == request.term() && !other.getKey().equals(from));
    report(Point.VOTE_WANTED_TWICE, another);
    report(
        Point.VOTE_WANTED_AFTER_RESTART,
        cameBack && request.term() == firstTerm && status.term() == firstTerm);
    candidates.put(from, request);
  }

  private void readWanted(ConsensusStatus status) {
    report(
        Point.READ_BEFORE_COMMIT,
        status.role() == Role.LEADER && status.commitIndex() < termBegins);
  }

  /** Observes a completed step that has not yet been applied to the log model. */
  void stepped(Step step) {
    changed(step.before(), step.after());
    for (Effect effect : step.effects()) {
      done(effect, step);
    }
  }

  /** Detects role changes by comparing the status before and after a step. */
  private void changed(ConsensusStatus before, ConsensusStatus after) {
    boolean sameTerm = after.term() == before.term();
    if (before.role() == Role.CANDIDATE && sameTerm) {
      report(Point.ELECTION_WITHOUT_WINNER, after.role() == Role.PRE_CANDIDATE);
      report(Point.CANDIDATE_LOST, after.role() == Role.FOLLOWER);
    }
    if (before.role() == Role.LEADER && after.role() != Role.LEADER) {
      report(sameTerm ? Point.LEADER_ALONE : Point.LEADER_DEPOSED, true);
      report(Point.STEPPED_DOWN_WITH_PROPOSALS, after.pendingProposals() > 0);
      report(Point.STEPPED_DOWN_WITH_READS, readsInFlight > 0);
      report(Point.STEPPED_DOWN_WITH_ENTRIES, before.lastLogIndex() > after.commitIndex());
    }
    if (before.role() != Role.LEADER && after.role() == Role.LEADER) {
      termBegins = before.lastLogIndex() + 1;
    }
  }

  private void done(Effect effect, Step step) {
    switch (effect) {
      case Effect.Send(NodeId to, Message message) ->
          sent(to, (RaftMessage) message, step.after().lastLogIndex());
      case Effect.Persist persist -> persisted(persist);
      case Effect.Apply(Entry entry, boolean duplicate) -> {
        report(Point.COMMITTED_TWICE, duplicate && !isLeadersOwn(entry));
        report(
            Point.OLD_TERM_COMMITTED,
            step.after().role() == Role.LEADER
                && entry.term() < step.after().term()
                && entry.index() > step.before().commitIndex());
      }
      case Effect.ReadReady unused -> readsInFlight--;
      case Effect.ReadDropped unused -> readsInFlight--;
      default -> {}
    }
  }

  /** Returns whether the leader itself proposed the entry, as it does to promote a new member. */
  private static boolean isLeadersOwn(Entry entry) {
    return entry.payload() instanceof Payload.Command(var id, var unused) && id.sequence() == 0;
  }

  private void persisted(Effect.Persist persist) {
    if (persist.snapshot() != null) {
      report(Point.SNAPSHOT_INSTALLED, true);
      hasSnapshot = true;
    }
    boolean overwritten =
        !persist.entries().isEmpty() && persist.entries().getFirst().index() <= log.lastIndex();
    report(Point.ENTRIES_OVERWRITTEN, overwritten);
    report(Point.OVERWRITTEN_AFTER_SNAPSHOT, overwritten && hasSnapshot);
  }

  private void sent(NodeId to, RaftMessage message, long lastIndex) {
    switch (message) {
      case RaftMessage.VoteResponse answer when !answer.granted() && !answer.preVote() -> {
        RaftMessage.VoteRequest request = candidates.get(to);
        report(
            Point.OLD_LOG_REFUSED,
            request != null
                && request.term() == answer.term()
                && LogEnd.of(request).compareTo(new LogEnd(log.lastTerm(), lastIndex)) < 0);
      }
      case RaftMessage.AppendResponse answer ->
          report(Point.LOG_REFUSED, !answer.accepted() && answer.conflictIndex() > 0);
      case RaftMessage.ForwardProposal(var unused, var command) -> forwarded(command.id(), to);
      default -> {}
    }
  }

  private void forwarded(ProposalId id, NodeId leader) {
    proposalLeaders.headMap(id.firstPending()).clear();
    NodeId earlier = proposalLeaders.put(id.sequence(), leader);
    report(
        Point.PROPOSED_TO_SECOND_LEADER,
        !Objects.requireNonNullElse(earlier, leader).equals(leader));
  }
}
