package dev.faultline.harness.system;

import dev.faultline.harness.Plugins;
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
 * A system whose nodes are Java programs on this JVM's class path, each in a process of its own:
 * the shortest way to test a server that lies beside its tests.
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
 * <p>A subclass is public, has a public constructor without parameters, and is chosen by its full
 * name. It overrides {@link #clients} if the harness is to drive the load, and {@link #peerRouting}
 * if the links between the nodes are to be broken too.
 */
public abstract class JavaSystem implements SystemUnderTest {

  private static final List<String> SMALL_AND_SOON_READY =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m");

  private final Class<?> program;

  /**
   * Makes one.
   *
   * @param program the class whose {@code main} method is a node
   */
  protected JavaSystem(Class<?> program) {
    this.program = program;
  }

  /** Returns what {@code node} is told on its command line: at least where to listen. */
  protected abstract List<String> arguments(NodeAddresses node);

  /** Returns what its JVM is told; a small heap that is soon ready unless overridden. */
  protected List<String> jvmArguments() {
    return SMALL_AND_SOON_READY;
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

  /** Nodes dial one another directly unless a subclass says that they need not. */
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

  /** A program that came with a plugin is not on the class path of this JVM. */
  private String classPath() {
    String ours = System.getProperty("java.class.path");
    return JavaSystem.class.getClassLoader().equals(program.getClassLoader())
        ? ours
        : Plugins.placeOf(program) + File.pathSeparator + ours;
  }

  /** There is no image of what lies beside tests. */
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
  public boolean tellsStatus() {
    return false;
  }

  @Override
  public StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    throw new UnsupportedOperationException(
        "the nodes of " + name() + " do not tell how they stand");
  }

  /** A node is fit to serve when it accepts connections of clients. */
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
   * Returns clients through which the harness drives the load.
   *
   * @throws UnsupportedOperationException unless overridden: then only a test's own clients can
   *     speak to the nodes
   */
  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    throw new UnsupportedOperationException(
        "Override clients() in " + getClass().getName() + ", or use your own clients in the test.");
  }
}
