package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME;

import com.google.common.collect.Iterables;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.TrackedCalls;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.programs.BusyNodeBackoff;
import dev.faultline.harness.simulation.sites.StackFrame;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A simulated thread, and the system call that it is stopped in. */
public final class LinuxThread implements Call {

  private static final Set<SystemCall> IDLE_CALLS =
      EnumSet.of(
          SystemCall.FUTEX,
          SystemCall.EPOLL_WAIT,
          SystemCall.EPOLL_PWAIT,
          SystemCall.NANOSLEEP,
          SystemCall.CLOCK_NANOSLEEP,
          SystemCall.POLL,
          SystemCall.PPOLL);

  private static final int STRING_CHUNK_BYTES = 256;

  /**
   * After this many polling sleeps, a Go thread is taken for sysmon and its sleeps are extended.
   */
  private static final int POLLS_BEFORE_BACKOFF = 8;

  /** How many sleeps of Go's sysmon thread are kept short because of one blocked call. */
  private static final int MAX_PROMPT_SYSMON_CHECKS = 1;

  /** How much a sleep of Go's sysmon thread is extended while another thread needs it. */
  private static final long SHORT_SLACK_NANOS = Duration.ofMillis(1).toNanos();

  /** How much a polling sleep of Go's sysmon thread is extended while no thread needs it. */
  private static final long LONG_SLACK_NANOS = Duration.ofMillis(500).toNanos();

  /** Where the tracee is stopped, relative to its current call. */
  private enum StopPoint {
    /** At the seccomp stop, before the kernel executes the call. */
    BEFORE_CALL,
    /**
     * At the exit of an injected call. Passing the original call through requires restarting it.
     */
    AFTER_CALL
  }

  private final SimulatedKernel kernel;
  private final LinuxProcess process;
  private final int tid;
  private final MachineBoot.StartTime startTime;
  private final ThreadCredentials credentials;
  public final Tracee tracee;
  private final CpuidMask cpuidMask = new CpuidMask();

  private StopPoint stopPoint = StopPoint.AFTER_CALL;
  private @Nullable SystemCall syscall;
  private boolean isInCall;
  private boolean hasDeferredMonitoredCall;
  private boolean hasDeferredExec;
  private boolean hasBlocked;
  private boolean isOnRunQueue;
  private boolean isTimedOut;
  private boolean isUninterruptible;
  private Scheduler.@Nullable Timer deadline;
  private @Nullable Object savedState;

  /** The bytes that the blocked call has transferred so far. */
  private long partialResult;

  private final List<Runnable> completionTasks = new ArrayList<>();

  private long clearChildTid;

  /** The child whose id the thread's clone, fork or vfork call has yet to return. */
  private @Nullable LinuxThread child;

  private int pendingSignal;
  private boolean isSpinning;
  private boolean isStalled;
  private final PollingBackoff pollingBackoff = new PollingBackoff();

  /**
   * The number of polling sleeps since the thread blocked in a call other than nanosleep or futex.
   */
  private int pollingSleeps;

  private boolean isDeadlineExtended;

  /** How often Go's sysmon thread has checked on this thread since its call blocked. */
  private int sysmonChecks;

  private boolean hasExited;

  LinuxThread(
      SimulatedKernel kernel,
      LinuxProcess process,
      int tid,
      Tracee tracee,
      ThreadCredentials credentials) {
    this.credentials = credentials;
    this.kernel = kernel;
    this.process = process;
    this.tid = tid;
    this.startTime =
        tid == process.pid() ? process.startTime() : process.node().boot().newStartTime();
    this.tracee = tracee;
  }

  /** Returns the virtual thread id, which programs see. */
  public int tid() {
    return tid;
  }

  public MachineBoot.StartTime startTime() {
    return startTime;
  }

  SimulatedKernel kernel() {
    return kernel;
  }

  /**
   * Returns the thread's stack, innermost frame first, without affecting the run. Call it on the
   * {@linkplain SimulatedKernel#onTracerThread tracer thread}, where every simulated thread is
   * stopped. Only Go's frames have source lines; {@link
   * dev.faultline.harness.simulation.sites.SourceLines} adds the others. A write through the {@link
   * GoIoFastPath} is over before its thread stops.
   */
  public List<StackFrame> stack() {
    return kernel.stacks().of(this);
  }

  /**
   * Returns the program's registers. During a call, the kernel may hold those of an injected one.
   */
  long[] registers() {
    return isInCall ? tracee.cachedRegisters() : tracee.peekRegisters();
  }

  // Lifecycle and scheduling.

  /**
   * Returns the address that the kernel zeroes when the thread exits, or 0. See set_tid_address(2).
   */
  long clearChildTid() {
    return clearChildTid;
  }

  public void setClearChildTid(long address) {
    clearChildTid = address;
  }

  /**
   * Keeps the thread from being scheduled until its clone call returns the id of {@code created}.
   */
  void awaitChild(LinuxThread created) {
    child = created;
  }

  LinuxThread awaitedChild() {
    return Objects.requireNonNull(child);
  }

  /** Returns whether the thread is suspended in vfork(2) until {@code process} execs or exits. */
  boolean awaits(LinuxProcess process) {
    return child != null && child.process() == process;
  }

  /** Returns whether the thread is alive and not suspended in a clone or vfork call. */
  boolean isSchedulable() {
    return !hasExited && child == null;
  }

  void markExited() {
    hasExited = true;
    endCall();
  }

  /**
   * At an exit stop, returns whether the whole process exits. Only exit(2) ends a single thread.
   */
  boolean exitsWholeProcess() {
    return syscall != SystemCall.EXIT;
  }

  /** Returns, once, whether the thread will enter an execve(2) when it is resumed. */
  boolean takeDeferredExec() {
    boolean taken = hasDeferredExec;
    hasDeferredExec = false;
    return taken;
  }

  /**
   * Remembers a signal that arrives while a retry is scheduled. If the retry blocks again, the
   * signal interrupts the call.
   */
  void noteSignal(int signalNumber) {
    pendingSignal = signalNumber;
  }

  /** Returns and clears the signal from {@link #noteSignal}, or returns 0. */
  int takeSignal() {
    int taken = pendingSignal;
    pendingSignal = 0;
    return taken;
  }

  /** Returns whether the thread is in a call whose handler returned {@link SyscallHandler#WAIT}. */
  boolean isBlocked() {
    return isInCall && hasBlocked;
  }

  boolean hasDeadline() {
    return deadline != null;
  }

  /** Puts the thread on the run queue. */
  void makeReady() {
    kernel.makeReady(this);
  }

  boolean isOnRunQueue() {
    return isOnRunQueue;
  }

  void setOnRunQueue(boolean isOnRunQueue) {
    this.isOnRunQueue = isOnRunQueue;
  }

  /** Returns whether the thread is stopped in a system call that has not completed. */
  boolean isInCall() {
    return isInCall;
  }

  /** Returns whether the thread was preempted in a busy loop and has made no call since. */
  boolean isSpinning() {
    return isSpinning;
  }

  void markSpinning() {
    isSpinning = true;
    process.threads().forEach(LinuxThread::cutBackoffShort);
  }

  /**
   * Lets a thread that is not in a call sleep. Go's sysmon is woken, so that it preempts the
   * goroutine.
   */
  void stall(long nanos) {
    isStalled = true;
    process.threads().forEach(LinuxThread::cutBackoffShort);
    var _ =
        kernel
            .scheduler()
            .forAnyThread()
            .after(
                nanos,
                () -> {
                  isStalled = false;
                  makeReady();
                });
  }

  /** Reads the call's number and arguments at a seccomp stop. */
  void beginCall() {
    tracee.readRegisters();
    syscall = SystemCall.of((int) tracee.get(ORIG_RAX));
    stopPoint = StopPoint.BEFORE_CALL;
    isInCall = true;
    isSpinning = false;
  }

  /** Returns the raw system call number, which may be unknown to the simulator. */
  int callNumber() {
    return (int) tracee.get(ORIG_RAX);
  }

  CpuidMask cpuidMask() {
    return cpuidMask;
  }

  PollingBackoff pollingBackoff() {
    return pollingBackoff;
  }

  /** Returns how long the thread must sleep after its call has returned {@code result}, or 0. */
  long pollingDelay(long result) {
    boolean wasDelayed = isDelayedForPolling();
    long delayNanos = syscall == null ? 0 : pollingBackoff.delayAfter(syscall, result, hasBlocked);
    if (syscall == SystemCall.CLOCK_GETTIME && process.isGo()) {
      delayNanos =
          Math.max(
              delayNanos, process.clockLoopBackoff().delayAfterCall(kernel.scheduler().nowNanos()));
    }
    if (delayNanos > 0 && !wasDelayed) { // A goroutine that polls has to be preempted.
      process.threads().forEach(LinuxThread::cutBackoffShort);
    }
    return delayNanos;
  }

  /**
   * Returns the work of a call whose handler has returned {@code result}; see {@link
   * BusyNodeBackoff}.
   */
  int work(long result) {
    if (syscall == SystemCall.CLONE
        || syscall == SystemCall.CLONE3
        || syscall == SystemCall.FORK
        || syscall == SystemCall.VFORK
        || syscall == SystemCall.EXECVE) {
      return BusyNodeBackoff.FORK;
    }
    // The result of a call that the kernel executes is unknown, so each use of a path counts as
    // failed.
    boolean isFailure = result < 0 && result > SyscallHandler.YIELD;
    return isFailure || (syscall != null && !PathArgument.of(syscall).isEmpty())
        ? BusyNodeBackoff.FAILED_CALL
        : 1;
  }

  /**
   * Returns how long the thread must sleep after a preemption, or 0. Threads that compute share the
   * node's one CPU, so that many of them cost no more real time than one.
   */
  long delayAfterPreemption(boolean isProvenSpin) {
    long delayNanos = pollingBackoff.delayAfterPreemption(isProvenSpin);
    if (isProvenSpin) {
      return delayNanos;
    }
    List<LinuxThread> busy = process.threads().stream().filter(LinuxThread::isSpinning).toList();
    return busy.size()
        * busy.stream().mapToLong(each -> each.pollingBackoff.spinDelayNanos()).max().orElse(0);
  }

  private boolean isDelayedForPolling() {
    return pollingBackoff.isDelaying()
        || process.clockLoopBackoff().isDelaying(kernel.scheduler().nowNanos());
  }

  /** Marks the call as blocked. Returns true unless it was blocked already. */
  boolean markBlocked() {
    boolean isNew = !hasBlocked;
    hasBlocked = true;
    if (syscall != SystemCall.NANOSLEEP && syscall != SystemCall.FUTEX) {
      pollingSleeps = 0;
    }
    return isNew;
  }

  /** Makes the call return {@code result} without the kernel executing it. */
  void complete(long result) {
    child = null;
    tracee.set(RAX, result);
    tracee.set(ORIG_RAX, -1);
    tracee.writeRegisters();
    endCall();
  }

  /**
   * Leaves the call to the kernel. Returns true if the thread must first re-enter it, because
   * another call was injected in between.
   */
  boolean passThrough() {
    hasDeferredMonitoredCall = callNeedsWriteMonitor();
    hasDeferredExec = syscall == SystemCall.EXECVE || syscall == SystemCall.EXECVEAT;
    boolean isRepeated = stopPoint == StopPoint.AFTER_CALL;
    if (isRepeated) {
      restartCall();
    }
    endCall();
    return isRepeated;
  }

  private boolean callNeedsWriteMonitor() {
    if (process.node().view().confinement() == Confinement.LANDLOCK) {
      return !PathArgument.of(syscall()).isEmpty();
    }
    try {
      return PathArgument.writes(this);
    } catch (BadAddressException _) {
      return false; // The kernel returns EFAULT.
    }
  }

  /**
   * Returns, once, whether the call that was left to the kernel must go through the {@link
   * WriteMonitor}. Like any call left to the kernel, it takes effect when the thread next runs.
   */
  boolean takeDeferredMonitoredCall() {
    boolean taken = hasDeferredMonitoredCall;
    hasDeferredMonitoredCall = false;
    return taken;
  }

  /** Rewinds the instruction pointer, so that the thread repeats the call when it resumes. */
  void restartCall() {
    tracee.set(RAX, syscall == null ? callNumber() : syscall.number());
    tracee.set(RIP, tracee.get(RIP) - Tracee.SYSCALL_INSTRUCTION_BYTES);
    tracee.set(ORIG_RAX, -1);
    tracee.writeRegisters();
    endCall();
  }

  /** Runs the completion tasks and resets all per-call state. */
  void endCall() {
    if (!completionTasks.isEmpty()) {
      List<Runnable> tasks = List.copyOf(completionTasks);
      completionTasks.clear();
      tasks.forEach(Runnable::run);
    }
    isInCall = false;
    hasBlocked = false;
    pendingSignal = 0;
    isTimedOut = false;
    isUninterruptible = false;
    isDeadlineExtended = false;
    sysmonChecks = 0;
    savedState = null;
    partialResult = 0;
    if (deadline != null) {
      deadline.cancel();
      deadline = null;
    }
  }

  // The Call interface.

  @Override
  public SystemCall syscall() {
    return Objects.requireNonNull(syscall);
  }

  boolean isKnownSyscall() {
    return syscall != null;
  }

  @Override
  public long argument(int index) {
    return tracee.argument(index);
  }

  @Override
  public LinuxProcess process() {
    return process;
  }

  @Override
  public ThreadCredentials credentials() {
    return credentials;
  }

  @Override
  public byte[] read(long address, int length) throws BadAddressException {
    return tracee.read(address, length);
  }

  @Override
  public void write(long address, byte[] data) throws BadAddressException {
    tracee.write(address, data);
  }

  @Override
  public String readString(long address) throws BadAddressException {
    StringBuilder text = new StringBuilder();
    for (long from = address; ; ) {
      byte[] part =
          tracee.read(from, (int) Math.min(STRING_CHUNK_BYTES, PAGE_SIZE - from % PAGE_SIZE));
      for (int i = 0; i < part.length; i++) {
        if (part[i] == 0) {
          return text.append(new String(part, 0, i, StandardCharsets.ISO_8859_1)).toString();
        }
      }
      text.append(new String(part, StandardCharsets.ISO_8859_1));
      from += part.length;
    }
  }

  @Override
  public boolean isRetry() {
    return hasBlocked;
  }

  @Override
  public void setDeadline(long trueTimeNanos) {
    if (!hasBlocked && deadline == null) {
      deadline = scheduleTimeout(trueTimeNanos);
    }
  }

  @Override
  public void setRealtimeDeadline(long timeNanos) {
    if (!hasBlocked && deadline == null) {
      deadline =
          process
              .clock()
              .schedule(
                  kernel.scheduler().forAnyThread(), CLOCK_REALTIME, timeNanos, this::timeOut);
    }
  }

  private Scheduler.Timer scheduleTimeout(long trueTimeNanos) {
    return kernel.scheduler().forAnyThread().at(trueTimeNanos, this::timeOut);
  }

  private void timeOut() {
    isTimedOut = true;
    wake();
  }

  @Override
  public void setTimeout(long nanos) {
    setDeadline(process.clock().deadlineAfter(nanos, kernel.scheduler().nowNanos()));
  }

  /**
   * Counts a very short sleep and returns its deadline, which may be late as on a busy machine.
   * Go's sysmon thread sleeps for 20 microseconds in a loop, looking for threads that are blocked
   * in the kernel, and each sleep costs a ptrace stop.
   */
  public long pollingSleepDeadline(long endNanos) {
    pollingSleeps++;
    return withSlack(endNanos, LONG_SLACK_NANOS);
  }

  /**
   * Extends a deadline by {@code maxSlackNanos} if this thread behaves like Go's sysmon, or by only
   * a millisecond if a sibling needs its attention. Other threads get {@code endNanos} unchanged.
   */
  long withSlack(long endNanos, long maxSlackNanos) {
    isDeadlineExtended = process.isGo() && pollingSleeps >= POLLS_BEFORE_BACKOFF;
    if (!isDeadlineExtended) {
      return endNanos;
    }
    boolean needsSysmon = Iterables.any(process.threads(), LinuxThread::needsSysmon);
    return endNanos + (needsSysmon ? SHORT_SLACK_NANOS : maxSlackNanos);
  }

  /**
   * Returns whether this thread is spinning, stalled, polling or blocked and sysmon has yet to
   * react. Sysmon notices a blocked call at its second check. Each invocation counts as a check.
   */
  private boolean needsSysmon() {
    return isSpinning
        || isStalled
        || isDelayedForPolling()
        || (isBlocked() && !isIdleWait() && sysmonChecks++ < MAX_PROMPT_SYSMON_CHECKS);
  }

  /** Ends an extended sleep within a millisecond, because a sibling has blocked or is spinning. */
  void cutBackoffShort() {
    if (isDeadlineExtended && isBlocked() && deadline != null) {
      deadline.cancel();
      deadline = scheduleTimeout(kernel.scheduler().nowNanos() + SHORT_SLACK_NANOS);
    }
  }

  /**
   * Returns whether the call waits for an event or a timeout, rather than for I/O in the kernel.
   */
  boolean isIdleWait() {
    return syscall != null && IDLE_CALLS.contains(syscall);
  }

  @Override
  public boolean isTimedOut() {
    return isTimedOut;
  }

  @Override
  public void wake() {
    if (isBlocked()) {
      kernel.makeReady(this);
    }
  }

  @Override
  public @Nullable Object savedState() {
    return savedState;
  }

  @Override
  public void saveState(Object state) {
    savedState = state;
  }

  @Override
  public void setPartialResult(long partialResult) {
    this.partialResult = partialResult;
  }

  long partialResult() {
    return partialResult;
  }

  @Override
  public void setUninterruptible() {
    isUninterruptible = true;
  }

  boolean isUninterruptible() {
    return isUninterruptible;
  }

  @Override
  public boolean deliverUnmaskedSignal() throws BadAddressException {
    OptionalLong mask = Signals.temporaryMask(this);
    return mask.isPresent() && Signals.deliverUnmasked(this, mask.getAsLong());
  }

  @Override
  public void raise(int signalNumber) {
    kernel.lifecycle().signals().send(this, SignalInfo.toThread(signalNumber, /* sender= */ 0));
  }

  @Override
  public void onCompletion(Runnable task) {
    completionTasks.add(task);
  }

  @Override
  public long inject(SystemCall injectedCall, long... arguments) {
    OwnerTracker owners = process.node().owners();
    if (owners != null) {
      return owners.inject(this, injectedCall, arguments);
    }
    boolean isEmulated =
        process.node().view().confinement() == Confinement.LANDLOCK
            && !PathArgument.of(injectedCall).isEmpty();
    return isEmulated
        ? MountEmulation.call(this, injectedCall, arguments)
        : injectDirectly(injectedCall, arguments);
  }

  /** Like {@link #inject}, but without {@link MountEmulation} or the {@link OwnerTracker}. */
  long injectDirectly(SystemCall injectedCall, long... arguments) {
    if (TrackedCalls.DIRECTORY_CHANGES.contains(injectedCall)) {
      process.node().realFds().forgetNames();
    }
    long result = tracee.inject(stopPoint == StopPoint.BEFORE_CALL, injectedCall, arguments);
    stopPoint = StopPoint.AFTER_CALL;
    return result;
  }

  @Override
  public long scratch(int length) {
    if (length > SharedPage.SCRATCH_BYTES) {
      throw new IllegalArgumentException(
          length + " bytes exceed the scratch memory for system calls");
    }
    return SharedPage.DATA_ADDRESS + SharedPage.SCRATCH_OFFSET;
  }

  @Override
  public String toString() {
    return process.nodeName() + "/" + tid;
  }
}
