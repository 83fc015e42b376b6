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
  public interface LeaderQuery {
    boolean leads(InetSocketAddress node) throws Exception;
  }

  private final SystemDriver driver;
  private final Map<String, InetSocketAddress> nodes;
  private final LeaderQuery leaderQuery;
  private final Map<String, CompletableFuture<NodeStatus>> pendingQueries =
      new ConcurrentHashMap<>();

  /**
   * Creates a probe that queries {@code nodes} with {@code leaderQuery}, using the class loader of
   * {@code driver} as the context class loader.
   */
  public Leaders(
      SystemDriver driver, Map<String, InetSocketAddress> nodes, LeaderQuery leaderQuery) {
    this.driver = driver;
    this.nodes = nodes;
    this.leaderQuery = leaderQuery;
  }

  /**
   * Returns whether {@code driver} overrides the default {@code leads} method of the interface
   * {@code driverInterface}.
   */
  static boolean overridesLeads(
      SystemDriver driver, Class<? extends SystemDriver> driverInterface) {
    return overridesMethod(driver, driverInterface, "leads", InetSocketAddress.class);
  }

  /**
   * Returns whether {@code driver} overrides the default method {@code name} of the interface
   * {@code driverInterface}.
   */
  static boolean overridesMethod(
      SystemDriver driver,
      Class<? extends SystemDriver> driverInterface,
      String name,
      Class<?>... parameterTypes) {
    try {
      return driver.getClass().getMethod(name, parameterTypes).getDeclaringClass()
          != driverInterface;
    } catch (NoSuchMethodException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public CompletionStage<NodeStatus> status(String node, Duration timeout) {
    return pendingQueries
        .compute(node, (unused, last) -> last != null && !last.isDone() ? last : queryStatus(node))
        .copy()
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  private CompletableFuture<NodeStatus> queryStatus(String node) {
    InetSocketAddress address = Objects.requireNonNull(nodes.get(node), node);
    return BlockingProbe.ask(
            () -> {
              Plugins.useClassLoaderOf(driver);
              return NodeStatus.of(node, leaderQuery.leads(address));
            })
        .toCompletableFuture();
  }

  @Override
  public void close() {}
}
