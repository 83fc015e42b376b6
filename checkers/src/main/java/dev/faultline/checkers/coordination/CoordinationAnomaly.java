package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.StoredLabels;

/** The violations that the checkers of locks, fencing tokens and elections report. */
public enum CoordinationAnomaly implements Finding.Kind {
  /** Two clients held one lock, or were leader, at the same time. */
  TWO_HOLDERS("Mutual exclusion violated"),
  /** A lease was gone before its time to live had passed. */
  LOST_LEASE("Lease expired early"),
  /** An observer saw no leader while there was one. */
  MISSED_LEADER("Missed leader"),
  /** A lock issued a token that was not greater than the previous one. */
  STALE_TOKEN("Stale fencing token"),
  /** An access with a token took effect after an access with a greater token. */
  STALE_ACCESS("Fencing violated"),
  /** A client saw a leader or a leader's value after a later one had been seen. */
  STALE_OBSERVATION("Stale leader observation"),
  /** An observer saw a value that no leader had proclaimed. */
  UNPROCLAIMED_VALUE("Unknown leader value"),
  /** After recovery, one node kept refusing a lock or leadership that was free. */
  BLOCKED_NODE("Node never grants a free lock");

  private final String title;

  CoordinationAnomaly(String title) {
    this.title = title;
  }

  @Override
  public String word() {
    return StoredLabels.of(this);
  }

  @Override
  public String title() {
    return title;
  }
}
