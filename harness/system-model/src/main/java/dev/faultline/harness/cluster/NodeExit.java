package dev.faultline.harness.cluster;

import dev.faultline.checkers.About;

/**
 * An unexpected exit of a node.
 *
 * @param node the node's name
 * @param exitCode its exit code; 128 and above indicate a signal
 * @param reason the reason, or empty if it is unknown
 * @param about the violated invariant and its subject, if a simulated node detected a violation;
 *     otherwise nothing
 */
public record NodeExit(String node, int exitCode, String reason, About about) {

  /** Creates an exit whose reason is unknown, except perhaps from the node's log. */
  public NodeExit(String node, int exitCode) {
    this(node, exitCode, "");
  }

  /** Creates an exit that does not involve an invariant violation. */
  public NodeExit(String node, int exitCode, String reason) {
    this(node, exitCode, reason, About.NOTHING);
  }
}
