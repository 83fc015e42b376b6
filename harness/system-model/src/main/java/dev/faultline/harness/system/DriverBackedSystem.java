package dev.faultline.harness.system;

import dev.faultline.harness.system.SystemUnderTest.StatusProbe;
import dev.faultline.workloads.client.ClientFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A system that delegates its client protocol to a replaceable driver. */
public interface DriverBackedSystem extends SystemUnderTest {

  /** Returns the driver. */
  SystemDriver driver();

  /** Returns a copy of this system that uses another driver for the same protocol. */
  DriverBackedSystem with(SystemDriver other);

  /** Returns the queries of rules that go to other roles than the driver's; none by default. */
  default RoleQueries roleQueries() {
    return RoleQueries.NONE;
  }

  @Override
  default ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return roleQueries()
        .addTo(
            driver().clients(filterClientNodes(endpoints), timeout),
            endpoints,
            (driver, nodes) -> driver.clients(nodes, timeout));
  }

  @Override
  default ClientFactory clientsOf(Map<String, ClientEndpoint> endpoints, Duration timeout) {
    return roleQueries()
        .addTo(
            driver().clientsOf(filterClientNodes(endpoints), timeout),
            endpoints,
            (driver, nodes) -> driver.clientsOf(nodes, timeout));
  }

  @Override
  default String adviceOnStart() {
    return driver().adviceOnStart();
  }

  @Override
  default boolean reportsStatus() {
    return driver().reportsStatus();
  }

  @Override
  default StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    return driver().statusProbe(filterClientNodes(endpoints));
  }

  /** Returns the entries of {@code byNode} for the nodes that the driver connects to. */
  default <T> Map<String, T> filterClientNodes(Map<String, T> byNode) {
    Map<String, T> selected = new LinkedHashMap<>(byNode);
    selected.keySet().retainAll(roles(List.copyOf(byNode.keySet())).clientNodes());
    return selected;
  }
}
