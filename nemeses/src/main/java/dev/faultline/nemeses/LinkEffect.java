package dev.faultline.nemeses;

/** A way in which a network fault affects a message. */
public enum LinkEffect {
  /** A partition dropped it. */
  DROP,
  /** Added latency, a bandwidth limit or fragmentation delayed it. */
  DELAY,
  /** Packet loss dropped it, or held it up until its retransmission. */
  LOSS,
  /** Its connection was reset. */
  RESET
}
