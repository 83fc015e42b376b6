package dev.faultline.nemeses.plan;

import dev.faultline.checkers.Labelled;
import java.util.Optional;

/** A change in the state of a leader-based protocol, at which a fault can start or end. */
public enum ProtocolEvent implements Labelled {
  /** A node asks a peer for its vote. */
  CAMPAIGNING,
  /** A node answers a request for its vote. */
  VOTED,
  /** A node has become the leader. */
  ELECTED,
  /** The leader has committed further entries. */
  COMMITTED;

  static Optional<ProtocolEvent> fromLabel(String label) {
    return Labelled.find(values(), label);
  }

  /** Returns whether the event is a message from its node to a peer. */
  public boolean hasPeer() {
    return this == CAMPAIGNING || this == VOTED;
  }
}
