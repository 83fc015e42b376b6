package dev.faultline.harness.run.load;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.stats.OperationProperties;
import dev.faultline.checkers.stats.Rejections;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.health.ServiceLevel;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.objects.ObjectOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Sends a failed operation again, through one node after the other, until it succeeds, and does so
 * reliably if it used to. No fault is active and nothing else is sent, so neither load nor
 * contention explains a failure.
 *
 * <p>The requests are not part of the history, so they must follow the final reads. Confined to the
 * scheduler's thread.
 */
final class RepeatedRequest {
  private static final Duration PAUSE_BETWEEN_ROUNDS = Duration.ofMillis(100);

  /** The pause in the second half of the timeout, which rules out a rate limit. */
  private static final Duration LATE_PAUSE = Duration.ofSeconds(1);

  /** Faultline itself may have been suspended for the whole timeout. */
  private static final int MIN_ROUNDS = 3;

  private static final int ROUNDS_FOR_SECOND_NODE = 20;

  /** The rounds for nodes that respond, if the waits for silent ones have used up the timeout. */
  private static final int ROUNDS_FOR_RESPONDING_NODES = 30;

  private final Scheduler scheduler;
  private final NodeClients clients;
  private final ServiceRecord record;
  private final Operation operation;
  private final OperationError originalError;
  private final BooleanSupplier isCancelled;
  private final Set<String> failingNodes;
  private final Set<String> silentNodes = new LinkedHashSet<>();
  private final Deque<String> round = new ArrayDeque<>();
  private final CompletableFuture<Optional<Property>> result = new CompletableFuture<>();
  private final long startNanos;
  private final Duration timeout;
  private OperationError lastError;
  private int servingNodes;
  private int failures;
  private final Map<String, String> lastErrorCodeByNode = new LinkedHashMap<>();
  private boolean mayHaveTakenEffect;
  private final Map<String, Integer> streaksByNode = new LinkedHashMap<>();
  private int rounds;

  /** Whether the key must first get the value that a compare-and-set expects. */
  private boolean needsExpectedValue;

  RepeatedRequest(
      Scheduler scheduler,
      ClientSource clients,
      List<String> nodes,
      ServiceRecord record,
      Duration timeout,
      BooleanSupplier isCancelled) {
    this.scheduler = scheduler;
    this.clients = new NodeClients(scheduler, clients);
    this.record = record;
    this.operation = record.lastFailure().operation();
    this.originalError = ServiceTracker.errorOf(record.lastFailure().outcome()).orElseThrow();
    this.lastError = originalError;
    this.failingNodes = new LinkedHashSet<>(nodes);
    this.startNanos = scheduler.nowNanos();
    this.timeout = timeout;
    this.isCancelled = isCancelled;
  }

  /** Returns whether {@code operation} means the same if a new client sends it later. */
  static boolean supports(Operation operation) {
    return !(operation instanceof Operation.Other)
        || operation instanceof ObjectOperation
        || operation instanceof NamedOperation.RuleQuery;
  }

  /** Completes with the property that was not shown, or empty if the operation succeeded. */
  CompletionStage<Optional<Property>> run() {
    startRound();
    return result.whenComplete((unused, unused2) -> clients.disconnectAll());
  }

  private void startRound() {
    rounds++;
    round.addAll(failingNodes);
    if (rounds > MIN_ROUNDS && isOverdue()) {
      round.removeAll(silentNodes);
    }
    next();
  }

  /**
   * If only one node serves a kind whose nodes are not known, it may be reserved for the leader.
   */
  private boolean hasEnoughNodes() {
    return servingNodes >= record.likelyNodes()
        || (servingNodes == 1
            && record.requiredNodes() == 1
            && failingNodes.stream()
                .allMatch(node ->
                    record.mayBeFollowerRefusal(node, lastErrorCodeByNode.getOrDefault(node, "")))
            && (rounds > ROUNDS_FOR_SECOND_NODE || isLate()));
  }

  private void next() {
    if (hasEnoughNodes() || isCancelled.getAsBoolean()) {
      result.complete(Optional.empty());
    } else if (!round.isEmpty()) {
      send(round.remove());
    } else if (rounds < MIN_ROUNDS
        || isStreakInProgress()
        || (rounds < ROUNDS_FOR_RESPONDING_NODES
            && !silentNodes.isEmpty()
            && !silentNodes.containsAll(failingNodes))
        || !isOverdue()) {
      scheduler.after((isLate() ? LATE_PAUSE : PAUSE_BETWEEN_ROUNDS).toNanos(), this::startRound);
    } else {
      String subject =
          record.kind()
              + (operation.keys().isEmpty() ? "" : " of " + String.join(", ", operation.keys()));
      result.complete(
          Optional.of(
              Property.notShown(
                  OperationProperties.afterHealing(record.kind()),
                  Defects.isDefectCode(lastError.code())
                          || lastError.code().equals(Defects.DRIVER_TIMEOUT_CODE)
                      ? Cause.CLIENT
                      : Cause.UNAVAILABLE,
                  ServiceCheck.describe(
                          subject,
                          failingNodes,
                          scheduler.nowNanos() - startNanos,
                          failures,
                          lastError)
                      + (mayHaveTakenEffect && record.isUnreliable()
                          ? ". Some attempts succeeded, but never %s in a row"
                              .formatted(ServiceRecord.RELIABLE_STREAK)
                          : ""))));
    }
  }

  /** A slow node that has not failed gets the time to complete its streak. */
  private boolean isStreakInProgress() {
    return rounds <= 2 * ServiceRecord.RELIABLE_STREAK
        && !lastErrorCodeByNode.keySet().containsAll(failingNodes);
  }

  private boolean isOverdue() {
    return scheduler.nowNanos() - startNanos >= timeout.toNanos();
  }

  private boolean isLate() {
    return scheduler.nowNanos() - startNanos > timeout.toNanos() / 2;
  }

  private void send(String node) {
    Operation request =
        needsExpectedValue && operation instanceof Operation.CompareAndSet cas
            ? new Operation.Write(cas.key(), cas.expected())
            : operation;
    clients.send(
        node,
        request,
        outcome -> {
          if (outcome.orElse(null) instanceof Outcome.Info) {
            clients.disconnect(node);
          }
          onAnswer(node, outcome.map(ServiceTracker::errorOf).orElse(Optional.of(originalError)));
          next();
        });
  }

  private void onAnswer(String node, Optional<OperationError> error) {
    if (error.map(ServiceLevel::isResponse).orElse(true)) {
      silentNodes.remove(node);
    } else {
      silentNodes.add(node);
    }
    boolean isMismatch =
        error.filter(each -> each.code().equals(OperationError.COMPARE_FAILED)).isPresent();
    if (needsExpectedValue && error.isEmpty()) {
      needsExpectedValue = false;
      round.addFirst(node);
    } else if (isMismatch
        && operation instanceof Operation.CompareAndSet
        && clients.supports(Operation.Write.class)) {
      needsExpectedValue = true;
    } else if (error.isEmpty() || isRejection(error.get())) {
      mayHaveTakenEffect = true;
      int required = record.isUnreliable() && servingNodes == 0 ? ServiceRecord.RELIABLE_STREAK : 1;
      if (streaksByNode.merge(node, 1, Integer::sum) >= required) {
        servingNodes++;
        failingNodes.remove(node);
      } else if (!isLate()) {
        round.addFirst(node);
      }
    } else {
      clients.disconnect(node);
      failures++;
      lastErrorCodeByNode.put(node, error.get().code());
      streaksByNode.remove(node);
      lastError = error.get();
    }
  }

  /** If an earlier attempt may have taken effect, the system may reject this one as a duplicate. */
  private boolean isRejection(OperationError error) {
    boolean mayBeDuplicate =
        operation instanceof ObjectOperation
            && !operation.isReadOnly()
            && (mayHaveTakenEffect || !originalError.definite())
            && !error.code().equals(originalError.code());
    return Rejections.includes(error, false) || (mayBeDuplicate && Rejections.isConflict(error));
  }
}
