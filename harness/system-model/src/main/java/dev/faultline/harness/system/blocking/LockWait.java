package dev.faultline.harness.system.blocking;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.stream.Stream;

/** Recognizes a thread that waits for a lock, rather than for a response. */
final class LockWait {

  private static final List<Class<?>> LOCKS =
      List.of(ReentrantLock.class, ReentrantReadWriteLock.class, StampedLock.class);

  private LockWait() {}

  /** Returns the method in which {@code thread} waits for a lock; empty if it does not. */
  static Optional<String> of(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    boolean isWaiting =
        thread.getState() == Thread.State.BLOCKED
            || (blocker != null && LOCKS.contains(blocker.getClass().getNestHost()));
    if (!isWaiting) {
      return Optional.empty();
    }
    return Stream.of(thread.getStackTrace())
        .filter(frame -> frame.getModuleName() == null) // Outside the JDK.
        .findFirst()
        .map(frame -> frame.getClassName() + "." + frame.getMethodName());
  }
}
