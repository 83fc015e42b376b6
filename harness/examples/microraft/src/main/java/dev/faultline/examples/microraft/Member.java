package dev.faultline.examples.microraft;

import io.microraft.RaftEndpoint;

/**
 * A member of the Raft group. Its hash code depends only on its name, which keeps the iteration
 * order of hash tables deterministic.
 */
record Member(String name) implements RaftEndpoint {

  @Override
  public Object getId() {
    return name;
  }
}
