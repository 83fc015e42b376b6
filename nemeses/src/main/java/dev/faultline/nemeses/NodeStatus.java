package dev.faultline.nemeses;

import org.jspecify.annotations.Nullable;

/**
 * The status that a node reports about itself.
 *
 * @param leader the name of the node that it considers the leader; {@link #UNNAMED} if it follows a
 *     leader but does not report which; null if it knows of none
 * @param commitIndex the highest log index that it knows to be committed; 0 if not reported
 * @param appliedIndex the highest log index that its state machine has applied, or any other number
 *     that increases with every change; {@link Long#MAX_VALUE} if not reported
 */
public record NodeStatus(
    String node, @Nullable String leader, long term, long commitIndex, long appliedIndex) {

  /** The leader name of a follower that does not report who its leader is. */
  public static final String UNNAMED = "?";

  /** Returns the status of a node that reports only whether it is the leader. */
  public static NodeStatus of(String node, boolean leads) {
    return new NodeStatus(node, leads ? node : UNNAMED, 1, 0, Long.MAX_VALUE);
  }

  /** Returns whether the node reports its applied index. */
  public boolean reportsAppliedIndex() {
    return appliedIndex < Long.MAX_VALUE;
  }

  /**
   * The former name of {@link #reportsAppliedIndex}.
   *
   * @deprecated Use {@link #reportsAppliedIndex} instead.
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public boolean tellsApplied() {
    return reportsAppliedIndex();
  }

  /** Returns whether the node claims to be the leader. */
  public boolean claimsLeadership() {
    return node.equals(leader);
  }
}
