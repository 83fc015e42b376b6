package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.Cause;
import dev.faultline.harness.run.events.RunEvent.StopRequested;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.report.ExecutionFacts.Abort;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Collects external events that affect a run: interruption by the user, infrastructure failures,
 * and unexpected node exits. They are delivered to the run's {@link RunLog} as soon as that exists.
 * Thread-safe.
 */
public final class Interruptions {

  private static final String INTERRUPTED = "interrupted";

  private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
  private final CompletableFuture<Abort> failure = new CompletableFuture<>();
  private final CompletableFuture<RunLog> openedLog = new CompletableFuture<>();

  /** Completes when all events so far have been delivered, in order. */
  private CompletableFuture<RunLog> delivered = openedLog;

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
    failure.complete(new Abort(cause.label(), reason));
  }

  public void abortOnHistoryError(IOException failure) {
    abort(
        Cause.MACHINE,
        FullDisk.withDiagnosis("the history cannot be written: " + failure.getMessage()));
  }

  /** Returns why the run was aborted. */
  public Optional<Abort> failure() {
    return Optional.ofNullable(failure.getNow(null));
  }

  /** Delivers a node event to the run, or queues it until the run has started. */
  synchronized void deliver(Consumer<RunLog> event) {
    delivered =
        delivered.thenApply(log -> {
          event.accept(log);
          return log;
        });
  }

  /** Delivers the queued events to {@code log}, and stops its run on an interruption or abort. */
  void attach(RunLog log) {
    openedLog.complete(log);
    var _ =
        interrupted.whenComplete(
            (_, _) -> log.post(new StopRequested(Cause.UNFINISHED, INTERRUPTED)));
    var _ =
        failure.thenAccept(aborted ->
            log.post(new StopRequested(Cause.ofLabel(aborted.cause()), aborted.reason())));
  }
}
