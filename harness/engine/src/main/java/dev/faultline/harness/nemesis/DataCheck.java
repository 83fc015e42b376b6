package dev.faultline.harness.nemesis;

import java.util.concurrent.CompletionStage;

/**
 * Reads the system's data before a restart, which could bring back what a node has lost. Called on
 * the event loop.
 */
public interface DataCheck {

  /**
   * Reads while the faults continue. Completes with whether {@link #runWithoutFaults} is needless.
   */
  CompletionStage<Boolean> tryDuringFaults(boolean isLast);

  /**
   * Reads while the plan is suspended and no fault is active.
   *
   * @param isLast whether the run will hardly test the nodes in their present state again, as
   *     before the final restart or when an upgrade changes its direction
   */
  CompletionStage<?> runWithoutFaults(boolean isLast);
}
