package dev.faultline.harness.loop;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Runs blocking work outside a scheduler's thread, and completes each returned stage as a task of
 * the scheduler. In virtual time, where nothing blocks, the executor can be {@code Runnable::run}.
 *
 * @param executor runs the blocking work
 */
public record BlockingTasks(Scheduler scheduler, Executor executor) {

  /** Closes a resource; may block. */
  @FunctionalInterface
  public interface Closer<R> {

    /** Closes {@code resource}. */
    void close(R resource) throws Exception;
  }

  /** Runs {@code task} on the executor, and completes with its result or exception. */
  public <T> CompletionStage<T> call(Callable<T> task) {
    return CompletableFuture.supplyAsync(
            () -> {
              try {
                return task.call();
              } catch (RuntimeException e) {
                throw e;
              } catch (Exception e) {
                throw new CompletionException(e);
              }
            },
            executor)
        .whenCompleteAsync((_, _) -> {}, scheduler::post);
  }

  /**
   * An asynchronous try-with-resources: opens a resource, uses it on the scheduler, and always
   * closes it. After closing, completes with the result of {@code use}, or exceptionally if opening
   * or closing failed.
   */
  public <R, T> CompletionStage<T> using(
      Callable<R> open, Function<R, CompletionStage<T>> use, Closer<R> closer) {
    return call(open)
        .thenCompose(resource -> {
          CompletionStage<T> result = CompletableFuture.completedFuture(resource).thenCompose(use);
          return result
              .handle((_, _) ->
                  call(() -> {
                    closer.close(resource);
                    return resource;
                  }))
              .thenCompose(closed -> closed)
              .thenCompose(_ -> result);
        });
  }
}
