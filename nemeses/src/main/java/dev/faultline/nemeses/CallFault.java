package dev.faultline.nemeses;

import java.time.Duration;

/**
 * A fault that hits a single call from one node to another.
 *
 * @param callNumber the number of the call on its connection, from 1; see {@link CallInjector}
 * @param delay how long the request is held back; zero unless the effect is {@link Effect#DELAY}
 */
public record CallFault(Effect effect, int callNumber, Duration delay) {

  /** The effect on the call. */
  public enum Effect {
    /**
     * The request is delivered. When the reply begins, it is dropped and the connection is reset.
     */
    LOSE_REPLY,
    /** The request is dropped and the connection is reset. */
    FAIL,
    /** The request is delivered late. */
    DELAY,
    /** The request is dropped, and its sender is to be killed. */
    CRASH
  }
}
