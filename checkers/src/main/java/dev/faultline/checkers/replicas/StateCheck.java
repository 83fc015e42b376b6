package dev.faultline.checkers.replicas;

import java.util.Locale;

/** A check of the states that nodes report. */
public enum StateCheck {
  /** No two nodes lead in the same term. */
  ONE_LEADER,
  /** A node's term does not decrease. */
  TERM_ORDER,
  /** Nodes at the same applied position have the same hash. */
  HASHES,
  /** No node stays behind after the faults are healed. */
  CATCH_UP;

  /** Returns the check's name in system files and histories. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
