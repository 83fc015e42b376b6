package dev.faultline.harness.ssh;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterInfrastructure;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLayout.NodeCertificates;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.cluster.DirectLinks;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.cluster.ThreadedCluster;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.nemeses.Capability;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Sets up a cluster on hosts that are reached over SSH. */
public final class SshCluster implements Closeable {

  private static final Duration NODE_EXIT_TIMEOUT = Duration.ofSeconds(60);

  private final ClusterLayout layout;
  private final SshSettings settings;
  private final ClusterEvents events;
  private final Path localDirectory;
  private final Set<Capability> requiredCapabilities;
  private final SshHosts hosts;
  private final Map<String, HostNode> nodes = new ConcurrentHashMap<>();
  private final ScheduledExecutorService heartbeats =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("ssh-heartbeat").factory());
  private volatile @Nullable ClusterLinks links;

  private SshCluster(
      ClusterLayout layout,
      SshSettings settings,
      Set<Capability> requiredCapabilities,
      ClusterEvents events) {
    this.layout = layout;
    this.requiredCapabilities = requiredCapabilities;
    this.hosts = new SshHosts(layout.nodes());
    this.settings = settings;
    this.events = events;
    this.localDirectory = layout.dataDirectory().resolve("ssh");
  }

  /**
   * Connects to all hosts and uploads what the nodes need. Does not start the nodes.
   *
   * @param requiredCapabilities the capabilities that the fault plan requires
   * @param runId the run's unique id
   * @param random chooses ports; should differ from run to run
   * @throws EnvironmentException if a host is unreachable or unsuitable; the hosts are cleaned up
   */
  public static ManagedCluster create(
      ClusterLayout layout,
      SshSettings settings,
      Set<Capability> requiredCapabilities,
      String runId,
      RandomGenerator random,
      ClusterEvents events)
      throws IOException, EnvironmentException {
    SshCluster cluster = new SshCluster(layout, settings, requiredCapabilities, events);
    try {
      return cluster.setUp(runId, random);
    } catch (IOException | EnvironmentException | RuntimeException e) {
      try {
        cluster.close();
      } catch (IOException unreachable) {
        e.addSuppressed(unreachable);
      }
      throw e;
    }
  }

  private ManagedCluster setUp(String runId, RandomGenerator random)
      throws IOException, EnvironmentException {
    Files.createDirectories(localDirectory);
    HostLaunches launches =
        HostLaunches.of(layout, settings, localDirectory, SshHost.directoryOf(runId));
    checkLocally(launches);
    var _ = heartbeats.scheduleAtFixedRate(this::heartbeat, 1, 1, TimeUnit.SECONDS);
    List<String> names = settings.hosts();
    events.progress("connecting to " + String.join(", ", names));
    hosts.connect(node -> connect(node, names.get(layout.nodes().indexOf(node)), runId));
    HostFacts facts =
        new HostFacts(
            hosts.runOnAll(node -> hosts.hostOf(node).facts()),
            Maps.toMap(layout.nodes(), node -> hosts.hostOf(node).name()),
            random);
    if (layout.links() == LinkBackend.PACKETS) {
      facts.checkLinks(requiredCapabilities);
    }
    if (requiredCapabilities.contains(Capability.CLOCK_SET)) {
      facts.checkClocks(HostFacts.localKernel());
      claimClocks();
    }
    Map<String, String> swept = hosts.runOnAll(node -> hosts.hostOf(node).call("sweep"));
    swept.forEach((node, leftovers) -> {
      if (!leftovers.isEmpty()) {
        events.progress("cleaned up after an interrupted run on " + hosts.hostOf(node).name());
      }
    });
    if (requiredCapabilities.contains(Capability.SLOW)
        || requiredCapabilities.contains(Capability.BANDWIDTH)) {
      facts.checkShaping(
          hosts.runOnAll(node -> hosts.hostOf(node).call(facts.shapingRequest(node))));
    }
    return installNodes(assignAddresses(facts), facts, launches);
  }

  /** Runs the checks that need no connection to a host. */
  private void checkLocally(HostLaunches launches) throws IOException, EnvironmentException {
    Optional<Path> config = settings.config();
    if (config.isPresent() && !Files.isReadable(config.get())) {
      throw new EnvironmentException(
          "cannot read the SSH configuration " + config.get(), "Check the value of --ssh-config.");
    }
    NodeAddresses placeholder =
        NodeProvisioning.placeholderAddresses(layout.system(), layout.nodes());
    launches.registerUploads(
        layout.certificates().isPresent() ? placeholder.withTls(TlsFiles.in("tls")) : placeholder);
    var _ = launches.files().collect();
  }

  /** Reserves each host's clock for this run, and fails if another run is setting one. */
  private void claimClocks() throws EnvironmentException {
    for (Map.Entry<String, String> other :
        hosts.runOnAll(node -> hosts.hostOf(node).call("claim_clock")).entrySet()) {
      if (!other.getValue().isEmpty()) {
        throw new EnvironmentException(
            "refusing --set-clocks: another run is setting the clock of %s (%s)"
                .formatted(hosts.hostOf(other.getKey()).name(), other.getValue()),
            "Wait until that run has finished.");
      }
    }
    events.progress(
        "clock faults will affect every process on " + String.join(", ", settings.hosts()));
  }

  private SshHost connect(String node, String hostName, String runId) throws EnvironmentException {
    SshCommand ssh = new SshCommand(localDirectory, node, hostName, settings);
    try {
      return new SshHost(ssh, runId, new ConnectionListener(node));
    } catch (IOException e) {
      throw new EnvironmentException(
          "cannot use host %s: %s".formatted(hostName, e.getMessage()),
          "Each host must be a separate Linux machine, and 'ssh %s true' must work without a prompt."
              .formatted(hostName),
          e);
    }
  }

  private final class ConnectionListener implements SshHost.Listener {

    private final String node;

    ConnectionListener(String node) {
      this.node = node;
    }

    @Override
    public boolean mayBeRebooting() {
      HostNode hostNode = nodes.get(node);
      return hostNode != null && hostNode.mayBeRebooting();
    }

    @Override
    public void onRebooted() {
      if (links instanceof HostLinks filtered) {
        filtered.restore(node);
      }
    }

    @Override
    public void onConnectionLost(String reason) {
      events.lost(reason);
    }
  }

  private void heartbeat() {
    hosts.forEach((node, host) -> {
      HostNode hostNode = nodes.get(node);
      if (hostNode != null) {
        hostNode.heartbeat();
      } else {
        var _ = host.request("heartbeat");
      }
    });
  }

  /** Gives all nodes the same ports, which are free on each host. */
  private Map<String, NodeAddresses> assignAddresses(HostFacts facts) throws IOException {
    Map<String, InetSocketAddress> clients = facts.assignAddresses();
    Map<String, InetSocketAddress> peers = facts.assignAddresses();
    Map<String, InetSocketAddress> metrics = facts.assignAddresses();
    Map<String, Integer> ports = new LinkedHashMap<>();
    Map<String, Map<String, Integer>> extraPorts =
        NodeProvisioning.allocateExtraPorts(
            layout.system(),
            layout.nodes(),
            (port, _) -> ports.computeIfAbsent(port, _ -> facts.assignPort()));
    ClusterLinks createdLinks =
        layout.links() == LinkBackend.PACKETS
            ? new HostLinks(hosts.all(), peers, facts.assignedPorts())
            : new DirectLinks(layout.system(), peers);
    links = createdLinks;
    Map<String, NodeAddresses> addressesByNode = new LinkedHashMap<>();
    for (String node : layout.nodes()) {
      InetSocketAddress client = Objects.requireNonNull(clients.get(node));
      NodeAddresses withoutTls =
          new NodeAddresses(
                  node,
                  client,
                  Objects.requireNonNull(peers.get(node)),
                  Objects.requireNonNull(metrics.get(node)),
                  client,
                  createdLinks.peerAddressesFor(node),
                  Optional.empty(),
                  hosts.hostOf(node).directory()
                      + "/"
                      + node
                      + (layout.disksCanFail() ? NodeDisk.MOUNT_POINT_SUFFIX : ""),
                  clients)
              .withMorePorts(extraPorts);
      NodeCertificates certificates = layout.certificates().orElse(null);
      addressesByNode.put(
          node,
          certificates == null
              ? withoutTls
              : certificates.issueTo(withoutTls, hosts.hostOf(node).directory() + "/tls"));
    }
    return addressesByNode;
  }

  private ManagedCluster installNodes(
      Map<String, NodeAddresses> addressesByNode, HostFacts facts, HostLaunches launches)
      throws IOException, EnvironmentException {
    for (NodeAddresses node : addressesByNode.values()) {
      launches.registerUploads(node);
    }
    UploadedFiles.Upload upload = launches.files().collect();
    facts.checkArchitectures(upload.architectures());
    upload.listing().forEach(events::progress);
    Path archive = localDirectory.resolve("files.tar");
    upload.archive().writeTo(archive);
    hosts.runOnAll(node -> {
      hosts.hostOf(node).files().unpack(archive);
      NodeAddresses addresses = Objects.requireNonNull(addressesByNode.get(node));
      nodes.put(
          node,
          new HostNode(
              addresses,
              hosts.hostOf(node),
              launches.setup(hosts.hostOf(node), addresses),
              launches.mountDisk(hosts.hostOf(node), node, events),
              layout.output(node),
              events,
              requiredCapabilities.contains(Capability.CLOCK_SET)));
      return node;
    });
    Map<String, HostNode> inOrder = new LinkedHashMap<>();
    layout.nodes().forEach(node -> inOrder.put(node, Objects.requireNonNull(nodes.get(node))));
    return new ThreadedCluster(
        ClusterKind.SSH,
        layout,
        Objects.requireNonNull(links),
        new ClusterInfrastructure(
            Maps.transformValues(addressesByNode, NodeAddresses::client),
            Maps.transformValues(addressesByNode, NodeAddresses::metrics),
            NODE_EXIT_TIMEOUT,
            this),
        inOrder,
        addressesByNode);
  }

  /** Cleans up all hosts. */
  @Override
  public void close() throws IOException {
    heartbeats.shutdownNow(); // A host that misses the request below cleans up on its own.
    try (Closer closer = Closer.create()) {
      closer.register(() -> FileTree.delete(localDirectory));
      closer.register(hosts);
    }
  }
}
