package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.Report.KeyResult;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Checks the keys of one history in parallel, within a shared time and memory budget. */
final class ParallelKeyCheck {

  /**
   * The upper bound on the memory budget. Above it, a search table could exceed the maximum array
   * length.
   */
  private static final long MAX_MEMORY_BYTES = 8L << 30;

  /** The approximate memory per operation, in columnar form, while an algorithm processes it. */
  private static final long BYTES_PER_OPERATION = 48;

  private final History history;
  private final Model<?> model;
  private final long memoryBytes;
  private final long deadlineNanos;
  private final Report report;
  private final UnusedValues unusedValues;

  /** The invocations of each key. */
  private final int[][] invocationsByKey;

  private final LinearizabilityChecker checker;
  private final AtomicInteger keysDone = new AtomicInteger();

  /** Set to cancel the remaining work when a check throws or the calling thread is interrupted. */
  private volatile boolean stopped;

  ParallelKeyCheck(History recorded, LinearizabilityChecker checker, Limits limits, Report report) {
    this.checker = checker;
    history =
        checker.model instanceof Preloaded<?> preloaded
            ? preloaded.load(recorded, limits)
            : recorded;
    model = checker.model instanceof Preloaded<?> preloaded ? preloaded.delegate() : checker.model;
    this.memoryBytes = Math.min(limits.memoryBytes(), MAX_MEMORY_BYTES);
    this.deadlineNanos = limits.deadlineNanos();
    this.report = report;
    invocationsByKey = KeyHistory.invocationsByKey(history, limits);
    unusedValues = new UnusedValues(history, model, limits);
    report.addUnused(unusedValues);
  }

  int clientOperationCount() {
    return Arrays.stream(invocationsByKey).mapToInt(key -> key.length).sum();
  }

  void check() {
    int[][] smallFirst =
        Arrays.stream(invocationsByKey)
            .filter(this::isSelected)
            .sorted(Comparator.comparingInt(key -> key.length))
            .toArray(int[][]::new);
    Queue<TimedOutKey> timedOut = new ConcurrentLinkedQueue<>();
    forEachInParallel(
        List.of(smallFirst),
        (key, budget) -> {
          check(key, budget, result -> timedOut.add(new TimedOutKey(key, result, budget.nanos())));
          checker.progress.advanced(keysDone.incrementAndGet(), smallFirst.length);
        });
    forEachInParallel(
        List.copyOf(timedOut),
        (key, budget) -> {
          if (budget.nanos() > key.budgetNanos()) {
            check(key.invocations(), budget, report::addResult);
          } else {
            report.addResult(key.result());
          }
        });
  }

  /**
   * A key that exceeded its time share. With many keys a share can be shorter than a JVM pause, so
   * the key is retried with the time that the other keys left unused.
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record TimedOutKey(int[] invocations, KeyResult result, long budgetNanos) {}

  /** The budget of one key. The remaining time is divided equally among the remaining keys. */
  private record KeyBudget(long nanos, Limits limits) {}

  private <K> void forEachInParallel(List<K> items, BiConsumer<K, KeyBudget> action) {
    int threads = Math.min(checker.threads, items.size());
    AtomicInteger next = new AtomicInteger();
    Runnable worker =
        () -> {
          try {
            for (int i; (i = next.getAndIncrement()) < items.size() && !stopped; ) {
              action.accept(items.get(i), budgetFor(items.size() - i, threads));
            }
          } catch (RuntimeException e) {
            stopped = true; // The model is faulty, so the other results are useless.
            throw e;
          }
        };
    if (threads <= 1) {
      worker.run();
    } else {
      runOnEachThreadAndWait(worker, threads);
    }
  }

  private KeyBudget budgetFor(int keysLeft, int threads) {
    long now = checker.clock.getAsLong();
    long nanos = Math.max(0, deadlineNanos - now) / ((keysLeft + threads - 1) / threads);
    return new KeyBudget(
        nanos, new Limits(now + nanos, memoryBytes / threads, checker.clock).until(() -> stopped));
  }

  private boolean isSelected(int[] keyInvocations) {
    String name = history.key(keyInvocations[0]);
    return checker.keys.isEmpty() || (name != null && checker.keys.contains(name));
  }

  private void runOnEachThreadAndWait(Runnable worker, int threads) {
    try (ExecutorService pool =
        Executors.newFixedThreadPool(threads, Thread.ofPlatform().name("checker-", 0).factory())) {
      try {
        for (Future<Object> future :
            pool.invokeAll(Collections.nCopies(threads, Executors.callable(worker)))) {
          future.get();
        }
      } catch (InterruptedException e) {
        stopped = true;
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while checking", e);
      } catch (ExecutionException e) {
        throw new IllegalStateException("a check failed: " + e.getCause(), e.getCause());
      }
    }
  }

  /**
   * Checks one key. If its search times out, passes the result to {@code onTimeout} instead of the
   * report.
   */
  private void check(int[] key, KeyBudget budget, Consumer<KeyResult> onTimeout) {
    Limits limits = budget.limits();
    try {
      if (key.length * BYTES_PER_OPERATION > limits.memoryBytes()) {
        report.addResult(budgetExceededResult(key, true));
      } else {
        decideAndReportKey(key, limits, onTimeout);
      }
    } catch (UnsupportedCallException e) {
      report.addUnsupportedCall(e);
    } catch (BudgetExceededException _) {
      report.addResult(budgetExceededResult(key, false));
    } catch (OutOfMemoryError _) {
      // The budget exceeded the available heap. This key's memory can now be collected.
      report.addResult(budgetExceededResult(key, true));
    }
  }

  private KeyResult budgetExceededResult(int[] keyInvocations, boolean outOfMemory) {
    SearchResult result = new SearchResult.BudgetExceeded(outOfMemory, 0, 0, 0);
    return new KeyResult(history.key(keyInvocations[0]), keyInvocations.length, result);
  }

  private void decideAndReportKey(int[] invocations, Limits limits, Consumer<KeyResult> onTimeout) {
    String name = history.key(invocations[0]);
    Decision decision;
    try {
      decision = decide(invocations, limits);
    } catch (BudgetExceededException _) {
      onTimeout.accept(budgetExceededResult(invocations, false));
      return;
    }
    KeyHistory recorded = decision.key();

    Operations operations = decision.operations();
    if (operations.hasCompletedOperation()) {
      report.markOperationCompleted();
    }
    SearchResult result = decision.result();
    if (result instanceof SearchResult.Linearizable
        && model instanceof Lock<?> lock
        && !lock.refusesSpuriously()) {
      StrictLock<?> strict = new StrictLock<>(lock);
      KeyHistory all = new KeyHistory(history, strict, invocations, unusedValues.indeterminate);
      Operations withRefusals = all.encode(limits);
      switch (withRefusals.size() == operations.size()
          ? result
          : Linearization.decide(withRefusals, limits)) {
        case SearchResult.NotLinearizable unexplained when StrictLock.areDeclared(all, limits) -> {
          recorded = all;
          operations = withRefusals;
          result = unexplained;
        }
        case SearchResult.NotLinearizable unexplained ->
            report.addUnknown(strict.describeRefusal(all, unexplained.completion()));
        case SearchResult.BudgetExceeded exceeded -> result = exceeded;
        case SearchResult.Linearizable _ -> {}
      }
    }
    if (result instanceof SearchResult.NotLinearizable
        && mayShowDeletedKeysAsInitial(invocations, limits)) {
      report.addUnknown(
          "%1$s is read after a delete; declare in a mapping the model, and absent: [%1$s] if that stands for an absent key"
              .formatted(JsonWriter.toString((Json) model.initial())));
      return;
    }
    KeyEvidence evidence = new KeyEvidence(recorded);
    long loads = Arrays.stream(invocations).takeWhile(event -> history.place(event) < 0).count();
    KeyResult key = new KeyResult(name, operations.size() - (int) loads, result);
    switch (result) {
      case SearchResult.Linearizable _ -> {
        Optional<Finding> loss = evidence.ofLoss(limits);
        report.addResult(key);
        if (loss.isPresent()) {
          report.lost(loss.get());
          evidence.addHarms(report, operations, rank(invocations), limits);
          return;
        }
        report.addRedeliveries(evidence.redeliveries(limits));
        if (checker.showsOrder()) {
          Linearization.order(operations, limits)
              .ifPresentOrElse(
                  order -> report.ordered(name, positionsInFullHistory(order)),
                  () -> report.orderNotFound(name));
        }
      }
      case SearchResult.BudgetExceeded exceeded when exceeded.outOfMemory() ->
          report.addResult(key);
      case SearchResult.BudgetExceeded _ -> onTimeout.accept(key);
      case SearchResult.NotLinearizable(int completion, long _, long _) -> {
        long rank = rank(invocations);
        if (report.selectForExplanation(rank)) {
          Limits overallLimits = new Limits(deadlineNanos, memoryBytes, checker.clock);
          report.addExplanation(
              evidence.ofViolation(
                  operations,
                  completion,
                  overallLimits,
                  (kept, states) -> report.addShrinkStats(rank, kept, states)),
              rank);
        }
        evidence.addHarms(report, operations, rank, limits);
        report.addResult(key); // Record it last: explaining may run out of memory.
      }
    }
  }

  /** The result of checking a key from one initial state. */
  private record Decision(KeyHistory key, Operations operations, SearchResult result) {

    /** Returns the completion at which the key fails, or the largest int if none is known. */
    int failsAt() {
      return result instanceof SearchResult.NotLinearizable violation
          ? violation.completion()
          : Integer.MAX_VALUE;
    }
  }

  /**
   * Checks a key from each initial state that it may have had, until one is not refuted. If all
   * are, returns the result of the one that explains the longest prefix of the history.
   */
  private Decision decide(int[] invocations, Limits limits) {
    Model<?> ofKey =
        model instanceof MapEntry map ? map.withAbsent(unusedValues.unwrittenZeros) : model;
    KeyHistory declared = new KeyHistory(history, ofKey, invocations, unusedValues.indeterminate);
    Decision best = null;
    for (Model<?> start :
        ofKey instanceof BuiltInModel<?> builtIn
            ? builtIn.possibleStarts(declared, limits)
            : List.of(ofKey)) {
      if (best != null) {
        limits.check();
      }
      KeyHistory key = new KeyHistory(history, start, invocations, unusedValues.indeterminate);
      Operations operations = key.encode(limits);
      Decision next = new Decision(key, operations, Linearization.decide(operations, limits));
      if (!(next.result() instanceof SearchResult.NotLinearizable)) {
        return next;
      }
      best = best == null || next.failsAt() > best.failsAt() ? next : best;
    }
    return Objects.requireNonNull(best);
  }

  /**
   * Returns whether a key may be linearizable if its initial value stands for an absent key. A
   * mapping that declares the model also declares such values.
   */
  private boolean mayShowDeletedKeysAsInitial(int[] invocations, Limits limits) {
    return model instanceof Register register
        && history.declaredModel().orElse("").isEmpty()
        && register
            .withInitialAsAbsent(history, invocations)
            .map(other -> new KeyHistory(history, other, invocations, unusedValues.indeterminate))
            .map(key -> Linearization.decide(key.encode(limits), limits))
            .filter(result -> !(result instanceof SearchResult.NotLinearizable))
            .isPresent();
  }

  /**
   * Returns a sort key that orders keys by size, as in {@link #check()}, and then by first
   * invocation.
   */
  private long rank(int[] invocations) {
    return ((long) invocations.length << Integer.SIZE) + history.place(invocations[0]);
  }

  private int[] positionsInFullHistory(int[] events) {
    return Arrays.stream(events).map(history::place).filter(place -> place >= 0).toArray();
  }
}
