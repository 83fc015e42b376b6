package dev.faultline.checkers.replicas;

import dev.faultline.checkers.Labelled;

/** A check of the states that nodes report. */
public enum StateCheck implements Labelled {
  /** No two nodes lead in the same term. */
  ONE_LEADER,
  /** A node's term does not decrease. */
  TERM_ORDER,
  /** Nodes at the same applied position have the same hash. */
  HASHES,
  /** No node stays behind after the faults are healed. */
  CATCH_UP
}
