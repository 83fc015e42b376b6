package dev.faultline.harness.system.model;

import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Adds clients for the nodes of supporting roles to those of a workload, so that the replicas of
 * these roles can be read.
 *
 * @param byNode the factory for each of those nodes; the nodes of a role share one
 */
record ReplicaClients(ClientFactory workload, Map<String, ClientFactory> byNode)
    implements ClientFactory {
  @Override
  public Set<Class<? extends Operation>> supports() {
    return workload.supports();
  }

  @Override
  public CompletionStage<Client> open(String node) {
    return byNode.getOrDefault(node, workload).open(node);
  }

  @Override
  public boolean dependsOnNode() {
    return workload.dependsOnNode();
  }

  @Override
  public CompletionStage<Optional<String>> diagnose(String node, Operation probe) {
    return byNode.getOrDefault(node, workload).diagnose(node, probe);
  }

  @Override
  public void close() {
    workload.close();
    byNode.values().stream().distinct().forEach(ClientFactory::close);
  }
}
