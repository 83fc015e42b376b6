package dev.faultline.harness.system;

import dev.faultline.nemeses.NodeStatus;

/**
 * One incarnation of a node on a {@link SimulatedMachine}, from a start until it stops. An
 * exception thrown by the node crashes it, as it would crash a real process.
 */
public interface SimulatedNode {

  /** Handles a message from {@code peer}. */
  void receive(String peer, Object message);

  /** Returns the node's current status. */
  NodeStatus status();

  /**
   * Returns a short, human-readable description of the node's state, for diagnosing a lack of
   * progress.
   */
  default String describeState() {
    NodeStatus status = status();
    return "follows %s in term %d".formatted(status.leader(), status.term());
  }
}
