package dev.faultline.harness.nemesis;

import java.util.concurrent.CompletionStage;

/** Holds back a fault while it could hide a bug. Called on the event loop. */
public interface FaultGate {

  /**
   * Returns whether a fault must wait now.
   *
   * @param isLast whether the run will hardly test the nodes' present version afterwards, as with
   *     the final restart or a rollback
   */
  boolean isClosed(boolean isLast);

  /**
   * Called after {@link #isClosed} has returned true, once the plan is suspended and no fault is
   * active. Completes with false if the plan must not continue.
   */
  CompletionStage<Boolean> awaitOpen();
}
