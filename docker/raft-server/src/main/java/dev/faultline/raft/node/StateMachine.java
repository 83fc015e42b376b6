package dev.faultline.raft.node;

import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import java.util.List;
import java.util.function.Supplier;

/**
 * The replicated state machine to which committed entries are applied. It must be deterministic:
 * the same commands in the same order produce the same results. Called by one thread, in log order.
 */
public interface StateMachine<R> {

  R apply(long index, long term, byte[] command);

  /** Advances past an entry that must not change the state: a no-op or a duplicate proposal. */
  void skip(long index, long term);

  /**
   * Returns a snapshot of the current state, in blocks of about one megabyte. Later commands do not
   * affect the result, which may be iterated more than once and by any thread. Nodes that have
   * applied the same entries return identical bytes.
   */
  Iterable<byte[]> contents();

  /**
   * Replaces the current state with a snapshot from {@link #contents}, as if all entries up to
   * {@code index} had been applied.
   */
  void restore(long index, Iterable<byte[]> contents);

  /**
   * Returns the commands that the node must propose because a deadline has passed. Called once per
   * step, before the protocol runs.
   */
  default List<byte[]> dueCommands(long nowNanos, Supplier<ConsensusStatus> status) {
    return List.of();
  }

  default long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  /**
   * Returns the result that {@code command} would have if it were applied now, without changing the
   * state.
   */
  R preview(byte[] command);
}
