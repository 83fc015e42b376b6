package dev.faultline.harness.system.model;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SimulatedHosts;
import java.util.Map;

/**
 * How the nodes of one role listen, and connect to each other.
 *
 * @param extraPorts the additional peer ports, with their numbers in containers
 * @param servesMetrics whether a node has a metrics port
 * @param simulatedHosts how simulated nodes are addressed
 */
public record NodeNetwork(
    PeerRouting peerRouting,
    Map<String, Integer> extraPorts,
    boolean servesMetrics,
    SimulatedHosts simulatedHosts) {

  public NodeNetwork {
    extraPorts = ImmutableMap.copyOf(extraPorts);
  }
}
