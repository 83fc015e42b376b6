package dev.faultline.harness.run.load;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.Attempt;
import dev.faultline.checkers.service.Gap;
import dev.faultline.checkers.service.ServiceRule;
import dev.faultline.checkers.stats.Rejections;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.objects.ObjectOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends a failed request through one node after the other, until its gap closes or the time is up.
 * While a node refuses, each of the others is asked, which shows whether only a leader serves it.
 * In a sharded system, once one node serves it, the others get a request that they have served.
 * Nothing else is sent meanwhile. Confined to the scheduler's thread.
 */
final class Repetition {
  /** The pause between rounds in the second half of the time limit, to rule out a rate limit. */
  private static final Duration LATE_PAUSE = Duration.ofSeconds(1);

  /** A node that responds gets so many attempts in any case, because it may be shedding load. */
  private static final int MIN_REFUSALS = 30;

  private final ServiceFollowUp followUp;
  private final Scheduler scheduler;
  private final NodeClients clients;
  private final Gap gap;
  private final Attempt original;
  private final Operation failed;
  private final long startNanos;
  private final CompletableFuture<Boolean> gaveUp = new CompletableFuture<>();
  private final Deque<String> round = new ArrayDeque<>();

  private final Set<String> failingNodes;
  private final Set<String> silentNodes = new LinkedHashSet<>();
  private int rounds;
  private boolean mayHaveTakenEffect;

  /** The node of each success. */
  private final List<String> servers = new ArrayList<>();

  /** Whether the key must first get the value that a compare-and-set expects. */
  private boolean needsExpectedValue;

  Repetition(
      ServiceFollowUp followUp,
      NodeClients clients,
      Gap gap,
      Attempt original,
      Operation failed,
      List<String> nodes) {
    this.followUp = followUp;
    this.scheduler = followUp.scheduler;
    this.clients = clients;
    this.gap = gap;
    this.original = original;
    this.failed = failed;
    this.failingNodes = new LinkedHashSet<>(nodes);
    this.startNanos = scheduler.nowNanos();
    this.mayHaveTakenEffect = !Objects.requireNonNull(original.error()).definite();
  }

  /** Returns whether {@code operation} means the same if a new client sends it later. */
  static boolean supports(Operation operation) {
    return !(operation instanceof Operation.Other)
        || operation instanceof ObjectOperation
        || operation instanceof NamedOperation.RuleQuery;
  }

  /** Begins the next round. Completes with whether the gap is still open. */
  CompletionStage<Boolean> run() {
    long elapsedNanos = scheduler.nowNanos() - startNanos;
    for (String node : failingNodes) {
      int minRounds = silentNodes.contains(node) ? ServiceRule.MIN_RETRIES : MIN_REFUSALS;
      if (elapsedNanos < followUp.limit.toNanos() || rounds < minRounds) {
        round.add(node);
      }
    }
    rounds++;
    if (round.isEmpty()) {
      gaveUp.complete(true);
    } else {
      next();
    }
    return gaveUp;
  }

  private void next() {
    boolean isComparingNodes = !round.isEmpty() && followUp.open.mayBeLeftToLeader(gap);
    if (followUp.isCancelled() || (gap.isClosedSince(startNanos) && !isComparingNodes)) {
      gaveUp.complete(false);
    } else if (round.isEmpty()) {
      boolean isLate = scheduler.nowNanos() - startNanos >= followUp.limit.toNanos() / 2;
      scheduler.after((isLate ? LATE_PAUSE : ServiceFollowUp.POLL_INTERVAL).toNanos(), this::run);
    } else {
      String node = round.remove();
      Operation operation =
          !servers.isEmpty() && followUp.open.needsOwnShards(gap)
              ? Objects.requireNonNullElse(followUp.served.get(original.kind(), node), failed)
              : failed;
      clients.attempt(
          node,
          needsExpectedValue && operation instanceof Operation.CompareAndSet cas
              ? new Operation.Write(cas.key(), cas.expected())
              : operation,
          attempt -> onAnswer(operation, attempt));
    }
  }

  private void onAnswer(Operation operation, Attempt attempt) {
    String node = attempt.node();
    OperationError error = attempt.error();
    silentNodes.remove(node);
    if (needsExpectedValue && error == null) {
      needsExpectedValue = false;
      round.addFirst(node);
    } else if (attempt.isFailedComparison()
        && operation instanceof Operation.CompareAndSet
        && clients.supports(Operation.Write.class)) {
      needsExpectedValue = true;
    } else if (error == null || isRejection(error)) {
      mayHaveTakenEffect = true;
      servers.add(node);
      record(operation, attempt, null);
      if (gap.needsStreak()) {
        round.addFirst(node);
      } else {
        // If the first server still serves after another did, the leader has not simply changed.
        if (failingNodes.remove(node)
            && !node.equals(servers.getFirst())
            && followUp.open.mayBeLeftToLeader(gap)) {
          round.addFirst(servers.getFirst());
        }
      }
    } else {
      record(operation, attempt, error);
      if (attempt.isUnanswered()) {
        silentNodes.add(node);
      }
    }
    next();
  }

  /** The write that prepares a compare-and-set counts as a part of it. */
  private void record(Operation operation, Attempt attempt, @Nullable OperationError error) {
    followUp.record(
        Attempt.retry(
            operation.f(),
            operation.key(),
            operation.value(),
            attempt.node(),
            attempt.invokedNanos(),
            error,
            attempt.completedNanos()));
  }

  /** If an earlier attempt may have taken effect, the system may reject this as a duplicate. */
  private boolean isRejection(OperationError error) {
    boolean mayBeDuplicate =
        failed instanceof ObjectOperation
            && !failed.isReadOnly()
            && mayHaveTakenEffect
            && !error.code().equals(Objects.requireNonNull(original.error()).code());
    return Rejections.includes(error, false) || (mayBeDuplicate && Rejections.isConflict(error));
  }
}
