package dev.faultline.harness.docker;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.compose.CleanExits;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.compose.Subnet;
import dev.faultline.harness.disk.ClusterDisks;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.process.Ports;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.results.text.ShellCommand;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The parts of a Docker cluster that persist across node restarts: the network, a pod for each
 * node, and the link proxies or packet filter. Thread-safe once created.
 */
final class DockerInfrastructure implements Closeable {

  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(60);

  final Engine engine;
  final EngineMonitor engineMonitor;
  final CleanExits cleanExits;

  /** All services of the cluster by name, including supporting services that are not nodes. */
  final Map<String, Service> services;

  /** The same services after the run's upgrade; empty if it has none. */
  final Map<String, Service> upgradedServices = new LinkedHashMap<>();

  /** See {@link Engine#pinned}. */
  final Map<String, String> imageIds = new LinkedHashMap<>();

  final ClusterDisks disks;
  final RunMounts mounts;
  final Map<String, Pod> pods = new LinkedHashMap<>();

  /** The nodes whose pods are disconnected from the network. */
  final Set<String> disconnectedNodes = ConcurrentHashMap.newKeySet();

  private final RunLedger ledger;
  private final Ports ports;
  private final ExecutorService workers =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("docker-", 0).factory());
  private volatile boolean filterInstalled;

  private DockerInfrastructure(
      Engine engine,
      ClusterEvents events,
      Map<String, Service> services,
      List<String> nodes,
      RunLedger ledger,
      Ports ports) {
    this.engine = engine;
    this.ports = ports;
    this.engineMonitor = new EngineMonitor(engine, events);
    this.services = services;
    this.cleanExits = new CleanExits(nodes, events);
    this.disks = new ClusterDisks(ledger, events);
    this.mounts = new RunMounts(engine.client(), ledger.id());
    this.ledger = ledger;
  }

  static DockerInfrastructure create(
      ClusterLayout layout,
      Map<String, String> imageIds,
      RunLedger ledger,
      RandomGenerator random,
      ClusterEvents events)
      throws IOException, EnvironmentException {
    Map<String, Service> services = services(layout);
    Map<String, Service> upgraded =
        layout.upgraded().isPresent() ? services(layout.upgraded().get()) : ImmutableMap.of();
    layout.system().ability(ComposeProject.class).stream()
        .flatMap(project -> project.warnings().stream())
        .forEach(warning -> events.progress("warning: " + warning));
    Engine engine = Engine.connect();
    Images images =
        new Images(new EngineImages(engine.client(), events::progress), events::progress);
    images.ensure(Pod.IMAGE, Optional.of(Pod.IMAGE_RECIPE));
    Set<String> ensured = new HashSet<>();
    for (Service service : Iterables.concat(services.values(), upgraded.values())) {
      String name = service.image().reference();
      if (ensured.add(name) && engine.pinned(name, imageIds).equals(name)) {
        images.ensure(service);
      }
    }
    DockerSweeper.register(ledger);
    DockerInfrastructure infrastructure =
        new DockerInfrastructure(
            engine, events, services, layout.nodes(), ledger, new Ports(random));
    infrastructure.upgradedServices.putAll(upgraded);
    infrastructure.imageIds.putAll(imageIds);
    try {
      infrastructure.startPods(layout, random);
      infrastructure.mounts.copy(
          services.values().stream().flatMap(service -> service.mounts().stream()).toList(),
          events::progress);
      infrastructure.engineMonitor.start();
      return infrastructure;
    } catch (ClusterNetwork.NameTakenException e) {
      throw e; // Everything that has this run's label belongs to the other run.
    } catch (EnvironmentException | RuntimeException e) {
      throw infrastructure.abortCreation("cannot set up the cluster in Docker", e);
    }
  }

  /**
   * Returns the services of a Compose file or, for other systems, an identical service for each
   * node.
   */
  private static Map<String, Service> services(ClusterLayout layout) throws EnvironmentException {
    Optional<ComposeProject> project = layout.system().ability(ComposeProject.class);
    if (project.isPresent()) {
      return project.get().services(layout.options());
    }
    Map<String, Service> services = new LinkedHashMap<>();
    for (String node : layout.nodes()) {
      ContainerImage image =
          layout
              .system()
              .imageOf(node, layout.options())
              .orElseThrow(() ->
                  new EnvironmentException(
                      "no container image is configured for " + layout.system().name(),
                      "Specify one with --image."));
      services.put(node, Service.plain(node, image));
    }
    return services;
  }

  private void startPods(ClusterLayout layout, RandomGenerator random) throws EnvironmentException {
    Optional<Subnet> required = Subnet.requiredBy(services.values());
    ClusterNetwork network =
        ClusterNetwork.create(engine.client(), ledger.id(), runResourceLabels(), required, random);
    if (network.isUnreachable()) {
      throw new EnvironmentException(
          "Faultline is running in a container that cannot reach the cluster's network",
          "Start that container with 'docker run --network host'. On macOS or Windows, run"
              + " Faultline outside a container.");
    }
    if (layout.disksCanFail() && !network.isOnThisMachine()) {
      throw new EnvironmentException(
          "disk faults require a container engine that runs directly on this machine",
          "Remove 'disk' from --faults, or use --cluster process.");
    }

    Map<String, String> addresses = network.subnet().assignAddresses(services.values());
    Map<String, CompletableFuture<Pod>> starting = new LinkedHashMap<>();
    services.forEach((node, service) ->
        starting.put(
            node,
            CompletableFuture.supplyAsync(() -> startPod(network, service, addresses), workers)));
    // Waits for all attempts, even if some fail, so that cleanup finds every pod.
    CompletableFuture.allOf(starting.values().toArray(CompletableFuture<?>[]::new)).join();
    starting.forEach((node, pod) -> pods.put(node, pod.join()));
  }

  private Pod startPod(
      ClusterNetwork network, Service service, Map<String, String> addressByService) {
    try {
      return Pod.start(
          engine.client(),
          network,
          containerName(service.name()) + "-pod",
          Objects.requireNonNull(addressByService.get(service.name())),
          runResourceLabels(),
          service,
          PodNames.of(service, services.values(), addressByService),
          ports);
    } catch (IOException e) {
      throw new CompletionException(e.getMessage(), e);
    }
  }

  String containerName(String node) {
    return "faultline-" + ledger.id() + "-" + node;
  }

  Map<String, String> runResourceLabels() {
    return Engine.runResourceLabels(ledger.id());
  }

  /** Returns the runner for test commands in the container of {@code node}, which may have none. */
  CommandRunner commands(
      String node, ProgramOutput output, Supplier<BooleanSupplier> exitCheckFactory) {
    return new ContainerCommands(
        engine.client(),
        node,
        containerName(node),
        runResourceLabels(),
        workers,
        output,
        exitCheckFactory,
        new AtomicInteger());
  }

  /** Runs {@code task} after {@code delay}, unless the cluster has been closed by then. */
  void schedule(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> {
          try {
            workers.execute(task);
          } catch (RejectedExecutionException _) {
            // The cluster has been closed.
          }
        });
  }

  /**
   * Removes all resources after {@code failure} has prevented the cluster's creation, and returns
   * the exception to report to the user. Resources that cannot be removed stay in the ledger.
   */
  EnvironmentException abortCreation(String message, Exception failure) {
    EnvironmentException error =
        failure instanceof EnvironmentException environmentError
            ? environmentError
            : engine.isResponsive()
                ? new EnvironmentException(
                    message + ": " + failure.getMessage(),
                    "Run '" + ShellCommand.of(List.of("doctor")) + "' to check this machine.",
                    failure)
                : new EnvironmentException(
                    message + ": the container engine stopped responding",
                    "Restart Docker and try again.",
                    failure);
    try {
      close();
    } catch (IOException e) {
      error.addSuppressed(e);
    }
    return error;
  }

  ClusterLinks createLinks(ClusterLayout layout, ClusterEvents events)
      throws IOException, EnvironmentException {
    return switch (layout.links()) {
      case PACKETS -> {
        PacketFilter filter = PacketFilter.install(engine.client(), ledger.id(), pods);
        filterInstalled = true;
        DockerSweeper.registerFilter(ledger);
        yield new FilteredLinks(filter, pods, workers, cleanExits::faultInjected);
      }
      case PROXIES ->
          !layout.roles(ClusterKind.DOCKER).named().isEmpty()
              ? RedirectedLinks.create(
                  layout, this, warning -> events.progress("warning: " + warning))
              : GatewayLinks.create(
                  layout.system().clientRole(),
                  pods,
                  pods.values().iterator().next().peerPort(),
                  layout.linkSeed());
      case DIRECT, SIMULATED ->
          throw new IllegalArgumentException("containers have a packet filter or proxies");
    };
  }

  /**
   * Removes all of the run's resources, including the nodes' containers and the packet filter.
   * Times out if the engine hangs.
   */
  @Override
  public void close() throws IOException {
    engineMonitor.close();
    try {
      CompletableFuture.runAsync(this::removeRunResources, workers)
          .orTimeout(CLEANUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .join();
      workers.shutdown();
      ports.close();
    } catch (CompletionException e) {
      ledger.retain();
      throw new IOException(
          "cannot remove the Docker resources of run "
              + ledger.id()
              + "; the next run will try again",
          e.getCause());
    }
  }

  private void removeRunResources() {
    try {
      try {
        DockerSweeper.sweep(engine.client(), ledger.id());
        disks.close();
      } finally {
        if (filterInstalled) {
          DockerSweeper.removeFilter(engine.client(), ledger.id());
        }
      }
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
