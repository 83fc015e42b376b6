package dev.faultline.harness.unmodified;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.kernel.Descriptor;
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
final class JavaWorld implements Hooks.World {

  /**
   * The virtual time that a slice takes. Each clock read within a slice adds at least LOOK_NANOS.
   */
  private static final long SLICE_NANOS = 2_000;

  private static final long CLOCK_READ_NANOS = 50;

  /**
   * The number of steps after which a thread that has not blocked is preempted. Each step counts as
   * one nanosecond.
   */
  private static final int MAX_STEPS = 100_000;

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
  private final NodeWatch watch;
  private final ThreadStalls threadStalls;

  /** All threads that have not terminated. */
  private final Set<SimulatedThread> alive = new LinkedHashSet<>();

  private final List<SimulatedThread> ready = new ArrayList<>();

  /** The threads that are blocked or waiting on a monitor. Checked after each slice. */
  private final List<SimulatedThread> atMonitors = new ArrayList<>();

  /**
   * Threads that the JVM has queued for unblocking from a monitor during the current slice, most
   * recent first.
   */
  private final List<Thread> letIn = new ArrayList<>();

  private final Set<SimulatedThread> pinned = new LinkedHashSet<>();

  /**
   * The running thread while it is being resumed within the same slice, so that it is not added to
   * the run queue.
   */
  private @Nullable SimulatedThread heldUp;

  private volatile @Nullable SimulatedThread running;
  private boolean isTurnDue;

  /** The virtual time that clock reads have consumed in the current slice. */
  private long clockReadNanos;

  private long busyUntilNanos;

  /** The probability of preemption at each step. */
  private double races;

  private int threads;
  private long threadIds = FIRST_THREAD_ID;

  /**
   * Creates a scheduler with no processes.
   *
   * @param random chooses the next thread to run
   * @param seed the seed for the threads' random number generators
   * @param threadStalls decides when server threads stall
   * @param watch notified of each context switch
   */
  JavaWorld(
      Scheduler scheduler,
      JavaKernel kernel,
      RandomGenerator random,
      long seed,
      ThreadStalls threadStalls,
      NodeWatch watch) {
    this.scheduler = scheduler;
    this.kernel = kernel;
    this.random = random;
    this.seed = seed;
    this.threadStalls = threadStalls;
    this.watch = watch;
    if (watch instanceof Tracer tracer) {
      tracer.addStackSource(() -> running == null ? List.of() : JavaStacks.current());
    }
  }

  /**
   * Returns the active instance, for objects that the JDK creates and that cannot be given a
   * reference.
   */
  static JavaWorld current() {
    if (Hooks.world instanceof JavaWorld present) {
      return present;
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

    final int number = ++threads;
    final JavaProcess process;

    /**
     * The Thread object that the program sees, or null if the program created a virtual thread
     * itself.
     */
    final @Nullable Thread platform;

    @Nullable Thread virtual;
    private long drawn = mix(seed + number);
    @Nullable Runnable slice;
    boolean isOver;
    boolean isAtMonitor;

    /** The duration of the stall that begins when this thread yields, or 0 for none. */
    long stallNanos;

    /** The saved value of {@link Statics#loading} while this thread is not running. */
    int loading;

    /** The saved value of {@link Statics#loaders} while this thread is not running. */
    int loaders;

    /** The carrier thread to which this thread is pinned while it is parked, or null. */
    Hooks.@Nullable Carrier pinnedTo;

    private volatile boolean isReleased;

    /** The thread's most recent wakeup timer. A thread has at most one pending timeout. */
    Scheduler.@Nullable Timer alarm;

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
      slice = continuation;
      if (stallNanos > 0) {
        alarm = scheduler.at(now() + stallNanos, () -> beReady(this));
        stallNanos = 0;
      } else if (!equals(heldUp)) {
        beReady(this);
      }
    }

    /** Runs the body of the program's platform thread, and then handles its termination. */
    @SuppressWarnings({"CatchThrowable", "DoNotCall"}) // Mirrors what the JVM does.
    void runPlatform() {
      Thread thread = Objects.requireNonNull(platform);
      Throwable end = null;
      try {
        thread.run();
      } catch (Throwable e) {
        end = e;
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      } finally {
        isOver = true;
        process.threads().remove(thread);
        synchronized (thread) {
          thread.notifyAll();
        }
        if (!thread.isDaemon()) {
          process.ended(end);
        }
      }
    }

    String numbered() {
      return platform == null ? Integer.toString(number) : number + " " + platform.getName();
    }

    long seed() {
      drawn += 0x9E3779B97F4A7C15L;
      return mix(drawn);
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

  private void beReady(SimulatedThread thread) {
    ready.add(thread);
    planTurn();
  }

  private void planTurn() {
    if (!isTurnDue) {
      isTurnDue = true;
      scheduler.at(Math.max(now(), busyUntilNanos) + SLICE_NANOS, this::turn);
    }
  }

  /** Applies the preemption and stall rates in {@code settings}. */
  void setFaultRates(SimulatorFaultRates settings) {
    races = settings.rate(SimulatorFault.RACE);
    Statics.countPlain = settings.rate(SimulatorFault.STATIC_FIELD_RACES) > 0;
    threadStalls.setEnabled(settings.rate(SimulatorFault.THREAD_STALLS) > 0 || Statics.countPlain);
  }

  /** Returns the step budget of the next slice. Client threads are never preempted. */
  private int steps(JavaProcess process) {
    if (process.disk() == null) {
      return Integer.MAX_VALUE;
    }
    int most = races == 0 ? MAX_STEPS : 1 + random.nextInt((int) Math.min(MAX_STEPS, 2 / races));
    return threadStalls.begin(most, now());
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck") // Yielding is the purpose of this method.
  public void maybePreempt() {
    long stallNanos = Statics.loading == 0 ? threadStalls.nanos(now()) : 0;
    threadStalls.end(0);
    if (races == 0 && stallNanos == 0) {
      clockReadNanos += MAX_STEPS; // Lets time advance for a thread that busy-waits.
    }
    Statics.countSteps(steps(process())); // In case a native frame prevents the yield.
    if (Statics.loading == 0) {
      if (watch.observesThreads()) {
        String location = Loop.location(new Throwable().getStackTrace());
        watch.happened(
            new NodeEvent.LostTurn(now(), process().name(), running().numbered(), location));
      }
      running().stallNanos = stallNanos;
      Thread.yield();
      running().stallNanos = 0; // In case the thread could not yield.
    }
  }

  private void beginSlice(SimulatedThread next) {
    emitScheduled(next);
    running = next;
    Statics.process = next.process.slot();
    Statics.loading = next.loading;
    Statics.loaders = next.loaders;
    Statics.countSteps(steps(next.process));
  }

  /**
   * Ends the current slice. The next one starts no earlier than the last time that this one
   * observed.
   */
  private void endSlice() {
    busyUntilNanos = now();
    clockReadNanos = 0;
    threadStalls.end(Statics.loaders == 0 ? Statics.steps : Statics.stepsAfterLoading);
    running().loading = Statics.loading;
    running().loaders = Statics.loaders;
    running = null;
    Statics.process = 0;
  }

  /** Picks a runnable thread at random and runs it for one slice. */
  private void turn() {
    isTurnDue = false;
    if (!pinned.isEmpty()) { // Otherwise this was already done after the last slice.
      letIntoMonitors();
      letPinnedGo();
    }
    if (ready.isEmpty()) {
      return;
    }
    if (scheduler.nowNanos() < busyUntilNanos) {
      planTurn();
      return;
    }
    int drawn = ready.size() == 1 ? 0 : random.nextInt(ready.size());
    SimulatedThread next = ready.get(drawn);
    ready.set(drawn, ready.getLast());
    ready.removeLast();
    if (!ready.isEmpty()) {
      planTurn();
    }
    if (next.process.isDead()) {
      return;
    }
    if (next.process.isPaused()) {
      next.process.whenResumed(() -> beReady(next));
      return;
    }
    if (next.pinnedTo != null) {
      goOnElsewhere(next, next.pinnedTo);
      return;
    }
    run(next);
  }

  private void run(SimulatedThread next) {
    beginSlice(next);
    if (next.isAtMonitor) {
      next.isAtMonitor = false;
      atMonitors.remove(next);
    }
    do {
      Objects.requireNonNull(next.slice).run();
    } while (wasHeldUpOutside(next));
    endSlice();
    int state = Jdk.state(Objects.requireNonNull(next.virtual));
    if (state == Hooks.TERMINATED) {
      alive.remove(next);
    }
    if (state >= FIRST_MONITOR_STATE && state <= LAST_MONITOR_STATE) {
      next.isAtMonitor = true;
      atMonitors.add(next);
    }
    letIntoMonitors();
    letPinnedGo();
  }

  /**
   * Returns whether the slice must continue because it blocked on a monitor held by a thread
   * outside the simulation, such as one that is also loading a class. If so, waits until the
   * monitor is released. Such contention must not affect the schedule.
   */
  // The wait lasts microseconds, or until the other thread is next scheduled.
  @SuppressWarnings("ThreadPriorityCheck")
  private boolean wasHeldUpOutside(SimulatedThread thread) {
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
      isHeldOutside = Loop.isMonitorHeldOutside();
      Thread.yield();
    }
    letIn.addAll(0, Hooks.takeWaitingList());
    letIn.remove(virtual);
    heldUp = thread;
    Jdk.unblock(virtual);
    heldUp = null;
    return true;
  }

  private void emitScheduled(SimulatedThread next) {
    if (watch.observesThreads()) {
      watch.happened(new NodeEvent.Ran(scheduler.nowNanos(), next.process.name(), next.numbered()));
    }
  }

  /**
   * Unblocks the threads whose monitors have become available. The JVM's own unblocker thread would
   * do this at unpredictable times.
   */
  private void letIntoMonitors() {
    for (int i = 0; i < atMonitors.size(); i++) {
      if (Jdk.isOnWaitingList(Objects.requireNonNull(atMonitors.get(i).virtual))) {
        letIn.addAll(0, Hooks.takeWaitingList());
        break;
      }
    }
    if (!letIn.isEmpty()) {
      letIn.forEach(Jdk::unblock);
      letIn.clear();
    }
  }

  private void letPinnedGo() {
    if (!pinned.isEmpty()) {
      List<SimulatedThread> free =
          pinned.stream()
              .filter(thread -> Jdk.hasParkPermit(Objects.requireNonNull(thread.virtual)))
              .toList();
      pinned.removeAll(free);
      free.forEach(this::beReady);
    }
  }

  /**
   * Resumes the pinned thread {@code next} by handing the event loop over to its carrier. The
   * current carrier then exits.
   */
  private void goOnElsewhere(SimulatedThread next, Hooks.Carrier carrier) {
    beginSlice(next);
    next.pinnedTo = null;
    Loop.leaveTo(carrier);
    next.isReleased = true;
    Jdk.unpark(carrier);
  }

  @Override
  public void parkPinned(Thread virtual, boolean timed, long nanos) {
    if ((timed && nanos <= 0) || Hooks.takeParkPermit(virtual)) {
      return;
    }
    SimulatedThread thread = running();
    thread.pinnedTo = Objects.requireNonNull(Hooks.carrier());
    thread.isReleased = false;
    pinned.add(thread);
    Scheduler.@Nullable Timer end =
        timed
            ? at(
                nanos,
                thread.process,
                () -> {
                  if (pinned.remove(thread)) {
                    beReady(thread);
                  }
                })
            : null;
    thread.alarm = end;
    endSlice();
    Loop.goOnWithoutMe(thread.pinnedTo);
    while (!thread.isReleased) {
      Jdk.park(/* absolute= */ false, 0);
    }
    if (end != null) {
      end.cancel();
    }
    Hooks.takeParkPermit(virtual);
  }

  /** Discards the threads of a process that has terminated. */
  void forget(JavaProcess process) {
    for (SimulatedThread thread : List.copyOf(alive)) {
      // The timer would keep the whole process reachable.
      if (thread.process == process && thread.alarm != null) {
        thread.alarm.cancel();
      }
      if (thread.process == process && thread.pinnedTo == null) {
        Hooks.drop(Objects.requireNonNull(thread.virtual));
        alive.remove(thread);
      }
    }
    ready.removeIf(thread -> thread.process == process);
    atMonitors.removeIf(thread -> thread.process == process);
    pinned.removeIf(thread -> thread.process == process);
  }

  // Time.

  /** Returns the event loop's time plus the elapsed part of the current slice, in nanoseconds. */
  long now() {
    return scheduler.nowNanos() + clockReadNanos;
  }

  @Override
  public long nanoTime() {
    return running().process.clock().at(now());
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
  private Scheduler.Timer at(long nanos, JavaProcess process, Runnable task) {
    long due = process.clock().at(now()) + nanos;
    return scheduler.at(Math.max(now(), process.clock().whenItShows(due)), task);
  }

  @Override
  public Future<?> schedule(Executor owner, Runnable command, long delay, TimeUnit unit) {
    SimulatedThread thread = (SimulatedThread) owner;
    JavaProcess process = thread.process;
    Scheduler.Timer timer =
        at(
            unit.toNanos(delay),
            process,
            () -> {
              if (!process.isDead()) {
                command.run();
              }
            });
    thread.alarm = timer;
    return new Alarm(timer);
  }

  /**
   * The Future that a virtual thread holds for its timeout. Only cancellation is implemented, since
   * the JDK uses nothing else.
   */
  private static final class Alarm extends CompletableFuture<@Nullable Void> {
    private final Scheduler.Timer timer;

    Alarm(Scheduler.Timer timer) {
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
  static String nameOfRunning() {
    return Hooks.world instanceof JavaWorld present && present.running != null
        ? "the thread " + present.running
        : "the harness";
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
    begin(process(), thread);
  }

  private SimulatedThread begin(JavaProcess process, Thread thread) {
    SimulatedThread begun = new SimulatedThread(process, thread);
    Thread virtual = Hooks.virtual(begun, thread.getName(), begun::runPlatform, thread);
    Hooks.setSeed(virtual, begun.seed());
    if (!thread.isDaemon()) {
      process.began();
    }
    process.threads().add(thread);
    virtual.start();
    return begun;
  }

  @Override
  public Executor schedulerOfNew() {
    return new SimulatedThread(process(), null);
  }

  @Override
  public void starting(Thread virtual) {
    if (Jdk.scheduler(virtual) instanceof SimulatedThread own && own.virtual == null) {
      own.virtual = virtual;
      alive.add(own);
      if (own.platform == null) {
        Hooks.setSeed(virtual, own.seed());
      }
    }
  }

  @Override
  public Thread running(Thread virtual) {
    SimulatedThread present = running;
    return present == null || present.platform == null ? virtual : present.platform;
  }

  @Override
  public boolean isAlive(Thread thread) {
    Thread virtual = Jdk.backing(thread);
    return virtual != null && Jdk.scheduler(virtual) instanceof SimulatedThread own && !own.isOver;
  }

  @Override
  public boolean isInSystemCall(Thread thread) {
    return LockSupport.getBlocker(Objects.requireNonNull(Jdk.backing(thread)))
        instanceof Descriptor;
  }

  @Override
  public long threadId() {
    return ++threadIds;
  }

  @Override
  public long number() {
    return running().number;
  }

  @Override
  public long seed() {
    SimulatedThread present = running;
    return present == null ? mix(seed) : present.seed();
  }

  /** Runs {@code task} on a new thread of {@code process} as soon as possible. */
  void spawn(JavaProcess process, String name, Runnable task) {
    begin(process, thread(process, name, task));
  }

  /** Creates a daemon thread, so that work for the harness does not keep the process alive. */
  private static Thread thread(JavaProcess process, String name, Runnable task) {
    Thread thread = new Thread(process.threads().mainGroup(), task, name);
    thread.setContextClassLoader(process.loader());
    thread.setDaemon(true);
    return thread;
  }

  /** Runs {@code main} as the main thread of {@code process}. */
  void start(JavaProcess process, Runnable main) {
    Thread thread = thread(process, "main", main);
    thread.setDaemon(false);
    begin(process, thread);
  }

  /**
   * Runs {@code task} on a new thread of {@code process}. The returned stage completes with the
   * task's result on the event loop, so that code outside the simulated processes can use it.
   */
  @SuppressWarnings("CatchThrowable") // It is passed to the caller.
  <T> CompletionStage<T> callAsync(JavaProcess process, Callable<CompletionStage<T>> task) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    spawn(
        process,
        "harness",
        () -> {
          try {
            task.call()
                .whenComplete((value, failure) ->
                    scheduler.post(() -> {
                      if (failure == null) {
                        answer.complete(value);
                      } else {
                        answer.completeExceptionally(failure);
                      }
                    }));
          } catch (Throwable e) {
            scheduler.post(() -> answer.completeExceptionally(e));
          }
        });
    return answer;
  }

  /**
   * Runs {@code task} on a new thread of {@code process} synchronously, for an event loop task that
   * needs the result immediately.
   *
   * @throws IllegalStateException if the task blocks
   */
  @SuppressWarnings("CatchThrowable") // It is rethrown to the caller.
  <T> T callNow(JavaProcess process, Callable<T> task) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    SimulatedThread thread =
        begin(
            process,
            thread(
                process,
                "harness",
                () -> {
                  try {
                    answer.complete(task.call());
                  } catch (Throwable e) {
                    answer.completeExceptionally(e);
                  }
                }));
    ready.remove(thread);
    run(thread);
    if (!answer.isDone()) {
      throw new IllegalStateException(
          "the system's client waits while it is made, which a simulation cannot");
    }
    return answer.join();
  }

  @Override
  public boolean isMonitorHeldOutside() {
    return Loop.isMonitorHeldOutside();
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
