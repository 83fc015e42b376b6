package dev.faultline.harness.cluster;

import dev.faultline.checkers.Labelled;
import java.util.List;

/** The ways in which a cluster's nodes can be run. */
public enum ClusterKind implements Labelled {
  /** Each node is a local process on 127.0.0.1. */
  PROCESS,
  /** Each node is a container on a network dedicated to the cluster. */
  DOCKER,
  /** Each node is a process on one of the user's hosts, reached over SSH. */
  SSH,
  /** The nodes are already running, and are neither started nor stopped. */
  EXISTING,
  /** Each node runs on a simulated machine, in virtual time. */
  SIMULATED;

  /**
   * Returns the link backends that this kind supports. The first is the default, unless the fault
   * plan requires another.
   */
  public List<LinkBackend> backends() {
    return switch (this) {
      case PROCESS -> List.of(LinkBackend.PROXIES, LinkBackend.DIRECT);
      case DOCKER -> List.of(LinkBackend.PACKETS, LinkBackend.PROXIES);
      case SSH -> List.of(LinkBackend.DIRECT, LinkBackend.PACKETS); // PACKETS requires root.
      case EXISTING -> List.of(LinkBackend.DIRECT);
      case SIMULATED -> List.of(LinkBackend.SIMULATED);
    };
  }
}
