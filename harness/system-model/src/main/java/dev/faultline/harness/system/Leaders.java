package dev.faultline.harness.system;

import dev.faultline.harness.Plugins;
import dev.faultline.nemeses.NodeStatus;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A status probe that asks each node whether it is the leader. At most one query per node is in
 * flight: an unresponsive node is not queried again until it responds or closes the connection.
 */
public final class Leaders implements SystemUnderTest.StatusProbe {

  /** Queries whether a node is the leader. May block. */
  @FunctionalInterface
  public interface Leadership {
    boolean leads(InetSocketAddress node) throws Exception;
  }

  private final SystemDriver driver;
  private final Map<String, InetSocketAddress> nodes;
  private final Leadership leadership;
  private final Map<String, CompletableFuture<NodeStatus>> asked = new ConcurrentHashMap<>();

  /**
   * Creates a probe that queries {@code nodes} with {@code leadership}, using the class loader of
   * {@code driver} as the context class loader.
   */
  public Leaders(SystemDriver driver, Map<String, InetSocketAddress> nodes, Leadership leadership) {
    this.driver = driver;
    this.nodes = nodes;
    this.leadership = leadership;
  }

  /**
   * Returns whether {@code driver} overrides the default {@code leads} method of the interface
   * {@code port}.
   */
  static boolean areToldBy(SystemDriver driver, Class<? extends SystemDriver> port) {
    return hasOwn(driver, port, "leads", InetSocketAddress.class);
  }

  /**
   * Returns whether {@code driver} overrides the default method {@code name} of the interface
   * {@code port}.
   */
  static boolean hasOwn(
      SystemDriver driver, Class<? extends SystemDriver> port, String name, Class<?>... takes) {
    try {
      return driver.getClass().getMethod(name, takes).getDeclaringClass() != port;
    } catch (NoSuchMethodException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public CompletionStage<NodeStatus> status(String node, Duration timeout) {
    return asked
        .compute(node, (unused, last) -> last != null && !last.isDone() ? last : ask(node))
        .copy()
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  private CompletableFuture<NodeStatus> ask(String node) {
    InetSocketAddress address = Objects.requireNonNull(nodes.get(node), node);
    return BlockingProbe.ask(
            () -> {
              Plugins.showClassesOf(driver);
              return NodeStatus.of(node, leadership.leads(address));
            })
        .toCompletableFuture();
  }

  @Override
  public void close() {}
}
