package dev.faultline.checkers.history;

import java.io.IOException;
import java.time.Duration;

/**
 * Limits the time that the current thread spends reading histories.
 *
 * <p>Like a scoped value, the limit applies to everything that {@link #within} calls, including
 * checkers that stream a file themselves.
 */
public final class ReadDeadline {
  private static final ThreadLocal<Long> DEADLINE_NANOS = new ThreadLocal<>();

  /** Work that reads a history. */
  @FunctionalInterface
  public interface ReadTask<T> {
    T run() throws IOException;
  }

  /** Signals that the time ran out before the history had been read. */
  public static final class ExpiredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private ExpiredException() {
      super("the check timed out while reading the history");
    }
  }

  private ReadDeadline() {}

  /**
   * Returns the result of {@code task}. Calls must not be nested.
   *
   * @throws ExpiredException if it still reads a history after {@code limit}
   */
  public static <T> T within(Duration limit, ReadTask<T> task) throws IOException {
    DEADLINE_NANOS.set(System.nanoTime() + limit.toNanos());
    try {
      return task.run();
    } finally {
      DEADLINE_NANOS.remove();
    }
  }

  /** Throws if the limit has expired. Readers call this once per block of bytes or events. */
  static void check() {
    Long deadline = DEADLINE_NANOS.get();
    if (deadline != null && System.nanoTime() - deadline >= 0) {
      throw new ExpiredException();
    }
  }
}
