package dev.faultline.workloads.generator;

import java.util.Arrays;

/**
 * An immutable mapping from client threads to their current logical processes.
 *
 * <p>Thread {@code t} starts as process {@code t}. When an operation's outcome is indeterminate,
 * its process {@code p} is retired, because the operation may remain in flight forever. The thread
 * continues as process {@code p + threads}.
 */
public final class Processes {

  private final int[] byThread;

  private Processes(int[] byThread) {
    this.byThread = byThread;
  }

  /** Returns the initial mapping for {@code threads} threads. */
  public static Processes initial(int threads) {
    if (threads < 1) {
      throw new IllegalArgumentException("threads must be at least 1, not " + threads);
    }
    int[] byThread = new int[threads];
    Arrays.setAll(byThread, thread -> thread);
    return new Processes(byThread);
  }

  /** Returns the current process of {@code thread}. */
  public int of(int thread) {
    return byThread[thread];
  }

  /** Returns the number of threads. */
  public int threads() {
    return byThread.length;
  }

  /**
   * Returns a mapping in which {@code thread} has retired its process and continues as a new one.
   */
  public Processes retire(int thread) {
    int[] next = byThread.clone();
    next[thread] = Math.addExact(next[thread], next.length);
    return new Processes(next);
  }
}
