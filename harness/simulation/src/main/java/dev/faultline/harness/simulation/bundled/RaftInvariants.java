package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SafetyInvariant;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.MemberType;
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
 * RaftLogModel} models the node's log, term and vote, and {@link ClusterLogs} and {@link
 * VoteLedger} hold the cluster-wide state. Invariant checks, coverage points and traces all use
 * these models.
 */
final class RaftInvariants extends IncarnationObserver {

  private final Configuration initialMembers;

  /** The configuration that this incarnation knows before its log contains one. */
  private Configuration bootMembers;

  private final ClusterLogs cluster;
  private final VoteLedger voteLedger;
  private final ReadIndexTracker reads;
  private RaftLogModel log;
  private RaftCoveragePoints coveragePoints;
  private List<Entry> lastWrittenEntries = List.of();

  private final RaftLivenessChecks livenessChecks;
  private final FollowerLivenessChecks followerChecks;

  /** The last term in which this incarnation sent append requests as leader. */
  private long reportedTerm;

  /** The end of the log when the node decided on its last vote. */
  private LogEnd logEndAtVote = new LogEnd(0, 0);

  private boolean lastStepSendsSnapshot;

  /** The index of the configuration that was last reported as a trace event. */
  private long reportedMembersIndex = -1;

  RaftInvariants(SimulatedMachine machine, Duration electionTimeout) {
    super(machine);
    this.initialMembers = new Configuration(machine.nodes().stream().map(NodeId::new).toList());
    this.bootMembers = initialMembers;
    this.cluster = machine.shared(ClusterLogs.class, ClusterLogs::new);
    this.voteLedger = machine.shared(VoteLedger.class, VoteLedger::new);
    if (hasNewDisk) {
      cluster.onDiskReplaced(node);
    }
    this.reads = new ReadIndexTracker(new NodeId(node));
    this.livenessChecks = new RaftLivenessChecks(node, electionTimeout, cluster, reads);
    this.followerChecks = new FollowerLivenessChecks(node, cluster);
    BootState emptyState = new BootState(HardState.INITIAL, null, List.of(), 0);
    this.log = new RaftLogModel(emptyState, new RaftLogModel.Entries());
    this.coveragePoints = new RaftCoveragePoints(emptyState, log, log, _ -> {});
  }

  private record VoterAndTerm(String voter, long term) implements SafetyInvariant.Subject {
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
  void onRecover(BootState boot) {
    bootMembers = boot.joinedExistingCluster() ? Configuration.UNKNOWN : initialMembers;
    RaftLogModel.Entries committed = checkSnapshotAndGetCommitted(boot.snapshot());
    log = new RaftLogModel(boot, committed);
    if (boot.snapshot() != null && !log.entries.matchesUpTo(committed, boot.snapshot().index())) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITTED_SNAPSHOT,
          "%s starts with a %s that does not match its log".formatted(node, boot.snapshot()),
          About.NOTHING.withNodes(node).withEntries(boot.snapshot().index()));
    }
    RaftLogModel before = cluster.register(node, log);
    log.inheritFrom(before);
    emit((nanos, self) ->
        new IncarnationEvent.Recovered(
            nanos,
            self,
            boot.snapshot() == null ? 0 : boot.snapshot().index(),
            LogEntry.of(
                before.entriesFrom(
                    log.entries.commonPrefixLength(before.entries, Long.MAX_VALUE) + 1)),
            boot.incarnation()));
    if (!log.entries.matchesUpTo(before.entries, before.durableIndex())
        || !preservesVote(before.durableState(), log.durableState())
        || !before.isValidRecovery(log)) {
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
          voteLedger.votesOf(node, before.durableState().term()));
    }
    if (!boot.log().isEmpty() && boot.log().getFirst().index() <= before.durablyDeletedIndex()) {
      throw new InvariantViolationException(
          ServerInvariant.LOG_COMPACTION,
          "%s starts with entry %d, although it had compacted its log up to entry %d"
              .formatted(node, boot.log().getFirst().index(), before.durablyDeletedIndex()),
          About.NOTHING
              .withNodes(node)
              .withEntries(boot.log().getFirst().index(), before.durablyDeletedIndex()));
    }
    coveragePoints =
        new RaftCoveragePoints(boot, log, before, point -> machine.reached(point.text));
  }

  private RaftLogModel.Entries checkSnapshotAndGetCommitted(@Nullable Snapshot snapshot) {
    return cluster.checkSnapshotCommitted(node, snapshot == null ? 0 : snapshot.index());
  }

  /** Returns whether {@code current} preserves the vote in {@code earlier}, or has a later term. */
  private static boolean preservesVote(HardState earlier, HardState current) {
    return current.term() > earlier.term()
        || (current.term() == earlier.term()
            && (earlier.votedFor() == null || earlier.votedFor().equals(current.votedFor())));
  }

  private static String describe(HardState state) {
    return "term " + state.term() + ", vote " + state.votedFor();
  }

  @Override
  void beforeStep(List<Input> inputs, ConsensusStatus status) {
    coveragePoints.beforeStep(inputs, status);
  }

  private Configuration latestMembers() {
    return log.entries.members(initialMembers);
  }

  /**
   * Updates the model with a step and checks it. A leader's commits are checked against the
   * configuration at the start of the step, which the step may change. A follower's are checked
   * against the new one, which it adopts first.
   */
  @Override
  void afterStep(Step step) {
    Configuration members = latestMembers();
    coveragePoints.afterStep(step);
    followerChecks.checkStep(step, log, log.entries.members(bootMembers));
    ConsensusStatus status = step.after();
    boolean keepsLeading = step.before().role() == Role.LEADER && status.role() == Role.LEADER;
    step.inputs().forEach(input -> onInput(input, keepsLeading));
    lastStepSendsSnapshot = false;
    for (Effect effect : step.effects()) {
      switch (effect) {
        case Effect.Persist persist -> onPersist(persist, status);
        case Effect.ReadReady(long token, long index) -> {
          ReadIndexTracker.ServedRead read = reads.serve(token, members);
          boolean isLeader = status.role() == Role.LEADER;
          emit((nanos, self) ->
              new IncarnationEvent.ServedRead(
                  nanos, self, isLeader, status.term(), index, read.confirmed()));
          checkReadFreshness(read, index);
        }
        case Effect.ReadDropped(long token) -> reads.markAnswered(new NodeId(node), token);
        case Effect.Send(NodeId to, RaftMessage.ReadIndexResponse response) -> {
          emit((nanos, self) ->
              new RaftEvent.AllowedRead(
                  nanos,
                  self,
                  to.name(),
                  response.token(),
                  response.index(),
                  reads.isConfirmed(to, response.token(), members)));
          reads.markAnswered(to, response.token());
        }
        case Effect.SendSnapshot _ -> lastStepSendsSnapshot = true;
        default -> {}
      }
    }
    emitIfMembershipChanged();
    checkMembership(status, status.members() != step.before().members());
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
      checkLeaderStep(status.term(), step, members);
    }
    if (status.commitIndex() > log.committedIndex()) {
      ConsensusStatus before = step.before();
      boolean steppedDown = before.role() == Role.LEADER && before.term() == status.term();
      boolean wasLeader = steppedDown || status.role() == Role.LEADER;
      checkCommit(status, wasLeader, wasLeader ? members : latestMembers());
    }
  }

  private void emitIfMembershipChanged() {
    Configuration current = log.entries.members(bootMembers);
    if (current.index() != reportedMembersIndex) {
      reportedMembersIndex = current.index();
      emit((nanos, self) ->
          new RaftEvent.MembershipChanged(
              nanos, self, current.index(), LogEntry.describe(current.members())));
    }
  }

  /**
   * Checks that a confirmed read includes all earlier commits. Clients detect an unconfirmed read
   * themselves if it is stale.
   */
  private void checkReadFreshness(ReadIndexTracker.ServedRead read, long index) {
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
  private void checkMembership(ConsensusStatus status, boolean reportedMembersChanged) {
    Configuration members = log.entries.membersAt(status.appliedIndex(), bootMembers);
    if (status.members().index() != members.index()
        || (reportedMembersChanged
            && !List.copyOf(status.members().members()).equals(List.copyOf(members.members())))) {
      throw new InvariantViolationException(
          ServerInvariant.MEMBERS_OF_LOG,
          "%s has applied entry %d, which makes the members %s, and still uses %s: %s"
              .formatted(
                  node,
                  members.index(),
                  describe(members),
                  describeIntroducingEntry(status.members()),
                  describe(status.members())),
          About.NOTHING.withNodes(node).withEntries(members.index()));
    }
  }

  private static String describeIntroducingEntry(Configuration members) {
    return members.index() == 0 ? "the initial members" : "those of entry " + members.index();
  }

  private static String describe(Configuration members) {
    return members.members().stream()
        .map(member ->
            member.node().name()
                + (member.since() == 0 ? "" : " (added by entry " + member.since() + ")")
                + (member.type() == MemberType.VOTER ? "" : " without a vote"))
        .collect(Collectors.joining(", "));
  }

  private void onInput(Input input, boolean isLeader) {
    reads.onInput(input, isLeader, cluster.committedIndex());
    if (input instanceof Input.Compact(long index, long _)) {
      log.writingSnapshot(false);
      log.recordCompaction(index);
    } else if (isLeader && input instanceof Input.Propose propose) {
      emitIfSelfRemoval(propose.command());
    } else if (isLeader
        && input instanceof Input.Receive(var _, RaftMessage.ForwardProposal forwarded)) {
      emitIfSelfRemoval(forwarded.command().command());
    }
  }

  private void emitIfSelfRemoval(byte[] command) {
    if (MemberChange.isMemberChange(command)) {
      MemberChange requested = MemberChange.read(command);
      if (requested.action() == MemberChange.Action.REMOVE
          && requested.member().node().name().equals(node)) {
        emit(RaftEvent.SelfRemovalRequested::new);
      }
    }
  }

  /**
   * Checks the term and membership of a new snapshot. Unless it is for a peer, the snapshot is
   * being written to the node's own disk.
   */
  @Override
  void onSnapshot(Snapshot snapshot) {
    if (!lastStepSendsSnapshot) {
      log.writingSnapshot(true);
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
    Configuration members = log.entries.membersAt(snapshot.index(), initialMembers);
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
  private void checkCommit(ConsensusStatus status, boolean wasLeader, Configuration members) {
    long before = log.committedIndex();
    long commitIndex = status.commitIndex();
    log.setCommittedIndex(commitIndex);
    if (!wasLeader && cluster.isCommitted(commitIndex)) {
      cluster.checkCommitted(node, commitIndex);
      return;
    }
    emit((nanos, self) ->
        new RaftEvent.Committed(
            nanos,
            self,
            LogEntry.of(log.entries.range(before + 1, commitIndex)),
            cluster.nodesStoring(self, commitIndex)));
    cluster.recordCommit(node, status.term(), commitIndex, members);
  }

  private void checkLeaderStep(long term, Step step, Configuration members) {
    if (livenessChecks.leaderTerm() != term) {
      emit((nanos, self) ->
          new RaftEvent.BecameLeader(nanos, self, term, voteLedger.voters(self, term)));
      voteLedger.checkElection(node, term, members);
      cluster.checkLeaderCompleteness(node, term);
    }
    livenessChecks.checkLeaderStep(step, log, members);
  }

  private void onPersist(Effect.Persist persist, ConsensusStatus status) {
    NodeId leader = status.leader();
    long lastChange = latestMembers().index();
    Snapshot snapshot = persist.snapshot();
    if (snapshot != null && snapshot.index() <= log.committedIndex()) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITTED_SNAPSHOT,
          "%s takes a snapshot up to entry %d, and has committed entry %d"
              .formatted(node, snapshot.index(), log.committedIndex()),
          About.NOTHING.withNodes(node).withEntries(snapshot.index(), log.committedIndex()));
    }
    if (persist.state() instanceof HardState state && state.votedFor() != null) {
      logEndAtVote = new LogEnd(log.lastTerm(), log.lastIndex());
    }
    lastWrittenEntries = persist.entries();
    if (!lastWrittenEntries.isEmpty() && lastWrittenEntries.getFirst().index() <= log.lastIndex()) {
      emit((nanos, self) ->
          new RaftEvent.Truncated(
              nanos,
              self,
              LogEntry.of(log.entriesFrom(lastWrittenEntries.getFirst().index())),
              leader == null ? null : leader.name()));
    }
    log.write(persist, checkSnapshotAndGetCommitted(snapshot));
    long termStartIndex = log.termStartIndex(status.term());
    boolean changesMembers =
        latestMembers().index() > lastChange && latestMembers().index() >= termStartIndex;
    if (status.role() == Role.LEADER
        && changesMembers
        && status.commitIndex() < Math.max(lastChange, termStartIndex)) {
      throw new InvariantViolationException(
          ServerInvariant.ONE_MEMBER_CHANGE,
          "%s changes members with entry %d of term %d, and has committed entry %d"
              .formatted(node, latestMembers().index(), status.term(), status.commitIndex()),
          About.NOTHING
              .withNodes(node)
              .withTerms(status.term())
              .withEntries(latestMembers().index(), status.commitIndex()));
    }
    for (Entry entry : lastWrittenEntries) {
      emit((nanos, self) -> new RaftEvent.Appended(nanos, self, LogEntry.of(entry)));
      cluster.recordAppend(node, entry.index(), entry.term(), log.entries.hash(entry.index()));
    }
  }

  @Override
  void onEarlyAck(byte[] command) {
    for (Entry entry : lastWrittenEntries) {
      if (entry.payload() instanceof Payload.Command(var _, byte[] logged)
          && Arrays.equals(logged, command)) {
        emit((nanos, self) -> new RaftEvent.AcknowledgedEarly(nanos, self, LogEntry.of(entry)));
        cluster.recordEarlyAck(node, entry.index(), entry.term());
      }
    }
  }

  @Override
  Runnable onSyncStart() {
    log.onSyncStart();
    return log::onSyncEnd;
  }

  @Override
  void onSend(NodeId to, Message message) {
    switch (message) {
      case RaftMessage.VoteRequest request when !request.preVote() -> {
        voteLedger.recordCandidacy(node, request.term(), LogEnd.of(request), latestMembers());
        recordAndCheckVote(request, new NodeId(node));
      }
      case RaftMessage.VoteResponse response when response.granted() && response.preVote() -> {
        RaftEvent.PreVoted preVote =
            new RaftEvent.PreVoted(machine.trueTimeNanos(), node, response.term(), to.name());
        machine.report(() -> preVote);
        voteLedger.recordPreVote(preVote);
      }
      case RaftMessage.VoteResponse response when response.granted() ->
          recordAndCheckVote(response, to);
      case RaftMessage.AppendRequest request -> {
        reads.onAppendSent(request, log.lastIndex());
        livenessChecks.onAppendSent(to);
        // Once per term is enough, and these are the most common messages.
        if (request.term() != reportedTerm) {
          reportedTerm = request.term();
          machine.hold(
              ServerInvariant.ELECTION_SAFETY, new NumberedSubject("term", reportedTerm), node);
        }
      }
      case RaftMessage.AppendResponse response when response.accepted() ->
          checkAcknowledgedIsDurable(response);
      case RaftMessage.ForwardProposal(long term, var command) -> emitForwarded(to, term, command);
      case RaftMessage.ReadIndexRequest request ->
          emit((nanos, self) ->
              new RaftEvent.RequestedReadIndex(nanos, self, to.name(), request.token()));
      case SnapshotMessage.Part _ -> livenessChecks.onSnapshotSent(to);
      default -> {}
    }
  }

  private void recordAndCheckVote(RaftMessage message, NodeId candidate) {
    RaftEvent.Voted vote =
        new RaftEvent.Voted(
            machine.trueTimeNanos(),
            node,
            message.term(),
            candidate.name(),
            logEndAtVote,
            voteLedger.candidateLogEnd(candidate.name(), message.term()));
    machine.report(() -> vote);
    voteLedger.recordVote(vote);
    List<NodeEvent> votes = voteLedger.votesOf(node, message.term());
    if (votes.size() > 1) {
      throw new InvariantViolationException(
          ServerInvariant.ONE_VOTE,
          "%s votes for %s in term %d, although it already voted for another candidate"
              .formatted(node, candidate, message.term()),
          new VoterAndTerm(node, message.term()).about(),
          votes);
    }
    machine.hold(
        ServerInvariant.ONE_VOTE, new VoterAndTerm(node, message.term()), candidate.name());
    if (!preservesVote(new HardState(message.term(), candidate), log.durableState())) {
      throw new InvariantViolationException(
          ServerInvariant.PERSISTENT_STATE,
          "%s votes for %s in term %d, and has %s on its disk"
              .formatted(node, candidate, message.term(), describe(log.durableState())),
          About.NOTHING.withNodes(node, candidate.name()).withTerms(message.term()));
    }
  }

  private void checkAcknowledgedIsDurable(RaftMessage.AppendResponse response) {
    if (response.matchIndex() > log.durableIndex() || response.term() > log.durableState().term()) {
      throw new InvariantViolationException(
          ServerInvariant.PERSISTENT_STATE,
          "%s acknowledges entry %d in term %d, and has %s and %d entries on its disk%s"
              .formatted(
                  node,
                  response.matchIndex(),
                  response.term(),
                  describe(log.durableState()),
                  log.durableIndex(),
                  log.wasOverwritten(response.matchIndex())
                      ? ", not counting entries that were overwritten since"
                      : ""),
          About.NOTHING.withNodes(node).withEntries(response.matchIndex()));
    }
  }
}
