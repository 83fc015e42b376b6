package dev.faultline.raft.consensus;

import org.jspecify.annotations.Nullable;

public record NodeId(String name) implements Comparable<NodeId> {

  // Handwritten because the generated record methods are bootstrapped at every JVM start, and node
  // IDs are looked up for every message.

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeId(String otherName) && name.equals(otherName);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public int compareTo(NodeId other) {
    return name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return name;
  }
}
