package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.loop.Scheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A thread of a program, and the call that it is stopped at. */
final class LinuxThread implements Call {

  private static final Set<SystemCall> IDLE_CALLS =
      EnumSet.of(
          SystemCall.FUTEX,
          SystemCall.EPOLL_WAIT,
          SystemCall.EPOLL_PWAIT,
          SystemCall.NANOSLEEP,
          SystemCall.CLOCK_NANOSLEEP,
          SystemCall.POLL,
          SystemCall.PPOLL);

  private static final int POLLS_BEFORE_BACKOFF = 8;
  private static final int PROMPT_POLLS = 1;
  private static final long SHORT_SLACK_NANOS = Duration.ofMillis(1).toNanos();
  private static final long LONG_SLACK_NANOS = Duration.ofMillis(500).toNanos();

  /** Where a thread is stopped. */
  private enum StopPoint {
    /** Before the kernel has looked at its call. */
    BEFORE_CALL,
    /** After another call that it was asked to make; its own is still to be made. */
    AFTER_CALL
  }

  private final LinuxWorld world;
  private final LinuxProcess process;
  private final int tid;
  final Tracee tracee;

  private StopPoint stopPoint = StopPoint.AFTER_CALL;
  private @Nullable SystemCall syscall;
  private boolean isInCall;
  private boolean hasDeferredCall;
  private boolean hasBlocked;
  private boolean isReady;
  private boolean isTimedOut;
  private Scheduler.@Nullable Timer deadline;
  private @Nullable Object savedState;

  /** What its call has done already; 0 if that is nothing. */
  private long partialResult;

  private final List<Runnable> completionTasks = new ArrayList<>();

  private long clearChildTid;

  /** The one whose number is the result of its call, as long as it does not know that. */
  private @Nullable LinuxThread child;

  private int signal;
  private boolean isSpinning;

  /** How many short sleeps it has taken since it waited for a file. */
  private int pollingSleeps;

  private boolean isBackingOff;

  /** How often another thread has looked after it since its call began to wait. */
  private int polls;

  private boolean hasExited;

  LinuxThread(LinuxWorld world, LinuxProcess process, int tid, Tracee tracee) {
    this.world = world;
    this.process = process;
    this.tid = tid;
    this.tracee = tracee;
  }

  /** Returns how the programs of its node know it. */
  int tid() {
    return tid;
  }

  // Its life in the world.

  /** Returns where the kernel writes 0 when the thread ends, for those who wait; 0 for nowhere. */
  long clearChildTid() {
    return clearChildTid;
  }

  void setClearChildTid(long address) {
    clearChildTid = address;
  }

  /** Keeps the thread from going on until it knows the number of {@code made}. */
  void awaitChild(LinuxThread created) {
    child = created;
  }

  LinuxThread awaitedChild() {
    return Objects.requireNonNull(child);
  }

  /** Tells whether it waits until {@code process} runs another program, or ends. */
  boolean awaits(LinuxProcess process) {
    return child != null && child.process() == process;
  }

  /** Tells whether it can take turns. */
  boolean isSchedulable() {
    return !hasExited && child == null;
  }

  void markExited() {
    hasExited = true;
    endCall();
  }

  /** Tells whether it is about to end together with its process. */
  boolean exitsWholeProcess() {
    return syscall != SystemCall.EXIT;
  }

  /** Tells whether it is to run a program that takes the place of its process's other threads. */
  boolean isMultithreadedExec() {
    return process.threads().size() > 1
        && (syscall == SystemCall.EXECVE || syscall == SystemCall.EXECVEAT);
  }

  /** Notes a signal that comes while it is looked whether its call still waits. */
  void noteSignal(int signalNumber) {
    signal = signalNumber;
  }

  /** Returns the signal that came meanwhile, once; 0 for none. */
  int takeSignal() {
    int taken = signal;
    signal = 0;
    return taken;
  }

  /** Tells whether it is stopped at a call that waits. */
  boolean isBlocked() {
    return isInCall && hasBlocked;
  }

  boolean hasDeadline() {
    return deadline != null;
  }

  /** Lets it go on after its wait has been ended. */
  void makeReady() {
    world.makeReady(this);
  }

  boolean isReady() {
    return isReady;
  }

  void setReady(boolean isReady) {
    this.isReady = isReady;
  }

  /** Tells whether it has made a call that has no answer yet. */
  boolean isInCall() {
    return isInCall;
  }

  /** Tells whether it was interrupted in a loop, and has made no call since. */
  boolean isSpinning() {
    return isSpinning;
  }

  void markSpinning() {
    isSpinning = true;
    process.threads().forEach(LinuxThread::cutBackoffShort);
  }

  /** The filter has stopped it: it has made a call. */
  void beginCall() {
    tracee.readRegisters();
    syscall = SystemCall.of((int) tracee.get(ORIG_RAX));
    stopPoint = StopPoint.BEFORE_CALL;
    isInCall = true;
    isSpinning = false;
  }

  /** Returns the number of its call, also if no call is known by that. */
  int callNumber() {
    return (int) tracee.get(ORIG_RAX);
  }

  /** Its call waits; true if it did not do so before. */
  boolean markBlocked() {
    boolean isNew = !hasBlocked;
    hasBlocked = true;
    if (syscall != SystemCall.NANOSLEEP && syscall != SystemCall.FUTEX) {
      pollingSleeps = 0;
    }
    return isNew;
  }

  /** Gives the call its result: the kernel passes over it. */
  void complete(long result) {
    child = null;
    tracee.set(RAX, result);
    tracee.set(ORIG_RAX, -1);
    tracee.writeRegisters();
    endCall();
  }

  /** Leaves the call to the kernel; true if the thread has to make it once more for that. */
  boolean passThrough() {
    hasDeferredCall = needsMonitor();
    boolean isRepeated = stopPoint == StopPoint.AFTER_CALL;
    if (isRepeated) {
      restartCall();
    }
    endCall();
    return isRepeated;
  }

  private boolean needsMonitor() {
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
  boolean takeDeferredCall() {
    boolean taken = hasDeferredCall;
    hasDeferredCall = false;
    return taken;
  }

  /** Has the thread make its call anew when it goes on. */
  void restartCall() {
    tracee.set(RAX, Objects.requireNonNull(syscall).number());
    tracee.set(RIP, tracee.get(RIP) - Tracee.SYSCALL_BYTES);
    tracee.set(ORIG_RAX, -1);
    tracee.writeRegisters();
    endCall();
  }

  /** Forgets the call: it is over, or the thread is. */
  void endCall() {
    if (!completionTasks.isEmpty()) {
      List<Runnable> tasks = List.copyOf(completionTasks);
      completionTasks.clear();
      tasks.forEach(Runnable::run);
    }
    isInCall = false;
    hasBlocked = false;
    signal = 0;
    isTimedOut = false;
    isBackingOff = false;
    polls = 0;
    savedState = null;
    partialResult = 0;
    if (deadline != null) {
      deadline.cancel();
      deadline = null;
    }
  }

  // What a family sees.

  @Override
  public SystemCall syscall() {
    return Objects.requireNonNull(syscall);
  }

  boolean isKnown() {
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
      byte[] part = tracee.read(from, (int) (PAGE_SIZE - from % PAGE_SIZE));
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
  public void setDeadline(long worldNanos) {
    if (!hasBlocked && deadline == null) {
      deadline = scheduleTimeout(worldNanos);
    }
  }

  private Scheduler.Timer scheduleTimeout(long worldNanos) {
    return world
        .scheduler()
        .forAnyThread()
        .at(
            worldNanos,
            () -> {
              isTimedOut = true;
              wake();
            });
  }

  @Override
  public void setTimeout(long nanos) {
    setDeadline(process.clock().deadlineAfter(nanos, world.scheduler().nowNanos()));
  }

  /**
   * Returns when a short sleep ends: as late as a busy machine may have it, if the thread does
   * nothing else. One of Go's sleeps for 20 us again and again, to see whether another one is held
   * up in the kernel, and each sleep costs a stop.
   */
  long pollingSleepDeadline(long endNanos) {
    pollingSleeps++;
    return withSlack(endNanos, LONG_SLACK_NANOS);
  }

  /**
   * Returns when a wait of Go's thread ends that looks after others; {@code endNanos} for others.
   */
  long withSlack(long endNanos, long maxSlackNanos) {
    isBackingOff = process.isGo() && pollingSleeps >= POLLS_BEFORE_BACKOFF;
    if (!isBackingOff) {
      return endNanos;
    }
    for (LinuxThread each : process.threads()) {
      if (each.needsSysmon()) {
        return endNanos + SHORT_SLACK_NANOS;
      }
    }
    return endNanos + maxSlackNanos;
  }

  /**
   * Tells whether it is held up, and others do not know yet: if the kernel does it, they do at the
   * second look.
   */
  private boolean needsSysmon() {
    return isSpinning || (isBlocked() && !isIdleWait() && polls++ < PROMPT_POLLS);
  }

  /** Wakes it soon if it takes a long nap: another thread is held up. */
  void cutBackoffShort() {
    if (isBackingOff && isBlocked() && deadline != null) {
      deadline.cancel();
      deadline = scheduleTimeout(world.scheduler().nowNanos() + SHORT_SLACK_NANOS);
    }
  }

  /** Tells whether it waits for something that is no work of the kernel's. */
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
      world.makeReady(this);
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
  public boolean deliverUnmaskedSignal(long mask) {
    return Signals.deliverUnmasked(this, mask);
  }

  @Override
  public void raise(int signalNumber) {
    world.lifecycle().signals().send(this, SignalInfo.toThread(signalNumber, /* sender= */ 0));
  }

  @Override
  public void onCompletion(Runnable task) {
    completionTasks.add(task);
  }

  @Override
  public long inject(SystemCall other, long... arguments) {
    boolean isEmulated =
        process.node().view().confinement() == Confinement.LANDLOCK
            && !PathArgument.of(other).isEmpty();
    return isEmulated
        ? MountEmulation.call(this, other, arguments)
        : injectDirectly(other, arguments);
  }

  /** Like {@link #ask}, but without {@link MountEmulation}. */
  long injectDirectly(SystemCall other, long... arguments) {
    long result = tracee.inject(stopPoint == StopPoint.BEFORE_CALL, other, arguments);
    stopPoint = StopPoint.AFTER_CALL;
    return result;
  }

  @Override
  public long scratch(int length) {
    if (length > SharedPage.SCRATCH_BYTES) {
      throw new IllegalArgumentException(
          length + " bytes exceed the scratch memory for system calls");
    }
    return SharedPage.DATA + SharedPage.SCRATCH;
  }

  @Override
  public String toString() {
    return process.nodeName() + "/" + tid;
  }
}
