package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * A cluster whose nodes are objects of the caller's thread. All of them serve the same registers,
 * and only while they run and reach a majority; an answer takes some milliseconds, drawn by chance.
 */
final class MemoryCluster extends HealthyCluster {

  private static final long SLOWEST_HOP_NANOS = Duration.ofMillis(5).toNanos();

  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final Registers registers = new Registers();

  boolean started;
  boolean closed;

  MemoryCluster(Scheduler scheduler, RandomGenerator random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  /** A node that is called, and has no address. */
  record Endpoint(MemoryCluster cluster, String node) implements ClientEndpoint {

    Client client() {
      return new Client() {
        @Override
        public CompletionStage<Outcome> invoke(Operation operation) {
          return cluster.invoke(node, operation);
        }

        @Override
        public CompletionStage<Void> close() {
          return CompletableFuture.completedFuture(null);
        }
      };
    }
  }

  private CompletionStage<Outcome> invoke(String node, Operation operation) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    afterHop(() -> {
      if (now(node) == NodeCondition.DOWN) {
        answer.complete(
            new Outcome.Fail(new OperationError("refused", node + " does not run", true)));
      } else if (serves(node)) {
        Outcome outcome = registers.perform(operation);
        afterHop(() -> {
          if (serves(node)) {
            answer.complete(outcome);
          } // Else the answer is lost, and the client gives up.
        });
      }
    });
    return answer;
  }

  private void afterHop(Runnable arrival) {
    scheduler.after(random.nextLong(SLOWEST_HOP_NANOS), arrival);
  }

  private boolean serves(String node) {
    return now(node) == NodeCondition.RUNNING && reachesMajority(node);
  }

  /** An answer takes as long as the link makes it. */
  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    CompletableFuture<Long> late = new CompletableFuture<>();
    long latencyNanos = state(link).latency().toNanos();
    super.probe(link, payloadBytes)
        .whenComplete((nanos, failure) ->
            scheduler.after(
                latencyNanos,
                () -> {
                  if (failure == null) {
                    late.complete(latencyNanos + nanos);
                  } else {
                    late.completeExceptionally(failure);
                  }
                }));
    return late;
  }

  @Override
  public Map<String, ClientEndpoint> clientEndpoints() {
    Map<String, ClientEndpoint> endpoints = new LinkedHashMap<>();
    nodes().forEach(node -> endpoints.put(node, new Endpoint(this, node)));
    return endpoints;
  }

  @Override
  public CompletionStage<Optional<String>> version() {
    return CompletableFuture.completedFuture(Optional.of("1.0"));
  }

  @Override
  public CompletionStage<Void> startAll() {
    started = true;
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void close() {
    closed = true;
  }
}
