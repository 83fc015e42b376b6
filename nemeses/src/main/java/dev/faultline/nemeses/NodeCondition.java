package dev.faultline.nemeses;

/** The observed condition of a node, ordered from best to worst. */
public enum NodeCondition {
  RUNNING,
  PAUSED,
  /** The node was killed deliberately, or has not been started yet. */
  DOWN,
  /** The node exited unexpectedly. */
  EXITED,
  /** The node is not a voting member of the cluster. It may still be running. */
  ABSENT
}
