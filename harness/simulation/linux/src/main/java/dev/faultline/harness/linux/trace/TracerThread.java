package dev.faultline.harness.linux.trace;

import dev.faultline.harness.loop.DelegateThread;
import java.lang.management.ManagementFactory;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread that makes all ptrace calls. The kernel accepts them only from the thread that
 * attached, whereas the scheduler's loop moves between threads.
 */
public final class TracerThread implements AutoCloseable, DelegateThread {

  private final Thread thread = new Thread(this::serveRequests, "programs");
  private final LongSupplier traceeCpuNanos;
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private volatile boolean isClosed;
  private volatile boolean hasThreadExited;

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
   * Starts the thread.
   *
   * @param traceeCpuNanos supplies the CPU time of the running tracee; may be called from any
   *     thread
   */
  public TracerThread(LongSupplier traceeCpuNanos) {
    this.traceeCpuNanos = traceeCpuNanos;
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Runs {@code task} on the tracer thread, waits for it, and rethrows what it throws.
   *
   * @throws IllegalStateException if the tracer thread has stopped
   */
  public void run(Runnable task) {
    if (Thread.currentThread().equals(thread)) {
      task.run();
      return;
    }
    Request request = new Request(task);
    requests.add(request);
    LockSupport.unpark(thread);
    if (hasThreadExited) { // The thread may have exited without seeing the request.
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
  public long cpuTimeNanos() {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId())
        + traceeCpuNanos.getAsLong();
  }

  private void serveRequests() {
    while (!isClosed) {
      Request next = requests.poll();
      if (next == null) {
        LockSupport.park(this);
      } else {
        runAndWakeCaller(next, next.task);
      }
    }
    hasThreadExited = true;
    failPending();
  }

  @SuppressWarnings("CatchThrowable") // The caller rethrows it.
  private static void runAndWakeCaller(Request request, Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      request.failure = e;
    }
    request.isDone = true;
    LockSupport.unpark(request.caller);
  }

  /** Fails all queued requests, so that their callers do not wait forever. */
  private void failPending() {
    for (Request next; (next = requests.poll()) != null; ) {
      runAndWakeCaller(
          next,
          () -> {
            throw new IllegalStateException("the tracer thread has already stopped");
          });
    }
  }

  /** Asks the thread to exit, which makes the kernel kill all of its tracees. */
  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
  }
}
