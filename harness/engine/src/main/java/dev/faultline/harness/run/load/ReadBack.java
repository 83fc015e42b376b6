package dev.faultline.harness.run.load;

import com.google.common.collect.Maps;
import dev.faultline.checkers.stats.RestartProperties.Reads;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.GeneratorDecorator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.revisions.PollWatches;
import dev.faultline.workloads.revisions.RevisionOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Mixes rounds of a workload's final reads into its main phase, which rarely returns to the keys
 * that it has left. Confined to the scheduler's thread.
 */
public final class ReadBack {
  /** A round in the background adds at most this share to the load. */
  private static final double BACKGROUND_SHARE = 0.25;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final RunRequest request;
  private final List<String> nodes;
  private final Scheduler scheduler;

  // What the main phase has done.
  private final SequencedSet<String> keys = new LinkedHashSet<>();
  private final Set<String> functions = new HashSet<>();
  private boolean isServing;

  /** The keys that no client has read since the last change of version. */
  private final Set<String> unreadKeys = new HashSet<>();

  /** The rest of the current round; null between rounds. */
  private @Nullable Generator round;

  private final Set<Integer> readingThreads = new HashSet<>();
  private final Map<Operation, Boolean> wasAnswered = new HashMap<>();
  private long lastAnswerNanos;
  private boolean isAwaited;
  private boolean isDueInBackground;

  ReadBack(RunRequest request, List<String> nodes, Scheduler scheduler) {
    this.request = request;
    this.nodes = nodes;
    this.scheduler = scheduler;
  }

  /** Asks for a slow round, which pauses while the load's own operations fail. */
  public void runInBackground() {
    isDueInBackground = true;
  }

  /** Notes that a node has changed its version, and may have lost any key. */
  public void versionChanged() {
    unreadKeys.addAll(keys);
  }

  /** Returns whether {@code operation} must wait, because it could overwrite such a loss. */
  boolean wouldCoverLoss(Operation operation) {
    return operation instanceof Operation.Write(String key, long _)
        && unreadKeys.contains(key)
        && functions.contains(new Operation.Read(key).f());
  }

  /**
   * Reads as fast as the system answers. Completes with the answers of the last round. A round ends
   * early if no answer arrives for two client timeouts.
   *
   * @param mayRepeat tested after each round that has left a read unanswered
   */
  public CompletionStage<Reads> run(BooleanSupplier mayRepeat) {
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(new Reads(0, List.of(), false));
    }
    round = newRound();
    isAwaited = true;
    CompletableFuture<Reads> answers = new CompletableFuture<>();
    awaitRound(answers);
    return answers.thenCompose(result ->
        result.isComplete() || !mayRepeat.getAsBoolean()
            ? CompletableFuture.completedFuture(result)
            : run(mayRepeat));
  }

  /** The newest keys come first, in case the round runs out of time. */
  private Generator newRound() {
    isDueInBackground = false;
    wasAnswered.clear();
    lastAnswerNanos = scheduler.nowNanos();
    return request.workload().finalPhase(nodes, List.copyOf(keys.reversed()));
  }

  private void awaitRound(CompletableFuture<Reads> answers) {
    long silentNanos = scheduler.nowNanos() - lastAnswerNanos;
    if (round != null && silentNanos < 2 * request.scenario().load().timeout().toNanos()) {
      scheduler.after(POLL_INTERVAL.toNanos(), () -> awaitRound(answers));
      return;
    }
    List<String> unanswered =
        Maps.filterValues(wasAnswered, answered -> !answered).keySet().stream()
            .map(read -> read.f() + " " + String.join(",", read.keys()))
            .sorted()
            .toList();
    Reads reads = new Reads(wasAnswered.size() - unanswered.size(), unanswered, round != null);
    round = null;
    isAwaited = false;
    answers.complete(reads);
  }

  /**
   * Returns whether {@code operation} leaves the system and its client as they are. The main phase
   * must use its function too, because a checker may take any other for the end of the run.
   */
  private boolean isPlainRead(Operation operation) {
    return operation.isReadOnly()
        && functions.contains(operation.f())
        && !(operation instanceof LogOperation
            || operation instanceof LockOperation
            || operation instanceof RevisionOperation
            || operation instanceof PollWatches
            || operation instanceof NamedOperation);
  }

  /** Returns {@code load} with the rounds. It has side effects, so no generator may wrap it. */
  Generator addTo(Generator load) {
    return new Mixed(this, load);
  }

  /** Returns the read that is due, if any. The round ends at the first other operation. */
  private @Nullable Invocation nextRead(Context context) {
    if (round == null && isDueInBackground && !isAwaited) {
      round = newRound().stagger(BACKGROUND_SHARE * request.scenario().load().rate());
    }
    if (round == null || !(isAwaited || isServing)) {
      return null;
    }
    switch (round.next(context)) {
      case Step.Emit(Invocation read, Generator rest) when isPlainRead(read.operation()) -> {
        if (read.timeNanos() <= context.nowNanos()) {
          round = rest;
          readingThreads.add(read.thread());
          wasAnswered.putIfAbsent(read.operation(), false);
          return read;
        }
      }
      case Step.Pending(Generator rest, long _) -> round = rest;
      case Step.Emit _ -> {
        round = null;
        wasAnswered.clear(); // Some reads may still be in flight.
      }
      case Step.Done _ -> round = null;
    }
    return null;
  }

  /** Returns whether {@code event} belongs to a round, and not to the load. */
  private boolean observe(Context context, OperationEvent event) {
    boolean isOwn = readingThreads.contains(event.thread());
    if (event instanceof OperationEvent.Completed completed) {
      boolean isOk = completed.outcome() instanceof Outcome.Ok;
      readingThreads.remove(event.thread());
      if (isOk && event.operation() instanceof Operation.Read(String key)) {
        unreadKeys.remove(key);
      }
      if (!isOwn) {
        keys.addAll(event.operation().keys());
        functions.add(event.operation().f());
        isServing = event.operation().isReadOnly() ? isOk : isServing || isOk;
      } else if (isOk) {
        wasAnswered.replace(event.operation(), true);
        lastAnswerNanos = event.timeNanos();
      }
    }
    if (isOwn && round != null) {
      round = round.update(context, event);
    }
    return isOwn;
  }

  private record Mixed(ReadBack reads, Generator inner) implements GeneratorDecorator {
    @Override
    public Generator withInner(Generator next) {
      return new Mixed(reads, next);
    }

    @Override
    public Step next(Context context) {
      Invocation read = reads.nextRead(context);
      return read == null ? GeneratorDecorator.super.next(context) : new Step.Emit(read, this);
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      return reads.observe(context, event) ? this : GeneratorDecorator.super.update(context, event);
    }
  }
}
