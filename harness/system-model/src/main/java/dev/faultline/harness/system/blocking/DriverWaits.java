package dev.faultline.harness.system.blocking;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.stream.Stream;

/**
 * Recognizes a call that waits for a lock or a pool in its driver, rather than for a response.
 *
 * <p>Libraries use semaphores, queues and conditions for both. A response is awaited on an object
 * of the request, its connection or its thread, and a timeout discards the connection. An object on
 * which calls of several threads wait is therefore taken for a pool. Thread-safe.
 */
final class DriverWaits {

  private static final List<Class<?>> LOCKS =
      List.of(ReentrantLock.class, ReentrantReadWriteLock.class, StampedLock.class);
  private static final int MAX_OBJECTS = 256;
  private static final long SEVERAL_THREADS = -1;

  /** The thread that waited on each object, which is named by its class and identity hash. */
  private final SequencedMap<String, Long> threadsByObject = new LinkedHashMap<>();

  /** Notes a wait, and returns the method in which {@code thread} waits for its driver, if any. */
  Optional<String> sample(Thread thread) {
    Thread.State state = thread.getState();
    if (state == Thread.State.RUNNABLE) {
      return Optional.empty();
    }
    Object blocker = LockSupport.getBlocker(thread);
    boolean isContended =
        state == Thread.State.BLOCKED
            || (blocker != null && LOCKS.contains(blocker.getClass().getNestHost()))
            || waitsOnSharedObject(thread.threadId());
    return Stream.of(thread.getStackTrace())
        .filter(frame -> frame.getModuleName() == null) // Outside the JDK.
        .findFirst()
        // Only its name reveals a pool that sleeps, or that gives each caller a future.
        .filter(frame -> isContended || frame.getClassName().endsWith("Pool"))
        .map(frame -> frame.getClassName() + "." + frame.getMethodName());
  }

  private synchronized boolean waitsOnSharedObject(long threadId) {
    // Unlike LockSupport.getBlocker, this also covers Object.wait.
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(threadId);
    String object = info == null ? null : info.getLockName();
    if (object == null) {
      return false;
    }
    boolean isShared = threadsByObject.getOrDefault(object, threadId) != threadId;
    threadsByObject.putLast(object, isShared ? SEVERAL_THREADS : threadId);
    if (threadsByObject.size() > MAX_OBJECTS) {
      threadsByObject.pollFirstEntry();
    }
    return isShared;
  }
}
