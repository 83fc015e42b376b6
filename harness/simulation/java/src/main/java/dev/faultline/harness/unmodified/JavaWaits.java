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
  static int await(Descriptor descriptor, int events, long timeoutMillis) {
    int ready = descriptor.readyEvents(events);
    if (ready != 0 || timeoutMillis == 0) {
      return ready;
    }
    long deadline =
        timeoutMillis < 0 ? 0 : System.nanoTime() + Duration.ofMillis(timeoutMillis).toNanos();
    Thread thread = Thread.currentThread();
    Descriptor.Watcher watcher = unparkingWatcher(thread, events);
    boolean wasInterrupted = false;
    descriptor.watch(watcher);
    try {
      while (ready == 0) {
        if (timeoutMillis < 0) {
          LockSupport.park(descriptor);
        } else {
          long remainingNanos = deadline - System.nanoTime();
          if (remainingNanos <= 0) {
            return 0;
          }
          LockSupport.parkNanos(descriptor, remainingNanos);
        }
        wasInterrupted |= Thread.interrupted();
        ready = descriptor.readyEvents(events);
      }
      return ready;
    } finally {
      descriptor.unwatch(watcher);
      if (wasInterrupted) {
        thread.interrupt();
      }
    }
  }

  /**
   * Parks until one of {@code events} is ready, the thread is woken, or {@code nanos} have elapsed.
   * Zero means no timeout.
   */
  static void park(Descriptor descriptor, int events, long nanos) {
    if (descriptor.readyEvents(events) != 0) {
      return;
    }
    Descriptor.Watcher watcher = unparkingWatcher(Thread.currentThread(), events);
    descriptor.watch(watcher);
    try {
      if (nanos == 0) {
        LockSupport.park(descriptor);
      } else {
        LockSupport.parkNanos(descriptor, nanos);
      }
    } finally {
      descriptor.unwatch(watcher);
    }
  }

  private static Descriptor.Watcher unparkingWatcher(Thread thread, int events) {
    return ready -> {
      if ((ready & (events | Descriptor.ALWAYS_REPORTED)) != 0) {
        LockSupport.unpark(thread);
      }
    };
  }
}
