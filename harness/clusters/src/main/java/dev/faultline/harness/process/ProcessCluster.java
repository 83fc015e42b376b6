package dev.faultline.harness.process;

import com.google.common.io.Closer;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterInfrastructure;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLayout.NodeCertificates;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.cluster.DirectLinks;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.cluster.ThreadedCluster;
import dev.faultline.harness.disk.ClusterDisks;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.proxy.ProxiedLinks;
import dev.faultline.harness.proxy.RoleLinks;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.machine.FakeTime;
import dev.faultline.harness.system.machine.MonotonicSleep;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** Factory for clusters of child processes on 127.0.0.1. */
public final class ProcessCluster {

  private static final String HOST = "127.0.0.1";

  /** Time allowed, after the grace period, for a process to be killed and exit. */
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(60);

  private ProcessCluster() {}

  /**
   * Creates a cluster with its link proxies running and no node started.
   *
   * @param random chooses ports; should differ between runs
   * @throws EnvironmentException if the system's program is not installed on this machine
   */
  public static ManagedCluster create(
      ClusterLayout layout, RunLedger ledger, RandomGenerator random, ClusterEvents events)
      throws IOException, EnvironmentException {
    if (layout.nodes().stream().anyMatch(node -> usesFakeTime(layout, node))
        && MonotonicSleep.library().isEmpty()) {
      events.progress(
          "cc is missing or failed, so libfaketime 0.9.10 may make time.sleep fail in Python");
    }
    Ports ports = new Ports(random);
    Map<String, InetSocketAddress> peers = allocateAddresses(layout.nodes(), ports);
    Map<String, Map<String, Integer>> extraPorts =
        NodeProvisioning.allocateExtraPorts(
            layout.system(), layout.nodes(), (port, node) -> ports.next());
    Map<String, InetSocketAddress> clients = allocateAddresses(layout.nodes(), ports);
    ClusterLinks links = createLinks(layout, peers, extraPorts, clients);
    ClusterDisks disks = new ClusterDisks(ledger, events);
    try {
      Map<String, InetSocketAddress> metrics = allocateAddresses(layout.nodes(), ports);
      Map<String, NodeAddresses> configured = new LinkedHashMap<>();
      Map<String, NodeProcess> processes = new LinkedHashMap<>();
      for (String node : layout.nodes()) {
        InetSocketAddress client = Objects.requireNonNull(clients.get(node));
        NodeDisk disk = disks.add(layout, node);
        NodeAddresses addresses =
            issueCertificatesIfEnabled(
                layout,
                new NodeAddresses(
                        node,
                        client,
                        Objects.requireNonNull(peers.get(node)),
                        Objects.requireNonNull(metrics.get(node)),
                        client,
                        links.peerAddressesFor(node),
                        links.socksProxyOf(node),
                        disk.dataDirectory().toString(),
                        links.clientAddressesFor(node, clients))
                    .withMorePorts(extraPorts));
        configured.put(node, addresses);
        processes.put(
            node,
            new NodeProcess(
                node,
                client.getPort(),
                writeFilesAndBuildStartConfig(layout, addresses),
                new NodeStartConfigs(layout, addresses),
                disk,
                layout.logDirectory().resolve(node).resolve("node.log"),
                ledger,
                code -> events.exited(new NodeExit(node, code))));
      }
      return new ThreadedCluster(
          ClusterKind.PROCESS,
          layout,
          links,
          new ClusterInfrastructure(
              clients,
              metrics,
              KILL_TIMEOUT.plusSeconds(NodeProcess.graceSeconds()),
              () -> {
                tearDown(processes, disks, ledger);
                ports.close();
              }),
          processes,
          configured);
    } catch (IOException | EnvironmentException | RuntimeException e) {
      links.close();
      ports.close();
      disks.close();
      throw e;
    }
  }

  private static NodeProcess.StartConfig writeFilesAndBuildStartConfig(
      ClusterLayout layout, NodeAddresses node) throws IOException, EnvironmentException {
    NodeProvisioning.writeFiles(layout.system(), node, layout.options());
    return startConfig(layout, node);
  }

  private static NodeProcess.StartConfig startConfig(ClusterLayout layout, NodeAddresses node)
      throws IOException, EnvironmentException {
    String output = layout.output(node.node()).directory().toAbsolutePath().toString();
    Launch launch =
        layout.system().process(node, layout.options()).with(ProgramOutput.nodeEnvironment(output));

    FakeTime clock =
        usesFakeTime(layout, node.node())
            ? FakeTime.of(launch, layout.dataDirectory().resolve(node.node() + ".clock"))
            : null;
    return new NodeProcess.StartConfig(
        ParentDeathSignal.killWithParent(clock == null ? launch : clock.launch()), clock);
  }

  private static boolean usesFakeTime(ClusterLayout layout, String node) {
    return layout.clocksCanBeSet()
        && layout.system().roleOf(node).timekeeping() == Timekeeping.LIBC
        && FakeTime.isInstalled();
  }

  /** The later starts of one node. */
  private static final class NodeStartConfigs implements NodeProcess.StartConfigFactory {
    private final ClusterLayout originalLayout;
    private final NodeAddresses node;
    private ClusterLayout installedLayout;

    NodeStartConfigs(ClusterLayout originalLayout, NodeAddresses node) {
      this.originalLayout = originalLayout;
      this.node = node;
      this.installedLayout = originalLayout;
    }

    @Override
    public NodeProcess.StartConfig forJoin(List<String> members) throws IOException {
      try {
        return writeFilesAndBuildStartConfig(installedLayout, node.joining(members));
      } catch (EnvironmentException e) {
        throw new IOException(e.getMessage(), e);
      }
    }

    @Override
    public NodeProcess.StartConfig install(boolean upgraded) throws IOException {
      installedLayout = upgraded ? originalLayout.upgraded().orElseThrow() : originalLayout;
      try {
        return startConfig(installedLayout, node);
      } catch (EnvironmentException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  private static Map<String, InetSocketAddress> allocateAddresses(List<String> nodes, Ports ports)
      throws IOException {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (String node : nodes) {
      addresses.put(node, Loopback.at(ports.next()));
    }
    return addresses;
  }

  private static NodeAddresses issueCertificatesIfEnabled(ClusterLayout layout, NodeAddresses node)
      throws IOException {
    NodeCertificates certificates = layout.certificates().orElse(null);
    return certificates == null
        ? node
        : certificates.issueTo(
            node, certificates.directoryOf(node.node()).toAbsolutePath().toString());
  }

  private static ClusterLinks createLinks(
      ClusterLayout layout,
      Map<String, InetSocketAddress> peers,
      Map<String, Map<String, Integer>> extraPorts,
      Map<String, InetSocketAddress> clients)
      throws IOException {
    return switch (layout.links()) {
      case PROXIES ->
          layout.roles(ClusterKind.PROCESS).named().isEmpty()
              ? ProxiedLinks.create(
                  layout.system().clientRole(), peers, extraPorts, HOST, layout.linkSeed())
              : RoleLinks.create(layout, peers, extraPorts, clients, HOST);
      case DIRECT -> new DirectLinks(layout.system(), peers);
      case PACKETS, SIMULATED ->
          throw new IllegalArgumentException(
              "process clusters support only proxied or direct links");
    };
  }

  /** Kills the nodes that did not shut down gracefully, and unmounts the disks. */
  private static void tearDown(
      Map<String, NodeProcess> processes, ClusterDisks disks, RunLedger ledger) throws IOException {
    try (Closer closer = Closer.create()) {
      processes.values().forEach(process -> closer.register(process::kill));
    } catch (IOException e) {
      ledger.retain();
      throw new IOException("some nodes could not be stopped", e);
    }
    disks.close();
  }
}
