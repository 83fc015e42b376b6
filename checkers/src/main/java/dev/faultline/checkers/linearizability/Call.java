package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;

/**
 * An operation's function, argument and outcome, as passed to a {@link Model}.
 *
 * @param f the name of the function, such as {@code read}
 * @param argument the value of the invocation
 * @param result the value of the completion; {@link Json#NULL} unless the answer is {@code OK}
 * @param answer the outcome that the client observed
 */
public record Call(String f, Json argument, Json result, Answer answer) {

  /** The outcome of a call, as observed by its client. */
  public enum Answer {
    /** The call took effect and returned the recorded result. */
    OK,
    /**
     * The call failed with {@code compare-failed}: it changed nothing, but observed that its
     * condition was false. Only a model that {@linkplain Model#observesRefusals observes refusals}
     * receives this outcome.
     */
    REFUSED,
    /**
     * The outcome is unknown: the call may take effect once, at any time after its invocation, or
     * never.
     */
    UNKNOWN
  }
}
