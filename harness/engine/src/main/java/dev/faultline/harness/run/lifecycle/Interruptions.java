package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Collects external events that affect a run: interruption by the user, infrastructure failures,
 * and unexpected node exits. They are delivered to the run's {@linkplain RunLifecycle life cycle}
 * as soon as it has started. Thread-safe.
 */
public final class Interruptions {

  private static final String INTERRUPTED = "interrupted";

  private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
  private final CompletableFuture<Property> failure = new CompletableFuture<>();
  private final CompletableFuture<RunLifecycle> startedLifecycle = new CompletableFuture<>();

  /** Completes when all events so far have been delivered, in order. */
  private CompletableFuture<RunLifecycle> delivered = startedLifecycle;

  /** Signals that the user has interrupted the run. */
  public void interrupt() {
    interrupted.completeExceptionally(new CancellationException(INTERRUPTED));
  }

  public boolean isInterrupted() {
    return interrupted.isDone();
  }

  /** Returns a future that completes exceptionally when the user interrupts the run. */
  public CompletableFuture<Void> interrupted() {
    return interrupted;
  }

  /**
   * Aborts the run because of an infrastructure failure. Only the first failure is kept, since
   * later ones are its consequences.
   */
  public void abort(Cause cause, String reason) {
    failure.complete(Property.notShown(RunProperties.COMPLETION, cause, reason));
  }

  public void abortOnHistoryError(IOException failure) {
    abort(
        Cause.MACHINE,
        FullDisk.withDiagnosis("the history cannot be written: " + failure.getMessage()));
  }

  /** Returns why the run was aborted, as the property that it could not show. */
  public Optional<Property> failure() {
    return Optional.ofNullable(failure.getNow(null));
  }

  /** Delivers a node event to the run, or queues it until the run has started. */
  synchronized void deliver(Consumer<RunLifecycle> event) {
    delivered =
        delivered.thenApply(lifecycle -> {
          event.accept(lifecycle);
          return lifecycle;
        });
  }

  /** Delivers the queued events to {@code lifecycle}, and stops it on an interruption or abort. */
  void attach(RunLifecycle lifecycle) {
    startedLifecycle.complete(lifecycle);
    var unused =
        interrupted.whenComplete(
            (unused2, unused3) -> lifecycle.stop(Cause.UNFINISHED, INTERRUPTED));
    var unused4 =
        failure.thenAccept(
            aborted -> lifecycle.stop(Objects.requireNonNull(aborted.cause()), aborted.detail()));
  }
}
