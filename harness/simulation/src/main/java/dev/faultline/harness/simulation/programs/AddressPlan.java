package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.simulation.kernel.Host;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.SimulatedHosts;
import dev.faultline.harness.system.model.SystemDescription;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;

/**
 * Assigns addresses and ports to the nodes of a {@link ProgramCluster}. See {@link SimulatedHosts}.
 */
record AddressPlan(SystemDescription system, List<String> nodes) {

  /** The first of the blocks of ports, one per node, at the loopback address. */
  private static final int FIRST_PORT = 20_000;

  private static final int PORTS_PER_NODE = 10;

  /** The ports that every node has. Additional ones follow them in its block. */
  private static final int COMMON_PORTS = 3;

  /** Adds the nodes that have hosts of their own to {@code network}. */
  void addHostsTo(LoopbackNetwork network) {
    for (String node : nodes) {
      SimulatedHosts.Mode mode = hosts(node).mode();
      if (mode != SimulatedHosts.Mode.SHARED) {
        network.addHost(new Host(node, hostAddress(node), mode == SimulatedHosts.Mode.FORWARDED));
      }
    }
  }

  Map<String, InetSocketAddress> clients() {
    return addresses(0, SimulatedHosts::clientPort);
  }

  Map<String, InetSocketAddress> peers() {
    return addresses(1, SimulatedHosts::peerPort);
  }

  Map<String, InetSocketAddress> metrics() {
    return addresses(2, SimulatedHosts::metricsPort);
  }

  /** Returns the number of an additional port of {@code node}. */
  int port(String name, String node) {
    Map<String, Integer> declared = system.roleOf(node).network().extraPorts();
    return isSeparate(node)
        ? Objects.requireNonNull(declared.get(name))
        : assignedPort(node, COMMON_PORTS + List.copyOf(declared.keySet()).indexOf(name));
  }

  private Map<String, InetSocketAddress> addresses(
      int offset, ToIntFunction<SimulatedHosts> declared) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (String node : nodes) {
      addresses.put(
          node,
          isSeparate(node)
              ? new InetSocketAddress(hostAddress(node), declared.applyAsInt(hosts(node)))
              : LoopbackNetwork.loopback(assignedPort(node, offset)));
    }
    return addresses;
  }

  private int assignedPort(String node, int offset) {
    return FIRST_PORT + PORTS_PER_NODE * nodes.indexOf(node) + offset;
  }

  private InetAddress hostAddress(String node) {
    return Host.address(nodes.indexOf(node) + 1);
  }

  private boolean isSeparate(String node) {
    return hosts(node).mode() == SimulatedHosts.Mode.SEPARATE;
  }

  private SimulatedHosts hosts(String node) {
    return system.roleOf(node).network().simulatedHosts();
  }
}
