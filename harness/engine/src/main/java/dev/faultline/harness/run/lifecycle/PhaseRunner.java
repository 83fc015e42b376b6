package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.Cause;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunEvent.StopRequested;
import dev.faultline.harness.run.events.RunEvent.Stopped;
import dev.faultline.harness.run.events.RunLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Executes the phases of a run in order, and is the only class that stops a run early. Confined to
 * the scheduler's thread.
 */
final class PhaseRunner {

  /** A phase, whose {@code action} is skipped unless {@code isDue} holds when its turn comes. */
  record RunPhase(BooleanSupplier isDue, Supplier<CompletionStage<?>> action) {
    static RunPhase always(Supplier<CompletionStage<?>> action) {
      return new RunPhase(() -> true, action);
    }

    static RunPhase when(BooleanSupplier isDue, Supplier<CompletionStage<?>> action) {
      return new RunPhase(isDue, action);
    }

    /** Executes this phase if it is due. */
    CompletionStage<?> run() {
      return isDue.getAsBoolean() ? action.get() : CompletableFuture.completedFuture(null);
    }
  }

  private final RunLog log;
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  PhaseRunner(RunLog log) {
    this.log = log;
    log.on(StopRequested.class, request -> stop(request.cause(), request.reason()));
  }

  /** Executes {@code phases} on the scheduler. Any thread may call this. */
  CompletionStage<Void> run(RunPhase... phases) {
    CompletionStage<?> done = CompletableFuture.runAsync(() -> {}, log.scheduler()::post);
    for (RunPhase phase : phases) {
      done = done.thenCompose(_ -> phase.run());
    }
    return done.thenRun(() -> {});
  }

  /** Stops the run, unless it is stopped already. The phases that clean up are still executed. */
  void stop(Cause cause, String reason) {
    if (log.state().isRunning()) {
      log.append(new Stopped(cause, reason));
      stopped.complete(true);
    }
  }

  /** Completes with {@code stage}, or as soon as the run is stopped. */
  CompletionStage<?> unlessStopped(CompletionStage<?> stage) {
    return CompletableFuture.anyOf(stage.toCompletableFuture(), stopped);
  }

  /** Executes {@code action}, and stops the run if it takes longer than {@code timeout}. */
  CompletionStage<?> stopIfSlow(
      String name, Duration timeout, Supplier<CompletionStage<?>> action) {
    String reason = "the " + name + " took longer than " + timeout.toSeconds() + " s";
    Scheduler.Timer timer =
        log.scheduler().after(timeout.toNanos(), () -> stop(Cause.UNAVAILABLE, reason));
    return action.get().thenRun(timer::cancel);
  }
}
