package dev.faultline.harness.shrink;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Ends a search at a deadline or on request. Thread-safe. */
public final class TimeLimit {

  private final long deadlineNanos;
  private final CompletableFuture<Boolean> expiration = new CompletableFuture<>();

  /** Creates a limit that expires {@code time} from now. */
  public TimeLimit(Duration time) {
    this.deadlineNanos = System.nanoTime() + time.toNanos();
    var _ = expiration.completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Makes the limit expire now. */
  public void stop() {
    expiration.complete(true);
  }

  public boolean isExpired() {
    return expiresWithin(0);
  }

  boolean expiresWithin(long nanos) {
    return expiration.isDone() || deadlineNanos - System.nanoTime() <= nanos;
  }

  /** Returns a future that completes when the limit expires. */
  CompletableFuture<?> expiration() {
    return expiration;
  }
}
