package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.CLibrary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Preempts a thread that uses too much CPU time without making a system call. It may be spinning
 * until another thread acts, which cannot happen while it runs.
 *
 * <p>The number of iterations before the preemption depends on the host. The run is only
 * reproducible if that number does not matter, so the node's log gets a warning.
 */
final class BusyLoopWatchdog implements AutoCloseable {

  private static final long CHECK_INTERVAL_MILLIS = 200;

  /** The check interval after the first preemption, when the budgets are shorter. */
  private static final long FAST_CHECK_INTERVAL_MILLIS = 20;

  /** The CPU time that a thread may use between two calls. It allows for real computation. */
  private static final long BUDGET_NANOS = Duration.ofSeconds(3).toNanos();

  /** The budget on a node that has already had a busy loop. */
  private static final long REPEAT_BUDGET_NANOS = Duration.ofMillis(300).toNanos();

  /** The budget of a thread that was preempted and has made no call since. */
  private static final long SPINNING_BUDGET_NANOS = Duration.ofMillis(50).toNanos();

  /** One uninterrupted run of a thread, with the host ids of its process and thread. */
  private record Slice(long number, int process, int thread, long budgetNanos) {}

  private final CLibrary library = new CLibrary();
  private final Thread watcher = new Thread(this::watch, "loops of programs");
  private volatile @Nullable Slice running;
  private volatile @Nullable Slice interrupted;
  private long slices;
  private volatile boolean isClosed;

  BusyLoopWatchdog() {
    watcher.setDaemon(true);
    watcher.start();
  }

  /** Starts watching {@code thread}, which is about to be resumed. */
  void begin(LinuxThread thread) {
    long budgetNanos =
        thread.isSpinning()
            ? SPINNING_BUDGET_NANOS
            : thread.process().node().hasBusyLoops() ? REPEAT_BUDGET_NANOS : BUDGET_NANOS;
    running = new Slice(++slices, thread.process().hostPid(), thread.tracee.tid(), budgetNanos);
  }

  void end() {
    running = null;
  }

  /** Returns the CPU time of the running thread, or 0 if none is running. */
  long usedNanos() {
    Slice now = running;
    return now == null ? 0 : cpuNanos(now);
  }

  /**
   * Returns whether this watchdog sent the SIGSTOP that stopped {@code thread}. If so, also records
   * and logs the busy loop.
   */
  boolean hasInterrupted(LinuxThread thread) {
    Slice last = interrupted;
    if (last == null || last.thread() != thread.tracee.tid()) {
      return false;
    }
    interrupted = null;
    thread.tracee.readRegisters();
    thread.markSpinning();
    thread.process().node().reportBusyLoop(Long.toHexString(thread.tracee.get(RIP)));
    return true;
  }

  private void watch() {
    Slice before = null;
    long usedNanos = 0;
    long intervalMillis = CHECK_INTERVAL_MILLIS;
    while (!isClosed) {
      try {
        Thread.sleep(intervalMillis);
      } catch (InterruptedException _) {
        return;
      }
      Slice now = running;
      if (now == null) {
        before = null;
        continue;
      }
      if (!now.equals(before)) {
        before = now;
        usedNanos = -1;
        continue; // Most slices end before the next check.
      }
      long used = cpuNanos(now);
      if (usedNanos < 0) {
        usedNanos = used;
      } else if (used - usedNanos >= now.budgetNanos()) {
        interrupted = now;
        intervalMillis = FAST_CHECK_INTERVAL_MILLIS;
        library.call(SystemCall.TGKILL, now.process(), now.thread(), SIGSTOP);
        before = null;
      }
    }
  }

  private static long cpuNanos(Slice slice) {
    Path file = Path.of("/proc", "" + slice.process(), "task", "" + slice.thread(), "schedstat");
    try {
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      return Long.parseLong(text.substring(0, text.indexOf(' ')));
    } catch (IOException _) {
      return 0; // The thread has exited.
    }
  }

  @Override
  public void close() {
    isClosed = true;
    watcher.interrupt();
  }
}
