package dev.faultline.harness.nemesis;

import java.util.concurrent.CompletionStage;

/**
 * Holds back a step that restarts nodes while the restart could hide a bug. Called on the event
 * loop.
 */
public interface RestartGate {

  /**
   * Returns whether a restart must wait now.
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
