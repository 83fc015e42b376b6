package dev.faultline.nemeses;

import org.jspecify.annotations.Nullable;

/**
 * The status that a node reports about itself.
 *
 * @param leader the name of the node that it considers the leader; {@link #UNNAMED} if it follows a
 *     leader but does not report which; null if it knows of none
 * @param term a number that increases with each new leader; 0 if not reported
 * @param commitIndex the highest log index that it knows to be committed; 0 if not reported
 * @param appliedIndex the highest log index that its state machine has applied, or any other number
 *     that increases with every change; {@link Long#MAX_VALUE} if not reported
 * @param state the values that are exact enough to be checked. The other components only serve to
 *     find the leader and to wait for it, so they may lag: etcd reports the term of the last entry
 *     that it applied, for example
 */
public record NodeStatus(
    String node,
    @Nullable String leader,
    long term,
    long commitIndex,
    long appliedIndex,
    NodeState state) {

  /** The leader name of a follower that does not report who its leader is. */
  public static final String UNNAMED = "?";

  /** Creates a status without a state to check. */
  public NodeStatus(
      String node, @Nullable String leader, long term, long commitIndex, long appliedIndex) {
    this(node, leader, term, commitIndex, appliedIndex, NodeState.UNKNOWN);
  }

  /** Returns the status of a node that reports only whether it is the leader. */
  public static NodeStatus of(String node, boolean leads) {
    return of(node, NodeState.UNKNOWN.withLeadership(leads));
  }

  /** Returns the status of a node that reports {@code state}. */
  public static NodeStatus of(String node, NodeState state) {
    String followed = state.is(NodeState.Role.FOLLOWER) ? UNNAMED : null;
    return new NodeStatus(
        node,
        state.is(NodeState.Role.LEADER) ? node : followed,
        state.term().orElse(0),
        state.commit().orElse(0),
        state.applied().orElse(Long.MAX_VALUE),
        state);
  }

  /** Returns whether the node reports a term. */
  public boolean reportsTerm() {
    return term > 0;
  }

  /** Returns whether the node reports its applied index. */
  public boolean reportsAppliedIndex() {
    return appliedIndex < Long.MAX_VALUE;
  }

  /** Returns whether the node claims to be the leader. */
  public boolean claimsLeadership() {
    return node.equals(leader);
  }
}
