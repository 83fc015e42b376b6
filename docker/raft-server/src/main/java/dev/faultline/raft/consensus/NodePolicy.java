package dev.faultline.raft.consensus;

/** Determines which rules a node obeys. A node obeys all of them unless a bug is injected. */
public interface NodePolicy {

  /** The policy of a correct node, which obeys every rule. */
  NodePolicy SOUND = new NodePolicy() {};

  /** Returns whether the node obeys {@code rule}. */
  default boolean keeps(Rule rule) {
    return true;
  }
}
