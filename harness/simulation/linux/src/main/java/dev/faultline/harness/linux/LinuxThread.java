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

  private static final Set<SystemCall> RESTS =
      EnumSet.of(
          SystemCall.FUTEX,
          SystemCall.EPOLL_WAIT,
          SystemCall.EPOLL_PWAIT,
          SystemCall.NANOSLEEP,
          SystemCall.CLOCK_NANOSLEEP,
          SystemCall.POLL,
          SystemCall.PPOLL);

  private static final int USUAL_NAPS = 8;
  private static final int USUAL_LOOKS = 1;
  private static final long SHORT_NAP_NANOS = Duration.ofMillis(1).toNanos();
  private static final long LONG_NAP_NANOS = Duration.ofMillis(500).toNanos();

  /** Where a thread is stopped. */
  private enum Place {
    /** Before the kernel has looked at its call. */
    BEFORE_CALL,
    /** After another call that it was asked to make; its own is still to be made. */
    AFTER_CALL
  }

  private final LinuxWorld world;
  private final LinuxProcess process;
  private final int number;
  final Tracee tracee;

  private Place place = Place.AFTER_CALL;
  private @Nullable SystemCall kind;
  private boolean isCalling;
  private boolean hasDeferredCall;
  private boolean hasWaited;
  private boolean isReady;
  private boolean isLate;
  private Scheduler.@Nullable Timer deadline;
  private @Nullable Object kept;

  /** What its call has done already; 0 if that is nothing. */
  private long partial;

  private final List<Runnable> atEnd = new ArrayList<>();

  private long clearedAtEnd;

  /** The one whose number is the result of its call, as long as it does not know that. */
  private @Nullable LinuxThread child;

  private int signal;
  private boolean isInLoop;

  /** How many short sleeps it has taken since it waited for a file. */
  private int naps;

  private boolean isNapping;

  /** How often another thread has looked after it since its call began to wait. */
  private int looks;

  private boolean isGone;

  LinuxThread(LinuxWorld world, LinuxProcess process, int number, Tracee tracee) {
    this.world = world;
    this.process = process;
    this.number = number;
    this.tracee = tracee;
  }

  /** Returns how the programs of its node know it. */
  int number() {
    return number;
  }

  // Its life in the world.

  /** Returns where the kernel writes 0 when the thread ends, for those who wait; 0 for nowhere. */
  long clearedAtEnd() {
    return clearedAtEnd;
  }

  void setClearedAtEnd(long address) {
    clearedAtEnd = address;
  }

  /** Keeps the thread from going on until it knows the number of {@code made}. */
  void awaitChild(LinuxThread made) {
    child = made;
  }

  LinuxThread hasChild() {
    return Objects.requireNonNull(child);
  }

  /** Tells whether it waits until {@code process} runs another program, or ends. */
  boolean awaits(LinuxProcess process) {
    return child != null && child.process() == process;
  }

  /** Tells whether it can take turns. */
  boolean isFree() {
    return !isGone && child == null;
  }

  void hasGone() {
    isGone = true;
    end();
  }

  /** Tells whether it is about to end together with its process. */
  boolean isEndOfProcess() {
    return kind != SystemCall.EXIT;
  }

  /** Tells whether it is to run a program that takes the place of its process's other threads. */
  boolean isEndOfOthers() {
    return process.threads().size() > 1
        && (kind == SystemCall.EXECVE || kind == SystemCall.EXECVEAT);
  }

  /** Notes a signal that comes while it is looked whether its call still waits. */
  void noteSignal(int number) {
    signal = number;
  }

  /** Returns the signal that came meanwhile, once; 0 for none. */
  int takeSignal() {
    int taken = signal;
    signal = 0;
    return taken;
  }

  /** Tells whether it is stopped at a call that waits. */
  boolean isWaiting() {
    return isCalling && hasWaited;
  }

  boolean hasDeadline() {
    return deadline != null;
  }

  /** Lets it go on after its wait has been ended. */
  void goOn() {
    world.beReady(this);
  }

  boolean isReady() {
    return isReady;
  }

  void setReady(boolean isReady) {
    this.isReady = isReady;
  }

  /** Tells whether it has made a call that has no answer yet. */
  boolean isCalling() {
    return isCalling;
  }

  /** Tells whether it was interrupted in a loop, and has made no call since. */
  boolean isInLoop() {
    return isInLoop;
  }

  void noteLoop() {
    isInLoop = true;
    process.threads().forEach(LinuxThread::shortenNap);
  }

  /** The filter has stopped it: it has made a call. */
  void hasCalled() {
    tracee.readRegisters();
    kind = SystemCall.of((int) tracee.get(ORIG_RAX));
    place = Place.BEFORE_CALL;
    isCalling = true;
    isInLoop = false;
  }

  /** Returns the number of its call, also if no call is known by that. */
  int callNumber() {
    return (int) tracee.get(ORIG_RAX);
  }

  /** Its call waits; true if it did not do so before. */
  boolean hasToWait() {
    boolean isNew = !hasWaited;
    hasWaited = true;
    if (kind != SystemCall.NANOSLEEP && kind != SystemCall.FUTEX) {
      naps = 0;
    }
    return isNew;
  }

  /** Gives the call its result: the kernel passes over it. */
  void answer(long result) {
    child = null;
    tracee.set(RAX, result);
    tracee.set(ORIG_RAX, -1);
    tracee.writeRegisters();
    end();
  }

  /** Leaves the call to the kernel; true if the thread has to make it once more for that. */
  boolean leaveToKernel() {
    hasDeferredCall = needsMonitor();
    boolean isRepeated = place == Place.AFTER_CALL;
    if (isRepeated) {
      repeat();
    }
    end();
    return isRepeated;
  }

  private boolean needsMonitor() {
    if (process.home().view().confinement() == Confinement.LANDLOCK) {
      return !PathArgument.of(kind()).isEmpty();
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
  void repeat() {
    tracee.set(RAX, Objects.requireNonNull(kind).number());
    tracee.set(RIP, tracee.get(RIP) - Tracee.SYSCALL_BYTES);
    tracee.set(ORIG_RAX, -1);
    tracee.writeRegisters();
    end();
  }

  /** Forgets the call: it is over, or the thread is. */
  void end() {
    if (!atEnd.isEmpty()) {
      List<Runnable> tasks = List.copyOf(atEnd);
      atEnd.clear();
      tasks.forEach(Runnable::run);
    }
    isCalling = false;
    hasWaited = false;
    signal = 0;
    isLate = false;
    isNapping = false;
    looks = 0;
    kept = null;
    partial = 0;
    if (deadline != null) {
      deadline.cancel();
      deadline = null;
    }
  }

  // What a family sees.

  @Override
  public SystemCall kind() {
    return Objects.requireNonNull(kind);
  }

  boolean isKnown() {
    return kind != null;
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
  public String readText(long address) throws BadAddressException {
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
  public boolean hasWaited() {
    return hasWaited;
  }

  @Override
  public void waitUntil(long worldNanos) {
    if (!hasWaited && deadline == null) {
      deadline = alarm(worldNanos);
    }
  }

  private Scheduler.Timer alarm(long worldNanos) {
    return world
        .scheduler()
        .forAnyThread()
        .at(
            worldNanos,
            () -> {
              isLate = true;
              again();
            });
  }

  @Override
  public void waitFor(long nanos) {
    waitUntil(process.clock().after(nanos, world.scheduler().nowNanos()));
  }

  /**
   * Returns when a short sleep ends: as late as a busy machine may have it, if the thread does
   * nothing else. One of Go's sleeps for 20 us again and again, to see whether another one is held
   * up in the kernel, and each sleep costs a stop.
   */
  long nap(long endNanos) {
    naps++;
    return late(endNanos, LONG_NAP_NANOS);
  }

  /**
   * Returns when a wait of Go's thread ends that looks after others; {@code endNanos} for others.
   */
  long late(long endNanos, long mostNanos) {
    isNapping = process.isGo() && naps >= USUAL_NAPS;
    if (!isNapping) {
      return endNanos;
    }
    for (LinuxThread each : process.threads()) {
      if (each.needsLook()) {
        return endNanos + SHORT_NAP_NANOS;
      }
    }
    return endNanos + mostNanos;
  }

  /**
   * Tells whether it is held up, and others do not know yet: if the kernel does it, they do at the
   * second look.
   */
  private boolean needsLook() {
    return isInLoop || (isWaiting() && !rests() && looks++ < USUAL_LOOKS);
  }

  /** Wakes it soon if it takes a long nap: another thread is held up. */
  void shortenNap() {
    if (isNapping && isWaiting() && deadline != null) {
      deadline.cancel();
      deadline = alarm(world.scheduler().nowNanos() + SHORT_NAP_NANOS);
    }
  }

  /** Tells whether it waits for something that is no work of the kernel's. */
  boolean rests() {
    return kind != null && RESTS.contains(kind);
  }

  @Override
  public boolean isLate() {
    return isLate;
  }

  @Override
  public void again() {
    if (isWaiting()) {
      world.beReady(this);
    }
  }

  @Override
  public @Nullable Object kept() {
    return kept;
  }

  @Override
  public void keep(Object thing) {
    kept = thing;
  }

  @Override
  public void settle(long partial) {
    this.partial = partial;
  }

  long partial() {
    return partial;
  }

  @Override
  public boolean letIn(long held) {
    return Signals.letIn(this, held);
  }

  @Override
  public void signal(int number) {
    world.lives().signals().send(this, SignalInfo.toThread(number, /* sender= */ 0));
  }

  @Override
  public void atEnd(Runnable task) {
    atEnd.add(task);
  }

  @Override
  public long ask(SystemCall other, long... arguments) {
    boolean isEmulated =
        process.home().view().confinement() == Confinement.LANDLOCK
            && !PathArgument.of(other).isEmpty();
    return isEmulated ? MountEmulation.call(this, other, arguments) : askKernel(other, arguments);
  }

  /** Like {@link #ask}, but without {@link MountEmulation}. */
  long askKernel(SystemCall other, long... arguments) {
    long result = tracee.ask(place == Place.BEFORE_CALL, other, arguments);
    place = Place.AFTER_CALL;
    return result;
  }

  @Override
  public long room(int length) {
    if (length > SharedPage.ROOM_BYTES) {
      throw new IllegalArgumentException(
          length + " bytes exceed the scratch memory for system calls");
    }
    return SharedPage.DATA + SharedPage.ROOM;
  }

  @Override
  public String toString() {
    return process.node() + "/" + number;
  }
}
