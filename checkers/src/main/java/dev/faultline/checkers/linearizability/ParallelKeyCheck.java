package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.Report.KeyResult;
import dev.faultline.checkers.linearizability.evidence.KeyEvidence;
import dev.faultline.checkers.linearizability.objects.Register;
import dev.faultline.checkers.linearizability.operations.KeyHistory;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetSpentException;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.UnsuitableCallException;
import dev.faultline.checkers.linearizability.search.Linearization;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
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
  private static final long BYTES_AN_OPERATION = 48;

  private final History history;
  private final long memoryBytes;
  private final long deadlineNanos;
  private final Report report;

  /** The invocations of each key. */
  private final int[][] keys;

  private final LinearizabilityChecker checker;
  private final AtomicInteger done = new AtomicInteger();

  /** Set to cancel the remaining work when a check throws or the calling thread is interrupted. */
  private volatile boolean stopped;

  ParallelKeyCheck(History history, LinearizabilityChecker checker, Limits limits, Report report) {
    this.checker = checker;
    this.history = history;
    this.memoryBytes = Math.min(limits.memoryBytes(), MAX_MEMORY_BYTES);
    this.deadlineNanos = limits.deadlineNanos();
    this.report = report;
    keys = KeyHistory.invocationsByKey(history, limits);
  }

  int clientOperations() {
    return Arrays.stream(keys).mapToInt(key -> key.length).sum();
  }

  void check() {
    int[][] smallFirst =
        Arrays.stream(keys)
            .filter(this::isWanted)
            .sorted(Comparator.comparingInt(key -> key.length))
            .toArray(int[][]::new);
    Queue<Unfinished> unfinished = new ConcurrentLinkedQueue<>();
    forEach(
        List.of(smallFirst),
        (key, share) -> {
          check(key, share, result -> unfinished.add(new Unfinished(key, result, share.nanos())));
          checker.progress.advanced(done.incrementAndGet(), smallFirst.length);
        });
    forEach(
        List.copyOf(unfinished),
        (key, share) -> {
          if (share.nanos() > key.shareNanos()) {
            check(key.invocations(), share, report::searched);
          } else {
            report.searched(key.result());
          }
        });
  }

  /**
   * A key that exceeded its time share. With many keys a share can be shorter than a JVM pause, so
   * the key is retried with the time that the other keys left unused.
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Unfinished(int[] invocations, KeyResult result, long shareNanos) {}

  /** The budget of one key. The remaining time is divided equally among the remaining keys. */
  private record Share(long nanos, Limits limits) {}

  private <K> void forEach(List<K> wanted, BiConsumer<K, Share> checking) {
    int threads = Math.min(checker.threads, wanted.size());
    AtomicInteger next = new AtomicInteger();
    Runnable worker =
        () -> {
          try {
            for (int i; (i = next.getAndIncrement()) < wanted.size() && !stopped; ) {
              checking.accept(wanted.get(i), share(wanted.size() - i, threads));
            }
          } catch (RuntimeException e) {
            stopped = true; // The model is faulty, so the other results are useless.
            throw e;
          }
        };
    if (threads <= 1) {
      worker.run();
    } else {
      runAll(worker, threads);
    }
  }

  private Share share(int keysLeft, int threads) {
    long now = checker.clock.getAsLong();
    long nanos = Math.max(0, deadlineNanos - now) / ((keysLeft + threads - 1) / threads);
    return new Share(
        nanos, new Limits(now + nanos, memoryBytes / threads, checker.clock).until(() -> stopped));
  }

  private boolean isWanted(int[] key) {
    String name = history.key(key[0]);
    return checker.keys.isEmpty() || (name != null && checker.keys.contains(name));
  }

  private void runAll(Runnable worker, int threads) {
    try (ExecutorService pool =
        Executors.newFixedThreadPool(threads, Thread.ofPlatform().name("checker-", 0).factory())) {
      try {
        for (Future<Object> one :
            pool.invokeAll(Collections.nCopies(threads, Executors.callable(worker)))) {
          one.get();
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
   * Checks one key. If its search times out, passes the result to {@code outOfTime} instead of the
   * report.
   */
  private void check(int[] key, Share share, Consumer<KeyResult> outOfTime) {
    Limits limits = share.limits();
    try {
      if (key.length * BYTES_AN_OPERATION > limits.memoryBytes()) {
        report.searched(gaveUp(key, true));
      } else {
        search(key, limits, outOfTime);
      }
    } catch (UnsuitableCallException e) {
      report.unsuitable(e);
    } catch (BudgetSpentException unused) {
      report.searched(gaveUp(key, false));
    } catch (OutOfMemoryError unused) {
      // The budget exceeded the available heap. This key's memory can now be collected.
      report.searched(gaveUp(key, true));
    }
  }

  private KeyResult gaveUp(int[] key, boolean outOfMemory) {
    SearchResult result = new SearchResult.GaveUp(outOfMemory, 0, 0, 0);
    return new KeyResult(history.key(key[0]), key.length, result);
  }

  private void search(int[] invocations, Limits limits, Consumer<KeyResult> outOfTime) {
    String name = history.key(invocations[0]);
    Model<?> object =
        checker.model instanceof Register register
            ? register.in(history, invocations)
            : checker.model;
    KeyHistory recorded = new KeyHistory(history, object, invocations);
    Operations operations;
    try {
      operations = recorded.encode(limits);
    } catch (BudgetSpentException unused) {
      outOfTime.accept(gaveUp(invocations, false));
      return;
    }
    if (operations.hasAnswer()) {
      report.answered();
    }
    SearchResult result = Linearization.decide(operations, limits);
    KeyEvidence evidence = new KeyEvidence(recorded);
    KeyResult key = new KeyResult(name, operations.size(), result);
    switch (result) {
      case SearchResult.Linearizable unused -> {
        Optional<Finding> loss = evidence.ofLoss(limits);
        report.searched(key);
        if (loss.isPresent()) {
          report.lost(loss.get());
          return;
        }
        report.redelivered(evidence.redeliveries(limits));
        if (checker.showsOrder()) {
          Linearization.order(operations, limits)
              .ifPresentOrElse(
                  order -> report.ordered(name, places(order)), () -> report.orderNotFound(name));
        }
      }
      case SearchResult.GaveUp gaveUp when gaveUp.outOfMemory() -> report.searched(key);
      case SearchResult.GaveUp unused -> outOfTime.accept(key);
      case SearchResult.Blocked(int completion, long unused, long unused2) -> {
        long rank = rank(invocations);
        if (report.explains(rank)) {
          Limits whole = new Limits(deadlineNanos, memoryBytes, checker.clock);
          report.explained(
              evidence.ofViolation(operations, completion, whole, report::shrunk), rank);
        }
        report.searched(key); // Record it last: explaining may run out of memory.
      }
    }
  }

  /**
   * Returns a sort key that orders keys by size, as in {@link #check()}, and then by first
   * invocation.
   */
  private long rank(int[] invocations) {
    return ((long) invocations.length << Integer.SIZE) + history.place(invocations[0]);
  }

  private int[] places(int[] events) {
    return Arrays.stream(events).map(history::place).toArray();
  }
}
