package dev.faultline.harness.system;

import dev.faultline.harness.Plugins;
import dev.faultline.nemeses.NodeState;
import dev.faultline.workloads.client.ClientFactory;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A base class for systems whose nodes are Java programs on this JVM's class path, each run in a
 * separate process. It is the simplest way to test a server that is in the same project as its
 * tests.
 *
 * <pre>{@code
 * public final class StoreSystem extends JavaSystem {
 *   public StoreSystem() {
 *     super(StoreServer.class);
 *   }
 *
 *   protected List<String> arguments(NodeAddresses node) {
 *     return List.of(Integer.toString(node.client().getPort()), node.dataDirectory());
 *   }
 * }
 * }</pre>
 *
 * <p>A subclass must be public and have a public no-argument constructor. It is selected by its
 * fully qualified name. Override {@link #clients} to let Faultline generate the load, and {@link
 * #peerRouting} to enable network faults between nodes.
 */
public abstract class JavaSystem implements SystemUnderTest {

  private static final List<String> DEFAULT_JVM_ARGUMENTS =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m");

  private final Class<?> program;

  /**
   * Creates a system.
   *
   * @param program the class whose {@code main} method runs a node
   */
  protected JavaSystem(Class<?> program) {
    this.program = program;
  }

  /**
   * Returns the command-line arguments for {@code node}, which must at least specify where to
   * listen.
   */
  protected abstract List<String> arguments(NodeAddresses node);

  /** Returns the JVM options for a node. The default selects a small heap and a fast startup. */
  protected List<String> jvmArguments() {
    return DEFAULT_JVM_ARGUMENTS;
  }

  /** Returns the simple name of this class unless overridden. */
  @Override
  public String name() {
    return getClass().getSimpleName();
  }

  @Override
  public String description() {
    return program.getName() + ", one JVM per node";
  }

  /** Returns direct routing, without proxies between the nodes, unless overridden. */
  @Override
  public PeerRouting peerRouting() {
    return PeerRouting.DIRECT;
  }

  @Override
  public final Launch process(NodeAddresses node, SystemOptions options) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmArguments());
    command.add("-cp");
    command.add(classPath());
    command.add(program.getName());
    command.addAll(arguments(node));
    command.addAll(options.arguments());
    return Launch.of(command);
  }

  /**
   * Returns this JVM's class path, preceded by the program's location if it was loaded from a
   * plugin.
   */
  private String classPath() {
    String jvmClassPath = System.getProperty("java.class.path");
    return JavaSystem.class.getClassLoader().equals(program.getClassLoader())
        ? jvmClassPath
        : Plugins.codeSourceOf(program) + File.pathSeparator + jvmClassPath;
  }

  /** Returns empty: a program on the class path has no container image. */
  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return Optional.empty();
  }

  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    throw new UnsupportedOperationException(name() + " has no container image");
  }

  @Override
  public boolean servesMetrics() {
    return false;
  }

  @Override
  public boolean reportsStatus() {
    return nodeStateFields().contains(NodeState.Field.ROLE);
  }

  @Override
  public StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    throw new UnsupportedOperationException(
        "the nodes of " + name() + " do not tell how they stand");
  }

  /** Considers a node healthy when it accepts client connections. */
  @Override
  public CompletionStage<Void> checkHealth(
      InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout) {
    return HealthCheck.TCP.check(client, metrics, timeout);
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    return HealthCheck.TCP.probe(address, payloadBytes, timeout);
  }

  /**
   * Returns the clients with which Faultline generates the load.
   *
   * @throws UnsupportedOperationException unless overridden; the nodes can then be used only with a
   *     test's own clients
   */
  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    throw new UnsupportedOperationException(
        "Override clients() in " + getClass().getName() + ", or use your own clients in the test.");
  }
}
