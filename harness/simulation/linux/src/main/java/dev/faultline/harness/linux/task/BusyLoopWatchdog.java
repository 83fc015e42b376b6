package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.SpinDetector;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Interrupts a thread that uses much CPU time without making a system call. It may be spinning
 * until another thread acts, which cannot happen while it runs.
 *
 * <p>Early interruptions only let the {@link SpinDetector} examine the thread, and do not affect
 * the run. A thread that exhausts its budget is preempted even without a proof that it spins. How
 * far it has got then depends on the host, so the run gets a warning.
 */
final class BusyLoopWatchdog implements AutoCloseable {

  /**
   * The reason for a SIGSTOP.
   *
   * @param maxSteps for how many instructions to examine the thread, which grows with the time that
   *     it has run
   * @param isBudgetExhausted whether to preempt it in any case
   */
  record Interruption(int maxSteps, boolean isBudgetExhausted) {}

  /** The most instructions in one iteration of a loop that can be proven to spin. */
  static final int MAX_STEPS = 8_000;

  /**
   * The steps of an examination for each tick that precedes it. They take about a third of that.
   */
  private static final int STEPS_PER_TICK = 200;

  private static final long CHECK_INTERVAL_MILLIS = 50;

  /**
   * The user time before the first examination, in ticks of 10 ms. It doubles for each further one.
   */
  private static final long FIRST_EXAMINATION_TICKS = 2;

  /** The check interval after the first preemption. */
  private static final long FAST_CHECK_INTERVAL_MILLIS = 20;

  /** The CPU time that a thread may use between two calls. It allows for real computation. */
  private static final long BUDGET_NANOS = Duration.ofSeconds(3).toNanos();

  /** The budget on a node that has already had a busy loop. */
  private static final long REPEAT_BUDGET_NANOS = Duration.ofMillis(300).toNanos();

  /** The budget of a thread that was preempted and has made no call since. */
  private static final long SPINNING_BUDGET_NANOS = Duration.ofMillis(50).toNanos();

  /** One uninterrupted run of a thread, with the host ids of its process and thread. */
  private record Slice(long number, int hostPid, int hostTid, long budgetNanos) {}

  /** The CPU time of a thread in user mode and in the kernel, in ticks. */
  private record Ticks(long user, long system) {}

  /**
   * A SIGSTOP that its thread has not received yet.
   *
   * @param hasDelayedCall whether the thread has already had to repeat a system call to receive it
   */
  private record PendingStop(Interruption reason, boolean hasDelayedCall) {}

  private final CLibrary libc = new CLibrary();
  private final Thread watcher = new Thread(this::watch, "loops of programs");
  private volatile @Nullable Slice currentSlice;

  /** The signals on their way, by host thread id. Guarded by this object. */
  private final Map<Integer, PendingStop> pendingStops = new HashMap<>();

  private volatile long intervalMillis = CHECK_INTERVAL_MILLIS;
  private long sliceCount;
  private volatile boolean isClosed;
  private volatile boolean isBeingExamined;

  BusyLoopWatchdog() {
    watcher.setDaemon(true);
    watcher.start();
  }

  /** Starts watching {@code thread}, which is about to be resumed. */
  void beginSlice(LinuxThread thread) {
    long budgetNanos =
        !thread.process().node().hasBusyLoops()
            ? BUDGET_NANOS
            : thread.isSpinning() ? SPINNING_BUDGET_NANOS : REPEAT_BUDGET_NANOS;
    currentSlice =
        new Slice(++sliceCount, thread.process().hostPid(), thread.tracee.tid(), budgetNanos);
  }

  void endSlice() {
    currentSlice = null;
  }

  /**
   * Stops watching {@code thread}, which has entered a system call. Returns true if an interruption
   * has arrived too late. The thread must then receive it and enter the call again, because a
   * pending signal makes the kernel abort calls such as clone(2).
   */
  synchronized boolean endAtCall(LinuxThread thread) {
    currentSlice = null;
    PendingStop late = pendingStops.isEmpty() ? null : pendingStops.remove(thread.tracee.tid());
    if (late == null || late.hasDelayedCall()) { // An injected call may have discarded the signal.
      return false;
    }
    pendingStops.put(thread.tracee.tid(), new PendingStop(new Interruption(0, false), true));
    return true;
  }

  /**
   * Makes later checks more frequent, since a thread that has spun once is likely to do it again.
   */
  void onPreemption() {
    intervalMillis = FAST_CHECK_INTERVAL_MILLIS;
  }

  /** Runs an examination of the running thread, which must not be interrupted meanwhile. */
  int withoutInterruption(IntSupplier examination) {
    isBeingExamined = true;
    try {
      return examination.getAsInt();
    } finally {
      isBeingExamined = false;
    }
  }

  /** Returns the CPU time of the running thread, or 0 if none is running. */
  long usedNanos() {
    Slice slice = currentSlice;
    return slice == null ? 0 : cpuNanos(slice);
  }

  /** Returns why {@code thread} has received a SIGSTOP, or null if this class did not send it. */
  synchronized @Nullable Interruption takeInterruption(LinuxThread thread) {
    PendingStop received = pendingStops.remove(thread.tracee.tid());
    return received == null ? null : received.reason();
  }

  private void watch() {
    try {
      while (!isClosed) {
        Slice before = currentSlice;
        Thread.sleep(intervalMillis);
        if (before != null
            && before.equals(currentSlice)) { // Most slices end before the next check.
          watch(before);
        }
      }
    } catch (InterruptedException _) {
      // The watchdog has been closed.
    }
  }

  /** Watches a long slice until it ends. */
  private void watch(Slice slice) throws InterruptedException {
    long startNanos = cpuNanos(slice);
    Ticks base = ticks(slice);
    long examinationTicks = FIRST_EXAMINATION_TICKS;
    // Another full examination of the same loop would take far longer than its budget.
    boolean wasExamined = slice.budgetNanos() == SPINNING_BUDGET_NANOS;
    while (slice.equals(currentSlice)) {
      Thread.sleep(FAST_CHECK_INTERVAL_MILLIS);
      Ticks now = ticks(slice);
      if (isBeingExamined) {
        continue;
      }
      if (cpuNanos(slice) - startNanos >= slice.budgetNanos()) {
        sendSigstopIfStillRunning(
            slice, new Interruption(wasExamined ? STEPS_PER_TICK : MAX_STEPS, true));
      } else if (wasExamined || now.system() != base.system()) {
        base = now; // A signal could cut short a long call, such as fallocate(2).
      } else if (now.user() - base.user() >= examinationTicks) {
        int steps = (int) Math.min(MAX_STEPS, examinationTicks * STEPS_PER_TICK);
        sendSigstopIfStillRunning(slice, new Interruption(steps, false));
        base = now;
        examinationTicks *= steps < MAX_STEPS ? 2 : 1;
      }
    }
  }

  private synchronized void sendSigstopIfStillRunning(Slice slice, Interruption reason) {
    if (slice.equals(currentSlice)) {
      pendingStops.put(slice.hostTid(), new PendingStop(reason, false));
      libc.call(SystemCall.TGKILL, slice.hostPid(), slice.hostTid(), SIGSTOP);
    }
  }

  /** Reads the fields utime and stime of proc_pid_stat(5). */
  private static Ticks ticks(Slice slice) {
    String text = readProcFile(slice, "stat");
    if (text.isEmpty()) {
      return new Ticks(0, 0);
    }
    String[] fields = text.substring(text.lastIndexOf(')') + 2).split(" ", -1);
    return new Ticks(Long.parseLong(fields[11]), Long.parseLong(fields[12]));
  }

  private static long cpuNanos(Slice slice) {
    String text = readProcFile(slice, "schedstat");
    return text.isEmpty() ? 0 : Long.parseLong(text.substring(0, text.indexOf(' ')));
  }

  private static String readProcFile(Slice slice, String name) {
    Path file = Path.of("/proc", "" + slice.hostPid(), "task", "" + slice.hostTid(), name);
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return ""; // The thread has exited.
    }
  }

  @Override
  public void close() {
    isClosed = true;
    watcher.interrupt();
  }
}
