package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.Promise;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Standing;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import dev.faultline.raft.requests.Remembered;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks one incarnation of a Raft node against the safety invariants of the Raft paper. A {@link
 * LogCopy} models the node's log, term and vote, and {@link ClusterLogs} and {@link Ballots} hold
 * the cluster-wide state. Invariant checks, coverage points and traces all use these models.
 */
final class RaftInvariants extends WatchedIncarnation {

  private final Configuration firstMembers;

  /** The configuration that this incarnation knows before its log contains one. */
  private Configuration reportedMembers;

  private final ClusterLogs cluster;
  private final Ballots ballots;
  private final ReadWitnesses reads;
  private LogCopy log;
  private RaftCoveragePoints coveragePoints;
  private List<Entry> latest = List.of();

  private final RaftLivenessChecks livenessChecks;
  private final FollowerLivenessChecks asFollower;

  /** The last term in which this incarnation sent append requests as leader. */
  private long reportedTerm;

  /** The end of the log when the node decided on its last vote. */
  private LogEnd votedWith = new LogEnd(0, 0);

  private boolean sendsSnapshot;

  /** The index of the configuration that was last reported as a trace event. */
  private long reportedMembersIndex = -1;

  RaftInvariants(SimulatedMachine machine, Duration electionTimeout) {
    super(machine);
    this.firstMembers = new Configuration(machine.nodes().stream().map(NodeId::new).toList());
    this.reportedMembers = firstMembers;
    this.cluster = machine.shared(ClusterLogs.class, ClusterLogs::new);
    this.ballots = machine.shared(Ballots.class, Ballots::new);
    if (hasNewDisk) {
      cluster.replaced(node);
    }
    this.reads = new ReadWitnesses(new NodeId(node));
    this.livenessChecks = new RaftLivenessChecks(node, electionTimeout, cluster, reads);
    this.asFollower = new FollowerLivenessChecks(node, cluster);
    BootState nothing = new BootState(HardState.INITIAL, null, List.of(), 0);
    this.log = new LogCopy(nothing, new LogCopy.Entries());
    this.coveragePoints = new RaftCoveragePoints(nothing, log, log, unused -> {});
  }

  private record Ballot(String voter, long term) implements Promise.Matter {
    @Override
    public About about() {
      return About.NOTHING.withNodes(voter).withTerms(term);
    }

    @Override
    public String toString() {
      return voter + " in term " + term;
    }
  }

  @Override
  long lastLogTerm() {
    return log.lastTerm();
  }

  /** Checks that the recovered state includes everything that was durable before the restart. */
  @Override
  void begins(BootState boot) {
    reportedMembers = boot.isNewcomer() ? Configuration.UNKNOWN : firstMembers;
    LogCopy.Entries committed = committed(boot.snapshot());
    log = new LogCopy(boot, committed);
    if (boot.snapshot() != null && !log.entries.agreesWith(committed, boot.snapshot().index())) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITTED_SNAPSHOT,
          "%s starts with a %s that does not match its log".formatted(node, boot.snapshot()),
          About.NOTHING.withNodes(node).withEntries(boot.snapshot().index()));
    }
    LogCopy before = cluster.begin(node, log);
    log.follows(before);
    emit((nanos, self) ->
        new IncarnationEvent.Found(
            nanos,
            self,
            boot.snapshot() == null ? 0 : boot.snapshot().index(),
            LogEntry.of(
                before.entriesFrom(log.entries.agreement(before.entries, Long.MAX_VALUE) + 1)),
            boot.incarnation()));
    if (!log.entries.agreesWith(before.entries, before.durableIndex())
        || !stands(before.durableState(), log.durableState())
        || !before.mayHaveLeft(log)) {
      throw new InvariantViolationException(
          ServerInvariant.PERSISTENT_STATE,
          "%s starts with %s and %d entries, although it had %s and %d on its disk"
              .formatted(
                  node,
                  describe(log.durableState()),
                  log.durableIndex(),
                  describe(before.durableState()),
                  before.durableIndex()),
          About.NOTHING.withNodes(node).withTerms(before.durableState().term()),
          ballots.votesOf(node, before.durableState().term()));
    }
    if (!boot.log().isEmpty() && boot.log().getFirst().index() <= before.forgotten()) {
      throw new InvariantViolationException(
          ServerInvariant.LOG_COMPACTION,
          "%s starts with entry %d, although it had compacted its log up to entry %d"
              .formatted(node, boot.log().getFirst().index(), before.forgotten()),
          About.NOTHING
              .withNodes(node)
              .withEntries(boot.log().getFirst().index(), before.forgotten()));
    }
    coveragePoints =
        new RaftCoveragePoints(boot, log, before, point -> machine.reached(point.text));
  }

  private LogCopy.Entries committed(@Nullable Snapshot snapshot) {
    return cluster.committed(node, snapshot == null ? 0 : snapshot.index());
  }

  /** Returns whether {@code now} preserves the vote in {@code given}, or has a later term. */
  private static boolean stands(HardState given, HardState now) {
    return now.term() > given.term()
        || (now.term() == given.term()
            && (given.votedFor() == null || given.votedFor().equals(now.votedFor())));
  }

  private static String describe(HardState state) {
    return "term " + state.term() + ", vote " + state.votedFor();
  }

  @Override
  void takes(List<Input> inputs, ConsensusStatus status) {
    coveragePoints.takes(inputs, status);
  }

  private Configuration members() {
    return log.entries.members(firstMembers);
  }

  /**
   * Updates the model with a step and checks it. A leader's commits are checked against the
   * configuration at the start of the step, which the step may change. A follower's are checked
   * against the new one, which it adopts first.
   */
  @Override
  void stepped(Step step) {
    Configuration members = members();
    coveragePoints.stepped(step);
    asFollower.stepped(step, log, log.entries.members(reportedMembers));
    ConsensusStatus status = step.after();
    boolean keepsLeading = step.before().role() == Role.LEADER && status.role() == Role.LEADER;
    step.inputs().forEach(input -> took(input, keepsLeading));
    sendsSnapshot = false;
    for (Effect effect : step.effects()) {
      switch (effect) {
        case Effect.Persist persist -> written(persist, status);
        case Effect.ReadReady(long token, long index) -> {
          ReadWitnesses.Served read = reads.serve(token, members);
          boolean leads = status.role() == Role.LEADER;
          emit((nanos, self) ->
              new IncarnationEvent.ServedRead(
                  nanos, self, leads, status.term(), index, read.confirmed()));
          isCurrent(read, index);
        }
        case Effect.ReadDropped(long token) -> reads.answers(new NodeId(node), token);
        case Effect.Send(NodeId to, RaftMessage.ReadIndexResponse answer) -> {
          emit((nanos, self) ->
              new RaftEvent.AllowedRead(
                  nanos,
                  self,
                  to.name(),
                  answer.token(),
                  answer.index(),
                  reads.isConfirmed(to, answer.token(), members)));
          reads.answers(to, answer.token());
        }
        case Effect.SendSnapshot unused -> sendsSnapshot = true;
        default -> {}
      }
    }
    emitMembers();
    knows(status, status.members() != step.before().members());
    if (status.commitIndex() < step.before().commitIndex()) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITTED_STAYS,
          "%s knew that entry %d was committed, and now its commit index is %d"
              .formatted(node, step.before().commitIndex(), status.commitIndex()),
          About.NOTHING
              .withNodes(node)
              .withEntries(status.commitIndex(), step.before().commitIndex()));
    }
    if (status.role() == Role.LEADER) {
      leads(status.term(), step, members);
    }
    if (status.commitIndex() > log.committedIndex()) {
      ConsensusStatus before = step.before();
      boolean steppedDown = before.role() == Role.LEADER && before.term() == status.term();
      boolean led = steppedDown || status.role() == Role.LEADER;
      commits(status, led, led ? members : members());
    }
  }

  private void emitMembers() {
    Configuration now = log.entries.members(reportedMembers);
    if (now.index() != reportedMembersIndex) {
      reportedMembersIndex = now.index();
      emit((nanos, self) ->
          new RaftEvent.HasMembers(nanos, self, now.index(), LogEntry.describe(now.members())));
    }
  }

  /**
   * Checks that a confirmed read includes all earlier commits. Clients detect an unconfirmed read
   * themselves if it is stale.
   */
  private void isCurrent(ReadWitnesses.Served read, long index) {
    if (read.confirmed() && index < read.committedIndex()) {
      throw new InvariantViolationException(
          ServerInvariant.READS_ARE_CURRENT,
          ("%s answers a read as of entry %d, although entry %d was committed before the read was"
                  + " requested")
              .formatted(node, index, read.committedIndex()),
          About.NOTHING.withNodes(node).withEntries(index, read.committedIndex()));
    }
  }

  /**
   * Checks that the membership that a node reports matches the last configuration that it has
   * applied.
   */
  private void knows(ConsensusStatus status, boolean areNews) {
    Configuration members = log.entries.membersAt(status.appliedIndex(), reportedMembers);
    if (status.members().index() != members.index()
        || (areNews
            && !List.copyOf(status.members().members()).equals(List.copyOf(members.members())))) {
      throw new InvariantViolationException(
          ServerInvariant.MEMBERS_OF_LOG,
          "%s has applied entry %d, which makes the members %s, and still uses %s: %s"
              .formatted(
                  node,
                  members.index(),
                  describe(members),
                  origin(status.members()),
                  describe(status.members())),
          About.NOTHING.withNodes(node).withEntries(members.index()));
    }
  }

  private static String origin(Configuration members) {
    return members.index() == 0 ? "the initial members" : "those of entry " + members.index();
  }

  private static String describe(Configuration members) {
    return members.members().stream()
        .map(member ->
            member.node().name()
                + (member.since() == 0 ? "" : " (added by entry " + member.since() + ")")
                + (member.standing() == Standing.VOTER ? "" : " without a vote"))
        .collect(Collectors.joining(", "));
  }

  private void took(Input input, boolean leads) {
    reads.takes(input, leads, cluster.committedIndex());
    if (input instanceof Input.Compact(long index, long unused)) {
      log.writesSnapshot(false);
      log.givesUp(index);
    } else if (leads && input instanceof Input.Propose propose) {
      emitIfRemoval(propose.command());
    } else if (leads
        && input instanceof Input.Receive(var unused, RaftMessage.ForwardProposal forwarded)) {
      emitIfRemoval(forwarded.command().command());
    }
  }

  private void emitIfRemoval(byte[] command) {
    if (MemberChange.isIn(command)) {
      MemberChange requested = MemberChange.read(command);
      if (requested.action() == MemberChange.Action.REMOVE
          && requested.member().node().name().equals(node)) {
        emit(RaftEvent.AskedToLeave::new);
      }
    }
  }

  /**
   * Checks the term and membership of a new snapshot. Unless it is for a peer, the snapshot is
   * being written to the node's own disk.
   */
  @Override
  void made(Snapshot snapshot) {
    if (!sendsSnapshot) {
      log.writesSnapshot(true);
    }
    long term = log.entries.termAt(snapshot.index());
    if (snapshot.term() != term) {
      throw new InvariantViolationException(
          ServerInvariant.SAME_SNAPSHOT,
          "the snapshot of %s up to entry %d names term %d, and that entry is of term %d"
              .formatted(node, snapshot.index(), snapshot.term(), term),
          About.NOTHING
              .withNodes(node)
              .withEntries(snapshot.index())
              .withTerms(snapshot.term(), term));
    }
    Configuration stored = Remembered.of(snapshot, true).configuration();
    Configuration members = log.entries.membersAt(snapshot.index(), firstMembers);
    if (stored.index() != members.index()) {
      throw new InvariantViolationException(
          ServerInvariant.SAME_SNAPSHOT,
          "the snapshot of %s up to entry %d has the members of entry %d, not those of entry %d"
              .formatted(node, snapshot.index(), stored.index(), members.index()),
          About.NOTHING.withNodes(node).withEntries(stored.index(), members.index()));
    }
  }

  /**
   * Checks an advance of the commit index. The node counts as the committer if it was leader, even
   * if it has since stepped down. It also does if it is the first to know, like a follower that
   * forms a majority with the leader.
   */
  private void commits(ConsensusStatus status, boolean led, Configuration members) {
    long before = log.committedIndex();
    long commitIndex = status.commitIndex();
    log.committed(commitIndex);
    if (!led && cluster.isCommitted(commitIndex)) {
      cluster.learns(node, commitIndex);
      return;
    }
    emit((nanos, self) ->
        new RaftEvent.Committed(
            nanos,
            self,
            LogEntry.of(log.entries.range(before + 1, commitIndex)),
            cluster.holders(self, commitIndex)));
    cluster.commits(node, status.term(), commitIndex, members);
  }

  private void leads(long term, Step step, Configuration members) {
    if (livenessChecks.ledTerm() != term) {
      emit((nanos, self) -> new RaftEvent.Led(nanos, self, term, ballots.voters(self, term)));
      ballots.elected(node, term, members);
      cluster.elected(node, term);
    }
    livenessChecks.leads(step, log, members);
  }

  private void written(Effect.Persist persist, ConsensusStatus status) {
    NodeId leader = status.leader();
    long lastChange = members().index();
    Snapshot snapshot = persist.snapshot();
    if (snapshot != null && snapshot.index() <= log.committedIndex()) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITTED_SNAPSHOT,
          "%s takes a snapshot up to entry %d, and has committed entry %d"
              .formatted(node, snapshot.index(), log.committedIndex()),
          About.NOTHING.withNodes(node).withEntries(snapshot.index(), log.committedIndex()));
    }
    if (persist.state() instanceof HardState state && state.votedFor() != null) {
      votedWith = new LogEnd(log.lastTerm(), log.lastIndex());
    }
    latest = persist.entries();
    if (!latest.isEmpty() && latest.getFirst().index() <= log.lastIndex()) {
      emit((nanos, self) ->
          new RaftEvent.Cut(
              nanos,
              self,
              LogEntry.of(log.entriesFrom(latest.getFirst().index())),
              leader == null ? null : leader.name()));
    }
    log.write(persist, committed(snapshot));
    long termBegins = log.termBegins(status.term());
    boolean changes = members().index() > lastChange && members().index() >= termBegins;
    if (status.role() == Role.LEADER
        && changes
        && status.commitIndex() < Math.max(lastChange, termBegins)) {
      throw new InvariantViolationException(
          ServerInvariant.ONE_MEMBER_CHANGE,
          "%s changes members with entry %d of term %d, and has committed entry %d"
              .formatted(node, members().index(), status.term(), status.commitIndex()),
          About.NOTHING
              .withNodes(node)
              .withTerms(status.term())
              .withEntries(members().index(), status.commitIndex()));
    }
    for (Entry entry : latest) {
      emit((nanos, self) -> new RaftEvent.Appended(nanos, self, LogEntry.of(entry)));
      cluster.logged(node, entry.index(), entry.term(), log.entries.hash(entry.index()));
    }
  }

  @Override
  void answeredEarly(byte[] command) {
    for (Entry entry : latest) {
      if (entry.payload() instanceof Payload.Command(var unused, byte[] logged)
          && Arrays.equals(logged, command)) {
        emit((nanos, self) -> new RaftEvent.AnsweredEarly(nanos, self, LogEntry.of(entry)));
        cluster.answeredEarly(node, entry.index(), entry.term());
      }
    }
  }

  @Override
  Runnable syncs() {
    log.syncBegins();
    return log::syncEnds;
  }

  @Override
  void sent(NodeId to, Message message) {
    switch (message) {
      case RaftMessage.VoteRequest request when !request.preVote() -> {
        ballots.stands(node, request.term(), LogEnd.of(request), members());
        vote(request, new NodeId(node));
      }
      case RaftMessage.VoteResponse answer when answer.granted() && answer.preVote() -> {
        RaftEvent.PreVoted would =
            new RaftEvent.PreVoted(machine.worldNanos(), node, answer.term(), to.name());
        machine.report(() -> would);
        ballots.preVoted(would);
      }
      case RaftMessage.VoteResponse answer when answer.granted() -> vote(answer, to);
      case RaftMessage.AppendRequest request -> {
        reads.leads(request, log.lastIndex());
        livenessChecks.sentAppend(to);
        // Once per term is enough, and these are the most common messages.
        if (request.term() != reportedTerm) {
          reportedTerm = request.term();
          machine.hold(ServerInvariant.ELECTION_SAFETY, new Numbered("term", reportedTerm), node);
        }
      }
      case RaftMessage.AppendResponse answer when answer.accepted() -> acknowledge(answer);
      case RaftMessage.ForwardProposal(long term, var command) -> forwards(to, term, command);
      case RaftMessage.ReadIndexRequest request ->
          emit((nanos, self) -> new RaftEvent.AskedRead(nanos, self, to.name(), request.token()));
      case SnapshotMessage.Part unused -> livenessChecks.sentSnapshot(to);
      default -> {}
    }
  }

  private void vote(RaftMessage message, NodeId candidate) {
    RaftEvent.Voted vote =
        new RaftEvent.Voted(
            machine.worldNanos(),
            node,
            message.term(),
            candidate.name(),
            votedWith,
            ballots.end(candidate.name(), message.term()));
    machine.report(() -> vote);
    ballots.voted(vote);
    List<NodeEvent> votes = ballots.votesOf(node, message.term());
    if (votes.size() > 1) {
      throw new InvariantViolationException(
          ServerInvariant.ONE_VOTE,
          "%s votes for %s in term %d, although it already voted for another candidate"
              .formatted(node, candidate, message.term()),
          new Ballot(node, message.term()).about(),
          votes);
    }
    machine.hold(ServerInvariant.ONE_VOTE, new Ballot(node, message.term()), candidate.name());
    if (!stands(new HardState(message.term(), candidate), log.durableState())) {
      throw new InvariantViolationException(
          ServerInvariant.PERSISTENT_STATE,
          "%s votes for %s in term %d, and has %s on its disk"
              .formatted(node, candidate, message.term(), describe(log.durableState())),
          About.NOTHING.withNodes(node, candidate.name()).withTerms(message.term()));
    }
  }

  private void acknowledge(RaftMessage.AppendResponse answer) {
    if (answer.matchIndex() > log.durableIndex() || answer.term() > log.durableState().term()) {
      throw new InvariantViolationException(
          ServerInvariant.PERSISTENT_STATE,
          "%s acknowledges entry %d in term %d, and has %s and %d entries on its disk%s"
              .formatted(
                  node,
                  answer.matchIndex(),
                  answer.term(),
                  describe(log.durableState()),
                  log.durableIndex(),
                  log.hadAnother(answer.matchIndex())
                      ? ", not counting entries that were overwritten since"
                      : ""),
          About.NOTHING.withNodes(node).withEntries(answer.matchIndex()));
    }
  }
}
