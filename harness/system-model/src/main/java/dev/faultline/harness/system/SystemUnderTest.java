package dev.faultline.harness.system;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.Roles;
import dev.faultline.workloads.Workload;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;

/**
 * A distributed system that Faultline can test: how to start a node, query its status, and create
 * clients. Implementations are discovered by {@link java.util.ServiceLoader} or read from a system
 * file. They must be immutable and thread-safe.
 */
public interface SystemUnderTest extends SystemDriver {

  /** Returns the name by which users choose this system, such as {@code raft}. */
  String name();

  /** Returns a one-line description of this system. */
  String description();

  /** Returns the deviations (deliberately injected bugs) that can be enabled; none by default. */
  default List<KnownBug> deviations() {
    return List.of();
  }

  /**
   * A bug that can be enabled in a system, to test whether Faultline detects it.
   *
   * @param name the name that enables it
   * @param summary a one-sentence description
   */
  record KnownBug(String name, String summary) {}

  /**
   * Returns a workload with operations and correctness rules specific to this system, if it has
   * one.
   */
  default Optional<Workload> rules() {
    return Optional.empty();
  }

  /**
   * Returns further named properties, such as a memory limit, that distinguish this system in a
   * comparison with others.
   */
  default Map<String, String> facts() {
    return Map.of();
  }

  /**
   * Returns whether {@code exitCode} indicates a failure of the environment, such as an unavailable
   * port, rather than a bug in the system.
   */
  default boolean isEnvironmentFailure(int exitCode) {
    return false;
  }

  /**
   * Validates {@code options} before any node starts. Returns why nodes could not start with them
   * and what to use instead, or empty if no problem is known.
   */
  default Optional<String> refusal(SystemOptions options) {
    return Optional.empty();
  }

  /**
   * Returns a copy of this system that uses TLS, or empty if TLS is not supported. Its nodes are
   * given {@linkplain NodeAddresses#tls TLS files}, and must use TLS with clients and peers, but
   * not on the metrics port. Its clients and its status, health and peer probes also use TLS, and
   * present the certificate of {@code context}.
   */
  @Override
  default Optional<? extends SystemUnderTest> withTls(SSLContext context) {
    return Optional.empty();
  }

  /**
   * Returns the roles of a cluster of {@code nodes}. By default, all nodes are alike. A system with
   * roles determines the names of its nodes itself.
   */
  default Roles roles(List<String> nodes) {
    return Roles.single(nodes);
  }

  /**
   * Returns the system that defines the role of {@code node}: its ports, health check, peer routing
   * and clocks. Nodes are always launched through this system, not the returned one.
   */
  default SystemUnderTest systemOf(String node) {
    return this;
  }

  /**
   * Returns the stages in which a cluster of {@code nodes} starts. By default there are none: all
   * nodes start at once, and need no setup.
   */
  default List<StartStage> startStages(List<String> nodes) {
    return List.of();
  }

  /** Returns the configurations that hunts choose from; none by default. */
  default Variants huntVariants() {
    return Variants.NONE;
  }

  /** Returns how a node addresses its peers. */
  PeerRouting peerRouting();

  /** Returns how nodes read the time. */
  default Timekeeping timekeeping() {
    return Timekeeping.UNKNOWN;
  }

  /**
   * Returns the additional ports on which nodes listen for peers, by name. The numbers apply to
   * containers; processes are assigned free ports.
   */
  default Map<String, Integer> morePorts() {
    return Map.of();
  }

  /**
   * Returns the files to create in a node's data directory before its first start, as a map from
   * file name to content.
   */
  default Map<String, String> files(NodeAddresses node, SystemOptions options) {
    return Map.of();
  }

  /**
   * Returns the command that starts a node, which may daemonize. The process need not watch for its
   * parent's exit if the operating system can terminate it with its parent.
   *
   * @throws EnvironmentException if the executable is not on this machine; the message explains how
   *     to install it
   */
  Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException;

  /**
   * Returns the simulator to use for a node's program, or empty for automatic detection: Java
   * programs run in the simulator's JVM, and all others as Linux programs.
   */
  default Optional<ProgramKind> simulatedAs() {
    return Optional.empty();
  }

  /** Returns whether simulated nodes have separate hosts. By default they share one. */
  default SimulatedHosts simulatedHosts() {
    return SimulatedHosts.SHARED;
  }

  /**
   * Returns a command that fills a simulated node's data directory before its first start, or an
   * empty list. The simulator runs each distinct command once, and copies the result for later
   * runs.
   */
  default List<String> simulatedInit(NodeAddresses node, SystemOptions options) {
    return List.of();
  }

  /** Returns the image of a node's container; empty if there is none. */
  Optional<ContainerImage> image(SystemOptions options);

  /** Returns the image of {@code node}, which depends on its role; empty if there is none. */
  default Optional<ContainerImage> imageOf(String node, SystemOptions options) {
    return image(options);
  }

  /** Returns how a node's container is started: the arguments of its image's entry point. */
  Launch container(NodeAddresses node, SystemOptions options);

  /** Returns whether a node serves {@code /metrics}. */
  default boolean servesMetrics() {
    return true;
  }

  @Override
  default boolean reportsStatus() {
    return true;
  }

  @Override
  StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints);

  /**
   * Checks that a node is ready to serve. Called before a run begins, in addition to the status
   * probe if the system has one. Completes exceptionally if the node is unhealthy or does not
   * respond within {@code timeout}. The default always succeeds, which leaves readiness to the
   * status probe.
   *
   * @param client the node's client address
   * @param metrics the node's metrics address, if it serves metrics
   */
  default CompletionStage<Void> checkHealth(
      InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Sends a probe to the peer port at {@code address}, which may be a link proxy. Completes with
   * the round-trip time in nanoseconds, or exceptionally if there is no response within {@code
   * timeout}.
   *
   * @param payloadBytes the size of the payload, all of which the peer must read before it
   *     responds; 0 for the smallest possible probe
   */
  CompletionStage<Long> probePeer(InetSocketAddress address, int payloadBytes, Duration timeout);

  /** Queries the status of nodes. Implementations must be thread-safe and must not block. */
  interface StatusProbe extends AutoCloseable {

    /**
     * Queries the status of {@code node} over a new connection. Completes exceptionally if there is
     * no response within {@code timeout}.
     */
    CompletionStage<NodeStatus> status(String node, Duration timeout);

    /**
     * Queries the software version of {@code node}; empty if it does not report one. Completes
     * exceptionally if there is no response within {@code timeout}.
     */
    default CompletionStage<Optional<String>> version(String node, Duration timeout) {
      return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    void close();
  }
}
