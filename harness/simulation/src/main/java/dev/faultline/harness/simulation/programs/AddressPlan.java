package dev.faultline.harness.simulation.programs;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.compose.Subnet;
import dev.faultline.harness.simulation.kernel.Host;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.SimulatedHosts;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Assigns addresses and ports to the nodes of a {@link ProgramCluster}. See {@link SimulatedHosts}.
 */
record AddressPlan(
    SystemDescription system,
    SystemOptions options,
    List<String> nodes,
    Map<String, InetAddress> hostAddresses,
    InetAddress gateway) {

  /** The first of the blocks of ports, one per node, at the loopback address. */
  private static final int FIRST_PORT = 20_000;

  private static final int PORTS_PER_NODE = 10;

  /** The ports that every node has. Additional ones follow them in its block. */
  private static final int COMMON_PORTS = 3;

  /** The last address in the network of the hosts. */
  private static final InetAddress DEFAULT_GATEWAY = Host.address(0xfffe);

  /** Returns the plan for {@code nodes} or, for a Compose file, for all its containers. */
  static AddressPlan of(SystemDescription system, SystemOptions options, List<String> nodes)
      throws EnvironmentException {
    Map<String, Service> services =
        system.ability(ComposeProject.class).map(ComposeProject::services).orElse(Map.of());
    List<String> all = services.isEmpty() ? nodes : List.copyOf(services.keySet());
    Optional<Subnet> subnet = Subnet.requiredBy(services.values());
    Map<String, InetAddress> addresses =
        subnet.isPresent()
            ? Maps.transformValues(
                subnet.get().assignAddresses(services.values()), InetAddresses::forString)
            : Maps.toMap(all, node -> Host.address(all.indexOf(node) + 1));
    return new AddressPlan(
        system,
        options,
        all,
        addresses,
        subnet
            .map(Subnet::gateway)
            .<InetAddress>map(InetAddresses::fromInteger)
            .orElse(DEFAULT_GATEWAY));
  }

  /** Adds the nodes that have hosts of their own to {@code network}. */
  void addHostsTo(LoopbackNetwork network) {
    for (String node : nodes) {
      SimulatedHosts.Mode mode = hostSettings(node).mode();
      if (mode != SimulatedHosts.Mode.SHARED) {
        network.addHost(new Host(node, hostAddress(node), mode == SimulatedHosts.Mode.FORWARDED));
      }
    }
  }

  Map<String, InetSocketAddress> clientAddresses() {
    return addressesByNode(0, SimulatedHosts::clientPort);
  }

  Map<String, InetSocketAddress> peerAddresses() {
    return addressesByNode(1, SimulatedHosts::peerPort);
  }

  Map<String, InetSocketAddress> metricsAddresses() {
    return addressesByNode(2, SimulatedHosts::metricsPort);
  }

  /** Returns the number of an additional port of {@code node}. */
  int port(String name, String node) {
    Map<String, Integer> declared = system.roleOf(node).network().extraPorts();
    return hasSeparateHost(node)
        ? Objects.requireNonNull(declared.get(name))
        : assignedLoopbackPort(node, COMMON_PORTS + List.copyOf(declared.keySet()).indexOf(name));
  }

  private Map<String, InetSocketAddress> addressesByNode(
      int offsetInPortBlock, ToIntFunction<SimulatedHosts> declaredPort) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (String node : nodes) {
      addresses.put(
          node,
          hasSeparateHost(node)
              ? new InetSocketAddress(
                  hostAddress(node), declaredPort.applyAsInt(hostSettings(node)))
              : LoopbackNetwork.loopback(assignedLoopbackPort(node, offsetInPortBlock)));
    }
    return addresses;
  }

  private int assignedLoopbackPort(String node, int offsetInPortBlock) {
    return FIRST_PORT + PORTS_PER_NODE * nodes.indexOf(node) + offsetInPortBlock;
  }

  private InetAddress hostAddress(String node) {
    return Objects.requireNonNull(hostAddresses.get(node), node);
  }

  private boolean hasSeparateHost(String node) {
    return hostSettings(node).mode() == SimulatedHosts.Mode.SEPARATE;
  }

  private SimulatedHosts hostSettings(String node) {
    if (system.simulatedImageOf(node, options).isPresent()) {
      ContainerImage image = system.imageOf(node, options).orElseThrow();
      return new SimulatedHosts(
          SimulatedHosts.Mode.SEPARATE, image.clientPort(), image.peerPort(), image.metricsPort());
    }
    return system.roleOf(node).network().simulatedHosts();
  }
}
