package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.requests.Participant;
import dev.faultline.raft.requests.Participant.LeaderRoute;
import dev.faultline.raft.requests.ProtocolConfig;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Multi-Paxos state machine of one node. The node is always an acceptor, and becomes a proposer
 * when it hears from no other. Messages to the node itself are handled like any others, so its own
 * acceptor is queried and counted like the rest.
 */
final class PaxosNode extends Participant implements Consensus, LeaderRoute {

  final PaxosPolicy policy;
  final ChosenLog chosen;
  final WriteTracker disk;
  private final Acceptor acceptor;
  private final Deque<MultiPaxosMessage> messagesToSelf = new ArrayDeque<>();

  /** The highest proposal number that this node has seen. */
  private long highestNumberSeen;

  /** The leader that was last heard from. Other proposers are ignored while its lease lasts. */
  private @Nullable NodeId leaseholder;

  /** The phase 1 state while this node is a candidate, otherwise null. */
  private @Nullable PreparePhase preparePhase;

  /** The phase 2 state while this node is the leader, otherwise null. */
  private @Nullable Leadership leadership;

  /** A snapshot from another node, held until no disk write is in flight. */
  private @Nullable Snapshot arrived;

  PaxosNode(
      NodeId self,
      Configuration configuration,
      ProtocolConfig config,
      PaxosPolicy policy,
      BootState boot,
      long nowNanos,
      long entropy) {
    super(self, configuration, config, policy, boot, false);
    this.policy = policy;
    highestNumberSeen = boot.state().term();
    chosen = new ChosenLog(boot);
    disk = new WriteTracker(chosen.lastIndex());
    acceptor = new Acceptor(this, (PaxosState) boot.state());
    beginStep(nowNanos, entropy);
    follow(null);
    announceRole();
  }

  @Override
  public List<Effect> step(List<Input> inputs, long nowNanos, long entropy) {
    beginStep(nowNanos, entropy);
    for (Input input : inputs) {
      handle(input);
    }
    finishStep();
    return effects();
  }

  private void handle(Input input) {
    switch (input) {
      case Input.Tick() -> tick();
      case Input.Receive(NodeId from, Message message) ->
          receive(from, (MultiPaxosMessage) message);
      case Input.Propose propose -> proposals().propose(propose.sequence(), propose.command());
      case Input.Read(long token) -> reads().read(token);
      case Input.Persisted(long sequence) -> {
        disk.onPersisted(sequence);
        acceptor.discardUpTo(disk.durableSlot());
      }
      case Input.Compact(long slot, long _) -> chosen.compact(Math.min(slot, disk.durableSlot()));
      case Input.SnapshotReceived(Snapshot snapshot) -> arrived = snapshot;
      case Input.TransferLeadership() -> {} // No leadership transfer: the others time out.
    }
  }

  private void receive(NodeId from, MultiPaxosMessage message) {
    switch (message) {
      case MultiPaxosMessage.Prepare request -> acceptor.onPrepare(from, request);
      case MultiPaxosMessage.Promise promise -> onPromise(from, promise);
      case MultiPaxosMessage.Accept request -> acceptor.onAccept(from, request);
      case MultiPaxosMessage.LearnRequest(var _, long slot) -> acceptor.sendChosen(from, slot);
      case MultiPaxosMessage.Learnt learnt -> {
        acceptor.onLearnt(from, learnt);
        if (preparePhase != null) { // The sender promises once this node has caught up.
          preparePhase.sendPrepare(from);
        }
      }
      case MultiPaxosMessage.ReadResponse(var _, long token, long slot) ->
          reads().onReadIndex(token, slot);
      case MultiPaxosMessage.Refused(var _, long promised) -> {
        observeNumber(promised);
        if (leadership != null) {
          leadership.onRefused(promised);
        }
      }
      case MultiPaxosMessage.ToProposer toProposer -> {
        if (leadership != null) { // Otherwise the sender retries.
          leadership.handle(from, toProposer);
        }
      }
    }
  }

  private void finishStep() {
    if (arrived != null && !disk.isBusy()) {
      restart(arrived);
      arrived = null;
    }
    proposals().sendPending(this);
    reads().sendPending(this);
    advance();
    for (MultiPaxosMessage message = messagesToSelf.poll();
        message != null;
        message = messagesToSelf.poll()) {
      receive(self(), message);
      advance();
    }
    announceRole();
    Effect.Persist write = disk.flush(acceptor::state, chosen);
    if (write != null) {
      emit(write);
    }
    apply(chosen, chosen.lastIndex());
  }

  /** Runs the leader's end-of-step work, and sends the messages whose disk write has completed. */
  private void advance() {
    if (leadership != null) {
      leadership.finishStep();
    }
    disk.sendReadyMessages(this::send);
  }

  void send(NodeId to, MultiPaxosMessage message) {
    if (to.equals(self())) {
      messagesToSelf.add(message);
    } else {
      emit(new Effect.Send(to, message));
    }
  }

  /** Installs {@code snapshot} if it extends beyond the chosen log. */
  private void restart(Snapshot snapshot) {
    if (snapshot.index() > chosen.lastIndex()) {
      chosen.restart(snapshot);
      disk.restart(snapshot);
      onSnapshotInstalled(snapshot);
    }
  }

  @Override
  public Snapshot snapshot(Iterable<byte[]> contents) {
    return snapshot(chosen, contents);
  }

  // ---- proposal numbers and roles

  @Override
  public long term() {
    return highestNumberSeen;
  }

  void observeNumber(long number) {
    highestNumberSeen = Math.max(highestNumberSeen, number);
  }

  /**
   * Starts phase 1 with an unused proposal number. The node durably promises that number to itself
   * before it contacts others, so that no later incarnation reuses it.
   */
  void prepare() {
    int rank = configuration().voters().headSet(self()).size();
    long number = policy.nextNumber(highestNumberSeen, rank, configuration().voters().size());
    observeNumber(number);
    acceptor.promise(number);
    changeRole(Role.CANDIDATE, null, role() == Role.LEADER ? self() : null);
    preparePhase = new PreparePhase(this, number);
    preparePhase.sendPrepare();
  }

  private void onPromise(NodeId from, MultiPaxosMessage.Promise promise) {
    PreparePhase preparing = preparePhase;
    if (preparing != null && preparing.recordPromise(from, promise)) {
      changeRole(Role.LEADER, self(), self());
      leadership = new Leadership(this, preparing);
      leadership.sendHeartbeats();
    }
  }

  void follow(@Nullable NodeId newLeader) {
    changeRole(Role.FOLLOWER, newLeader, newLeader);
  }

  /**
   * Becomes a follower and waits for {@code proposer}, to which this node has made a promise, to
   * become leader.
   */
  void awaitProposer(NodeId proposer) {
    changeRole(Role.FOLLOWER, null, proposer.equals(leaseholder) ? proposer : null);
  }

  private void changeRole(
      Role newRole, @Nullable NodeId newLeader, @Nullable NodeId newLeaseholder) {
    changeRole(newRole, newLeader);
    leaseholder = newLeaseholder;
    preparePhase = null;
    leadership = null;
    resetElectionTimer();
    recordLeaderContact();
  }

  /**
   * Returns whether to ignore {@code proposer} because another node holds the leader lease. This is
   * an optimization and is not needed for safety.
   */
  boolean isBlockedByLease(NodeId proposer) {
    return !proposer.equals(self())
        && !proposer.equals(leaseholder)
        && (role() == Role.LEADER || (leaseholder != null && hasRecentLeaderContact()));
  }

  // ---- timers

  private void tick() {
    proposals().tick();
    reads().tick();
    if (roleDeadlineNanos() > nowNanos()) {
      return;
    }
    if (leadership != null) {
      leadership.tick();
    } else if (preparePhase != null && highestNumberSeen <= preparePhase.proposalNumber) {
      preparePhase.sendPrepare();
    } else {
      prepare();
    }
  }

  private long roleDeadlineNanos() {
    if (leadership != null) {
      return leadership.nextHeartbeatNanos();
    }
    return preparePhase != null ? preparePhase.nextRetransmitNanos() : electionDeadlineNanos();
  }

  @Override
  public long nextDeadlineNanos() {
    if (appliedIndex() < chosen.lastIndex()) {
      return nowNanos();
    }
    long requests = Math.min(proposals().nextDeadlineNanos(), reads().nextDeadlineNanos());
    return Math.min(roleDeadlineNanos(), requests);
  }

  // ---- client requests

  @Override
  public long propose(NodeId leader, Payload.Command command) {
    if (leadership != null) {
      return leadership.propose(command);
    }
    send(leader, new MultiPaxosMessage.ForwardProposal(highestNumberSeen, command));
    return 0;
  }

  @Override
  public void requestReadIndex(NodeId leader, long token) {
    send(leader, new MultiPaxosMessage.ReadRequest(highestNumberSeen, token));
  }

  @Override
  public boolean hasEntry(long slot, long term) {
    return chosen.has(slot)
        ? chosen.termAt(slot) == term
        : leadership != null && leadership.hasProposed(slot, term);
  }

  @Override
  public ConsensusStatus status() {
    return status(Math.max(chosen.lastIndex(), acceptor.lastSlot()), chosen.lastIndex());
  }
}
