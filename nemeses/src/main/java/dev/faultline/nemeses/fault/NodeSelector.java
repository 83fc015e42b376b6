package dev.faultline.nemeses.fault;

import java.util.Locale;
import java.util.Optional;

/** An entry in the nodes of a fault that is replaced with a node when the fault is due. */
public sealed interface NodeSelector {
  /** The prefix that distinguishes a selector from the name of a node. */
  String PREFIX = "@";

  /** Returns its form in a plan file. */
  String text();

  /** Selects a node by its current state. */
  enum ByState implements NodeSelector {
    LEADER,
    /** A node other than the leader, preferably one without a fault. */
    FOLLOWER,
    /** Any node except that of the triggering event, preferably one without a fault. */
    OTHER,
    /** The node of the protocol event that triggered the step. */
    EVENT,
    /** The node to which that node sent its request for a vote, or its answer. */
    PEER;

    @Override
    public String text() {
      return PREFIX + name().toLowerCase(Locale.ROOT);
    }
  }

  /** Selects the first target of a step that has started. */
  record TargetOf(String step) implements NodeSelector {
    @Override
    public String text() {
      return PREFIX + step;
    }
  }

  /** Returns the selector that {@code entry} denotes; empty if it is the name of a node. */
  static Optional<NodeSelector> parse(String entry) {
    for (ByState selector : ByState.values()) {
      if (selector.text().equals(entry)) {
        return Optional.of(selector);
      }
    }
    return entry.startsWith(PREFIX)
        ? Optional.of(new TargetOf(entry.substring(PREFIX.length())))
        : Optional.empty();
  }
}
