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
  private final LongSupplier traceeCpuNanos;
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private volatile boolean isClosed;
  private volatile boolean hasEnded;

  private static final class Request {

    final Runnable task;
    final Thread caller = Thread.currentThread();
    @Nullable Throwable failure;
    volatile boolean isDone;

    Request(Runnable task) {
      this.task = task;
    }
  }

  /**
   * Makes one that waits for tasks.
   *
   * @param traceeCpuNanos tells the processor time of the program that it waits for; called by any
   *     thread
   */
  TracerThread(LongSupplier traceeCpuNanos) {
    this.traceeCpuNanos = traceeCpuNanos;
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
    Request request = new Request(task);
    requests.add(request);
    LockSupport.unpark(thread);
    if (hasEnded) { // It may not have seen the request.
      failPending();
    }
    while (!request.isDone) {
      LockSupport.park(this);
    }
    if (request.failure instanceof Error error) {
      throw error;
    }
    if (request.failure != null) {
      throw (RuntimeException) request.failure;
    }
  }

  @Override
  public long usedNanos() {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId())
        + traceeCpuNanos.getAsLong();
  }

  private void serve() {
    while (!isClosed) {
      Request next = requests.poll();
      if (next == null) {
        LockSupport.park(this);
      } else {
        execute(next, next.task);
      }
    }
    hasEnded = true;
    failPending();
  }

  @SuppressWarnings("CatchThrowable") // The thread that asked throws it.
  private static void execute(Request request, Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      request.failure = e;
    }
    request.isDone = true;
    LockSupport.unpark(request.caller);
  }

  /** Nobody may wait for what will never be done. */
  private void failPending() {
    for (Request next; (next = requests.poll()) != null; ) {
      execute(
          next,
          () -> {
            throw new IllegalStateException("the tracer thread has already stopped");
          });
    }
  }

  /** Ends the thread, and with it all programs that it traces. */
  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
  }
}
