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

  private final Semaphore proposals = new Semaphore(MAX_PROPOSALS);
  private final Semaphore proposalBytes;
  private final Semaphore reads = new Semaphore(MAX_READS);
  private final Predicate<NodeEvent<R>> intake;
  private final Supplier<ConsensusStatus> status;
  private final NodeMetrics metrics;

  /**
   * Creates the entry point for client requests.
   *
   * @param maxHeldBytes the maximum total size of pending proposals, unless the built-in limit is
   *     lower
   */
  ClientRequests(
      Predicate<NodeEvent<R>> intake,
      Supplier<ConsensusStatus> status,
      int maxHeldBytes,
      NodeMetrics metrics) {
    this.proposalBytes = new Semaphore(Math.min(MAX_PROPOSAL_BYTES, maxHeldBytes));
    this.intake = intake;
    this.status = status;
    this.metrics = metrics;
  }

  @Override
  public CompletionStage<R> propose(byte[] command) {
    if (command.length > MAX_COMMAND_BYTES) {
      return refused(Reason.TOO_LARGE);
    }
    if (!proposals.tryAcquire()) {
      return refused(Reason.TOO_MANY_REQUESTS);
    }
    if (!proposalBytes.tryAcquire(command.length)) {
      proposals.release();
      return refused(Reason.TOO_MANY_REQUESTS);
    }
    var answer = new CompletableFuture<R>();
    var unused =
        answer.whenComplete((unused2, unused3) -> {
          proposals.release();
          proposalBytes.release(command.length);
        });
    submit(new NodeEvent.Proposed<>(command, answer));
    return answer;
  }

  private CompletionStage<R> refused(Reason reason) {
    metrics.failedProposals.increment();
    return CompletableFuture.failedStage(new DroppedException(reason, true));
  }

  @Override
  public CompletionStage<Long> readIndex() {
    if (!reads.tryAcquire()) {
      return CompletableFuture.failedStage(new DroppedException(Reason.TOO_MANY_REQUESTS, false));
    }
    var answer = new CompletableFuture<Long>();
    var unused = answer.whenComplete((unused2, unused3) -> reads.release());
    submit(new NodeEvent.ReadRequested<>(answer));
    return answer;
  }

  private void submit(NodeEvent<R> event) {
    if (!intake.test(event)) {
      Node.refuse(event);
    }
  }

  @Override
  public ConsensusStatus status() {
    return status.get();
  }

  int proposalsInFlight() {
    return MAX_PROPOSALS - proposals.availablePermits();
  }
}
