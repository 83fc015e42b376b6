package dev.faultline.harness.linux.task;

import com.google.common.collect.Iterables;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.TracerThread;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.programs.BusyNodeBackoff;
import dev.faultline.harness.system.NodeWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the threads of all Linux programs in a simulation, one at a time, as tasks of the
 * virtual scheduler. It picks a runnable thread at random and gives it a <em>turn</em>, which lasts
 * until the thread blocks, yields or is preempted at a system call.
 */
public final class SimulatedKernel implements AutoCloseable {

  /** The virtual time that one system call takes. */
  private static final long CALL_NANOS = 200;

  /** The mean number of non-blocking calls after which a thread is preempted. */
  private static final int MEAN_CALLS_PER_TURN = 64;

  private final VirtualScheduler scheduler;
  private final RandomGenerator random;

  private final @Nullable ThreadTracer threadTracer;
  private final CallEvents events;
  private final SharedPage page;
  private final BusyLoopWatchdog watchdog = new BusyLoopWatchdog();
  private final CpuReservation cpu = new CpuReservation(new CLibrary());
  private final TracerThread tracerThread = new TracerThread(watchdog::usedNanos);
  private final CallSiteMonitor calls;
  private final ProcessLifecycle lifecycle;
  private final Futexes futexes;
  private final ThreadStacks stacks = new ThreadStacks();
  private final List<LinuxThread> runQueue = new ArrayList<>();
  private boolean isTurnScheduled;
  private boolean isInBatch;
  private volatile boolean isClosed;

  /**
   * Creates a kernel without programs.
   *
   * @param random makes the scheduling decisions
   * @param watch receives an event for each system call
   * @param calls the handlers, which must be registered before a program starts
   * @param sharedPageDirectory where the file of the {@link SharedPage} is created
   */
  public SimulatedKernel(
      VirtualScheduler scheduler,
      RandomGenerator random,
      NodeWatch watch,
      SyscallTable calls,
      Path sharedPageDirectory)
      throws IOException {
    this.scheduler = scheduler;
    this.random = random;

    this.threadTracer =
        watch instanceof Tracer observer ? new ThreadTracer(observer, stacks, scheduler) : null;
    this.calls = new CallSiteMonitor(calls);
    this.events = new CallEvents(watch, scheduler::nowNanos);
    this.page = SharedPage.create(sharedPageDirectory);
    this.lifecycle = new ProcessLifecycle(this, page, calls);
    tracerThread.run(cpu::pin);
    this.futexes = new Futexes(scheduler::nowNanos);
  }

  VirtualScheduler scheduler() {
    return scheduler;
  }

  public Futexes futexes() {
    return futexes;
  }

  ThreadStacks stacks() {
    return stacks;
  }

  CallEvents events() {
    return events;
  }

  BusyLoopWatchdog watchdog() {
    return watchdog;
  }

  public ProcessLifecycle lifecycle() {
    return lifecycle;
  }

  /** Runs {@code task} on the only thread that may use ptrace, and waits for it. */
  public void onTracerThread(Runnable task) {
    tracerThread.run(task);
  }

  // Scheduling.

  /** Puts {@code thread} on the run queue, or parks it if it is stopped or paused. */
  void makeReady(LinuxThread thread) {
    if (!thread.isOnRunQueue() && thread.isSchedulable()) {
      thread.setOnRunQueue(true);
      if (!thread.process().parkIfStopped(thread)) {
        runQueue.add(thread);
        scheduleTurn();
      }
    }
  }

  /** Lets a thread that is not in a call sleep, and then makes it runnable. */
  void makeReadyAfter(long delayNanos, LinuxThread thread) {
    if (delayNanos == 0) {
      makeReady(thread);
    } else {
      var _ = scheduler.forAnyThread().after(delayNanos, () -> makeReady(thread));
    }
  }

  /** Ends a node's pause and puts its parked threads on the run queue. */
  public void resume(LinuxNode node) {
    runQueue.addAll(node.resume());
    scheduleTurn();
  }

  /** Removes an exited thread from the run queue and ends its call. */
  void removeThread(LinuxThread thread) {
    thread.markExited();
    runQueue.remove(thread);
  }

  private void scheduleTurn() {
    if (!isTurnScheduled && !runQueue.isEmpty()) {
      isTurnScheduled = true;
      var _ = scheduler.forAnyThread().at(scheduler.nowNanos(), this::runBatchOnTracerThread);
    }
  }

  private void runBatchOnTracerThread() {
    if (!isClosed) { // Another thread may close a cluster that fails to start.
      tracerThread.run(this::runBatch);
    }
  }

  /**
   * Runs a turn, and then further scheduler tasks that may run on any thread. Batching pays off
   * because each switch to the scheduler's thread and back costs as much as a system call.
   */
  private void runBatch() {
    if (isInBatch) {
      runReadyThreads();
      return;
    }
    isInBatch = true;
    try {
      runReadyThreads();
      scheduler.runBatch(() -> !isClosed); // A task may close this kernel.
    } finally {
      isInBatch = false;
    }
  }

  /** Gives threads turns until a scheduler task is due or none is runnable. */
  private void runReadyThreads() {
    isTurnScheduled = false;
    do {
      if (runQueue.isEmpty()) {
        return;
      }
      int index = runQueue.size() == 1 ? 0 : random.nextInt(runQueue.size());
      LinuxThread next = runQueue.get(index);
      runQueue.set(index, runQueue.getLast());
      runQueue.removeLast();
      if (next.process().parkIfStopped(next)) {
        continue;
      }
      next.setOnRunQueue(false);
      if (threadTracer == null) {
        runTurn(next);
      } else {
        threadTracer.trace(next, this::runTurn);
      }
    } while (!scheduler.isTaskDue());
    scheduleTurn();
  }

  private void runTurn(LinuxThread thread) {
    boolean keepsRunning = true;
    while (keepsRunning) {
      if (thread.isInCall()) {
        scheduler.advance(CALL_NANOS);
        String description = events.describe(thread);
        long result = calls.dispatch(thread);
        events.onHandled(thread, description, result);
        if (!thread.isSchedulable()) {
          return; // The call killed its own thread.
        }
        if (result == SyscallHandler.WAIT) {
          if (thread.markBlocked() && !thread.isIdleWait()) {
            thread.process().threads().forEach(LinuxThread::cutBackoffShort);
          }
          if (!hasRunnableThread(thread.process().node())) {
            thread.process().node().backoff().onIdle(scheduler.nowNanos());
          }
          int signal = thread.takeSignal();
          if (signal != 0) {
            lifecycle.signals().interrupt(thread, signal);
          }
          return;
        }
        boolean isTransfer =
            thread.syscall() == SystemCall.READ || thread.syscall() == SystemCall.WRITE;
        if (isTransfer && result > 0 && thread.process().isGo()) {
          thread.process().goFastPath().markUsed((int) thread.argument(0));
        }
        if (thread.process().fds().lowFdLimit() > thread.process().tracedFdLimit()) {
          ExecSetup.traceLowFds(thread);
        }
        long delayNanos =
            Math.max(thread.pollingDelay(result), charge(thread, thread.work(result)));
        thread.process().chargeCpuTime(CALL_NANOS + delayNanos);
        boolean yields = deliverResult(thread, result);
        if (delayNanos > 0) {
          makeReadyAfter(delayNanos, thread);
          return;
        }
        keepsRunning = !yields && random.nextInt(MEAN_CALLS_PER_TURN) != 0;
      }
      if (keepsRunning) {
        if (!runToNextCall(thread)) {
          return;
        }
        keepsRunning = !scheduler.isTaskDue();
      }
    }
    makeReady(thread);
  }

  private boolean hasRunnableThread(LinuxNode node) {
    return Iterables.any(runQueue, each -> each.process().node() == node);
  }

  /** Counts a thread's work for the {@link BusyNodeBackoff}, and returns how long it must sleep. */
  long charge(LinuxThread thread, int work) {
    return thread.process().node().backoff().charge(work, scheduler.nowNanos());
  }

  /** Applies the reads, writes and futex wakes that a thread made through the shared page. */
  void applyFastPathEffects(LinuxThread thread) {
    LinuxProcess process = thread.process();
    int slot = process.node().sharedPageSlot();
    if (process.isGo()) {
      process
          .goFastPath()
          .apply(
              page.data(slot),
              (fd, data) -> {
                events.onFastPathWrite(thread, fd, data);
                if (threadTracer != null) {
                  threadTracer.onQueuedWriteApplied();
                }
              });
    }
    page.drainFutexWakes(
        slot,
        (address, maxWoken) ->
            futexes.wake(new FutexWord(thread, address, /* isPrivate= */ true), maxWoken));
  }

  /** Handles a stop that only a tracer has caused, and returns whether {@code stop} was one. */
  boolean handleTracerStop(LinuxThread thread, int stop) {
    return threadTracer != null
        && threadTracer.handleStop(
            thread, stop, page.data(thread.process().node().sharedPageSlot()));
  }

  /** Makes all reads and writes stop until the next slice, since descriptors may have changed. */
  void disableFastPath(LinuxThread thread) {
    if (thread.process().isGo()) {
      thread.process().goFastPath().clear(page.data(thread.process().node().sharedPageSlot()));
    }
  }

  /**
   * Publishes the clocks and runs a thread until its next system call. Returns false if the thread
   * exited, was preempted or was suspended instead.
   */
  private boolean runToNextCall(LinuxThread thread) {
    LinuxNode node = thread.process().node();
    long wallNanos = node.clock().realtime(scheduler.nowNanos());
    long monotonicNanos = node.clock().monotonic(scheduler.nowNanos());
    page.beginSlice(
        node.sharedPageSlot(), wallNanos, monotonicNanos, thread.process().idleEpollFd());
    if (thread.process().isGo()) {
      thread.process().goFastPath().publish(page.data(node.sharedPageSlot()));
    }
    if (CallSiteMonitor.needsAllSends(node)) {
      disableFastPath(thread);
    }
    if (threadTracer != null) {
      threadTracer.beforeResume(thread, page.data(node.sharedPageSlot()));
    }
    ProgramBreakpoints breakpoints = thread.process().breakpoints();
    if (breakpoints != null) {
      breakpoints.beforeResume(thread);
    }
    watchdog.beginSlice(thread);
    boolean keepsRunning = lifecycle.runToNextCall(thread);
    watchdog.endSlice();
    long elapsedNanos = page.elapsedNanos(node.sharedPageSlot());
    if (elapsedNanos > 0) {
      node.clock().markObserved(monotonicNanos + elapsedNanos);
      scheduler.advance(elapsedNanos);
      thread.process().chargeCpuTime(elapsedNanos);
    }
    return keepsRunning;
  }

  /** Completes a call with its handler's result. Returns true if the thread yields. */
  private boolean deliverResult(LinuxThread thread, long result) {
    if (result == SyscallHandler.PASS_THROUGH) {
      if (thread.passThrough()) {
        lifecycle.reenterCall(thread);
      }
      return false;
    }
    thread.complete(result == SyscallHandler.YIELD ? 0 : result);
    return result == SyscallHandler.YIELD;
  }

  @Override
  public void close() throws IOException {
    isClosed = true;

    watchdog.close();
    tracerThread.close();
    cpu.release();
    page.close();
  }
}
