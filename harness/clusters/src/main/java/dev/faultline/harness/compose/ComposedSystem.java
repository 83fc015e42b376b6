package dev.faultline.harness.compose;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.DriverBackedSystem;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.StartStage;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.workloads.Workload;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * A system under test whose containers are defined by a Compose file.
 *
 * @param delegate supplies the clients and probes for the nodes, as far as the file configures them
 * @param supportingSystem supplies the probes for the nodes that get no clients
 * @param services the containers by name, in file order
 * @param groups the services that these containers are replicas of
 * @param awaitsSetup the file's {@code setup-complete} key, if it has one
 * @param warnings messages about settings in the file that have no effect
 */
public record ComposedSystem(
    DriverBackedSystem delegate,
    DriverBackedSystem supportingSystem,
    Map<String, Service> services,
    List<ServiceGroup> groups,
    Optional<Boolean> awaitsSetup,
    List<String> warnings)
    implements DriverBackedSystem {

  /**
   * Returns whether a service will report {@code setup_complete}. Blocks.
   *
   * @param servicesWithCommands the names of the services that contain test commands
   */
  public SetupSignal setupSignal(List<String> servicesWithCommands) {
    return awaitsSetup
        .map(awaits -> awaits ? SetupSignal.REQUIRED : SetupSignal.UNLIKELY)
        .orElseGet(() -> SetupSignal.infer(services.values(), servicesWithCommands));
  }

  /**
   * Returns the services, with the image in {@code options}, if any, replacing every image of the
   * same repository regardless of its tag.
   *
   * @throws UserError if no service uses an image of that repository
   */
  public Map<String, Service> services(SystemOptions options) {
    if (options.image().isEmpty()) {
      return services;
    }
    String image = options.image().get();
    Map<String, Service> updated = new LinkedHashMap<>();
    services.forEach((name, service) ->
        updated.put(name, service.hasRepositoryOf(image) ? service.of(image) : service));
    if (updated.equals(services)
        && services.values().stream()
            .noneMatch(service -> service.image().reference().equals(image))) {
      throw new UserError(
          "image",
          "no service uses the image '%s'. For a Compose file, --image changes the tag of one of its images: %s"
              .formatted(
                  Service.withoutTag(image),
                  String.join(
                      ", ",
                      services.values().stream()
                          .map(service -> Service.withoutTag(service.image().reference()))
                          .distinct()
                          .toList())));
    }
    return updated;
  }

  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public String description() {
    return delegate.description();
  }

  @Override
  public Optional<Workload> rules() {
    return delegate.rules();
  }

  @Override
  public SystemDriver driver() {
    return delegate.driver();
  }

  @Override
  public DriverBackedSystem with(SystemDriver other) {
    return withDelegate(delegate.with(other));
  }

  private ComposedSystem withDelegate(DriverBackedSystem other) {
    return new ComposedSystem(other, supportingSystem, services, groups, awaitsSetup, warnings);
  }

  /** Returns the service of which {@code container} is a replica. */
  public ServiceGroup groupOf(String container) {
    return groups.stream()
        .filter(group -> group.containers().contains(container))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no service " + container));
  }

  static List<String> clientNodes(List<ServiceGroup> groups, List<String> nodes) {
    return nodes.stream()
        .filter(node ->
            groups.stream()
                .noneMatch(group -> !group.hasClients() && group.containers().contains(node)))
        .toList();
  }

  /** Each service is a role, which uses the services that it depends on. */
  @Override
  public Roles roles(List<String> nodes) {
    List<String> clients = clientNodes(groups, nodes);
    List<Role> roles = new ArrayList<>();
    for (ServiceGroup group : groups) {
      List<String> replicas = group.containers().stream().filter(nodes::contains).toList();
      if (!replicas.isEmpty()) {
        Set<String> dependencies =
            Objects.requireNonNull(services.get(replicas.getFirst())).startsAfter().keySet();
        List<String> uses =
            Stream.concat(replicas.stream(), dependencies.stream())
                .filter(nodes::contains)
                .map(node -> groupOf(node).faultTargetName())
                .distinct()
                .toList();
        boolean reportsLeader = replicas.equals(clients) && reportsStatus();
        List<String> faults =
            group.hasClients() ? faults().stream().map(FaultProvider::name).toList() : List.of();
        roles.add(new Role(group.faultTargetName(), replicas, uses, reportsLeader, faults));
      }
    }
    return new Roles(nodes, roles, clients, true);
  }

  @Override
  public SystemUnderTest systemOf(String node) {
    return groupOf(node).hasClients() ? this : withDelegate(supportingSystem);
  }

  /** The setup steps run for the nodes that get clients, once all services have been started. */
  @Override
  public List<StartStage> startStages(List<String> nodes) {
    List<String> clients = clientNodes(groups, nodes);
    return clients.isEmpty() ? List.of() : delegate.startStages(clients);
  }

  @Override
  public PeerRouting peerRouting() {
    return PeerRouting.DIRECT;
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    throw new EnvironmentException(
        name() + " is a Compose file, which runs only in Docker", "Remove --cluster.");
  }

  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return services(options).values().stream().map(Service::image).findFirst();
  }

  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    Service service = services.get(node.node());
    if (service == null) {
      throw new IllegalArgumentException("there is no service " + node.node());
    }
    return service.launch();
  }

  @Override
  public boolean servesMetrics() {
    return delegate.servesMetrics();
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    return delegate.version(filterClientNodes(endpoints));
  }

  /**
   * Checks the node's health. If its client port is unknown, the check always passes, so a running
   * container counts as healthy.
   */
  @Override
  public CompletionStage<Void> checkHealth(
      InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout) {
    return client.getPort() == 0
        ? CompletableFuture.completedFuture(null)
        : delegate.checkHealth(client, metrics, timeout);
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    return delegate.probePeer(address, payloadBytes, timeout);
  }

  @Override
  public List<? extends FaultProvider> faults() {
    return delegate.faults();
  }
}
