package dev.faultline.raft.requests;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.EntryLog;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The node state common to all leader-based protocols, including the time and effects of the
 * current step.
 */
public abstract class Participant {

  private final NodeId self;
  private final Configuration configuration;
  private final ProtocolConfig config;
  private final NodePolicy policy;
  private final ProposalTable proposals;
  private final ReadTable reads;

  /** Whether snapshot metadata includes the node's current term, as in Raft but not in Paxos. */
  private final boolean snapshotsHaveTerm;

  private SessionTable sessions;
  private long appliedIndex;
  private long nowNanos;
  private long entropy;
  private List<Effect> effects = new ArrayList<>();
  private Role role = Role.FOLLOWER;
  private @Nullable NodeId leader;
  private Effect.@Nullable RoleChanged lastAnnouncedRole;
  private long electionDeadlineNanos;
  private long lastLeaderContactNanos;

  @SuppressWarnings("this-escape") // The tables do not call back before the first step.
  protected Participant(
      NodeId self,
      Configuration configuration,
      ProtocolConfig config,
      NodePolicy policy,
      BootState boot,
      boolean snapshotsHaveTerm) {
    this.self = self;
    this.configuration = configuration;
    this.config = config;
    this.policy = policy;
    this.proposals = new ProposalTable(this, boot.incarnation());
    this.reads = new ReadTable(this, boot.incarnation());
    this.snapshotsHaveTerm = snapshotsHaveTerm;
    this.sessions = Remembered.of(boot.snapshot(), snapshotsHaveTerm).sessions();
    this.appliedIndex = boot.snapshot() == null ? 0 : boot.snapshot().index();
  }

  public final void beginStep(long stepNowNanos, long stepEntropy) {
    nowNanos = stepNowNanos;
    entropy = stepEntropy;
    effects = new ArrayList<>();
  }

  /** Returns the effects of the current step. Later steps do not modify the list. */
  public final List<Effect> effects() {
    return effects;
  }

  public final void emit(Effect effect) {
    effects.add(effect);
  }

  public final long nowNanos() {
    return nowNanos;
  }

  public final NodeId self() {
    return self;
  }

  public Configuration configuration() {
    return configuration;
  }

  /** Returns the configuration as of the last applied entry. */
  public Configuration appliedConfiguration() {
    return configuration;
  }

  public final ProtocolConfig config() {
    return config;
  }

  /**
   * Returns whether this node obeys {@code rule}, which it does unless an injected bug violates it.
   */
  public final boolean keeps(Rule rule) {
    return policy.keeps(rule);
  }

  public final ProposalTable proposals() {
    return proposals;
  }

  public final ReadTable reads() {
    return reads;
  }

  public final Role role() {
    return role;
  }

  public final @Nullable NodeId leader() {
    return leader;
  }

  public final void changeRole(Role newRole, @Nullable NodeId newLeader) {
    role = newRole;
    leader = newLeader;
  }

  public abstract long term();

  public abstract boolean hasEntry(long index, long term);

  /**
   * Emits a {@code RoleChanged} effect if the role, term or leader has changed since the last one.
   */
  public final void announceRole() {
    if (lastAnnouncedRole == null
        || lastAnnouncedRole.role() != role
        || lastAnnouncedRole.term() != term()
        || !Objects.equals(lastAnnouncedRole.leader(), leader)) {
      lastAnnouncedRole = new Effect.RoleChanged(role, term(), leader);
      emit(lastAnnouncedRole);
    }
  }

  // ---- applying committed entries

  public final long appliedIndex() {
    return appliedIndex;
  }

  /**
   * Applies the entries of {@code log} up to {@code index}, subject to the per-step limit, and
   * releases the reads that were waiting for them.
   */
  public final void apply(EntryLog log, long index) {
    long end = Math.min(index, appliedIndex + config.maxStepEntries());
    while (appliedIndex < end) {
      Entry entry = log.entryAt(++appliedIndex);
      boolean duplicate = false;
      if (entry.payload() instanceof Payload.Command(ProposalId id, var _)) {
        duplicate = sessions.recordAndCheckDuplicate(id) && skipsDuplicate(id);
        proposals.onApplied(id);
      }
      emit(new Effect.Apply(entry, duplicate));
    }
    reads.onApplied(appliedIndex);
  }

  /** Returns whether the proposal {@code id} has been applied or never will be. */
  public final boolean isFinished(ProposalId id) {
    return sessions.isFinished(id);
  }

  private boolean skipsDuplicate(ProposalId duplicate) {
    return keeps(Rule.APPLY_ONCE)
        && (keeps(Rule.DEDUPLICATE_ON_ALL_NODES) || duplicate.origin().equals(self));
  }

  public final Snapshot snapshot(EntryLog log, Iterable<byte[]> contents) {
    var known = keeps(Rule.SNAPSHOT_PROPOSALS) ? sessions : new SessionTable();
    byte[] remembered =
        new Remembered(term(), known, appliedConfiguration()).toBytes(snapshotsHaveTerm);
    return new Snapshot(appliedIndex, log.termAt(appliedIndex), remembered, contents);
  }

  /** Resumes from {@code snapshot}, which has replaced the log. */
  public final void onSnapshotInstalled(Snapshot snapshot) {
    appliedIndex = snapshot.index();
    sessions = Remembered.of(snapshot, snapshotsHaveTerm).sessions();
    proposals.abandonFinished(sessions);
  }

  public final ConsensusStatus status(long lastIndex, long commitIndex) {
    return new ConsensusStatus(
        self,
        role,
        term(),
        leader,
        lastIndex,
        commitIndex,
        appliedIndex,
        proposals.size(),
        appliedConfiguration());
  }

  // ---- election timeouts (Raft paper, section 5.2; thesis, section 4.2.3)

  /** Resets the election timer to a random duration between one and two election timeouts. */
  public final void resetElectionTimer() {
    long timeoutNanos = config.electionTimeout().toNanos();
    electionDeadlineNanos = nowNanos + timeoutNanos + Long.remainderUnsigned(entropy, timeoutNanos);
  }

  public final long electionDeadlineNanos() {
    return electionDeadlineNanos;
  }

  public final void recordLeaderContact() {
    lastLeaderContactNanos = nowNanos;
  }

  /**
   * Returns whether the leader was heard from within the minimum election timeout. A node that
   * requests votes during that time is partitioned from a working leader, and must not depose it.
   */
  public final boolean hasRecentLeaderContact() {
    return nowNanos - lastLeaderContactNanos < config.electionTimeout().toNanos();
  }

  public interface LeaderRoute {

    /**
     * Appends {@code command} to the log if this node is the leader, and otherwise forwards it to
     * {@code leader}. Returns the index of the new entry, or 0 if none was appended.
     */
    long propose(NodeId leader, Payload.Command command);

    /** Requests a read index. The result is delivered to {@link ReadTable#onReadIndex}. */
    void requestReadIndex(NodeId leader, long token);
  }
}
