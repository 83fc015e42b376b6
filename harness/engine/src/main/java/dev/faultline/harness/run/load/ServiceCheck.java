package dev.faultline.harness.run.load;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.stats.FrequentErrors;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.health.Trickle;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Finds out whether the operations that last failed on a recovered cluster fail for good. Recovery
 * is probed with one write to one key, which can work although other operations, keys or nodes do
 * not.
 *
 * <p>Operations on keys are {@linkplain RepeatedRequest sent again}. Others may depend on a session
 * or must not be duplicated, so the workload continues until their kind succeeds. Confined to the
 * scheduler's thread.
 */
public final class ServiceCheck {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The workload is not continued for a kind that it has not attempted for this long. */
  static final Duration MAX_IDLE_TIME = Duration.ofSeconds(15);

  private static final int MAX_REPEATED_REQUESTS = 32;

  private final Scheduler scheduler;
  private final ServiceTracker tracker;
  private final List<String> nodes;
  private final Duration timeout;
  private final BooleanSupplier isCancelled;
  private final Consumer<Property> onNotShown;

  private long startNanos;
  private boolean requestsHang;

  /** Creates a check that waits up to {@code timeout} for each operation. */
  public ServiceCheck(
      Scheduler scheduler,
      ServiceTracker tracker,
      List<String> nodes,
      Duration timeout,
      BooleanSupplier isCancelled,
      Consumer<Property> onNotShown) {
    this.scheduler = scheduler;
    this.tracker = tracker;
    this.nodes = nodes;
    this.timeout = timeout;
    this.isCancelled = isCancelled;
    this.onNotShown = onNotShown;
  }

  /**
   * Resumes {@code load}, which has ended, while healthy nodes seem to leave requests unanswered.
   * The load is not reduced, because a hang may need as many requests as before.
   */
  public CompletionStage<Void> checkHangs(
      ClientLoad load, HangTracker hangs, long loadStartNanos, Runnable stopBackgroundFaults) {
    long now = scheduler.nowNanos();
    HangCheck check = new HangCheck(hangs, load.concurrency(), now - loadStartNanos, now, timeout);
    BooleanSupplier isNeeded =
        () -> !isCancelled.getAsBoolean() && check.needsWorkload(scheduler.nowNanos());
    if (!isNeeded.getAsBoolean()) {
      return CompletableFuture.completedFuture(null);
    }
    stopBackgroundFaults.run();
    load.setLongTimeoutsOnly(true);
    return resumeWhile(load, isNeeded)
        .thenRun(() -> {
          load.setLongTimeoutsOnly(false);
          if (!isCancelled.getAsBoolean()) {
            Optional<Property> notShown = check.judge();
            notShown.ifPresent(onNotShown);
            requestsHang |= notShown.isPresent();
          }
        });
  }

  /** Resumes {@code load}, which has ended, while a kind that cannot be sent again is failing. */
  public CompletionStage<Void> continueWorkload(ClientLoad load, Trickle trickle) {
    startNanos = scheduler.nowNanos();
    // Full load gives a rare operation many attempts. The later trickle rules out overload.
    trickle.awaitService(startNanos + timeout.toNanos() / 3, timeout);
    PersistentFailures failures = new PersistentFailures(tracker, nodes, startNanos);
    return resumeWhileFailing(load)
        .thenRun(trickle::endWait)
        .thenRun(() ->
            failing(false)
                .forEach(kind -> failures.judge(kind, scheduler.nowNanos()).ifPresent(onNotShown)));
  }

  private CompletionStage<Void> resumeWhileFailing(ClientLoad load) {
    if (!needsWorkload()) {
      return CompletableFuture.completedFuture(null);
    }
    return resumeWhile(load, this::needsWorkload).thenCompose(unused -> resumeWhileFailing(load));
  }

  private CompletionStage<?> resumeWhile(ClientLoad load, BooleanSupplier isNeeded) {
    CompletableFuture<?> ended = load.resume().toCompletableFuture();
    poll(load, isNeeded, ended);
    return ended;
  }

  private void poll(ClientLoad load, BooleanSupplier isNeeded, CompletableFuture<?> ended) {
    scheduler.after(
        POLL_INTERVAL.toNanos(),
        () -> {
          if (ended.isDone()) {
            return; // The workload has run out of operations.
          }
          if (isNeeded.getAsBoolean()) {
            poll(load, isNeeded, ended);
          } else {
            var unused = load.end();
          }
        });
  }

  private boolean needsWorkload() {
    long now = scheduler.nowNanos();
    return now - startNanos < timeout.toNanos()
        && failing(false).stream()
            .anyMatch(kind ->
                now - Math.max(startNanos, kind.lastFailure().completedNanos())
                    < MAX_IDLE_TIME.toNanos());
  }

  private List<ServiceRecord> failing(boolean isRepeatable) {
    return isCancelled.getAsBoolean() || requestsHang
        ? List.of()
        : tracker.failing(startNanos).stream()
            .filter(
                each -> RepeatedRequest.supports(each.lastFailure().operation()) == isRepeatable)
            .toList();
  }

  /** Sends unanswered final reads again, unless hangs have been reported already. */
  public CompletionStage<Void> checkFinalReads(FinalReadHangs reads, ClientSource clients) {
    return reads
        .check(clients, () -> requestsHang || isCancelled.getAsBoolean())
        .thenAccept(notShown -> {
          notShown.ifPresent(onNotShown);
          requestsHang |= notShown.isPresent();
        });
  }

  /** Sends the failing operations again, up to the first that keeps failing. */
  public CompletionStage<Void> repeatRequests(ClientSource clients) {
    int together = tracker.kinds().stream().mapToInt(ServiceRecord::requiredNodes).max().orElse(1);
    tracker.kinds().forEach(kind -> kind.compareWith(together));
    return repeat(
        failing(true).stream().limit(MAX_REPEATED_REQUESTS).iterator(),
        clients,
        scheduler.nowNanos() + timeout.toNanos());
  }

  private CompletionStage<Void> repeat(
      Iterator<ServiceRecord> failing, ClientSource clients, long deadlineNanos) {
    if (!failing.hasNext() || scheduler.nowNanos() > deadlineNanos) {
      return CompletableFuture.completedFuture(null);
    }
    return new RepeatedRequest(scheduler, clients, nodes, failing.next(), timeout, isCancelled)
        .run()
        .thenCompose(notShown -> {
          notShown.ifPresent(onNotShown);
          return notShown.isPresent()
              ? CompletableFuture.completedFuture(null)
              : repeat(failing, clients, deadlineNanos);
        });
  }

  static String describe(
      String operation, Collection<String> nodes, long nanos, long failures, OperationError error) {
    return "%s kept failing through %s for %s with no fault active; the last of %s ended with %s"
        .formatted(
            operation,
            String.join(", ", nodes),
            Times.duration(nanos),
            Plurals.of(failures, "failed attempt"),
            FrequentErrors.describe(error));
  }
}
