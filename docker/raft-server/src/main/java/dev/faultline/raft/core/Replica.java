package dev.faultline.raft.core;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.requests.Participant;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.requests.Remembered;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The state that all Raft roles share (paper, figure 2), and the transitions between roles (figure
 * 4).
 */
final class Replica extends Participant {

  private static final long FOREVER_NANOS = Duration.ofDays(36_500).toNanos();

  /** A message that is held until the disk write numbered {@code sequence} is durable. */
  private record PendingMessage(long sequence, NodeId to, RaftMessage message) {}

  final RaftLog log;
  final Durability durability;
  private final Deque<PendingMessage> messagesAwaitingDisk = new ArrayDeque<>();
  private HardState hardState;
  private long commitIndex;
  private @Nullable Leader leaderState;

  Replica(
      NodeId self,
      Configuration configuration,
      ProtocolConfig config,
      NodePolicy policy,
      BootState boot) {
    super(self, initialConfiguration(configuration, policy, boot), config, policy, boot, true);
    Snapshot snapshot = boot.snapshot();
    commitIndex = snapshot == null ? 0 : snapshot.index();
    log =
        new RaftLog(
            commitIndex,
            snapshot == null ? 0 : termBefore(snapshot),
            membersOf(snapshot),
            boot.log());
    durability = new Durability(policy, log.lastIndex());
    hardState = (HardState) boot.state();
    if (term() < log.lastTerm()) {
      throw new IllegalArgumentException(
          "the log ends in term " + log.lastTerm() + ", beyond the stored term " + term());
    }
    if (!keeps(Rule.REMEMBER_TERM)) {
      hardState = new HardState(lastTerm(boot), null);
    } else if (!keeps(Rule.REMEMBER_VOTE)) {
      hardState = new HardState(term(), null);
    }
  }

  private static long lastTerm(BootState boot) {
    if (!boot.log().isEmpty()) {
      return boot.log().getLast().term();
    }
    return boot.snapshot() == null ? 0 : boot.snapshot().term();
  }

  /** Returns the term of the snapshot's last entry, or 0 if an injected bug loses it. */
  private long termBefore(Snapshot snapshot) {
    return keeps(Rule.REMEMBER_SNAPSHOT_TERM) ? snapshot.term() : 0;
  }

  @Override
  public boolean hasEntry(long index, long entryTerm) {
    return log.matches(index, entryTerm);
  }

  // ---- membership

  /**
   * Returns the initial configuration. A node that joins an existing cluster must not trust its
   * configured member list, so it starts with none.
   */
  private static Configuration initialConfiguration(
      Configuration configured, NodePolicy policy, BootState boot) {
    return boot.joinedExistingCluster() && policy.keeps(Rule.NEW_DISK_IS_NEW_MEMBER)
        ? Configuration.UNKNOWN
        : configured;
  }

  private Configuration membersOf(@Nullable Snapshot snapshot) {
    Configuration remembered = Remembered.of(snapshot, true).configuration();
    return remembered.index() == 0 ? super.configuration() : remembered;
  }

  @Override
  public Configuration configuration() {
    return log.configuration();
  }

  @Override
  public Configuration appliedConfiguration() {
    return log.configurationAt(appliedIndex());
  }

  private Configuration quorumConfiguration() {
    return keeps(Rule.USE_LATEST_CONFIGURATION) ? configuration() : super.configuration();
  }

  /** Returns whether {@code node} counts toward quorums, in elections and for commitment. */
  boolean counts(NodeId node) {
    Configuration members = quorumConfiguration();
    return members.voters().contains(node)
        || (!keeps(Rule.COUNT_VOTERS_ONLY) && members.member(node) != null);
  }

  int quorum() {
    return keeps(Rule.REQUIRE_MAJORITY)
        ? quorumConfiguration().quorum()
        : Math.max(1, quorumConfiguration().voters().size() / 2);
  }

  long checkQuorumTimeoutNanos() {
    return keeps(Rule.CHECK_QUORUM) ? config().electionTimeout().toNanos() : FOREVER_NANOS;
  }

  // ---- term, vote and role

  @Override
  public long term() {
    return hardState.term();
  }

  @Nullable NodeId votedFor() {
    return hardState.votedFor();
  }

  /**
   * Moves to {@code newTerm}, which must not be lower than the current term. A higher term clears
   * the vote.
   */
  private void adoptTerm(long newTerm) {
    long term = term();
    if (newTerm < term) {
      throw new IllegalStateException("term " + newTerm + " would follow term " + term);
    }
    boolean forgetsVote = votedFor() != null && (newTerm > term || !keeps(Rule.KEEP_VOTE));
    if (newTerm > term || forgetsVote) {
      setHardState(new HardState(newTerm, null));
    }
  }

  void voteFor(NodeId candidate) {
    NodeId votedFor = votedFor();
    if (votedFor != null && !votedFor.equals(candidate)) {
      throw new IllegalStateException(
          "second vote in term " + term() + ": " + votedFor + ", then " + candidate);
    }
    if (votedFor == null) {
      setHardState(new HardState(term(), candidate));
    }
  }

  private void setHardState(HardState next) {
    hardState = next;
    durability.hardStateChanged();
  }

  @Nullable Leader leaderState() {
    return leaderState;
  }

  void becomeFollower(long term, @Nullable NodeId leader) {
    boolean wasLeader = leaderState != null;
    boolean resetsElectionTimer = term > term() || role() != Role.FOLLOWER;
    adoptTerm(term);
    leaderState = null;
    changeRole(Role.FOLLOWER, leader);
    if (resetsElectionTimer) {
      resetElectionTimer();
    }
    if (wasLeader && !keeps(Rule.AWAIT_LOGGED_PROPOSALS)) {
      proposals().failLogged();
    }
  }

  /** Enters the PreVote phase, without changing the term (thesis, section 9.6). */
  void becomePreCandidate() {
    changeRole(Role.PRE_CANDIDATE, null);
    resetElectionTimer();
  }

  void becomeCandidate() {
    adoptTerm(term() + 1);
    voteFor(self());
    changeRole(Role.CANDIDATE, null);
    resetElectionTimer();
  }

  void becomeLeader() {
    changeRole(Role.LEADER, self());
    leaderState = new Leader(this);
  }

  // ---- commitment

  long commitIndex() {
    return commitIndex;
  }

  void commitTo(long index) {
    if (index > log.lastIndex()) {
      throw new IllegalStateException(
          "entry " + index + " is committed, but the log ends at " + log.lastIndex());
    }
    commitIndex = Math.max(commitIndex, index);
  }

  /**
   * Returns whether the entry at {@code index} may be committed by counting replicas, which
   * requires it to be from the current term (paper, figure 8).
   */
  boolean mayCommit(long index) {
    return log.termAt(index) == term() || !keeps(Rule.COMMIT_CURRENT_TERM_ONLY);
  }

  /** Installs {@code snapshot} in place of the whole log, and moves the commit index to it. */
  void restart(Snapshot snapshot) {
    durability.onSnapshotInstalled(snapshot, commitIndex);
    log.restart(snapshot.index(), termBefore(snapshot), membersOf(snapshot));
    commitIndex = snapshot.index();
  }

  // ---- messages

  void send(NodeId to, RaftMessage message) {
    emit(new Effect.Send(to, message));
  }

  void sendOnceHardStateIsDurable(NodeId to, RaftMessage message) {
    long sequence = durability.hardStateSequence();
    if (durability.isPersisted(sequence) || !keeps(Rule.PERSIST_VOTE_BEFORE_SENDING)) {
      send(to, message);
    } else {
      messagesAwaitingDisk.addLast(new PendingMessage(sequence, to, message));
    }
  }

  /**
   * Records a completed write and sends the messages that were waiting for it, unless they are
   * obsolete.
   */
  void onPersisted(long sequence) {
    durability.onPersisted(sequence);
    while (!messagesAwaitingDisk.isEmpty()
        && durability.isPersisted(messagesAwaitingDisk.getFirst().sequence())) {
      PendingMessage next = messagesAwaitingDisk.removeFirst();
      boolean isStillRelevant =
          !(next.message() instanceof RaftMessage.VoteRequest) || role() == Role.CANDIDATE;
      if (next.message().term() == term() && isStillRelevant) {
        send(next.to(), next.message());
      }
    }
  }

  void flushToDisk() {
    Effect.Persist persist = durability.flush(hardState, log);
    if (persist != null) {
      emit(persist);
    }
  }
}
