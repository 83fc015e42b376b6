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
import dev.faultline.harness.cluster.FirstStart;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.ThreadedCluster;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.file.Gallery;
import dev.faultline.harness.system.file.SystemFile;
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

/** Makes clusters on machines that are reached by ssh. */
public final class SshCluster implements Closeable {

  private static final Duration NODES_END_WITHIN = Duration.ofSeconds(60);

  private final ClusterLayout layout;
  private final ClusterSettings settings;
  private final ClusterEvents events;
  private final Path directory;
  private final Set<Capability> needs;
  private final SshHosts hosts;
  private final Map<String, HostNode> nodes = new ConcurrentHashMap<>();
  private final ScheduledExecutorService heart =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("ssh-heart").factory());
  private volatile @Nullable ClusterLinks links;

  private SshCluster(
      ClusterLayout layout, ClusterSettings settings, Set<Capability> needs, ClusterEvents events) {
    this.layout = layout;
    this.needs = needs;
    this.hosts = new SshHosts(layout.nodes());
    this.settings = settings;
    this.events = events;
    this.directory = layout.dataDirectory().resolve("ssh");
  }

  /**
   * Lays out a cluster: every host is reached and has what its node needs, and no node is started.
   *
   * @param needs what the hosts must let be done to them
   * @param run what tells the run apart from all others
   * @param random draws ports; should differ from run to run
   * @throws EnvironmentException if a host cannot be reached or lacks something; all hosts are as
   *     they were then
   */
  public static ManagedCluster create(
      ClusterLayout layout,
      ClusterSettings settings,
      Set<Capability> needs,
      String run,
      RandomGenerator random,
      ClusterEvents events)
      throws IOException, EnvironmentException {
    SshCluster made = new SshCluster(layout, settings, needs, events);
    try {
      return made.lay(run, random);
    } catch (IOException | EnvironmentException | RuntimeException e) {
      try {
        made.close();
      } catch (IOException unreachable) {
        e.addSuppressed(unreachable);
      }
      throw e;
    }
  }

  private ManagedCluster lay(String run, RandomGenerator random)
      throws IOException, EnvironmentException {
    Files.createDirectories(directory);
    var unused = heart.scheduleAtFixedRate(this::beat, 1, 1, TimeUnit.SECONDS);
    List<String> names = settings.hosts().hosts();
    events.progress("reaching " + String.join(", ", names));
    hosts.connect(node -> connect(node, names.get(layout.nodes().indexOf(node)), run));
    HostSurvey survey =
        new HostSurvey(
            hosts.each(node -> hosts.of(node).facts()),
            Maps.toMap(layout.nodes(), node -> hosts.of(node).name()),
            random);
    if (layout.links() == LinkBackend.PACKETS) {
      survey.checkLinks(needs);
    }
    Map<String, String> swept = hosts.each(node -> hosts.of(node).ask("sweep"));
    swept.forEach((node, left) -> {
      if (!left.isEmpty()) {
        events.progress("ended what a killed run had left on " + hosts.of(node).name());
      }
    });
    if (needs.contains(Capability.SLOW) || needs.contains(Capability.BANDWIDTH)) {
      survey.checkShaping(hosts.each(node -> hosts.of(node).ask(survey.trialOfShaping(node))));
    }
    if (needs.contains(Capability.CLOCK_SET)) {
      survey.checkClocks();
      events.progress(
          "the clocks of " + String.join(", ", names) + " will be set, for all that runs there");
    }
    return bring(addresses(survey), survey);
  }

  private SshHost connect(String node, String name, String run) throws EnvironmentException {
    SshCommand ssh = new SshCommand(directory, node, name, settings.hosts());
    try {
      return new SshHost(ssh, run, new Told(node));
    } catch (IOException e) {
      throw new EnvironmentException(
          "the host %s cannot be used: %s".formatted(name, e.getMessage()),
          "'ssh %s true' has to work without a question.".formatted(name),
          e);
    }
  }

  private final class Told implements SshHost.Listener {

    private final String node;

    Told(String node) {
      this.node = node;
    }

    @Override
    public boolean mayRestart() {
      HostNode there = nodes.get(node);
      return there != null && there.mayRestart();
    }

    @Override
    public void restarted() {
      if (links instanceof HostLinks filtered) {
        filtered.restore(node);
      }
    }

    @Override
    public void lost(String why) {
      events.lost(why);
    }
  }

  private void beat() {
    hosts.forEach((node, host) -> {
      HostNode there = nodes.get(node);
      if (there != null) {
        there.beat();
      } else {
        var unused = host.request("beat");
      }
    });
  }

  /** Gives all nodes the same ports, which are free on each host. */
  private Map<String, NodeAddresses> addresses(HostSurvey survey) throws IOException {
    Map<String, InetSocketAddress> clients = survey.addresses();
    Map<String, InetSocketAddress> peers = survey.addresses();
    Map<String, InetSocketAddress> metrics = survey.addresses();
    Map<String, Integer> ports = new LinkedHashMap<>();
    Map<String, Map<String, Integer>> more =
        FirstStart.morePorts(
            layout.system(),
            layout.nodes(),
            (port, unused) -> ports.computeIfAbsent(port, unused2 -> survey.port()));
    ClusterLinks made =
        layout.links() == LinkBackend.PACKETS
            ? new HostLinks(hosts.all(), peers, survey.sshPorts())
            : new DirectLinks(layout.system(), peers);
    links = made;
    Map<String, NodeAddresses> told = new LinkedHashMap<>();
    for (String node : layout.nodes()) {
      InetSocketAddress client = Objects.requireNonNull(clients.get(node));
      NodeAddresses plain =
          new NodeAddresses(
                  node,
                  client,
                  Objects.requireNonNull(peers.get(node)),
                  Objects.requireNonNull(metrics.get(node)),
                  client,
                  made.dialledBy(node),
                  Optional.empty(),
                  hosts.of(node).directory()
                      + "/"
                      + node
                      + (layout.disksCanFail() ? NodeDisk.SUFFIX : ""),
                  clients)
              .withMorePorts(more);
      NodeCertificates certificates = layout.certificates().orElse(null);
      told.put(
          node,
          certificates == null
              ? plain
              : certificates.handTo(plain, hosts.of(node).directory() + "/tls"));
    }
    return told;
  }

  private ManagedCluster bring(Map<String, NodeAddresses> told, HostSurvey survey)
      throws IOException, EnvironmentException {
    BroughtFiles files =
        new BroughtFiles(
            directory.resolve("files"),
            hosts.of(layout.nodes().getFirst()).directory() + "/files",
            home(settings.system()));
    HostLaunches launches = new HostLaunches(layout, files, directory);
    for (NodeAddresses node : told.values()) {
      launches.plan(node);
    }
    survey.checkMachines(files.machines());
    Optional<Path> archive = files.archive();
    events.progress("bringing the nodes' files to the hosts");
    hosts.each(node -> {
      if (archive.isPresent()) {
        hosts.of(node).files().unpack(archive.get(), "files");
      }
      NodeAddresses addresses = Objects.requireNonNull(told.get(node));
      nodes.put(
          node,
          new HostNode(
              addresses,
              hosts.of(node),
              launches.at(hosts.of(node), addresses),
              launches.disk(hosts.of(node), node),
              layout.output(node),
              events,
              needs.contains(Capability.CLOCK_SET)));
      return node;
    });
    Map<String, HostNode> inOrder = new LinkedHashMap<>();
    layout.nodes().forEach(node -> inOrder.put(node, Objects.requireNonNull(nodes.get(node))));
    return new ThreadedCluster(
        ClusterKind.SSH,
        layout,
        Objects.requireNonNull(links),
        new ClusterInfrastructure(
            Maps.transformValues(told, NodeAddresses::client),
            Maps.transformValues(told, NodeAddresses::metrics),
            NODES_END_WITHIN,
            this),
        inOrder,
        told);
  }

  /** Returns the folder of the file that describes {@code system}, if one does. */
  private static Optional<Path> home(String system) {
    return (SystemFile.isNamedBy(system) ? Optional.of(Path.of(system)) : Gallery.file(system))
        .map(file -> file.toAbsolutePath().normalize().getParent());
  }

  /** Takes everything away from all hosts. */
  @Override
  public void close() throws IOException {
    heart.shutdownNow(); // Hosts take everything away now, asked or not.
    try (Closer all = Closer.create()) {
      all.register(() -> FileTree.delete(directory));
      all.register(hosts);
    }
  }
}
