package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.model.EventLoopDriver;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.grpc.ClientLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;

/**
 * The simulated host on which the clients and probes of a {@link ProgramCluster} run, and the
 * network that connects it to the nodes. No faults are injected into it. All methods are called by
 * tasks on the run's event loop, and their stages complete there.
 */
public abstract class ClientHost implements AutoCloseable {

  /** The host's name in network links, logs and trace events. */
  public static final String NAME = "harness";

  /** Creates client hosts of one kind, and runs the event loop in the way that they require. */
  public interface Provider {

    /** Returns whether these hosts require a patched JVM, and this JVM is not one. */
    boolean needsPatchedJvm();

    /**
     * Creates a host whose clients have not started yet.
     *
     * @throws EnvironmentException if this JVM cannot run such a host
     */
    ClientHost create(SystemDescription system, SimulationContext context)
        throws EnvironmentException;

    /** Creates the event loop of a run. */
    SimulationLoop newLoop(VirtualScheduler scheduler);
  }

  /**
   * The configuration of the clients.
   *
   * @param clients each node's client address
   * @param metrics each node's metrics address; empty if the system serves no metrics
   * @param folder the directory to which clients may write, which need not exist
   * @param environment the clients' environment variables
   * @param log the file that receives their output
   */
  public record Setup(
      Map<String, InetSocketAddress> clients,
      Map<String, InetSocketAddress> metrics,
      Path folder,
      Map<String, String> environment,
      Path log) {}

  private final SimulatedNetwork links;
  private final LoopbackNetwork network;
  private final Optional<SSLContext> tls;

  /**
   * Creates the network.
   *
   * @param now returns the current virtual time in nanoseconds, including the time that the running
   *     task has used
   */
  protected ClientHost(SimulationContext context, LongSupplier now) {
    // Network deliveries run no program code.
    Scheduler anyThread = context.scheduler().forAnyThread();
    this.links =
        new SimulatedNetwork(
            anyThread, context.randomStream("network"), context.faultRates().withDriftOnly());
    this.network = new LoopbackNetwork(anyThread, links, now);
    this.tls = context.certificates().map(each -> each.client(context.randomStream("tls")));
    if (context.watch() instanceof Tracer tracer) {
      network.setTracer(tracer);
    }
  }

  final SimulatedNetwork links() {
    return links;
  }

  /** Returns the network that the nodes share with each other and with this host. */
  public final LoopbackNetwork network() {
    return network;
  }

  /** Returns the TLS context of this run's clients; empty if they do not use TLS. */
  public final Optional<SSLContext> tls() {
    return tls;
  }

  /** Returns {@code plain} for HTTP/1.1 clients, with TLS if the run uses it. */
  public final ClientLoop forHttp(ClientLoop plain) {
    return tls.isEmpty() ? plain : new TlsLoop(plain, tls.get(), "http/1.1");
  }

  /** Returns {@code plain} for the clients of {@code driver}, with TLS if the run uses it. */
  public final ClientLoop forDriver(EventLoopDriver driver, ClientLoop plain) {
    return tls.isEmpty() ? plain : new TlsLoop(plain, tls.get(), driver.applicationProtocol());
  }

  /**
   * Creates the machine for a node whose Java program shares this host's JVM.
   *
   * @throws UnsupportedOperationException if this host has no simulated threads
   */
  public NodeMachine javaMachine(NodeMachine.Setup setup) throws EnvironmentException, IOException {
    throw new UnsupportedOperationException("Java nodes require simulated threads");
  }

  /** Prepares the probes. Called once, before any of the methods below. */
  public abstract void start(Setup setup) throws IOException;

  /** Applies the background fault rates in {@code rates} to nodes that share this host's JVM. */
  public void setFaultRates(SimulatorFaultRates rates) {}

  /**
   * Returns the system's clients. Each of their calls completes within {@code timeout}.
   *
   * @param clientSystem this host's system, whose driver has the processes of any client program
   */
  public abstract ClientFactory clients(SystemDescription clientSystem, Duration timeout);

  /** Returns a client that changes the membership of the cluster of {@code nodes}. */
  public abstract Membership membership(Map<String, NodeAddresses> nodes);

  /** See {@link ProgramCluster#status}. */
  public abstract CompletionStage<NodeStatus> status(String node);

  /** See {@link ProgramCluster#checkHealth}. */
  public abstract CompletionStage<Void> checkHealth(String node);

  /** See {@link ProgramCluster#version()}. */
  public abstract CompletionStage<Optional<String>> version();

  /** See {@link ProgramCluster#version(String)}. */
  public abstract CompletionStage<Optional<String>> version(String node);

  /** See {@link ProgramCluster#metrics}. */
  public abstract CompletionStage<String> metrics(String node, Duration timeout);

  /** Runs an action of a custom fault, which may block. */
  public abstract <T> CompletionStage<T> runBlocking(Callable<T> task);

  /** Stops the clients and probes. May be called even if {@link #start} was not, or failed. */
  @Override
  public abstract void close() throws IOException;
}
