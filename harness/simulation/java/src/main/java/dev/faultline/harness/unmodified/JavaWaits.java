package dev.faultline.harness.unmodified;

import dev.faultline.harness.simulation.kernel.Descriptor;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Blocks threads of simulated Java programs until an emulated file descriptor is ready. */
final class JavaWaits {

  private JavaWaits() {}

  /**
   * Waits for one of {@code events}, like poll(2). As for a platform thread in a system call, an
   * interrupt does not end the wait.
   *
   * @param timeoutMillis the timeout, or a negative value to wait indefinitely
   * @return the ready events, or 0 on timeout
   */
  static int await(Descriptor on, int events, long timeoutMillis) {
    int ready = on.ready(events);
    if (ready != 0 || timeoutMillis == 0) {
      return ready;
    }
    long deadline =
        timeoutMillis < 0 ? 0 : System.nanoTime() + Duration.ofMillis(timeoutMillis).toNanos();
    Thread me = Thread.currentThread();
    Descriptor.Watcher watcher = waker(me, events);
    boolean wasInterrupted = false;
    on.watch(watcher);
    try {
      while (ready == 0) {
        if (timeoutMillis < 0) {
          LockSupport.park(on);
        } else {
          long left = deadline - System.nanoTime();
          if (left <= 0) {
            return 0;
          }
          LockSupport.parkNanos(on, left);
        }
        wasInterrupted |= Thread.interrupted();
        ready = on.ready(events);
      }
      return ready;
    } finally {
      on.unwatch(watcher);
      if (wasInterrupted) {
        me.interrupt();
      }
    }
  }

  /**
   * Parks until one of {@code events} is ready, the thread is woken, or {@code nanos} have elapsed.
   * Zero means no timeout.
   */
  static void park(Descriptor on, int events, long nanos) {
    if (on.ready(events) != 0) {
      return;
    }
    Descriptor.Watcher watcher = waker(Thread.currentThread(), events);
    on.watch(watcher);
    try {
      if (nanos == 0) {
        LockSupport.park(on);
      } else {
        LockSupport.parkNanos(on, nanos);
      }
    } finally {
      on.unwatch(watcher);
    }
  }

  private static Descriptor.Watcher waker(Thread thread, int events) {
    return ready -> {
      if ((ready & (events | Descriptor.ALWAYS_REPORTED)) != 0) {
        LockSupport.unpark(thread);
      }
    };
  }
}
