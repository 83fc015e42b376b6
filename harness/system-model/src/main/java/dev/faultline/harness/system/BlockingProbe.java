package dev.faultline.harness.system;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Runs a blocking query to a node on a new virtual thread. */
public final class BlockingProbe {

  private BlockingProbe() {}

  /**
   * Runs {@code query} asynchronously. The stage completes with its result, or exceptionally with
   * the exception that it throws.
   */
  public static <T> CompletionStage<T> ask(Callable<T> query) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread.ofVirtual()
        .name("node-probe")
        .start(() -> {
          try {
            result.complete(query.call());
          } catch (Exception e) {
            result.completeExceptionally(new CompletionException(e));
          }
        });
    return result;
  }
}
