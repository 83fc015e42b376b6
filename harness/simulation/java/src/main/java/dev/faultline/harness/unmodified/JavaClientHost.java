package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.NodeProbes;
import dev.faultline.harness.cluster.RoleStatusProbe;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.Surroundings;
import dev.faultline.harness.simulation.programs.ClientHost;
import dev.faultline.harness.simulation.programs.ClientSockets;
import dev.faultline.harness.simulation.programs.EventLoopEtcdClients;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.etcd.EtcdDriver;
import dev.faultline.harness.unmodified.SharedLoader.OwnClients;
import dev.faultline.harness.unmodified.hooks.Hooks;
import dev.faultline.harness.unmodified.hooks.Statics;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a system's client library and probes on the threads of a simulated Java process. It also
 * holds the run's {@link JavaWorld}, of which a JVM has only one at a time.
 */
final class JavaClientHost extends ClientHost {

  static final Provider PROVIDER =
      new Provider() {
        @Override
        public boolean needsPatchedJvm() {
          return Hooks.definer == null;
        }

        @Override
        public ClientHost create(SystemUnderTest system, Surroundings surroundings)
            throws EnvironmentException {
          return JavaClientHost.create(system, surroundings);
        }

        @Override
        public void runUntil(VirtualScheduler scheduler, BooleanSupplier isOver)
            throws EnvironmentException {
          new Loop(scheduler, isOver).runToEnd();
        }
      };

  private final SystemUnderTest system;
  private final Surroundings surroundings;
  private final JavaFiles files = new JavaFiles();
  private final JavaWorld world;
  private Map<String, InetSocketAddress> addresses = Map.of();

  // Null until the host has started.
  private @Nullable JavaProcess process;
  private @Nullable NodeProbes probes;

  private JavaClientHost(SystemUnderTest system, Surroundings surroundings) {
    super(surroundings, () -> JavaWorld.current().now());
    this.system = system;
    this.surroundings = surroundings;
    this.world =
        new JavaWorld(
            surroundings.scheduler(),
            new JavaKernel(network(), files),
            surroundings.randomStream("threads"),
            surroundings.seed().fork("world").value(),
            new ThreadStalls(surroundings.randomStream("absences")),
            surroundings.watch());
  }

  static JavaClientHost create(SystemUnderTest system, Surroundings surroundings)
      throws EnvironmentException {
    if (PROVIDER.needsPatchedJvm()) {
      throw new EnvironmentException(
          "this command cannot simulate " + system.name() + ", because it is an unmodified server",
          "Use 'run', 'hunt' or 'shrink', or --cluster process.");
    }
    return new JavaClientHost(system, surroundings);
  }

  @Override
  public NodeMachine javaMachine(NodeMachine.Setup setup) throws EnvironmentException, IOException {
    return new JavaMachine(setup, surroundings, files, world);
  }

  private JavaProcess process() {
    return Objects.requireNonNull(process);
  }

  private NodeProbes probes() {
    return Objects.requireNonNull(probes);
  }

  @Override
  public void start(Setup setup) throws IOException {
    addresses = setup.clients();
    JavaRandomness.begin(surroundings.seed().fork("chance").value());
    Hooks.world = world;
    Statics.countPlain = false; // Resets the setting of the previous simulation.
    process =
        new JavaProcess(
            NAME,
            JavaCommand.ofClassPath(System.getProperty("java.class.path"), setup.environment()),
            setup.folder(),
            null,
            setup.log(),
            new SimulatedClock(
                SimulatorFaultRates.CALM, surroundings.seed().fork("clock").random()),
            unused -> {});
    process.began(); // Keeps the process alive even when all client threads have exited.
    JavaRandomness.beginPools();
    EventLoopEtcdClients.Calls calls =
        new EventLoopEtcdClients.Calls(forGrpc(sockets()), addresses);
    Optional<SystemUnderTest.StatusProbe> threadless =
        addresses.keySet().stream()
            .flatMap(node -> etcdOf(node).stream())
            .findFirst()
            .map(etcd -> etcd.statusProbe(calls));
    probes =
        runNow(() -> {
          // Otherwise it would be created lazily, at an unpredictable time.
          Objects.requireNonNull(process().commonPool());
          SystemUnderTest isolated = isolatedSystem();
          return new NodeProbes(
              isolated,
              addresses,
              setup.metrics(),
              RoleStatusProbe.of(
                  isolated,
                  addresses,
                  (ofRole, endpoints) ->
                      etcdOf(endpoints.keySet().iterator().next()).isPresent()
                          ? threadless.orElseThrow()
                          : ofRole.statusProbe(endpoints)));
        });
  }

  /** Runs a part of the cluster's preparation in the process, before any node has started. */
  private <T> T runNow(Callable<T> task) {
    T result = world.callNow(process(), task);
    JavaRandomness.beginPools(); // The first run in a JVM creates additional pools.
    return result;
  }

  /** Returns the system with clients that share no state with earlier runs. Runs in the process. */
  private SystemUnderTest isolatedSystem() {
    SystemUnderTest isolated = OwnClients.of(system);
    return tls().isEmpty() ? isolated : isolated.withTls(tls().get()).orElseThrow();
  }

  private Optional<EtcdDriver> etcdOf(String node) {
    return EventLoopEtcdClients.etcd(RoleStatusProbe.reporterOf(system, node));
  }

  private ClientSockets sockets() {
    return new ClientSockets(network(), process());
  }

  private <T> CompletionStage<T> onThread(Callable<CompletionStage<T>> task) {
    return world.callAsync(process(), task);
  }

  @Override
  public void setFaultRates(SimulatorFaultRates settings) {
    world.setFaultRates(settings);
  }

  @Override
  public Membership membership(Map<String, NodeAddresses> nodes) {
    return new SimulatedMembership(
        runNow(() -> isolatedSystem().membership(addresses, nodes)), world, process());
  }

  @Override
  public CompletionStage<NodeStatus> status(String node) {
    return etcdOf(node).isPresent() ? probes().status(node) : onThread(() -> probes().status(node));
  }

  @Override
  public CompletionStage<Void> checkHealth(String node) {
    return onThread(() -> probes().checkHealth(node));
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return onThread(probes()::version);
  }

  @Override
  public CompletionStage<Optional<String>> version(String node) {
    return onThread(() -> probes().version(node));
  }

  @Override
  public CompletionStage<String> metrics(String node, Duration timeout) {
    return onThread(() -> probes().metrics(node, timeout));
  }

  @Override
  public <T> CompletionStage<T> carryOut(Callable<T> task) {
    return onThread(() -> CompletableFuture.completedFuture(task.call()));
  }

  @Override
  public ClientFactory clients(Duration timeout) {
    if (EventLoopEtcdClients.etcd(system).isPresent()) {
      return new EventLoopEtcdClients(forGrpc(sockets()), addresses, timeout);
    }
    Map<String, ClientEndpoint> endpoints = new LinkedHashMap<>();
    addresses.forEach((node, address) -> endpoints.put(node, new ClientEndpoint.Address(address)));
    return new ThreadedClients(
        world.callNow(process(), () -> isolatedSystem().clientsOf(endpoints, timeout)));
  }

  /** Runs the methods of a client factory, and those of its clients, on simulated threads. */
  private final class ThreadedClients implements ClientFactory {

    private final ClientFactory delegate;

    ThreadedClients(ClientFactory delegate) {
      this.delegate = delegate;
    }

    @Override
    public Set<Class<? extends Operation>> supports() {
      return delegate.supports();
    }

    @Override
    public CompletionStage<Client> open(String node) {
      return onThread(() -> delegate.open(node)).thenApply(ThreadedClient::new);
    }

    @Override
    public void close() {
      world.spawn(process(), "closing", delegate::close);
    }
  }

  private final class ThreadedClient implements Client {

    private final Client delegate;

    ThreadedClient(Client delegate) {
      this.delegate = delegate;
    }

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      return onThread(() -> delegate.invoke(operation));
    }

    @Override
    public Optional<String> redirectedTo() {
      return delegate.redirectedTo();
    }

    @Override
    public CompletionStage<Void> close() {
      return onThread(delegate::close);
    }
  }

  @Override
  public void close() throws IOException {
    if (process != null) {
      process.kill();
      files.forget(process);
      world.forget(process);
    }
    Hooks.world = null;
  }
}
