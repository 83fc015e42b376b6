package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.Damage;
import java.util.Optional;

/**
 * Receives the actions and observations of the nemesis. All methods are called on the event loop.
 */
public interface FaultLog {

  /** Called just before a fault is applied, or when it is skipped. */
  void started(FaultRecord fault);

  /**
   * Called before {@link #started} if a protocol event triggers the step {@code id}.
   *
   * @param occasion a phrase such as "just after n2 was elected"
   */
  default void triggered(String id, String occasion) {}

  /** Called before {@link #started} if the step {@code id} is a maintenance operation. */
  default void markMaintenance(String id) {}

  /**
   * Called when fault {@code id} has been fully applied: its nodes are killed, paused or
   * partitioned.
   */
  default void applied(String id) {}

  /** Called just before the removal of fault {@code id} begins. */
  default void removing(String id) {}

  /** Called when an action that injects a fault has failed, so the cluster's state is uncertain. */
  default void injectionFailed(String error) {}

  /** Called when an action that removes a fault has failed, so the fault may still be active. */
  default void removalFailed(String error) {}

  /**
   * Called when killing a node or changing its files has failed, which may have damaged its data.
   */
  default void killFailed(String error) {}

  /**
   * Called after links and nodes have been instructed to remove a fault. The removal has not been
   * verified yet; {@link #reportProblem} reports if it failed. Follows every {@link #started}, and
   * also reports a failpoint that was never reached.
   */
  void stopped(FaultRecord fault);

  /** Called when {@code node} is down, and is about to start again. */
  default void restarting(String node) {}

  /** Called when everything that fault {@code id} affected has been observed to work again. */
  default void healed(String id) {}

  /**
   * Called when {@code node} is given a version, and again when it has reported that version.
   *
   * @param upgraded whether it is the new version
   */
  default void version(String node, boolean upgraded, Optional<String> reported) {}

  /** Called when a data file of {@code node} has been damaged. */
  default void corrupted(String node, Damage damage) {}

  /** Called when a node's process is found to have exited unexpectedly. Called once per node. */
  void nodeExited(String node);

  /**
   * Called when a fault could not be applied or removed. The plan continues.
   *
   * @param message the id of the fault, a colon, and a description of the problem
   */
  void reportProblem(String message);
}
