package dev.faultline.nemeses.plan;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A change in the state of a leader-based protocol, at which a fault can start or end. */
public enum ProtocolEvent {
  /** A node asks a peer for its vote. */
  CAMPAIGNING,
  /** A node answers a request for its vote. */
  VOTED,
  /** A node has become the leader. */
  ELECTED,
  /** The leader has committed further entries. */
  COMMITTED;

  /** Returns its name in a plan file. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<ProtocolEvent> fromLabel(String label) {
    return Stream.of(values()).filter(event -> event.label().equals(label)).findFirst();
  }

  /** Returns whether the event is a message from its node to a peer. */
  public boolean hasPeer() {
    return this == CAMPAIGNING || this == VOTED;
  }
}
