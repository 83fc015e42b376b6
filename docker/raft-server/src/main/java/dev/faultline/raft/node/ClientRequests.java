package dev.faultline.raft.node;

import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.node.DroppedException.Reason;
import dev.faultline.raft.node.Node.NodeEvent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Converts client requests into node events, and rejects them if too many are pending. Thread-safe.
 */
final class ClientRequests<R> implements ConsensusNode<R> {

  private static final int MAX_PROPOSALS = 5_000;
  private static final int MAX_PROPOSAL_BYTES = 16 << 20;
  private static final int MAX_READS = 20_000;

  private final Semaphore proposalPermits = new Semaphore(MAX_PROPOSALS);
  private final Semaphore proposalBytePermits;
  private final Semaphore readPermits = new Semaphore(MAX_READS);

  /** Submits an event to the node. Returns false if the node has stopped. */
  private final Predicate<NodeEvent<R>> eventSink;

  private final Supplier<ConsensusStatus> status;
  private final NodeMetrics metrics;

  /**
   * Creates the entry point for client requests.
   *
   * @param maxHeldBytes the maximum total size of pending proposals, unless the built-in limit is
   *     lower
   */
  ClientRequests(
      Predicate<NodeEvent<R>> eventSink,
      Supplier<ConsensusStatus> status,
      int maxHeldBytes,
      NodeMetrics metrics) {
    this.proposalBytePermits = new Semaphore(Math.min(MAX_PROPOSAL_BYTES, maxHeldBytes));
    this.eventSink = eventSink;
    this.status = status;
    this.metrics = metrics;
  }

  @Override
  public CompletionStage<R> propose(byte[] command) {
    if (command.length > MAX_COMMAND_BYTES) {
      return rejectProposal(Reason.TOO_LARGE);
    }
    if (!proposalPermits.tryAcquire()) {
      return rejectProposal(Reason.TOO_MANY_REQUESTS);
    }
    if (!proposalBytePermits.tryAcquire(command.length)) {
      proposalPermits.release();
      return rejectProposal(Reason.TOO_MANY_REQUESTS);
    }
    var result = new CompletableFuture<R>();
    var _ =
        result.whenComplete((_, _) -> {
          proposalPermits.release();
          proposalBytePermits.release(command.length);
        });
    submit(new NodeEvent.Proposed<>(command, result));
    return result;
  }

  private CompletionStage<R> rejectProposal(Reason reason) {
    metrics.failedProposals.increment();
    return CompletableFuture.failedStage(new DroppedException(reason, true));
  }

  @Override
  public CompletionStage<Long> readIndex() {
    if (!readPermits.tryAcquire()) {
      return CompletableFuture.failedStage(new DroppedException(Reason.TOO_MANY_REQUESTS, false));
    }
    var result = new CompletableFuture<Long>();
    var _ = result.whenComplete((_, _) -> readPermits.release());
    submit(new NodeEvent.ReadRequested<>(result));
    return result;
  }

  private void submit(NodeEvent<R> event) {
    if (!eventSink.test(event)) {
      Node.rejectAsStopped(event);
    }
  }

  @Override
  public ConsensusStatus status() {
    return status.get();
  }

  int proposalsInFlight() {
    return MAX_PROPOSALS - proposalPermits.availablePermits();
  }
}
