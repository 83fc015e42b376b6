package dev.faultline.harness.run.load;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.service.Attempt;
import dev.faultline.checkers.service.FollowUp.Target;
import dev.faultline.checkers.service.Hangs;
import dev.faultline.checkers.service.ServiceEvents;
import dev.faultline.checkers.service.Trial;
import dev.faultline.checkers.stats.Rejections;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.objects.ObjectOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One follow-up that sends a request again and again, while nothing else is sent. Confined to the
 * scheduler's thread.
 */
final class Repetition {
  /** The pause between rounds in the second half of the time limit, to rule out a rate limit. */
  private static final Duration LATE_PAUSE = Duration.ofSeconds(1);

  /** Faultline itself may have been suspended for the whole time limit. */
  private static final int MIN_ROUNDS = 3;

  /** The rounds that show whether a second node serves, or that a slow node needs for a streak. */
  private static final int SUFFICIENT_ROUNDS = 20;

  /** The rounds for nodes that respond, if the waits for silent ones have used up the time. */
  private static final int ROUNDS_FOR_RESPONDING_NODES = 30;

  private static final OperationError NO_ANSWER =
      new OperationError("timeout", "no answer from the client", false);

  private final ServiceFollowUp followUp;
  private final Scheduler scheduler;
  private final NodeClients clients;
  private final long startNanos;
  private final CompletableFuture<Boolean> done = new CompletableFuture<>();

  Repetition(ServiceFollowUp followUp, ClientSource clients, Target target) {
    this.followUp = followUp;
    this.scheduler = followUp.scheduler;
    this.clients = new NodeClients(scheduler, clients);
    this.startNanos = scheduler.nowNanos();
    followUp.begin(target);
  }

  /** Returns whether {@code operation} means the same if a new client sends it later. */
  static boolean supports(Operation operation) {
    return !(operation instanceof Operation.Other)
        || operation instanceof ObjectOperation
        || operation instanceof NamedOperation.RuleQuery;
  }

  /** Sends {@code operation} through one node after the other, until enough have served it. */
  CompletionStage<?> repeat(Attempt failure, Operation operation, List<String> nodes) {
    new Rounds(failure, operation, nodes).begin();
    return done.whenComplete((unused, unused2) -> clients.disconnectAll());
  }

  /** Sends a read that hung. After each hang, a read that was served shows that the node works. */
  CompletionStage<?> probe(Hangs.Reads reads, Operation served, Operation unanswered) {
    probe(reads, served, unanswered, 0);
    return done.whenComplete((unused, unused2) -> clients.disconnectAll());
  }

  private void probe(Hangs.Reads reads, Operation served, Operation unanswered, long answers) {
    if (followUp.isCancelled()
        || answers > ServiceFollowUp.QUIET_INTERVALS * reads.readsPerTimeout()
        || !followUp.view.hangs().isUndecided(scheduler.nowNanos(), followUp.limit.toNanos() / 2)) {
      done.complete(true);
      return;
    }
    send(
        reads.served().node(),
        answers == 0 ? served : unanswered,
        attempt -> {
          record(attempt);
          if (answers == 0 && attempt.error() != null) {
            done.complete(true);
          } else {
            probe(reads, served, unanswered, attempt.isUnanswered() ? 0 : answers + 1);
          }
        });
  }

  private void send(String node, Operation request, Consumer<Attempt> onAnswer) {
    Event invocation =
        new Event(
            scheduler.nowNanos(),
            Event.NEMESIS,
            EventType.INVOKE,
            request.f(),
            request.key(),
            request.value(),
            node,
            null,
            null);
    clients.send(
        node,
        request,
        outcome -> {
          OperationError error =
              ClientLoad.errorOf(outcome.orElse(new Outcome.Info(NO_ANSWER))).orElse(null);
          if (error != null && !Rejections.includes(error, false)) {
            clients.disconnect(node);
          }
          onAnswer.accept(Attempt.of(invocation, Json.NULL, error, scheduler.nowNanos()));
        });
  }

  private void record(Attempt attempt) {
    followUp.record(ServiceEvents.retry(attempt), attempt.error() != null);
  }

  private final class Rounds {
    private final Attempt original;
    private final Operation operation;
    private final List<String> nodes;
    private final Trial trial;
    private final Deque<String> round = new ArrayDeque<>();

    /** Whether the latest failure through each node was a lack of an answer. */
    private final Map<String, Boolean> isSilentByNode = new LinkedHashMap<>();

    private int count;
    private boolean mayHaveTakenEffect;

    /** Whether the key must first get the value that a compare-and-set expects. */
    private boolean needsExpectedValue;

    Rounds(Attempt original, Operation operation, List<String> nodes) {
      this.original = original;
      this.operation = operation;
      this.nodes = nodes;
      this.trial = followUp.view.trialOf(original);
      this.mayHaveTakenEffect = !Objects.requireNonNull(original.error()).definite();
    }

    void begin() {
      boolean skipsSilent = ++count > MIN_ROUNDS && hasUsed(1);
      failingNodes().stream().filter(node -> !(skipsSilent && isSilent(node))).forEach(round::add);
      next();
    }

    private void next() {
      if (followUp.isCancelled()
          || trial.isComplete()
          || (trial.mayBeReservedForLeader() && (count > SUFFICIENT_ROUNDS || hasUsed(0.5)))) {
        done.complete(true);
      } else if (!round.isEmpty()) {
        Operation request =
            needsExpectedValue && operation instanceof Operation.CompareAndSet cas
                ? new Operation.Write(cas.key(), cas.expected())
                : operation;
        send(round.remove(), request, this::onAnswer);
      } else if (!hasUsed(1) || needsMoreRounds()) {
        Duration pause = hasUsed(0.5) ? LATE_PAUSE : ServiceFollowUp.POLL_INTERVAL;
        scheduler.after(pause.toNanos(), this::begin);
      } else {
        done.complete(true);
      }
    }

    private boolean needsMoreRounds() {
      List<String> failing = failingNodes();
      return count < MIN_ROUNDS
          || (count <= SUFFICIENT_ROUNDS && !isSilentByNode.keySet().containsAll(failing))
          || (count < ROUNDS_FOR_RESPONDING_NODES
              && isSilentByNode.containsValue(true)
              && !failing.stream().allMatch(this::isSilent));
    }

    private void onAnswer(Attempt attempt) {
      String node = attempt.node();
      OperationError error = attempt.error();
      isSilentByNode.replace(node, false);
      if (needsExpectedValue && error == null) {
        needsExpectedValue = false;
        round.addFirst(node);
      } else if (error != null
          && error.code().equals(OperationError.COMPARE_FAILED)
          && operation instanceof Operation.CompareAndSet
          && clients.supports(Operation.Write.class)) {
        needsExpectedValue = true;
      } else if (error == null || isRejection(error)) {
        mayHaveTakenEffect = true;
        record(asOriginal(attempt, null));
        if (!trial.isServedBy(node) && !hasUsed(0.5)) {
          round.addFirst(node);
        }
      } else {
        isSilentByNode.put(node, attempt.isUnanswered());
        record(asOriginal(attempt, error));
      }
      next();
    }

    /** The write that prepares a compare-and-set counts as a part of it. */
    private Attempt asOriginal(Attempt attempt, @Nullable OperationError error) {
      return new Attempt(
          original.invocation().at(attempt.invokedNanos()),
          original.kind(),
          attempt.node(),
          Json.NULL,
          error,
          attempt.completedNanos());
    }

    /** If an earlier attempt may have taken effect, the system may reject this as a duplicate. */
    private boolean isRejection(OperationError error) {
      boolean mayBeDuplicate =
          operation instanceof ObjectOperation
              && !operation.isReadOnly()
              && mayHaveTakenEffect
              && !error.code().equals(Objects.requireNonNull(original.error()).code());
      return Rejections.includes(error, false) || (mayBeDuplicate && Rejections.isConflict(error));
    }

    private List<String> failingNodes() {
      return nodes.stream().filter(node -> !trial.isServedBy(node)).toList();
    }

    private boolean isSilent(String node) {
      return isSilentByNode.getOrDefault(node, false);
    }

    private boolean hasUsed(double shareOfLimit) {
      return scheduler.nowNanos() - startNanos >= shareOfLimit * followUp.limit.toNanos();
    }
  }
}
