package dev.faultline.harness.simulation;

import dev.faultline.harness.system.SafetyInvariant;

/**
 * Invariants and liveness properties that apply to every simulated system. The constants' names are
 * stored in findings, so they must not change.
 */
public enum ClusterInvariant implements SafetyInvariant {
  /** A node must detect disk corruption, and refuse to start. */
  DAMAGE_NOTICED("a node begins only with what it has written (checksums)"),
  /** A node must not hang while it handles an event. */
  ALWAYS_DONE("a node is done at some time with whatever it begins"),
  MAJORITY_SERVES("a majority whose nodes reach each other serves (availability; Raft, section 2)");

  private final String text;

  ClusterInvariant(String text) {
    this.text = text;
  }

  @Override
  public String text() {
    return text;
  }
}
