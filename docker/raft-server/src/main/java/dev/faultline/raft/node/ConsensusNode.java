package dev.faultline.raft.node;

import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import java.util.concurrent.CompletionStage;

/** The interface that a running node offers to its API layer. Thread-safe and non-blocking. */
public interface ConsensusNode<R> {

  /** The maximum size of a command. It exceeds etcd's request limit of 1.5 MiB. */
  int MAX_COMMAND_BYTES = 4 << 20;

  /**
   * Proposes {@code command}. The stage completes with the command's result once it is applied on
   * this node, or fails with a {@link DroppedException}. Stages complete on the node's thread, so
   * continuations must be short.
   */
  CompletionStage<R> propose(byte[] command);

  /**
   * Requests a read index for a linearizable read (Raft thesis, section 6.4). The stage completes
   * with an index once this node has applied the log up to it. That index covers every entry that
   * was committed anywhere at the time of the call. The stage may instead fail with a {@link
   * DroppedException}.
   */
  CompletionStage<Long> readIndex();

  ConsensusStatus status();
}
