package dev.faultline.raft.consensus;

/** Determines which rules a node obeys. A node obeys all of them unless a bug is injected. */
public interface NodePolicy {

  NodePolicy SOUND = new NodePolicy() {};

  default boolean keeps(Rule rule) {
    return true;
  }
}
