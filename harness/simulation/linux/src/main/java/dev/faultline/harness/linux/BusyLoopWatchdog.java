package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;

import dev.faultline.harness.linux.abi.SystemCall;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Interrupts a thread that makes no call for too long: it may wait in a loop for another one, which
 * does not run meanwhile. How often it goes round depends on the machine. So two runs are the same
 * only if that does not matter, which is why the node's log says it.
 */
final class BusyLoopWatchdog implements AutoCloseable {

  private static final long CHECK_INTERVAL_MILLIS = 200;

  /** The same once a thread has been interrupted: its patience is shorter from then on. */
  private static final long FAST_CHECK_INTERVAL_MILLIS = 20;

  /** The processor time that a thread may take for a slice: programs also compute. */
  private static final long BUDGET_NANOS = Duration.ofSeconds(3).toNanos();

  /** The same on a node where this has happened before. */
  private static final long REPEAT_BUDGET_NANOS = Duration.ofMillis(300).toNanos();

  /** The same for a thread that was interrupted, and has made no call since. */
  private static final long SPINNING_BUDGET_NANOS = Duration.ofMillis(50).toNanos();

  /** A thread that runs now. */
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

  /** Notes that {@code thread} is about to run; it belongs to {@code process}. */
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

  /** Returns the processor time of the thread that runs now; 0 if none does. */
  long usedNanos() {
    Slice now = running;
    return now == null ? 0 : cpuNanos(now);
  }

  /** Tells whether the signal that has stopped {@code thread} was sent from here. */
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
        continue; // Most slices are over before the next look.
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
      return 0; // It has ended.
    }
  }

  @Override
  public void close() {
    isClosed = true;
    watcher.interrupt();
  }
}
