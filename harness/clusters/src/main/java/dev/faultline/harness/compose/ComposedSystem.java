package dev.faultline.harness.compose;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.ClientFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A system under test whose containers are defined by a Compose file.
 *
 * @param delegate supplies the clients and probes for the nodes, as far as the file configures them
 * @param services the services by name, in file order
 * @param awaitsSetup the file's {@code setup-complete} key, if it has one
 * @param warnings messages about settings in the file that have no effect
 */
public record ComposedSystem(
    SystemUnderTest delegate,
    Map<String, Service> services,
    Optional<Boolean> awaitsSetup,
    List<String> warnings)
    implements SystemUnderTest {

  /**
   * Returns whether a service will report {@code setup_complete}. Blocks.
   *
   * @param withCommands the names of the services that contain test commands
   */
  public SetupSignal setupSignal(List<String> withCommands) {
    return awaitsSetup
        .map(awaits -> awaits ? SetupSignal.REQUIRED : SetupSignal.UNLIKELY)
        .orElseGet(() -> SetupSignal.infer(services.values(), withCommands));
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
    Map<String, Service> others = new LinkedHashMap<>();
    services.forEach((name, service) ->
        others.put(name, service.hasRepositoryOf(image) ? service.of(image) : service));
    if (others.equals(services)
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
    return others;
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
  public boolean reportsStatus() {
    return delegate.reportsStatus();
  }

  @Override
  public StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    return delegate.statusProbe(endpoints);
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> endpoints) throws Exception {
    return delegate.version(endpoints);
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
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return delegate.clients(endpoints, timeout);
  }

  @Override
  public ClientFactory clientsOf(Map<String, ClientEndpoint> endpoints, Duration timeout) {
    return delegate.clientsOf(endpoints, timeout);
  }

  @Override
  public String adviceOnStart() {
    return delegate.adviceOnStart();
  }

  @Override
  public List<? extends FaultProvider> faults() {
    return delegate.faults();
  }
}
