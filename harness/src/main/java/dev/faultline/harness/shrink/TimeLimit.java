package dev.faultline.harness.shrink;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Ends a search at a deadline or on request. Thread-safe. */
public final class TimeLimit {

  private final long endNanos;
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();

  /** Creates a limit that expires {@code time} from now. */
  public TimeLimit(Duration time) {
    this.endNanos = System.nanoTime() + time.toNanos();
    var unused = end.completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Makes the limit expire now. */
  public void stop() {
    end.complete(true);
  }

  public boolean isOver() {
    return expiresWithin(0);
  }

  boolean expiresWithin(long nanos) {
    return end.isDone() || endNanos - System.nanoTime() <= nanos;
  }

  /** Returns a future that completes when the limit expires. */
  CompletableFuture<?> end() {
    return end;
  }
}
