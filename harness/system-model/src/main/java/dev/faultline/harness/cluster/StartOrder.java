package dev.faultline.harness.cluster;

import dev.faultline.harness.cluster.ClusterNode.Milestone;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Starts nodes in dependency order, each as soon as the nodes that it {@linkplain
 * ClusterNode#startDependencies depends on} have reached the required milestones. Nodes without
 * dependencies start concurrently.
 *
 * @param afterPollInterval runs a task after {@link #POLL_INTERVAL}, in real or virtual time
 */
public record StartOrder(Nodes nodes, Executor afterPollInterval) {
  public static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Creates an instance that polls in real time. */
  StartOrder(Nodes nodes) {
    this(nodes, CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Starts nodes and queries their progress. */
  public interface Nodes {

    CompletionStage<Void> start(String node);

    /** See {@link ClusterNode#hasReached}. Fails if the milestone will never be reached. */
    CompletionStage<Boolean> hasReached(String node, Milestone milestone);
  }

  /**
   * Starts the nodes, whose dependencies must be acyclic. Completes when every node is running, and
   * fails as soon as one cannot be started.
   */
  public CompletionStage<Void> startAll(Map<String, Map<String, Milestone>> dependenciesByNode) {
    Map<String, CompletableFuture<String>> starts = new LinkedHashMap<>();
    dependenciesByNode.keySet().forEach(name -> starts.put(name, new CompletableFuture<>()));
    CompletableFuture<String> allStarted = new CompletableFuture<>();
    dependenciesByNode.forEach((name, dependencies) -> {
      CompletableFuture<String> start = Objects.requireNonNull(starts.get(name));
      var _ =
          CompletableFuture.allOf(
                  dependencies.entrySet().stream()
                      .map(other ->
                          Objects.requireNonNull(starts.get(other.getKey()), other.getKey())
                              .thenCompose(started -> awaitMilestone(started, other.getValue())))
                      .toArray(CompletableFuture<?>[]::new))
              .thenCompose(_ -> nodes.start(name))
              .handle((_, failure) ->
                  failure == null
                      ? start.complete(name)
                      : allStarted.completeExceptionally(
                          failure)); // Its dependents would wait forever.
    });
    var _ =
        CompletableFuture.allOf(starts.values().toArray(CompletableFuture<?>[]::new))
            .thenAccept(_ -> allStarted.complete("all"));
    return allStarted.thenAccept(_ -> {});
  }

  /** Polls until {@code node} has reached the milestone, and completes with its name. */
  private CompletionStage<String> awaitMilestone(String node, Milestone milestone) {
    return nodes
        .hasReached(node, milestone)
        .thenCompose(reached ->
            reached
                ? CompletableFuture.completedFuture(node)
                : CompletableFuture.supplyAsync(
                        () -> awaitMilestone(node, milestone), afterPollInterval)
                    .thenCompose(retry -> retry));
  }
}
