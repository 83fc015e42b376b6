package dev.faultline.harness.cluster;

import dev.faultline.checkers.Labelled;

/** The mechanism that injects network faults into the links between nodes. */
public enum LinkBackend implements Labelled {
  /**
   * One TCP proxy per directed link. Supports one-way and two-way partitions, latency, bandwidth
   * limits, slicing and connection resets. It operates on streams, not packets.
   */
  PROXIES,
  /**
   * A packet filter on the nodes' shared network, which drops packets in one or both directions.
   * The filter itself cannot delay them.
   */
  PACKETS,
  /** None: nodes connect to each other directly, so only node faults are available. */
  DIRECT,
  /** The network of a simulated cluster, which supports all of these faults. */
  SIMULATED
}
