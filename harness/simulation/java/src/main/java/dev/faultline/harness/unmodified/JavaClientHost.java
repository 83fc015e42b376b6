package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.NodeProbes;
import dev.faultline.harness.cluster.RoleStatusProbe;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.programs.ClientHost;
import dev.faultline.harness.simulation.programs.ClientSockets;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.model.EventLoopDriver;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.unmodified.SharedLoader.IsolatedClientLoader;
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
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Runs a system's client library and probes on the threads of a simulated Java process. It also
 * holds the run's {@link JavaThreadScheduler}, of which a JVM has only one at a time.
 */
final class JavaClientHost extends ClientHost {

  static final Provider PROVIDER =
      new Provider() {
        @Override
        public boolean needsPatchedJvm() {
          return Hooks.definer == null;
        }

        @Override
        public ClientHost create(SystemDescription system, SimulationContext context)
            throws EnvironmentException {
          return JavaClientHost.create(system, context);
        }

        @Override
        public SimulationLoop newLoop(VirtualScheduler scheduler) {
          return new CarrierLoop(scheduler);
        }
      };

  private final SystemDescription system;
  private final SimulationContext context;
  private final JavaFdTable files = new JavaFdTable();
  private final JavaThreadScheduler threadScheduler;
  private Map<String, InetSocketAddress> addresses = Map.of();

  // Null until the host has started.
  private @Nullable JavaProcess process;
  private @Nullable NodeProbes probes;

  private JavaClientHost(SystemDescription system, SimulationContext context) {
    super(context, () -> JavaThreadScheduler.current().now());
    this.system = system;
    this.context = context;
    this.threadScheduler =
        new JavaThreadScheduler(
            context.scheduler(),
            new JavaKernel(network(), files),
            context.randomStream("threads"),
            context.seed().fork("world").value(),
            new ThreadStalls(context.randomStream("absences")),
            context.watch());
  }

  static JavaClientHost create(SystemDescription system, SimulationContext context)
      throws EnvironmentException {
    if (PROVIDER.needsPatchedJvm()) {
      throw new EnvironmentException(
          "this command cannot simulate " + system.name() + ", because it is an unmodified server",
          "Use 'run', 'hunt' or 'shrink', or --cluster process.");
    }
    return new JavaClientHost(system, context);
  }

  @Override
  public NodeMachine javaMachine(NodeMachine.Setup setup) throws EnvironmentException, IOException {
    return new JavaMachine(setup, context, files, threadScheduler);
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
    JavaRandomness.reseedAndResetCounters(context.seed().fork("chance").value());
    Hooks.world = threadScheduler;
    Statics.countsPlainAccesses = false; // Resets the setting of the previous simulation.
    process =
        new JavaProcess(
            NAME,
            JavaCommand.ofClassPath(System.getProperty("java.class.path"), setup.environment()),
            setup.folder(),
            null,
            setup.log(),
            SimulatedClock.exact(),
            _ -> {});
    // Keeps the process alive even when all client threads have exited.
    process.onNonDaemonThreadStart();
    JavaRandomness.resetPoolIds();
    Map<EventLoopDriver, SystemUnderTest.StatusProbe> eventLoopProbes = new LinkedHashMap<>();
    for (RoleDescription role : system.roles().values()) {
      eventLoopDriver(role)
          .filter(_ -> role.hasStatusProbe())
          .ifPresent(driver ->
              eventLoopProbes.computeIfAbsent(
                  driver, _ -> driver.statusProbe(forDriver(driver, sockets()), addresses)));
    }
    probes =
        runNow(() -> {
          // Otherwise it would be created lazily, at an unpredictable time.
          Objects.requireNonNull(process().commonPool());
          SystemDescription isolated = isolatedSystem();
          return new NodeProbes(
              isolated,
              addresses,
              setup.metrics(),
              RoleStatusProbe.of(
                  isolated,
                  addresses,
                  (role, endpoints) ->
                      eventLoopDriver(system.roleOf(endpoints.keySet().iterator().next()))
                          .map(eventLoopProbes::get)
                          .orElseGet(() -> RoleStatusProbe.open(role, endpoints))));
        });
  }

  /** Runs a part of the cluster's preparation in the process, before any node has started. */
  private <T> T runNow(Callable<T> task) {
    T result = threadScheduler.callNow(process(), task);
    JavaRandomness.resetPoolIds(); // The first run in a JVM creates additional pools.
    return result;
  }

  /** Returns the system with clients that share no state with earlier runs. Runs in the process. */
  private SystemDescription isolatedSystem() {
    Optional<SystemDriver> driver = IsolatedClientLoader.isolatedDriverOf(system);
    if (tls().isEmpty()) {
      return driver.map(system::withDriver).orElse(system);
    }
    SSLContext context = tls().get();
    SystemDescription secured = system.withTls(context).orElseThrow();
    return driver
        .map(each -> secured.withDriver(each.withTls(context).orElseThrow()))
        .orElse(secured);
  }

  /** Returns the driver of {@code role} if it runs on the event loop instead of threads. */
  private static Optional<EventLoopDriver> eventLoopDriver(RoleDescription role) {
    return role.ability(EventLoopDriver.class).filter(EventLoopDriver::prefersEventLoop);
  }

  private ClientSockets sockets() {
    return new ClientSockets(network(), process());
  }

  private <T> CompletionStage<T> callOnSimulatedThread(Callable<CompletionStage<T>> task) {
    return threadScheduler.callAsync(process(), task);
  }

  @Override
  public void setFaultRates(SimulatorFaultRates settings) {
    threadScheduler.setFaultRates(settings);
  }

  @Override
  public Membership membership(Map<String, NodeAddresses> nodes) {
    return new SimulatedMembership(
        threadScheduler.callNow(
            process(),
            () ->
                isolatedSystem()
                    .abilityOfAnyRole(MembershipChanges.class)
                    .orElseThrow()
                    .connect(addresses, nodes)),
        threadScheduler,
        process());
  }

  @Override
  public CompletionStage<NodeStatus> status(String node) {
    return eventLoopDriver(system.roleOf(node)).isPresent()
        ? probes().status(node)
        : callOnSimulatedThread(() -> probes().status(node));
  }

  @Override
  public CompletionStage<Void> checkHealth(String node) {
    return callOnSimulatedThread(() -> probes().checkHealth(node));
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return callOnSimulatedThread(probes()::version);
  }

  @Override
  public CompletionStage<Optional<String>> version(String node) {
    return callOnSimulatedThread(() -> probes().version(node));
  }

  @Override
  public CompletionStage<String> metrics(String node, Duration timeout) {
    return callOnSimulatedThread(() -> probes().metrics(node, timeout));
  }

  @Override
  public <T> CompletionStage<T> runBlocking(Callable<T> task) {
    return callOnSimulatedThread(() -> CompletableFuture.completedFuture(task.call()));
  }

  @Override
  public ClientFactory clients(SystemDescription clientSystem, Duration timeout) {
    Optional<EventLoopDriver> driver = eventLoopDriver(clientSystem.clientRole());
    if (driver.isPresent()) {
      return clientSystem.openClients(
          addresses,
          (each, nodes) ->
              each.equals(clientSystem.driver())
                  ? driver.get().clients(forDriver(driver.get(), sockets()), addresses, timeout)
                  : supportingRoleClients(each, nodes, timeout));
    }
    Map<String, ClientEndpoint> endpoints = new LinkedHashMap<>();
    addresses.forEach((node, address) -> endpoints.put(node, new ClientEndpoint.Address(address)));
    return new ThreadedClients(
        threadScheduler.callNow(process(), () -> isolatedSystem().clientsOf(endpoints, timeout)));
  }

  private ClientFactory supportingRoleClients(
      SystemDriver driver, Map<String, InetSocketAddress> nodes, Duration timeout) {
    return new ThreadedClients(
        threadScheduler.callNow(
            process(),
            () ->
                tls()
                    .<SystemDriver>flatMap(driver::withTls)
                    .orElse(driver)
                    .clients(nodes, timeout)));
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
      return callOnSimulatedThread(() -> delegate.open(node)).thenApply(ThreadedClient::new);
    }

    @Override
    public CompletionStage<Optional<String>> diagnose(String node, Operation probe) {
      return callOnSimulatedThread(() -> delegate.diagnose(node, probe));
    }

    @Override
    public void close() {
      threadScheduler.spawn(process(), "closing", delegate::close);
    }
  }

  private final class ThreadedClient implements Client {

    private final Client delegate;

    ThreadedClient(Client delegate) {
      this.delegate = delegate;
    }

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      return callOnSimulatedThread(() -> delegate.invoke(operation));
    }

    @Override
    public Optional<String> redirectedTo() {
      return delegate.redirectedTo();
    }

    @Override
    public CompletionStage<Void> close() {
      return callOnSimulatedThread(delegate::close);
    }
  }

  @Override
  public void close() throws IOException {
    if (process != null) {
      process.kill();
      files.closeAllOf(process);
      threadScheduler.discardThreads(process);
    }
    Hooks.world = null;
  }
}
