package dev.faultline.harness.simulation.programs;

/**
 * Follows the life cycle of a {@link ProgramNode}, as a container engine does. The defaults do
 * nothing.
 */
interface NodeSupervisor {
  NodeSupervisor NONE = new NodeSupervisor() {};

  /** Returns false for a job that has finished. */
  default boolean mayStart() {
    return true;
  }

  default void started() {}

  /** Called after a kill, a power loss or an exit, even if the node was already down. */
  default void stopped() {}

  default void paused() {}

  default void resumed() {}

  /**
   * Handles an exit that no fault explains, after {@link #stopped}. Returns false if it is to be
   * reported as a crash.
   */
  default boolean acceptExit(int code) {
    return false;
  }
}
