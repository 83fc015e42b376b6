package dev.faultline.checkers.recovery;

/** The level of service that a node gives to clients, from the lowest to the highest. */
public enum ServiceLevel {
  /** The node cannot be reached, or does not speak the clients' protocol. */
  NONE,
  /** The node responds with an error, as a follower may. */
  RESPONDS,
  /** The node executes operations other than writes. */
  READS,
  /** The node executes writes. */
  WRITES;

  boolean isAtLeast(ServiceLevel other) {
    return compareTo(other) >= 0;
  }
}
