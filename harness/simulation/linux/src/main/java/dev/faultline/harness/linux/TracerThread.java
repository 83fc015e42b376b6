package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.Deputy;
import java.lang.management.ManagementFactory;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The one thread that stops programs and lets them go on. The kernel lets no other one do that, and
 * the loop of a run changes its threads.
 */
final class TracerThread implements AutoCloseable, Deputy {

  private final Thread thread = new Thread(this::serve, "programs");
  private final LongSupplier programs;
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private volatile boolean isOver;
  private volatile boolean hasEnded;

  private static final class Request {

    final Runnable task;
    final Thread asker = Thread.currentThread();
    @Nullable Throwable failure;
    volatile boolean isDone;

    Request(Runnable task) {
      this.task = task;
    }
  }

  /**
   * Makes one that waits for tasks.
   *
   * @param programs tells the processor time of the program that it waits for; called by any thread
   */
  TracerThread(LongSupplier programs) {
    this.programs = programs;
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Runs {@code task} there and waits for its end. What it throws comes out of here.
   *
   * @throws IllegalStateException if this was closed before
   */
  void run(Runnable task) {
    if (Thread.currentThread().equals(thread)) {
      task.run();
      return;
    }
    Request own = new Request(task);
    requests.add(own);
    LockSupport.unpark(thread);
    if (hasEnded) { // It may not have seen the request.
      refuseAll();
    }
    while (!own.isDone) {
      LockSupport.park(this);
    }
    if (own.failure instanceof Error error) {
      throw error;
    }
    if (own.failure != null) {
      throw (RuntimeException) own.failure;
    }
  }

  @Override
  public long usedNanos() {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId())
        + programs.getAsLong();
  }

  private void serve() {
    while (!isOver) {
      Request next = requests.poll();
      if (next == null) {
        LockSupport.park(this);
      } else {
        carryOut(next, next.task);
      }
    }
    hasEnded = true;
    refuseAll();
  }

  @SuppressWarnings("CatchThrowable") // The thread that asked throws it.
  private static void carryOut(Request request, Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      request.failure = e;
    }
    request.isDone = true;
    LockSupport.unpark(request.asker);
  }

  /** Nobody may wait for what will never be done. */
  private void refuseAll() {
    for (Request next; (next = requests.poll()) != null; ) {
      carryOut(
          next,
          () -> {
            throw new IllegalStateException("the tracer thread has already stopped");
          });
    }
  }

  /** Ends the thread, and with it all programs that it traces. */
  @Override
  public void close() {
    isOver = true;
    LockSupport.unpark(thread);
  }
}
