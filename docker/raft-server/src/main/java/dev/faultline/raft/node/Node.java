package dev.faultline.raft.node;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.node.DroppedException.Reason;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that is driven by explicit steps. It combines the consensus protocol, the pending client
 * requests and the replicated state machine. It has no thread, clock, disk or network of its own,
 * so its driver controls the order of events: {@link NodeRuntime} uses threads, and a test uses a
 * list of events. Confined to one thread.
 */
public final class Node<R> {

  /** Receives a node's outgoing messages and disk writes. Its methods must not block. */
  public interface Io {

    void send(NodeId to, Message message);

    /**
     * Starts a write, in order with all others. {@link NodeEvent.Persisted} reports when it is
     * durable.
     */
    void persist(Effect.Persist persist);

    /**
     * Starts writing a snapshot in the background. {@link NodeEvent.Compacted} reports when it is
     * durable.
     */
    void compact(Compaction compaction);
  }

  private static final Logger log = LoggerFactory.getLogger(Node.class);

  private final Consensus consensus;
  private final NodeId self;

  /** The limit on the total size of pending client proposals. */
  private final int maxHeldBytes;

  private final long incarnation;
  private final NodePolicy policy;
  private final Io io;
  private final Snapshots snapshots;
  private final StateMachine<R> stateMachine;
  private final NodeMetrics metrics;
  private final Waiters<R> proposals = new Waiters<>();
  private final Waiters<Long> reads = new Waiters<>();
  private final Supplier<ConsensusStatus> status;

  public Node(
      Consensus consensus,
      BootState boot,
      NodePolicy policy,
      SnapshotConfig snapshotConfig,
      StateMachine<R> stateMachine,
      Io io,
      NodeMetrics metrics) {
    this.consensus = consensus;
    this.status = consensus::status;
    this.self = consensus.status().self();
    this.maxHeldBytes = snapshotConfig.maxHeldBytes();
    this.incarnation = boot.incarnation();
    this.policy = policy;
    this.io = io;
    this.stateMachine = stateMachine;
    this.metrics = metrics;
    this.snapshots =
        new Snapshots(consensus, stateMachine, io, incarnation, snapshotConfig, metrics);
    if (boot.snapshot() != null) {
      snapshots.restore(boot.snapshot());
    }
  }

  /**
   * Processes the events in order and executes the resulting effects. An exception means that an
   * invariant was violated or the state machine failed, and the node must then be {@linkplain #end
   * stopped}.
   */
  public void step(List<NodeEvent<R>> events, long nowNanos, long entropy) {
    var inputs = new ArrayList<Input>(events.size() + 1);
    for (NodeEvent<R> event : events) {
      Input input = input(event, nowNanos);
      if (input != null) {
        inputs.add(input);
      }
    }
    for (byte[] command : stateMachine.dueCommands(nowNanos, status)) {
      inputs.add(new Input.Propose(proposals.add(new CompletableFuture<>()), command));
    }
    // Tick last, so that a queued heartbeat is processed before the election timeout is checked.
    if (consensus.nextDeadlineNanos() <= nowNanos) {
      inputs.add(new Input.Tick());
    }
    if (inputs.isEmpty()) {
      return;
    }
    for (Effect effect : consensus.step(inputs, nowNanos, entropy)) {
      run(effect);
    }
    snapshots.finishStep(nowNanos);
  }

  /**
   * Converts an event to the protocol's input, if any, and registers a client request as pending.
   */
  private @Nullable Input input(NodeEvent<R> event, long nowNanos) {
    return switch (event) {
      case NodeEvent.MessageReceived<R>(NodeId from, SnapshotMessage message) ->
          snapshots.receive(from, message, nowNanos);
      case NodeEvent.MessageReceived<R> received ->
          new Input.Receive(received.from(), received.message());
      case NodeEvent.Proposed<R> proposed ->
          new Input.Propose(proposals.add(proposed.answer()), proposed.command());
      case NodeEvent.ReadRequested<R> read -> new Input.Read(reads.add(read.answer()));
      case NodeEvent.Persisted<R> persisted -> new Input.Persisted(persisted.sequence());
      case NodeEvent.Compacted<R> done -> snapshots.written(done, nowNanos);
      case NodeEvent.ShuttingDown<R> _ -> new Input.TransferLeadership();
    };
  }

  private void run(Effect effect) {
    switch (effect) {
      case Effect.Send(NodeId to, Message message) -> io.send(to, message);
      case Effect.Persist persist -> {
        if (persist.snapshot() != null) {
          snapshots.restore(persist.snapshot());
        }
        io.persist(persist);
      }
      case Effect.SendSnapshot(NodeId to) -> snapshots.scheduleSendTo(to);
      case Effect.Apply(Entry entry, boolean duplicate) -> apply(entry, duplicate);
      case Effect.Appended(Entry entry) -> onAppended(entry);
      case Effect.ProposalDropped(long sequence, boolean definite) ->
          failProposal(sequence, definite);
      case Effect.ReadReady(long token, long index) -> reads.complete(token, index);
      case Effect.ReadDropped(long token) ->
          reads.fail(token, new DroppedException(Reason.GIVEN_UP, false));
      case Effect.RoleChanged changed -> {
        log.info("{} in term {}, leader {}", changed.role(), changed.term(), changed.leader());
        metrics.recordLeader(changed.leader());
        snapshots.onRoleChanged(changed.role());
      }
    }
  }

  private void apply(Entry entry, boolean duplicate) {
    snapshots.onApplied(entry);
    if (!(entry.payload() instanceof Payload.Command(ProposalId id, byte[] command))) {
      stateMachine.skip(entry.index(), entry.term());
    } else if (duplicate) {
      stateMachine.skip(entry.index(), entry.term());
      if (isLocalProposal(id)) {
        failProposal(
            id.sequence(), false); // No-op if another copy has already answered the client.
      }
    } else {
      R result = stateMachine.apply(entry.index(), entry.term(), command);
      if (isLocalProposal(id)) {
        proposals.complete(id.sequence(), result);
      }
    }
  }

  private void onAppended(Entry entry) {
    if (!policy.keeps(Rule.ANSWER_ONLY_WHEN_APPLIED)
        && entry.payload() instanceof Payload.Command(ProposalId id, byte[] command)
        && isLocalProposal(id)
        && proposals.contains(id.sequence())) {
      proposals.complete(id.sequence(), stateMachine.preview(command));
    }
  }

  private boolean isLocalProposal(ProposalId id) {
    boolean sameIncarnation =
        id.incarnation() == incarnation || !policy.keeps(Rule.MATCH_PROPOSAL_INCARNATION);
    boolean sameNode = id.origin().equals(self) || !policy.keeps(Rule.MATCH_PROPOSAL_ORIGIN);
    return sameIncarnation && sameNode;
  }

  private void failProposal(long sequence, boolean definite) {
    if (proposals.contains(sequence)) {
      metrics.failedProposals.increment();
      proposals.fail(sequence, new DroppedException(Reason.GIVEN_UP, definite));
    }
  }

  /**
   * Returns the client interface of this node. {@code eventSink} must return false once the node
   * has stopped.
   */
  public ConsensusNode<R> clients(Predicate<NodeEvent<R>> eventSink) {
    return new ClientRequests<>(eventSink, this::status, maxHeldBytes, metrics);
  }

  public long nextDeadlineNanos() {
    return Math.min(consensus.nextDeadlineNanos(), stateMachine.nextDeadlineNanos());
  }

  public ConsensusStatus status() {
    return consensus.status();
  }

  /** Fails all pending and unprocessed client requests, because the node has stopped. */
  public void end(List<NodeEvent<R>> unprocessed) {
    for (NodeEvent<R> event : unprocessed) {
      rejectAsStopped(event);
    }
    proposals.failAll(() -> new DroppedException(Reason.STOPPED, false));
    reads.failAll(() -> new DroppedException(Reason.STOPPED, false));
  }

  static <R> void rejectAsStopped(NodeEvent<R> event) {
    switch (event) {
      case NodeEvent.Proposed<R> proposed ->
          proposed.answer().completeExceptionally(new DroppedException(Reason.STOPPED, true));
      case NodeEvent.ReadRequested<R> read ->
          read.answer().completeExceptionally(new DroppedException(Reason.STOPPED, false));
      case NodeEvent.MessageReceived<R> _ -> {}
      case NodeEvent.Persisted<R> _ -> {}
      case NodeEvent.Compacted<R> _ -> {}
      case NodeEvent.ShuttingDown<R> _ -> {}
    }
  }

  public sealed interface NodeEvent<R> {

    record MessageReceived<R>(NodeId from, Message message) implements NodeEvent<R> {}

    @SuppressWarnings("ArrayRecordComponent") // Opaque bytes; events are never compared.
    record Proposed<R>(byte[] command, CompletableFuture<R> answer) implements NodeEvent<R> {}

    record ReadRequested<R>(CompletableFuture<Long> answer) implements NodeEvent<R> {}

    record Persisted<R>(long sequence) implements NodeEvent<R> {}

    /** Announces that the node is about to shut down, and should transfer its leadership first. */
    record ShuttingDown<R>() implements NodeEvent<R> {}

    /**
     * Reports that a snapshot is durable. Entries up to {@code index} may have been removed from
     * the log.
     */
    record Compacted<R>(long snapshotIndex, long index, long sizeBytes) implements NodeEvent<R> {

      Compacted(Compaction done, long sizeBytes) {
        this(done.snapshot().index(), done.index(), sizeBytes);
      }
    }
  }
}
