package dev.faultline.examples.microraft;

import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Factory for clients of the key-value store. */
record MicroRaftClients(Map<String, SimulatedConnection> connections, Duration timeout)
    implements ClientFactory {

  @Override
  public Set<Class<? extends Operation>> supports() {
    return new LinkedHashSet<>(
        List.of(
            Operation.Read.class,
            Operation.Write.class,
            Operation.CompareAndSet.class,
            Operation.Transaction.class));
  }

  @Override
  public CompletionStage<Client> open(String node) {
    return CompletableFuture.completedStage(new MicroRaftClient(node, connections, timeout));
  }

  @Override
  public void close() {}
}
