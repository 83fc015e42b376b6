package dev.faultline.harness.loop;

/**
 * A helper thread to which the run's event loop delegates tasks. The loop's thread waits for it in
 * the meantime, and passes it as the {@linkplain
 * java.util.concurrent.locks.LockSupport#park(Object) blocker} when it parks.
 */
public interface DelegateThread {

  /**
   * Returns the CPU time in nanoseconds used for delegated tasks, including that of programs for
   * which the helper is itself waiting. The value changes as long as the tasks make progress. May
   * be called from any thread.
   */
  long cpuTimeNanos();
}
