package dev.faultline.harness.run;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.QueueOperation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Waits until the cluster has observably recovered after all faults were healed: there is one
 * leader, and every node has applied the highest index known to be committed at the time of
 * healing. If nodes do not report their applied index, the leader must accept a write over a new
 * connection.
 *
 * <p>If nodes report no status at all, every node must accept a write, provided that all did before
 * the faults. Otherwise some nodes are read-only replicas, so one node must accept a write and all
 * others at least a read. Confined to the scheduler's thread.
 */
final class RecoveryWait {

  /**
   * The key for probe operations. No workload uses it, so the probes need not appear in the
   * history.
   */
  private static final String KEY = "faultline-recovery";

  private final Cluster cluster;
  private final ClientFactory clients;
  private final ClusterWatch watch;
  private final Duration answerWithin;
  private final Operation lastResort;
  private long written;
  private boolean allTakeWrites;

  /** The nodes on which {@code operation} failed, and the error from the first of them. */
  private record Silent(Operation operation, List<String> nodes, String answer) {

    /** Describes the failure; returns an empty string if no node failed. */
    String complaint() {
      return nodes.isEmpty()
          ? ""
          : "no %s succeeded through %s (%s)"
              .formatted(operation.f(), String.join(", ", nodes), answer);
    }
  }

  /**
   * Creates a recovery check.
   *
   * @param lastResort the probe operation for a system that supports neither writes nor messages; a
   *     read if empty
   */
  RecoveryWait(
      Cluster cluster,
      ClientFactory clients,
      ClusterWatch watch,
      Duration answerWithin,
      Optional<Operation> lastResort) {
    this.lastResort = lastResort.orElse(new Operation.Read(KEY));
    this.cluster = cluster;
    this.clients = clients;
    this.watch = watch;
    this.answerWithin = answerWithin;
  }

  /**
   * Determines, before any fault, whether all nodes accept writes. Completes when all have
   * responded or timed out.
   */
  CompletionStage<?> meet() {
    return tellsLeader()
        ? CompletableFuture.completedFuture(null)
        : silent(cluster.nodes(), write())
            .thenAccept(silent -> allTakeWrites = silent.nodes().isEmpty());
  }

  private boolean tellsLeader() {
    return cluster.capabilities().contains(Capability.LEADER);
  }

  /**
   * Completes when the cluster has recovered, or exceptionally with the unmet condition after
   * {@code patience}.
   */
  CompletionStage<?> await(Duration patience) {
    return tellsLeader()
        ? untilLevel(patience)
        : watch.until(this::nodesThatDoNotServe, patience, Silent::complaint);
  }

  private CompletionStage<?> untilLevel(Duration patience) {
    return watch
        .look()
        .thenCompose(atHeal -> {
          long target = Math.max(atHeal.highestCommit(), 1);
          return watch.until(watch::look, patience, view -> view.missing(target, cluster.nodes()));
        })
        .thenCompose(view ->
            view.leader().orElseThrow().tellsApplied()
                ? CompletableFuture.<Silent>completedFuture(null)
                : watch.until(this::leaderThatDoesNotServe, patience, Silent::complaint));
  }

  /**
   * Attempts a write on the leader. The leader is looked up on every attempt, because a replaced
   * leader may reject writes.
   */
  private CompletionStage<Silent> leaderThatDoesNotServe() {
    return watch
        .look()
        .thenCompose(view ->
            silent(
                view.leader().map(NodeStatus::node).map(List::of).orElse(cluster.nodes()),
                write()));
  }

  private CompletionStage<Silent> nodesThatDoNotServe() {
    return silent(cluster.nodes(), write())
        .thenCompose(silent ->
            allTakeWrites
                    || silent.nodes().isEmpty()
                    || silent.nodes().size() == cluster.nodes().size()
                ? CompletableFuture.completedFuture(silent)
                : silent(silent.nodes(), new Operation.Read(KEY)));
  }

  /**
   * Sends {@code operation} to each of {@code nodes}, and completes with those on which it failed.
   */
  private CompletionStage<Silent> silent(List<String> nodes, Operation operation) {
    return watch
        .ask(nodes, answerWithin, "an operation through ", node -> operate(node, operation))
        .thenApply(answers -> {
          Map<String, String> errors = new LinkedHashMap<>();
          answers.forEach(
              (node, answer) -> error(answer).ifPresent(text -> errors.put(node, text)));
          return new Silent(
              operation, List.copyOf(errors.keySet()), Iterables.getFirst(errors.values(), ""));
        });
  }

  private static Optional<String> error(CompletableFuture<Outcome> answer) {
    if (answer.isCompletedExceptionally()) {
      Throwable cause = Throwables.getRootCause(answer.handle((unused, error) -> error).join());
      return Optional.of(
          cause instanceof TimeoutException ? "no answer in time" : cause.toString());
    }
    return switch (answer.resultNow()) {
      case Outcome.Ok unused -> Optional.empty();
      case Outcome.Fail(OperationError error) -> Optional.of(error.message());
      case Outcome.Info(OperationError error) -> Optional.of(error.message());
    };
  }

  private CompletionStage<Outcome> operate(String node, Operation operation) {
    return clients
        .open(node)
        .thenCompose(
            client -> client.invoke(operation).whenComplete((unused, unused2) -> client.close()));
  }

  /**
   * Returns a probe operation that the clients support: a write, a log append, an enqueue, or else
   * the fallback.
   */
  private Operation write() {
    Set<Class<? extends Operation>> known = clients.supports();
    return Stream.<Operation>of(
            new Operation.Write(KEY, ++written),
            new LogOperation.Send(KEY, written),
            new QueueOperation.Enqueue(KEY, written))
        .filter(write -> known.stream().anyMatch(one -> one.isInstance(write)))
        .findFirst()
        .orElse(lastResort);
  }
}
