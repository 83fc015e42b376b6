package dev.faultline.harness.run;

import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The interruptions of a run from outside: its user ends it, it loses something that it cannot do
 * without, a node ends by itself. The {@linkplain RunLife life} of the run is told, as soon as it
 * begins. Safe for use by several threads.
 */
final class Interruptions {

  private static final String INTERRUPTED = "interrupted";

  private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
  private final CompletableFuture<String> loss = new CompletableFuture<>();
  private final CompletableFuture<RunLife> begun = new CompletableFuture<>();

  /** Completes when the life has been told of all that has happened so far, in its order. */
  private CompletableFuture<RunLife> told = begun;

  /** The user ends the run. */
  void interrupt() {
    interrupted.completeExceptionally(new CancellationException(INTERRUPTED));
  }

  boolean isInterrupted() {
    return interrupted.isDone();
  }

  /** Returns what fails when the user ends the run. */
  CompletableFuture<Void> interrupted() {
    return interrupted;
  }

  /** The run takes place in {@code jvm}, which must not go on without this one. */
  void elsewhere(Process jvm) {
    var unused = interrupted.whenComplete((unused2, unused3) -> jvm.destroy());
  }

  /** Only the first thing that is lost counts: others follow from it. */
  void lose(String what) {
    loss.complete(what);
  }

  void loseHistory(IOException failure) {
    lose(FullDisk.named("the history cannot be written: " + failure.getMessage()));
  }

  Optional<String> loss() {
    return Optional.ofNullable(loss.getNow(null));
  }

  /** Has the life take what has happened to nodes. */
  synchronized void tell(Consumer<RunLife> news) {
    told =
        told.thenApply(life -> {
          news.accept(life);
          return life;
        });
  }

  void living(RunLife life) {
    begun.complete(life);
    var unused = interrupted.whenComplete((unused2, unused3) -> life.stop(INTERRUPTED));
    var unused4 = loss.thenAccept(life::stop);
  }
}
