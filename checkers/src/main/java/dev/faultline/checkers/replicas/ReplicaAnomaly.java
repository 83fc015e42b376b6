package dev.faultline.checkers.replicas;

import dev.faultline.checkers.Finding;

/** The violations that {@link ReplicaChecker} reports. */
public enum ReplicaAnomaly implements Finding.Kind {
  /** Two nodes have different data at the same position. */
  DIVERGED_CONTENTS("Replicas have different contents"),
  /** Linearizable reads of an idle cluster keep returning different revisions. */
  DIVERGED_REVISIONS("Replicas have different revisions"),
  /** An operation returned a revision that was already used or superseded. */
  DECREASED_REVISION("Revision went backwards"),
  /** Two nodes reported that they lead in the same term. */
  TWO_LEADERS("Two leaders in one term"),
  /** A node reported a lower term than before. */
  DECREASED_TERM("Term went backwards"),
  /** A node applied nothing after the faults were healed, while others did. */
  STUCK_REPLICA("Stuck replica"),
  /** A node that has caught up does not know all members. */
  STALE_MEMBERS("Stale member list");

  private final String title;

  ReplicaAnomaly(String title) {
    this.title = title;
  }

  @Override
  public String title() {
    return title;
  }
}
