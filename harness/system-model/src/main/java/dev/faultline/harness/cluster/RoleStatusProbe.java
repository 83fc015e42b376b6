package dev.faultline.harness.cluster;

import com.google.common.collect.Maps;
import dev.faultline.harness.system.SystemUnderTest.StatusProbe;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.Roles;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Queries the status of each node with the probe of its role. */
public final class RoleStatusProbe implements StatusProbe {

  /** Creates the probe for the nodes of one role. */
  @FunctionalInterface
  public interface Factory {
    StatusProbe create(RoleDescription role, Map<String, InetSocketAddress> endpoints);
  }

  private final Map<String, StatusProbe> byNode = new LinkedHashMap<>();
  private final List<String> clientNodes;

  private RoleStatusProbe(List<String> clientNodes) {
    this.clientNodes = clientNodes;
  }

  /** Returns the probe for the nodes at {@code endpoints}, or null if none reports its status. */
  public static @Nullable StatusProbe of(
      SystemDescription system, Map<String, InetSocketAddress> endpoints, Factory factory) {
    Roles roles = system.layoutOf(List.copyOf(endpoints.keySet()));
    if (roles.supporting().isEmpty()) {
      return system.clientRole().hasStatusProbe()
          ? factory.create(system.clientRole(), endpoints)
          : null;
    }
    RoleStatusProbe all = new RoleStatusProbe(roles.clientNodes());
    Map<List<String>, RoleDescription> reporters = new LinkedHashMap<>();
    if (system.clientRole().hasStatusProbe()) {
      reporters.put(roles.clientNodes(), system.clientRole());
    }
    roles.supporting().stream()
        .filter(role ->
            role.reportsLeader()
                || !system.roleOf(role.nodes().getFirst()).driver().nodeStateFields().isEmpty())
        .forEach(role -> reporters.put(role.nodes(), system.roleOf(role.nodes().getFirst())));
    reporters.forEach((nodes, reporter) -> {
      StatusProbe probe = factory.create(reporter, Maps.filterKeys(endpoints, nodes::contains));
      nodes.forEach(node -> all.byNode.put(node, probe));
    });
    return all.byNode.isEmpty() ? null : all;
  }

  /** The {@link Factory} that uses the role's own probe. */
  public static StatusProbe open(RoleDescription role, Map<String, InetSocketAddress> endpoints) {
    return role.ability(StatusReporting.class).orElse(role.driver()::statusProbe).probe(endpoints);
  }

  @Override
  public CompletionStage<NodeStatus> status(String node, Duration timeout) {
    StatusProbe probe = byNode.get(node);
    return probe == null
        ? CompletableFuture.failedFuture(
            new UnsupportedOperationException(node + " reports no status"))
        : probe.status(node, timeout);
  }

  /** The version of a supporting role is not that of the system, and so is left out. */
  @Override
  public CompletionStage<Optional<String>> version(String node, Duration timeout) {
    StatusProbe probe = byNode.get(node);
    return probe == null || !clientNodes.contains(node)
        ? CompletableFuture.completedFuture(Optional.empty())
        : probe.version(node, timeout);
  }

  @Override
  public void close() {
    byNode.values().stream().distinct().forEach(StatusProbe::close);
  }
}
