package dev.faultline.raft.node;

/**
 * Indicates that a node rejected or abandoned a client request. It is an expected outcome, so it
 * has no stack trace.
 */
public final class DroppedException extends Exception {

  public enum Reason {
    TOO_MANY_REQUESTS,
    TOO_LARGE,
    STOPPED,
    /** The consensus protocol abandoned the request, for example after a timeout. */
    GIVEN_UP
  }

  private final Reason reason;
  private final boolean definite;

  public DroppedException(Reason reason, boolean definite) {
    super(reason + (definite ? ", before it took effect" : ""), null, false, false);
    this.reason = reason;
    this.definite = definite;
  }

  public Reason reason() {
    return reason;
  }

  /** Returns whether the request is guaranteed never to take effect. */
  public boolean isDefinite() {
    return definite;
  }
}
