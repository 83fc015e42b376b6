package dev.faultline.checkers.revisions;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.StoredLabels;

/** The violations of a store that numbers its changes with revisions, as etcd does. */
public enum RevisionAnomaly implements Finding.Kind {
  /** Two writes returned the same revision. */
  DUPLICATE_REVISION("Duplicate revision"),
  /** An operation returned an earlier revision than one that was known before it began. */
  STALE_REVISION("Stale revision"),
  /** A watch delivered a revision from before its start revision. */
  UNREQUESTED_EVENT("Unrequested watch event"),
  /** A watch delivered revisions out of order. */
  OUT_OF_ORDER_EVENT("Out-of-order watch event"),
  /** A watch delivered a revision more than once, or in several parts. */
  REPEATED_CHANGE("Repeated watch event"),
  /** A watch did not deliver a change. */
  MISSED_CHANGE("Missed watch event"),
  /** A watch delivered another value than was written. */
  WRONG_CHANGE("Wrong watch event"),
  /** A watch event had the wrong previous value. */
  WRONG_PREVIOUS_VALUE("Wrong previous value"),
  /** A read missed a change made at or before the revision that it returned. */
  STALE_READ("Stale read"),
  /** A read or a watch showed only some of the changes of an atomic write. */
  TORN_WRITE("Torn write"),
  /** A read or a watch showed a change that no client made. */
  GARBAGE_READ("Garbage read"),
  /** A read or a watch showed the change of a failed write. */
  ABORTED_READ("Aborted read"),
  /** A change was reported at the wrong revision. */
  WRONG_REVISION("Wrong revision"),
  /** The lease of a service instance was gone before its time to live had passed. */
  LOST_LEASE("Lease expired early"),
  /** An instance was still listed after it had deregistered, or long after its last renewal. */
  STALE_REGISTRATION("Stale registration"),
  /**
   * A watch received a progress notification for a revision before its start. A client that resumes
   * from that revision receives events that it did not request.
   */
  PROGRESS_BEFORE_START("Progress notification before the start revision");

  private final String title;

  RevisionAnomaly(String title) {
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
