package dev.faultline.raft.paxos;

import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.Comparator;
import java.util.List;

/**
 * The rules on which the safety of Paxos depends, one per method. The defaults are correct, and an
 * injected bug overrides one of them. All methods are free of side effects.
 */
public interface PaxosRules {

  /**
   * Returns a proposer's next proposal number. It is higher than all numbers seen, and unique
   * because each proposer uses only numbers that equal its position modulo the number of proposers
   * (section 2.5).
   *
   * @param highest the highest number seen, including the proposer's own from before a restart
   * @param proposer the zero-based position of this proposer
   * @param proposers the number of proposers
   */
  default long nextNumber(long highest, int proposer, int proposers) {
    return (highest / proposers + 1) * proposers + proposer;
  }

  /** Returns the promise that a restarted acceptor honors, given the one stored on its disk. */
  default long recoveredPromise(long durable) {
    return durable;
  }

  /**
   * Returns whether an acceptor grants a prepare request, which it does unless it has promised a
   * higher number. A duplicate request is granted again.
   */
  default boolean promises(long number, long promised) {
    return number >= promised;
  }

  /**
   * Returns whether an acceptor accepts a proposal, which it does unless it has promised a higher
   * number (P1a).
   */
  default boolean accepts(long number, long promised) {
    return number >= promised;
  }

  /**
   * Returns the value to propose: that of the highest-numbered proposal reported by a majority of
   * acceptors, or the proposer's own if they reported none (P2c).
   */
  default <V> V valueToPropose(List<Proposal<V>> accepted, V preferredValue) {
    return accepted.stream()
        .max(Comparator.comparingLong(Proposal::number))
        .map(Proposal::value)
        .orElse(preferredValue);
  }

  /** A value with its proposal number. Different proposals have different numbers. */
  record Proposal<V>(long number, V value) {}
}
