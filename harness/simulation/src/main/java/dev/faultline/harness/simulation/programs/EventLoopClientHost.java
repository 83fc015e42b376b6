package dev.faultline.harness.simulation.programs;

import com.google.common.collect.Maps;
import dev.faultline.harness.cluster.NodeProbes;
import dev.faultline.harness.cluster.RoleStatusProbe;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.system.HealthCheck;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest.StatusProbe;
import dev.faultline.harness.system.driver.EventLoopHttp;
import dev.faultline.harness.system.driver.HttpReply;
import dev.faultline.harness.system.model.EventLoopDriver;
import dev.faultline.harness.system.model.EventLoopMembership;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.grpc.ClientLoop;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients and probes directly on the event loop. They use neither threads nor the JDK's
 * sockets, so the JVM need not be patched. Each driver must be an {@link EventLoopDriver}.
 */
public final class EventLoopClientHost extends ClientHost {

  /** Creates these hosts, for systems that they {@linkplain #supports support}. */
  public static final Provider PROVIDER =
      new Provider() {
        @Override
        public boolean needsPatchedJvm() {
          return false;
        }

        @Override
        public ClientHost create(SystemDescription system, SimulationContext context) {
          return new EventLoopClientHost(system, context);
        }

        @Override
        public SimulationLoop newLoop(VirtualScheduler scheduler) {
          return new ProgramLoop(scheduler) {
            @Override
            protected void beforeRunning(BooleanSupplier isOver) {
              // Without simulated Java threads, the loop can move to the tracer thread and stay
              // there.
              scheduler.allowAnyThreadUntil(isOver);
            }
          };
        }
      };

  /**
   * The virtual time that it takes to start a probe. It equals the time slice of a simulated Java
   * thread, so that a seed gives the same run with either kind of client host.
   */
  private static final long PROBE_START_NANOS = 2_000;

  private final SystemDescription system;
  private final VirtualScheduler scheduler;
  private final ClientLoop loop = new ClientSockets(network(), () -> NAME);
  private final EventLoopHttp secureHttp = new EventLoopHttp(forHttp(loop));
  private final EventLoopHttp http = new EventLoopHttp(loop);
  private final Queue<Runnable> waitingProbes = new ArrayDeque<>();
  private Map<String, InetSocketAddress> clients = Map.of();
  private Map<String, InetSocketAddress> metrics = Map.of();
  private @Nullable StatusProbe statusProbe;

  private EventLoopClientHost(SystemDescription system, SimulationContext context) {
    super(context, context.scheduler()::nowNanos);
    this.system = system;
    this.scheduler = context.scheduler();
  }

  /** Returns whether the clients and probes of {@code system} can run on the event loop. */
  public static boolean supports(SystemDescription system) {
    boolean queriesNeedThreads =
        system.ability(RoleQueries.class).stream()
            .flatMap(queries -> queries.targets().values().stream())
            .anyMatch(target -> !supportsDriver(target.driver()));
    return supportsDriver(system.driver())
        && !queriesNeedThreads
        && system.comparedSupportingRoles().stream()
            .allMatch(role -> supportsDriver(system.roleOf(role.nodes().getFirst()).driver()))
        && system.roles().values().stream()
            .filter(RoleDescription::hasStatusProbe)
            .allMatch(role -> supportsDriver(role.driver()));
  }

  private static boolean supportsDriver(SystemDriver driver) {
    return driver instanceof EventLoopDriver eventDriven && !eventDriven.needsThreads();
  }

  @Override
  public void start(Setup setup) {
    clients = setup.clients();
    metrics = setup.metrics();
    // A due task ends the turn of a node, and a host with threads has one at this time.
    scheduler.after(PROBE_START_NANOS, () -> {});
    statusProbe = RoleStatusProbe.of(system, clients, this::statusProbe);
  }

  private StatusProbe statusProbe(RoleDescription role, Map<String, InetSocketAddress> nodes) {
    EventLoopDriver driver = role.ability(EventLoopDriver.class).orElseThrow();
    return driver.statusProbe(forDriver(driver, loop), nodes);
  }

  @Override
  public ClientFactory clients(SystemDescription clientSystem, Duration timeout) {
    return clientSystem.openClients(
        clients,
        (each, nodes) -> {
          EventLoopDriver driver = (EventLoopDriver) each;
          return driver.clients(forDriver(driver, loop), nodes, timeout);
        });
  }

  @Override
  public Membership membership(Map<String, NodeAddresses> nodes) {
    EventLoopMembership driver =
        system
            .roleOf(nodes.keySet().iterator().next())
            .ability(EventLoopMembership.class)
            .orElseThrow();
    return driver.membership(
        forDriver(driver, loop), Maps.filterKeys(clients, nodes::containsKey), nodes);
  }

  @Override
  public CompletionStage<NodeStatus> status(String node) {
    return statusProbe == null
        ? CompletableFuture.failedFuture(
            new UnsupportedOperationException(system.name() + " has no status probe"))
        : statusProbe.status(node, NodeProbes.TIMEOUT);
  }

  /** Makes the same check as {@link HealthCheck#check}. */
  @Override
  public CompletionStage<Void> checkHealth(String node) {
    InetSocketAddress client = Objects.requireNonNull(clients.get(node), node);
    return probe(() -> {
      HealthCheck check = system.roleOf(node).probes().declaredCheck().orElse(HealthCheck.NONE);
      if (check.isNone() || client.getPort() == 0) { // A Compose service may have no port.
        return CompletableFuture.completedFuture(null);
      }
      String path = check.path();
      return path == null
          ? connect(client)
          : get(metrics.getOrDefault(node, client), path, NodeProbes.TIMEOUT).thenRun(() -> {});
    });
  }

  /** Completes when {@code server} has accepted a connection. */
  private CompletionStage<Void> connect(InetSocketAddress server) {
    CompletableFuture<Void> accepted = new CompletableFuture<>();
    ClientLoop.Listener listener =
        new ClientLoop.Listener() {
          @Override
          public void connected() {
            accepted.complete(null);
          }

          @Override
          public void received(byte[] data, int length) {}

          @Override
          public void connectionFailed(String reason) {
            accepted.completeExceptionally(new ConnectException(reason));
          }
        };
    ClientLoop.ClientSocket wire = loop.dial(server, listener);
    Runnable cancelTimer =
        loop.schedule(NodeProbes.TIMEOUT, () -> listener.connectionFailed("no connection in time"));
    return accepted.whenComplete((_, failure) -> {
      cancelTimer.run();
      wire.close();
    });
  }

  /** Requests {@code path} over a new connection. Fails unless the status is 2xx. */
  private CompletionStage<String> get(InetSocketAddress server, String path, Duration timeout) {
    String location = NodeAddresses.text(server) + path;
    boolean isSecure = tls().isPresent() && !metrics.containsValue(server);
    return (isSecure ? secureHttp : http)
        .send(
            "GET",
            URI.create((isSecure ? "https://" : "http://") + location),
            Map.of("Connection", "close"),
            "",
            timeout)
        .thenCompose((HttpReply response) ->
            response.statusCode() / 100 == 2
                ? CompletableFuture.completedFuture(response.body())
                : CompletableFuture.failedFuture(
                    new IOException(location + " answers with status " + response.statusCode())));
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    Optional<String> declared = system.info().version();
    return probe(() ->
        statusProbe == null
            ? CompletableFuture.completedFuture(declared)
            : NodeProbes.reportedVersions(statusProbe, clients.keySet())
                .thenApply(reported -> reported.or(() -> declared)));
  }

  @Override
  public CompletionStage<Optional<String>> version(String node) {
    return probe(() ->
        statusProbe == null
            ? CompletableFuture.completedFuture(Optional.empty())
            : statusProbe.version(node, NodeProbes.TIMEOUT));
  }

  @Override
  public CompletionStage<String> metrics(String node, Duration timeout) {
    InetSocketAddress server = metrics.get(node);
    return server == null
        ? CompletableFuture.failedFuture(new IOException(node + " serves no metrics"))
        : probe(() -> get(server, "/metrics", timeout));
  }

  /** Starts probes one at a time, and completes their results in a separate task. */
  private <T> CompletionStage<T> probe(Supplier<CompletionStage<T>> probe) {
    CompletableFuture<T> result = new CompletableFuture<>();
    waitingProbes.add(() ->
        CompletableFuture.completedStage(probe)
            .thenCompose(Supplier::get)
            .whenComplete((value, failure) ->
                scheduler.post(() -> {
                  if (failure == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(failure);
                  }
                })));
    if (waitingProbes.size() == 1) {
      scheduler.after(PROBE_START_NANOS, this::startNextProbe);
    }
    return result;
  }

  private void startNextProbe() {
    Runnable next = waitingProbes.remove();
    if (!waitingProbes.isEmpty()) {
      scheduler.after(PROBE_START_NANOS, this::startNextProbe);
    }
    next.run();
  }

  @Override
  public <T> CompletionStage<T> runBlocking(Callable<T> task) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("custom faults require simulated threads"));
  }

  /** Does nothing: the connections exist only in the simulated network, which ends with the run. */
  @Override
  public void close() {}
}
