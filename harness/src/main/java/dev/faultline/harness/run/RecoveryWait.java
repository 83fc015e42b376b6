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
 * The wait until a cluster whose faults were all healed has recovered, as far as that can be seen:
 * one leader, and every node has applied what was known to be committed at the heal. Nodes that do
 * not tell what they have applied have a leader that answers a write over a fresh connection.
 *
 * <p>Where nodes tell nothing, every node has to answer a write, if all did before the faults. Else
 * some only follow: then one has to answer a write, and all others at least a read. Owned by the
 * scheduler's thread.
 */
final class RecoveryWait {

  /** No workload uses this key, so that no history has to tell of what is written to it. */
  private static final String KEY = "faultline-recovery";

  private final Cluster cluster;
  private final ClientFactory clients;
  private final ClusterWatch watch;
  private final Duration answerWithin;
  private final Operation lastResort;
  private long written;
  private boolean allTakeWrites;

  /** The nodes that did not carry out {@code operation}, and what the first of them said. */
  private record Silent(Operation operation, List<String> nodes, String answer) {

    /** Returns "" if there are none. */
    String complaint() {
      return nodes.isEmpty()
          ? ""
          : "no %s succeeded through %s (%s)"
              .formatted(operation.f(), String.join(", ", nodes), answer);
    }
  }

  /**
   * Makes one.
   *
   * @param lastResort what a node is asked for that knows neither writes nor messages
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

  /** Looks which nodes take writes while nothing is broken; completes when all had time to. */
  CompletionStage<?> meet() {
    return tellsLeader()
        ? CompletableFuture.completedFuture(null)
        : silent(cluster.nodes(), write())
            .thenAccept(silent -> allTakeWrites = silent.nodes().isEmpty());
  }

  private boolean tellsLeader() {
    return cluster.capabilities().contains(Capability.LEADER);
  }

  /** Completes with the recovery; exceptionally with what is missing after {@code patience}. */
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

  /** Looks for the leader each time: another one may follow it, and the first refuse writes. */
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

  /** Completes with those of {@code nodes} that do not carry out {@code operation}. */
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
   * Returns a write, or a message for a system that knows only logs or queues, or the last resort.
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
