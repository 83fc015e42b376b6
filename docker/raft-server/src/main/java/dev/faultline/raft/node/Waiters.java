package dev.faultline.raft.node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The futures of pending client requests, keyed by sequence number. Confined to the node's thread.
 */
final class Waiters<T> {

  private final Map<Long, CompletableFuture<T>> waiting = new LinkedHashMap<>();
  private long lastNumber;

  /** Adds a request and returns its number. Numbers are consecutive and start at 1. */
  long add(CompletableFuture<T> future) {
    waiting.put(++lastNumber, future);
    return lastNumber;
  }

  boolean contains(long number) {
    return waiting.containsKey(number);
  }

  void complete(long number, T result) {
    remove(number).complete(result);
  }

  void fail(long number, Throwable cause) {
    remove(number).completeExceptionally(cause);
  }

  /**
   * Removes and returns the request's future, or returns a dummy if the request was already
   * completed.
   */
  private CompletableFuture<T> remove(long number) {
    return Objects.requireNonNullElseGet(waiting.remove(number), CompletableFuture::new);
  }

  void failAll(Supplier<Throwable> cause) {
    List<CompletableFuture<T>> all = new ArrayList<>(waiting.values());
    waiting.clear();
    all.forEach(waiter -> waiter.completeExceptionally(cause.get()));
  }
}
