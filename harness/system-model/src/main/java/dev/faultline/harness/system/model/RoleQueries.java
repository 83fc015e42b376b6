package dev.faultline.harness.system.model;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.rules.NamedOperation;
import dev.faultline.workloads.rules.RulesWorkload;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The queries of rules that another role answers, such as SQL on an application's database.
 *
 * @param targets where the queries go, by the role or node that the rules name
 */
public record RoleQueries(Map<String, Target> targets) implements Ability {

  public RoleQueries {
    targets = ImmutableMap.copyOf(targets);
  }

  /** Nodes that are asked in turn, and the driver that knows their queries. */
  public record Target(List<String> nodes, SystemDriver driver) {}

  /** Returns {@code workload} with final queries for every node of the roles that it names. */
  public Workload onEveryNode(Workload workload) {
    return workload instanceof RulesWorkload rules
        ? rules.withNodesByRole(Maps.transformValues(targets, Target::nodes))
        : workload;
  }

  /** Returns a copy whose drivers use TLS; empty if one of them cannot. */
  public Optional<RoleQueries> withTls(SSLContext context) {
    Map<String, Target> secured = new LinkedHashMap<>();
    targets.forEach((name, target) ->
        target
            .driver()
            .withTls(context)
            .ifPresent(driver -> secured.put(name, new Target(target.nodes(), driver))));
    return secured.size() == targets.size()
        ? Optional.of(new RoleQueries(secured))
        : Optional.empty();
  }

  /**
   * Returns {@code workload} with clients that send these queries to their roles.
   *
   * @param endpoints the endpoints of all nodes
   * @param open creates the clients of a driver for some of the endpoints
   */
  <E> ClientFactory addTo(
      ClientFactory workload,
      Map<String, E> endpoints,
      BiFunction<SystemDriver, Map<String, E>, ClientFactory> open) {
    Map<String, Route> routes = new LinkedHashMap<>();
    targets.forEach((name, target) -> {
      Map<String, E> targetEndpoints = new LinkedHashMap<>(endpoints);
      targetEndpoints.keySet().retainAll(target.nodes());
      routes.put(
          name,
          new Route(
              target.nodes(),
              open.apply(target.driver(), targetEndpoints),
              new ConcurrentSkipListMap<>()));
    });
    return routes.isEmpty() ? workload : new RoutingClientFactory(workload, routes);
  }

  /** The nodes that answer the queries for one target in turn, and the factory of their clients. */
  private record Route(
      List<String> nodes, ClientFactory clients, Map<String, Integer> queryCountsByRule) {

    /** Returns the node for the next query of {@code rule}. */
    String next(String rule) {
      return nodes.get((queryCountsByRule.merge(rule, 1, Integer::sum) - 1) % nodes.size());
    }
  }

  private record RoutingClientFactory(ClientFactory workload, Map<String, Route> routes)
      implements ClientFactory {
    @Override
    public Set<Class<? extends Operation>> supports() {
      return workload.supports();
    }

    @Override
    public CompletionStage<Client> open(String node) {
      return workload.open(node).thenApply(client -> new RoutingClient(client, routes));
    }

    @Override
    public boolean dependsOnNode() {
      return workload.dependsOnNode();
    }

    @Override
    public CompletionStage<Optional<String>> diagnose(String node, Operation probe) {
      return workload.diagnose(node, probe);
    }

    @Override
    public void close() {
      workload.close();
      routes.values().forEach(route -> route.clients().close());
    }
  }

  private static final class RoutingClient implements Client {
    private final Client delegate;
    private final Map<String, Route> routes;

    /** The clients of other roles, by role and node. Each is opened on its first use. */
    private final Map<String, CompletionStage<Client>> roleClients = new ConcurrentSkipListMap<>();

    private volatile @Nullable String lastQueriedNode;

    RoutingClient(Client delegate, Map<String, Route> routes) {
      this.delegate = delegate;
      this.routes = routes;
    }

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      if (!(operation instanceof NamedOperation.RuleQuery query) || query.role().isEmpty()) {
        lastQueriedNode = null;
        return delegate.invoke(operation);
      }
      Route route = Objects.requireNonNull(routes.get(query.role()), query.role());
      String node = query.node().isEmpty() ? route.next(query.name()) : query.node();
      lastQueriedNode = node;
      return roleClients
          .computeIfAbsent(query.role() + " " + node, _ -> route.clients().open(node))
          .thenCompose(client -> client.invoke(operation));
    }

    @Override
    public Optional<String> redirectedTo() {
      return Optional.ofNullable(lastQueriedNode).or(delegate::redirectedTo);
    }

    @Override
    public CompletionStage<Void> close() {
      CompletionStage<Void> closed = delegate.close();
      for (CompletionStage<Client> other : roleClients.values()) {
        closed = closed.thenAcceptBoth(other.thenCompose(Client::close), (one, two) -> {});
      }
      return closed;
    }
  }
}
