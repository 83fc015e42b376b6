package dev.faultline.harness.unmodified;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.programs.BusyNodeBackoff;
import dev.faultline.harness.simulation.programs.ProgramCluster;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.unmodified.hooks.Hooks;
import dev.faultline.harness.unmodified.hooks.Jdk;
import dev.faultline.harness.unmodified.hooks.Statics;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The thread scheduler of the Java simulator. It runs the threads of simulated processes one at a
 * time, as tasks on the run's event loop. The next thread is chosen at random among the runnable
 * ones, and time is the loop's virtual time.
 *
 * <p>Every simulated thread is a virtual thread. It runs for one time slice, which lasts until it
 * blocks, yields or terminates. A JVM has only one instance at a time.
 */
final class JavaThreadScheduler implements Hooks.SimulationRuntime {

  /**
   * The virtual time that a slice takes. Each clock read within a slice adds at least {@code
   * CLOCK_READ_NANOS}.
   */
  private static final long SLICE_NANOS = 2_000;

  private static final long CLOCK_READ_NANOS = 50;

  /**
   * The number of steps after which a thread that has not blocked is preempted. Each step counts as
   * one nanosecond.
   */
  private static final int MAX_STEPS = 100_000;

  /** The steps that make one unit of work for the {@link BusyNodeBackoff}. */
  private static final int STEPS_PER_WORK = 1_000;

  private static final long FIRST_THREAD_ID = 1_000_000;

  /**
   * The range of VirtualThread states in which a thread is blocked on a monitor or waiting on one.
   */
  private static final int FIRST_MONITOR_STATE = 12;

  private static final int LAST_MONITOR_STATE = 18;

  /** The VirtualThread state of a thread that is blocked entering a monitor. */
  private static final int BLOCKED_STATE = 13;

  private final Scheduler scheduler;
  private final JavaKernel kernel;
  private final RandomGenerator random;
  private final long seed;
  private final NodeWatch observer;
  private final ThreadStalls threadStalls;

  /** All threads that have not terminated. */
  private final Set<SimulatedThread> alive = new LinkedHashSet<>();

  private final List<SimulatedThread> runQueue = new ArrayList<>();

  /** The threads that are blocked or waiting on a monitor. Checked after each slice. */
  private final List<SimulatedThread> monitorWaiters = new ArrayList<>();

  /**
   * Threads that the JVM has queued for unblocking from a monitor during the current slice, most
   * recent first.
   */
  private final List<Thread> pendingUnblocks = new ArrayList<>();

  private final Set<SimulatedThread> parkedPinnedThreads = new LinkedHashSet<>();

  /**
   * The running thread while it is being resumed within the same slice, so that it is not added to
   * the run queue.
   */
  private @Nullable SimulatedThread resumingThread;

  private volatile @Nullable SimulatedThread running;
  private boolean isSliceScheduled;

  /** The virtual time that clock reads have consumed in the current slice. */
  private long clockReadNanos;

  /** The virtual time at which the last slice ended. The next one must not start earlier. */
  private long busyUntilNanos;

  /** The probability of preemption at each step. */
  private double preemptionProbability;

  /** The step budget of the current slice, and whether the thread has used it up. */
  private int sliceSteps;

  private boolean isPreempted;
  private int threadCount;
  private long lastThreadId = FIRST_THREAD_ID;

  /**
   * Creates a scheduler with no processes.
   *
   * @param random chooses the next thread to run
   * @param seed the seed for the threads' random number generators
   * @param threadStalls decides when server threads stall
   * @param observer notified of each context switch
   */
  JavaThreadScheduler(
      Scheduler scheduler,
      JavaKernel kernel,
      RandomGenerator random,
      long seed,
      ThreadStalls threadStalls,
      NodeWatch observer) {
    this.scheduler = scheduler;
    this.kernel = kernel;
    this.random = random;
    this.seed = seed;
    this.threadStalls = threadStalls;
    this.observer = observer;
    if (observer instanceof Tracer tracer) {
      tracer.addStackSource(() -> running == null ? List.of() : JavaStacks.current());
      tracer.addThreadSource(() -> running);
    }
  }

  /**
   * Returns the active instance, for objects that the JDK creates and that cannot be given a
   * reference.
   */
  static JavaThreadScheduler current() {
    if (Hooks.world instanceof JavaThreadScheduler current) {
      return current;
    }
    throw new IllegalStateException("there is no simulation; this JVM has no sockets of its own");
  }

  @Override
  public JavaKernel kernel() {
    return kernel;
  }

  /**
   * A thread of a simulated process. It is also the executor of its virtual thread, and so receives
   * the continuation for its next slice.
   */
  private final class SimulatedThread implements Executor {

    final int number = ++threadCount;
    final JavaProcess process;

    /**
     * The Thread object that the program sees, or null if the program created a virtual thread
     * itself.
     */
    final @Nullable Thread platform;

    @Nullable Thread virtual;
    private long randomState = mix(seed + number);
    @Nullable Runnable nextSlice;
    boolean isTerminated;
    boolean isMonitorWaiter;

    /** The duration of the stall that begins when this thread yields, or 0 for none. */
    long stallNanos;

    /** How long the {@link BusyNodeBackoff} delays this thread's next slice. */
    long backoffNanos;

    /** The saved value of {@link Statics#noPreemptionDepth} while this thread is not running. */
    int savedNoPreemptionDepth;

    /** The saved value of {@link Statics#classLoaderDepth} while this thread is not running. */
    int savedClassLoaderDepth;

    /** The carrier thread to which this thread is pinned while it is parked, or null. */
    Hooks.@Nullable Carrier pinnedTo;

    private volatile boolean mayResumeOnCarrier;

    /** The thread's most recent wakeup timer. A thread has at most one pending timeout. */
    Scheduler.@Nullable Timer wakeupTimer;

    SimulatedThread(JavaProcess process, @Nullable Thread platform) {
      this.process = process;
      this.platform = platform;
    }

    @Override
    public void execute(Runnable continuation) {
      if (Hooks.carrier() == null) { // For example, the JDK's Cleaner thread.
        scheduler.post(() -> execute(continuation));
        return;
      }
      nextSlice = continuation;
      if (stallNanos > 0) {
        wakeupTimer = scheduler.at(now() + stallNanos, () -> makeRunnable(this));
        stallNanos = 0;
      } else if (!equals(resumingThread)) {
        makeRunnable(this);
      }
    }

    /** Runs the body of the program's platform thread, and then handles its termination. */
    @SuppressWarnings({"CatchThrowable", "DoNotCall"}) // Mirrors what the JVM does.
    void runPlatform() {
      Thread thread = Objects.requireNonNull(platform);
      Throwable uncaught = null;
      try {
        thread.run();
      } catch (Throwable e) {
        uncaught = e;
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      } finally {
        isTerminated = true;
        process.threads().remove(thread);
        synchronized (thread) {
          thread.notifyAll();
        }
        if (!thread.isDaemon()) {
          process.onNonDaemonThreadExit(uncaught);
        }
      }
    }

    String displayName() {
      return platform == null ? Integer.toString(number) : number + " " + platform.getName();
    }

    long nextSeed() {
      randomState += 0x9E3779B97F4A7C15L;
      return mix(randomState);
    }

    /**
     * Returns the thread number. Outside simulated processes, all instances of a class have the
     * same identity hash code, which would make hash sets of threads as slow as lists.
     */
    @Override
    public int hashCode() {
      return number;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return this == other;
    }

    @Override
    public String toString() {
      return process.name() + "/" + (platform == null ? "virtual " + number : platform.getName());
    }
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  // Scheduling.

  private void makeRunnable(SimulatedThread thread) {
    runQueue.add(thread);
    scheduleNextSlice();
  }

  private void scheduleNextSlice() {
    if (!isSliceScheduled) {
      isSliceScheduled = true;
      scheduler.at(Math.max(now(), busyUntilNanos) + SLICE_NANOS, this::runNextSlice);
    }
  }

  /** Applies the preemption and stall rates in {@code settings}. */
  void setFaultRates(SimulatorFaultRates settings) {
    preemptionProbability = settings.rate(SimulatorFault.RACE);
    Statics.countsPlainAccesses = settings.rate(SimulatorFault.STATIC_FIELD_RACES) > 0;
    threadStalls.setEnabled(
        settings.rate(SimulatorFault.THREAD_STALLS) > 0 || Statics.countsPlainAccesses);
  }

  /** Returns the step budget of the next slice. Client threads are never preempted. */
  private int stepBudget(JavaProcess process) {
    if (process.disk() == null) {
      return Integer.MAX_VALUE;
    }
    int maxSteps =
        preemptionProbability == 0
            ? MAX_STEPS
            : 1 + random.nextInt((int) Math.min(MAX_STEPS, 2 / preemptionProbability));
    sliceSteps = threadStalls.beginSlice(maxSteps, now());
    return sliceSteps;
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck") // Yielding is the purpose of this method.
  public void maybePreempt() {
    long stallNanos = Statics.noPreemptionDepth == 0 ? threadStalls.takeStallNanos(now()) : 0;
    threadStalls.endSlice(0);
    isPreempted = true;
    charge(sliceSteps / STEPS_PER_WORK);
    if (preemptionProbability == 0 && stallNanos == 0 && running().backoffNanos == 0) {
      clockReadNanos += MAX_STEPS; // Lets time advance for a thread that busy-waits.
    }
    Statics.setStepBudget(stepBudget(process())); // In case a native frame prevents the yield.
    if (Statics.noPreemptionDepth == 0) {
      if (observer.observesThreads()) {
        String location = CarrierLoop.innermostApplicationFrame(new Throwable().getStackTrace());
        observer.onEvent(
            new NodeEvent.Preempted(now(), process().name(), running().displayName(), location));
      }
      JavaSiteMonitor sites = process().siteMonitor();
      boolean isSuppressed =
          stallNanos > 0 && sites != null && !sites.reportStall(now(), stallNanos, observer);
      running().stallNanos = isSuppressed ? 0 : stallNanos;
      Thread.yield();
      running().stallNanos = 0; // In case the thread could not yield.
    }
  }

  @Override
  public void chargeFileCall() {
    // Classes are loaded only in the first run of a JVM.
    if (running != null
        && Statics.classLoaderDepth == 0
        && Statics.noPreemptionDepth == 0
        && charge(BusyNodeBackoff.FAILED_CALL)) {
      sliceSteps = 0;
      Statics.setStepBudget(0);
    }
  }

  /**
   * Counts work of the running thread, and returns whether it must be delayed. Clients never are.
   */
  private boolean charge(int work) {
    SimulatedThread thread = running();
    if (thread.process.disk() != null) {
      thread.backoffNanos += thread.process.backoff().charge(work, now());
    }
    return thread.backoffNanos > 0;
  }

  private void beginSlice(SimulatedThread next) {
    emitThreadRanEvent(next);
    running = next;
    isPreempted = false;
    Statics.process = next.process.slot();
    Statics.noPreemptionDepth = next.savedNoPreemptionDepth;
    Statics.classLoaderDepth = next.savedClassLoaderDepth;
    Statics.setStepBudget(stepBudget(next.process));
  }

  /**
   * Ends the current slice. The next one starts no earlier than the last time that this one
   * observed.
   */
  private void endSlice() {
    charge(isPreempted ? 0 : 1);
    busyUntilNanos = now();
    clockReadNanos = 0;
    threadStalls.endSlice(
        Statics.classLoaderDepth == 0 ? Statics.stepsLeft : Statics.stepsAfterLoading);
    running().savedNoPreemptionDepth = Statics.noPreemptionDepth;
    running().savedClassLoaderDepth = Statics.classLoaderDepth;
    running = null;
    Statics.process = 0;
  }

  /** Picks a runnable thread at random and runs it for one slice. */
  private void runNextSlice() {
    isSliceScheduled = false;
    if (!parkedPinnedThreads.isEmpty()) { // Otherwise this was already done after the last slice.
      unblockMonitorWaiters();
      wakePinnedThreads();
    }
    if (runQueue.isEmpty()) {
      return;
    }
    if (scheduler.nowNanos() < busyUntilNanos) {
      scheduleNextSlice();
      return;
    }
    int index = runQueue.size() == 1 ? 0 : random.nextInt(runQueue.size());
    SimulatedThread next = runQueue.get(index);
    runQueue.set(index, runQueue.getLast());
    runQueue.removeLast();
    if (!runQueue.isEmpty()) {
      scheduleNextSlice();
    }
    if (next.process.isDead()) {
      return;
    }
    if (next.process.isPaused()) {
      next.process.whenResumed(() -> makeRunnable(next));
      return;
    }
    if (next.backoffNanos > 0) {
      scheduler.at(now() + next.backoffNanos, () -> makeRunnable(next));
      next.backoffNanos = 0;
      return;
    }
    if (next.pinnedTo != null) {
      resumeOnCarrier(next, next.pinnedTo);
      return;
    }
    runSlice(next);
  }

  private void runSlice(SimulatedThread next) {
    beginSlice(next);
    if (next.isMonitorWaiter) {
      next.isMonitorWaiter = false;
      monitorWaiters.remove(next);
    }
    do {
      Objects.requireNonNull(next.nextSlice).run();
    } while (awaitExternallyHeldMonitor(next));
    endSlice();
    int state = Jdk.state(Objects.requireNonNull(next.virtual));
    if (state == Hooks.TERMINATED) {
      alive.remove(next);
    }
    if (state >= FIRST_MONITOR_STATE && state <= LAST_MONITOR_STATE) {
      next.isMonitorWaiter = true;
      monitorWaiters.add(next);
    }
    unblockMonitorWaiters();
    wakePinnedThreads();
    if (!hasRunnableThread(next.process)) {
      next.process.backoff().onIdle(now());
    }
  }

  private boolean hasRunnableThread(JavaProcess process) {
    for (SimulatedThread each : runQueue) {
      if (each.process == process) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the slice must continue because it blocked on a monitor held by a thread
   * outside the simulation, such as one that is also loading a class. If so, waits until the
   * monitor is released. Such contention must not affect the schedule.
   */
  // The wait lasts microseconds, or until the other thread is next scheduled.
  @SuppressWarnings("ThreadPriorityCheck")
  private boolean awaitExternallyHeldMonitor(SimulatedThread thread) {
    Thread virtual = Objects.requireNonNull(thread.virtual);
    if (Jdk.state(virtual) != BLOCKED_STATE) {
      return false;
    }
    boolean isHeldOutside = true;
    while (!Jdk.isOnWaitingList(virtual)) {
      if (!isHeldOutside) {
        return false;
      }
      // If it has been released, the thread is on the list by now.
      isHeldOutside = CarrierLoop.isMonitorHeldOutside();
      Thread.yield();
    }
    pendingUnblocks.addAll(0, Hooks.takeWaitingList());
    pendingUnblocks.remove(virtual);
    resumingThread = thread;
    Jdk.unblock(virtual);
    resumingThread = null;
    return true;
  }

  private void emitThreadRanEvent(SimulatedThread next) {
    if (observer.observesThreads()) {
      observer.onEvent(
          new NodeEvent.ThreadRan(scheduler.nowNanos(), next.process.name(), next.displayName()));
    }
  }

  /**
   * Unblocks the threads whose monitors have become available. The JVM's own unblocker thread would
   * do this at unpredictable times.
   */
  private void unblockMonitorWaiters() {
    for (int i = 0; i < monitorWaiters.size(); i++) {
      if (Jdk.isOnWaitingList(Objects.requireNonNull(monitorWaiters.get(i).virtual))) {
        pendingUnblocks.addAll(0, Hooks.takeWaitingList());
        break;
      }
    }
    if (!pendingUnblocks.isEmpty()) {
      pendingUnblocks.forEach(Jdk::unblock);
      pendingUnblocks.clear();
    }
  }

  /** Makes each parked, pinned thread runnable if it has been unparked. */
  private void wakePinnedThreads() {
    if (!parkedPinnedThreads.isEmpty()) {
      List<SimulatedThread> free =
          parkedPinnedThreads.stream()
              .filter(thread -> Jdk.hasParkPermit(Objects.requireNonNull(thread.virtual)))
              .toList();
      parkedPinnedThreads.removeAll(free);
      free.forEach(this::makeRunnable);
    }
  }

  /**
   * Resumes the pinned thread {@code next} by handing the event loop over to its carrier. The
   * current carrier then exits.
   */
  private void resumeOnCarrier(SimulatedThread next, Hooks.Carrier carrier) {
    beginSlice(next);
    next.pinnedTo = null;
    CarrierLoop.handOverToCarrier(carrier);
    next.mayResumeOnCarrier = true;
    Jdk.unpark(carrier);
  }

  @Override
  public void parkPinned(Thread virtual, boolean timed, long nanos) {
    if ((timed && nanos <= 0) || Hooks.takeParkPermit(virtual)) {
      return;
    }
    SimulatedThread thread = running();
    thread.pinnedTo = Objects.requireNonNull(Hooks.carrier());
    thread.mayResumeOnCarrier = false;
    parkedPinnedThreads.add(thread);
    Scheduler.@Nullable Timer timeout =
        timed
            ? scheduleAfter(
                nanos,
                thread.process,
                () -> {
                  if (parkedPinnedThreads.remove(thread)) {
                    makeRunnable(thread);
                  }
                })
            : null;
    thread.wakeupTimer = timeout;
    endSlice();
    CarrierLoop.continueOnNewCarrier(thread.pinnedTo);
    while (!thread.mayResumeOnCarrier) {
      Jdk.park(/* absolute= */ false, 0);
    }
    if (timeout != null) {
      timeout.cancel();
    }
    Hooks.takeParkPermit(virtual);
  }

  /** Discards the threads of a process that has terminated. */
  void discardThreads(JavaProcess process) {
    for (SimulatedThread thread : List.copyOf(alive)) {
      // The timer would keep the whole process reachable.
      if (thread.process == process && thread.wakeupTimer != null) {
        thread.wakeupTimer.cancel();
      }
      if (thread.process == process && thread.pinnedTo == null) {
        Hooks.discardThread(Objects.requireNonNull(thread.virtual));
        alive.remove(thread);
      }
    }
    runQueue.removeIf(thread -> thread.process == process);
    monitorWaiters.removeIf(thread -> thread.process == process);
    parkedPinnedThreads.removeIf(thread -> thread.process == process);
  }

  // Time.

  /** Returns the event loop's time plus the elapsed part of the current slice, in nanoseconds. */
  long now() {
    return scheduler.nowNanos() + clockReadNanos;
  }

  @Override
  public long nanoTime() {
    return running().process.clock().monotonicAt(now());
  }

  @Override
  public long currentTimeMillis() {
    return ProgramCluster.EPOCH.toEpochMilli()
        + TimeUnit.NANOSECONDS.toMillis(running().process.clock().wallAt(now()));
  }

  /**
   * Advances time for a clock read. The increment grows within a slice, because a thread that keeps
   * reading the clock is busy-waiting.
   */
  @Override
  public void chargeClockRead() {
    clockReadNanos += CLOCK_READ_NANOS + clockReadNanos / 1_024;
  }

  /**
   * Schedules {@code task} to run when {@code nanos} have elapsed on the clock of {@code process}.
   */
  private Scheduler.Timer scheduleAfter(long nanos, JavaProcess process, Runnable task) {
    long due = process.clock().monotonicAt(now()) + nanos;
    return scheduler.at(Math.max(now(), process.clock().whenMonotonicReaches(due)), task);
  }

  @Override
  public Future<?> schedule(Executor owner, Runnable command, long delay, TimeUnit unit) {
    SimulatedThread thread = (SimulatedThread) owner;
    JavaProcess process = thread.process;
    Scheduler.Timer timer =
        scheduleAfter(
            unit.toNanos(delay),
            process,
            () -> {
              if (!process.isDead()) {
                command.run();
              }
            });
    thread.wakeupTimer = timer;
    return new TimeoutFuture(timer);
  }

  /**
   * The Future that a virtual thread holds for its timeout. Only cancellation is implemented, since
   * the JDK uses nothing else.
   */
  private static final class TimeoutFuture extends CompletableFuture<@Nullable Void> {
    private final Scheduler.Timer timer;

    TimeoutFuture(Scheduler.Timer timer) {
      this.timer = timer;
    }

    @Override
    public boolean cancel(boolean interrupt) {
      timer.cancel();
      return true;
    }
  }

  // Threads.

  /** Describes the running thread for error messages. May be called from any thread. */
  static String describeRunningThread() {
    return Hooks.world instanceof JavaThreadScheduler current && current.running != null
        ? "the thread " + current.running
        : "the harness";
  }

  /** Returns the virtual thread that is running, or null. May be called from any thread. */
  static @Nullable Thread runningThread() {
    SimulatedThread thread =
        Hooks.world instanceof JavaThreadScheduler current ? current.running : null;
    return thread == null ? null : thread.virtual;
  }

  private SimulatedThread running() {
    return Objects.requireNonNull(running, "no simulated thread runs");
  }

  @Override
  public JavaProcess process() {
    return running().process;
  }

  @Override
  public void start(Thread thread) {
    if (Jdk.backing(thread) != null) {
      throw new IllegalThreadStateException();
    }
    startThread(process(), thread);
  }

  private SimulatedThread startThread(JavaProcess process, Thread thread) {
    SimulatedThread started = new SimulatedThread(process, thread);
    Thread virtual =
        Hooks.newVirtualThread(started, thread.getName(), started::runPlatform, thread);
    Hooks.setSeed(virtual, started.nextSeed());
    if (!thread.isDaemon()) {
      process.onNonDaemonThreadStart();
    }
    process.threads().add(thread);
    virtual.start();
    return started;
  }

  @Override
  public Executor schedulerForNewThread() {
    return new SimulatedThread(process(), null);
  }

  @Override
  public void onVirtualThreadStart(Thread virtual) {
    if (Jdk.scheduler(virtual) instanceof SimulatedThread simulated && simulated.virtual == null) {
      simulated.virtual = virtual;
      alive.add(simulated);
      if (simulated.platform == null) {
        Hooks.setSeed(virtual, simulated.nextSeed());
      }
    }
  }

  @Override
  public Thread visibleThread(Thread virtual) {
    SimulatedThread current = running;
    return current == null || current.platform == null ? virtual : current.platform;
  }

  @Override
  public boolean isAlive(Thread thread) {
    Thread virtual = Jdk.backing(thread);
    return virtual != null
        && Jdk.scheduler(virtual) instanceof SimulatedThread simulated
        && !simulated.isTerminated;
  }

  @Override
  public boolean isInSystemCall(Thread thread) {
    return LockSupport.getBlocker(Objects.requireNonNull(Jdk.backing(thread)))
        instanceof Descriptor;
  }

  @Override
  public long threadId() {
    return ++lastThreadId;
  }

  @Override
  public long threadSequenceNumber() {
    return running().number;
  }

  @Override
  public long seed() {
    SimulatedThread current = running;
    return current == null ? mix(seed) : current.nextSeed();
  }

  /** Runs {@code task} on a new thread of {@code process} as soon as possible. */
  void spawn(JavaProcess process, String name, Runnable task) {
    startThread(process, newDaemonThread(process, name, task));
  }

  /** Creates a daemon thread, so that work for the harness does not keep the process alive. */
  private static Thread newDaemonThread(JavaProcess process, String name, Runnable task) {
    Thread thread = new Thread(process.threads().mainGroup(), task, name);
    thread.setContextClassLoader(process.loader());
    thread.setDaemon(true);
    return thread;
  }

  /** Runs {@code main} as the main thread of {@code process}. */
  void start(JavaProcess process, Runnable main) {
    Thread thread = newDaemonThread(process, "main", main);
    thread.setDaemon(false);
    startThread(process, thread);
  }

  /**
   * Runs {@code task} on a new thread of {@code process}. The returned stage completes with the
   * task's result on the event loop, so that code outside the simulated processes can use it.
   */
  @SuppressWarnings("CatchThrowable") // It is passed to the caller.
  <T> CompletionStage<T> callAsync(JavaProcess process, Callable<CompletionStage<T>> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    spawn(
        process,
        "harness",
        () -> {
          try {
            task.call()
                .whenComplete((value, failure) ->
                    scheduler.post(() -> {
                      if (failure == null) {
                        result.complete(value);
                      } else {
                        result.completeExceptionally(failure);
                      }
                    }));
          } catch (Throwable e) {
            scheduler.post(() -> result.completeExceptionally(e));
          }
        });
    return result;
  }

  /**
   * Runs {@code task} on a new thread of {@code process} synchronously, for an event loop task that
   * needs the result immediately.
   *
   * @throws IllegalStateException if the task blocks
   */
  @SuppressWarnings("CatchThrowable") // It is rethrown to the caller.
  <T> T callNow(JavaProcess process, Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    SimulatedThread thread =
        startThread(
            process,
            newDaemonThread(
                process,
                "harness",
                () -> {
                  try {
                    result.complete(task.call());
                  } catch (Throwable e) {
                    result.completeExceptionally(e);
                  }
                }));
    runQueue.remove(thread);
    runSlice(thread);
    if (!result.isDone()) {
      throw new IllegalStateException(
          "the system's client waits while it is made, which a simulation cannot");
    }
    return result.join();
  }

  @Override
  public boolean isMonitorHeldOutside() {
    return CarrierLoop.isMonitorHeldOutside();
  }

  @Override
  public void exit(int status, boolean hasHooks) {
    if (hasHooks) {
      process().exit(status);
    } else {
      process().halt(status);
    }
    while (true) {
      LockSupport.park();
    }
  }
}
