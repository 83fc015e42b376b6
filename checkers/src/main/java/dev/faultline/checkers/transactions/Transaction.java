package dev.faultline.checkers.transactions;

import dev.faultline.checkers.history.EventType;

/**
 * The metadata of a transaction, without its micro-operations.
 *
 * @param completion the index of its completion event, or {@link #NEVER}
 * @param outcome the type of its completion; {@code INFO} if it is indeterminate, in which case it
 *     is taken to have committed if one of its writes was observed
 */
record Transaction(
    int process,
    int invocation,
    int completion,
    EventType outcome,
    long invocationNanos,
    long completionNanos) {

  static final int NEVER = Integer.MAX_VALUE;

  boolean hasCompleted() {
    return completion != NEVER;
  }

  boolean isOk() {
    return outcome == EventType.OK;
  }

  boolean isFailed() {
    return outcome == EventType.FAIL;
  }
}
