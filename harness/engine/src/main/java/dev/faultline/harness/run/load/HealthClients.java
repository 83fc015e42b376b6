package dev.faultline.harness.run.load;

import dev.faultline.checkers.json.Json;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Placeholder clients for a system that is accessed only by the user's own programs. Every
 * operation just runs the health check of the client's node.
 */
public record HealthClients(ManagedCluster cluster) implements ClientFactory {

  @Override
  public Set<Class<? extends Operation>> supports() {
    return Set.of();
  }

  @Override
  public CompletionStage<Client> open(String node) {
    return CompletableFuture.completedFuture(new HealthClient(cluster, node));
  }

  @Override
  public void close() {}

  private record HealthClient(ManagedCluster cluster, String node) implements Client {

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      return cluster.checkHealth(node).thenApply(_ -> new Outcome.Ok(Json.NULL, null));
    }

    @Override
    public CompletionStage<Void> close() {
      return CompletableFuture.completedFuture(null);
    }
  }
}
