package dev.faultline.harness.run;

import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Collects external events that affect a run: interruption by the user, infrastructure failures,
 * and unexpected node exits. They are delivered to the run's {@linkplain RunLifecycle life} cycle
 * as soon as it has started. Thread-safe.
 */
final class Interruptions {

  private static final String INTERRUPTED = "interrupted";

  private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
  private final CompletableFuture<String> loss = new CompletableFuture<>();
  private final CompletableFuture<RunLifecycle> begun = new CompletableFuture<>();

  /** Completes when all events so far have been delivered, in order. */
  private CompletableFuture<RunLifecycle> delivered = begun;

  /** Signals that the user has interrupted the run. */
  void interrupt() {
    interrupted.completeExceptionally(new CancellationException(INTERRUPTED));
  }

  boolean isInterrupted() {
    return interrupted.isDone();
  }

  /** Returns a future that completes exceptionally when the user interrupts the run. */
  CompletableFuture<Void> interrupted() {
    return interrupted;
  }

  /** Registers the child JVM that executes the run, so that an interruption terminates it too. */
  void elsewhere(Process jvm) {
    var unused = interrupted.whenComplete((unused2, unused3) -> jvm.destroy());
  }

  /**
   * Aborts the run because of an infrastructure failure. Only the first failure is kept, since
   * later ones are its consequences.
   */
  void lose(String what) {
    loss.complete(what);
  }

  void loseHistory(IOException failure) {
    lose(FullDisk.named("the history cannot be written: " + failure.getMessage()));
  }

  Optional<String> loss() {
    return Optional.ofNullable(loss.getNow(null));
  }

  /** Delivers a node event to the run, or queues it until the run has started. */
  synchronized void deliver(Consumer<RunLifecycle> news) {
    delivered =
        delivered.thenApply(life -> {
          news.accept(life);
          return life;
        });
  }

  void living(RunLifecycle life) {
    begun.complete(life);
    var unused = interrupted.whenComplete((unused2, unused3) -> life.stop(INTERRUPTED));
    var unused4 = loss.thenAccept(life::stop);
  }
}
