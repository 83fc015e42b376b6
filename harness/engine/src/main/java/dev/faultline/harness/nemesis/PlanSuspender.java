package dev.faultline.harness.nemesis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Suspends a plan for checks that need a cluster without faults, one check at a time. Confined to
 * the event loop.
 */
final class PlanSuspender {
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  private final StepContext context;
  private final Supplier<List<Step>> faultsInProgress;
  private @Nullable FaultGate gate;

  /** Null if restarts do not wait for reads. */
  @Nullable DataCheck dataCheck;

  PlanSuspender(StepContext context, Supplier<List<Step>> faultsInProgress) {
    this.context = context;
    this.faultsInProgress = faultsInProgress;
  }

  void setGate(FaultGate gate) {
    this.gate = gate;
  }

  /**
   * Runs {@code fault} once the gate is open. Unless it is the last restart, it does not wait if it
   * overlaps another, because that combination is what the plan tests.
   *
   * @param maxWait see {@link #suspend}
   */
  void passGate(boolean isLast, Duration maxWait, Runnable fault) {
    FaultGate current = gate;
    if (current == null
        || !(isLast || faultsInProgress.get().isEmpty())
        || !current.isClosed(isLast)) {
      fault.run();
      return;
    }
    var _ =
        suspend(maxWait)
            .thenCompose(suspended -> current.awaitOpen())
            .thenAccept(isOpen -> {
              if (isOpen) {
                resume();
                context.access.loop.post(fault);
              }
            });
  }

  /**
   * Runs {@code restart} once the data has been read. The plan is suspended only if that fails
   * during its faults, or if {@code maxWait} is zero, because the plan is about to end.
   *
   * @param isLast see {@link DataCheck#runWithoutFaults}
   */
  void checkData(boolean isLast, Duration maxWait, Runnable restart) {
    DataCheck check = dataCheck;
    if (check == null) {
      restart.run();
      return;
    }
    var _ =
        (maxWait.isZero()
                ? CompletableFuture.completedFuture(false)
                : check.tryDuringFaults(isLast))
            .thenCompose(isDone ->
                isDone
                    ? CompletableFuture.completedFuture(null)
                    : suspend(maxWait)
                        .thenCompose(suspended -> check.runWithoutFaults(isLast))
                        .thenRun(this::resume))
            .thenRun(restart);
  }

  /**
   * Completes when the plan is suspended and no fault is active; never if the plan ends first.
   *
   * @param maxWait how long to wait for a gap between the faults, before they are cut short
   */
  CompletionStage<?> suspend(Duration maxWait) {
    CompletableFuture<Boolean> suspended = new CompletableFuture<>();
    awaitGap(context.access.loop.nowNanos() + maxWait.toNanos(), suspended);
    return suspended;
  }

  void resume() {
    context.clock.setSuspended(false);
  }

  private void awaitGap(long deadlineNanos, CompletableFuture<Boolean> suspended) {
    if (context.clock.isStopped()) {
      return;
    }
    if (!context.clock.isSuspended()
        && (faultsInProgress.get().isEmpty() || context.access.loop.nowNanos() >= deadlineNanos)) {
      context.clock.setSuspended(true);
      abortFaults(suspended);
    } else {
      context.access.loop.after(POLL_NANOS, () -> awaitGap(deadlineNanos, suspended));
    }
  }

  private void abortFaults(CompletableFuture<Boolean> done) {
    List<Step> faults = faultsInProgress.get();
    faults.forEach(Step::abort);
    if (faults.isEmpty()) {
      done.complete(true);
    } else {
      context.access.loop.after(POLL_NANOS, () -> abortFaults(done));
    }
  }
}
