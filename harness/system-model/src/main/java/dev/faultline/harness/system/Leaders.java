package dev.faultline.harness.system;

import dev.faultline.harness.Plugins;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A status probe that asks each node whether it is the leader, or for its whole state. At most one
 * query per node is in flight: an unresponsive node is not queried again until it responds or
 * closes the connection.
 */
public final class Leaders implements SystemUnderTest.StatusProbe {

  /** Queries whether a node is the leader. May block. */
  @FunctionalInterface
  public interface LeaderQuery {
    boolean leads(InetSocketAddress node) throws Exception;
  }

  /** Queries the state of a node. May block. */
  @FunctionalInterface
  public interface StateQuery {
    NodeState state(InetSocketAddress node) throws Exception;
  }

  private final SystemDriver driver;
  private final Map<String, InetSocketAddress> nodes;
  private final StateQuery query;
  private final Map<String, CompletableFuture<NodeStatus>> pendingQueries =
      new ConcurrentHashMap<>();

  /**
   * Creates a probe that queries {@code nodes} with {@code leaderQuery}, using the class loader of
   * {@code driver} as the context class loader.
   */
  public Leaders(
      SystemDriver driver, Map<String, InetSocketAddress> nodes, LeaderQuery leaderQuery) {
    this(address -> readState(driver, address, leaderQuery), driver, nodes);
  }

  private Leaders(StateQuery query, SystemDriver driver, Map<String, InetSocketAddress> nodes) {
    this.driver = driver;
    this.nodes = nodes;
    this.query = query;
  }

  /** Like the constructor, for a query that returns the whole state. */
  public static Leaders ofStates(
      SystemDriver driver, Map<String, InetSocketAddress> nodes, StateQuery query) {
    return new Leaders(query, driver, nodes);
  }

  /** Returns what {@code driver} reports, with the role from {@code leaderQuery} if it has none. */
  private static NodeState readState(
      SystemDriver driver, InetSocketAddress node, LeaderQuery leaderQuery) throws Exception {
    Set<NodeState.Field> fields = driver.nodeStateFields();
    if (fields.isEmpty()) {
      return NodeState.UNKNOWN.withLeadership(leaderQuery.leads(node));
    }
    NodeState state = driver.readNodeState(node);
    return driver.reportsStatus() && !fields.contains(NodeState.Field.ROLE)
        ? state.withLeadership(leaderQuery.leads(node))
        : state;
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
        .compute(node, (_, last) -> last != null && !last.isDone() ? last : queryStatus(node))
        .copy()
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  private CompletableFuture<NodeStatus> queryStatus(String node) {
    InetSocketAddress address = Objects.requireNonNull(nodes.get(node), node);
    return BlockingProbe.ask(
            () -> {
              Plugins.useClassLoaderOf(driver);
              return NodeStatus.of(node, query.state(address));
            })
        .toCompletableFuture();
  }

  @Override
  public void close() {}
}
