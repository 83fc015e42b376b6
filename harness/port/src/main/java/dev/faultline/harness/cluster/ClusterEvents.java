package dev.faultline.harness.cluster;

import java.util.List;

/**
 * A listener to which a cluster tells what happens by itself. Methods are called on any thread, and
 * must not block.
 */
public interface ClusterEvents {

  /** Tells what is being done that may take a while; for people. */
  default void progress(String what) {}

  /** Tells of a node that ended without being asked to. */
  void exited(NodeExit exit);

  /**
   * Tells that a simulated world has taken the power of {@code nodes} for a moment, where they
   * cannot tell of that themselves. Only this one is called on the scheduler's thread.
   */
  default void powerFailed(List<String> nodes) {}

  /**
   * Tells that the machinery around the nodes has gone, such as the container engine: what happens
   * from now on says nothing of the system.
   *
   * @param why for people
   */
  void lost(String why);
}
