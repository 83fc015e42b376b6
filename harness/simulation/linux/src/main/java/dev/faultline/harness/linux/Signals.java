package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RCX;
import static dev.faultline.harness.linux.abi.Ptrace.RDX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SA_FLAGS;
import static dev.faultline.harness.linux.abi.Signal.SA_HANDLER;
import static dev.faultline.harness.linux.abi.Signal.SA_RESTART;
import static dev.faultline.harness.linux.abi.Signal.SIGCHLD;
import static dev.faultline.harness.linux.abi.Signal.SIGCONT;
import static dev.faultline.harness.linux.abi.Signal.SIGILL;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;
import static dev.faultline.harness.linux.abi.Signal.SIGURG;
import static dev.faultline.harness.linux.abi.Signal.SIGWINCH;
import static dev.faultline.harness.linux.abi.Signal.SIG_DFL;
import static dev.faultline.harness.linux.abi.Signal.SIG_IGN;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGACTION;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGINFO;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Signals: the kernel keeps and delivers them, as it always does, and we see to it that they end a
 * wait, which the kernel knows nothing of.
 */
final class Signals {

  private static final Set<Integer> IGNORED_BY_DEFAULT =
      new LinkedHashSet<>(List.of(SIGCHLD, SIGCONT, SIGURG, SIGWINCH));

  /** What a handler always ends, even if it is one after which calls go on; see signal(7). */
  private static final Set<SystemCall> NEVER_GO_ON =
      EnumSet.of(
          SystemCall.EPOLL_WAIT,
          SystemCall.EPOLL_PWAIT,
          SystemCall.EPOLL_PWAIT2,
          SystemCall.POLL,
          SystemCall.PPOLL,
          SystemCall.SELECT,
          SystemCall.PSELECT6,
          SystemCall.NANOSLEEP,
          SystemCall.CLOCK_NANOSLEEP,
          SystemCall.PAUSE,
          SystemCall.RT_SIGSUSPEND,
          SystemCall.RT_SIGTIMEDWAIT);

  private static final Set<SystemCall> CHILD_WAITS =
      EnumSet.of(SystemCall.WAIT4, SystemCall.WAITID);

  private final LinuxWorld world;
  private final CLibrary library;
  private final StopSignals stops;

  Signals(LinuxWorld world, CLibrary library) {
    this.world = world;
    this.library = library;
    this.stops = new StopSignals(world, this);
  }

  // Sending.

  /** Sends a signal to a process. */
  void send(LinuxProcess process, SignalInfo sent) {
    if (stops.take(process, sent.signal())) {
      return;
    }
    process.noteSent(sent);
    library.call(SystemCall.KILL, process.kernelNumber(), sent.signal(), 0);
    interruptOne(process.threads(), sent.signal());
  }

  /** Sends a signal to one thread. */
  void send(LinuxThread thread, SignalInfo sent) {
    LinuxProcess process = thread.process();
    if (stops.take(process, sent.signal())) {
      return;
    }
    process.noteSent(sent);
    library.call(SystemCall.TGKILL, process.kernelNumber(), thread.tracee.id(), sent.signal());
    interruptOne(List.of(thread), sent.signal());
  }

  /**
   * Sends the signal of a timer, outside of a turn.
   *
   * @param thread the one that gets it; null if any of the process can
   */
  void ring(LinuxProcess process, @Nullable LinuxThread thread, int signal) {
    world.trace(() -> {
      if (thread == null) {
        send(process, SignalInfo.toProcess(signal, 0));
      } else if (thread.isFree()) {
        send(thread, SignalInfo.toThread(signal, 0));
      }
    });
  }

  /** Ends the wait of the first of {@code threads} that takes the signal. */
  void interruptOne(List<LinuxThread> threads, int signal) {
    if (!threads.isEmpty()) {
      threads.getFirst().process().signalFiles().forEach(file -> file.came(signal));
    }
    for (LinuxThread each : threads) {
      if (each.isCalling() && each.isReady()) {
        each.noteSignal(signal); // What it waits for may have come before.
        if (!isHeldBack(each, signal)) {
          return;
        }
      } else if (each.isWaiting() && interrupt(each, signal)) {
        return;
      }
    }
  }

  // The ends of children, and their stops.

  /**
   * Ends waits of a process for its children, one of which has changed, or for the signal of that.
   */
  void changed(LinuxProcess parent) {
    awaken(parent);
    interruptOne(parent.threads(), SIGCHLD);
  }

  static void awaken(LinuxProcess parent) {
    for (LinuxThread each : parent.threads()) {
      if (each.isWaiting() && CHILD_WAITS.contains(each.kind())) {
        each.again();
      }
    }
  }

  /** Returns the signals that are there for a thread and that it holds back, one bit each. */
  static long pending(LinuxThread thread) {
    long room = thread.room(Long.BYTES);
    thread.ask(SystemCall.RT_SIGPENDING, room, Long.BYTES);
    try {
      return ByteBuffer.wrap(thread.read(room, Long.BYTES))
          .order(ByteOrder.LITTLE_ENDIAN)
          .getLong();
    } catch (BadAddressException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Takes one of the signals of {@code set}, one bit each, that a thread holds back. Returns it as
   * {@code struct siginfo}, null if there is none.
   */
  static @Nullable ByteBuffer take(LinuxThread thread, long set) throws BadAddressException {
    if ((pending(thread) & set) == 0) {
      return null;
    }
    ByteBuffer arguments = ByteBuffer.allocate(SIZEOF_SIGINFO + 3 * Long.BYTES);
    arguments.order(ByteOrder.LITTLE_ENDIAN).putLong(SIZEOF_SIGINFO + 2 * Long.BYTES, set);
    long room = thread.room(arguments.capacity());
    thread.write(room, arguments.array());
    long timeout = room + SIZEOF_SIGINFO;
    thread.ask(SystemCall.RT_SIGTIMEDWAIT, timeout + 2 * Long.BYTES, room, timeout, Long.BYTES);
    ByteBuffer info = ByteBuffer.wrap(thread.read(room, SIZEOF_SIGINFO));
    SignalInfo.correct(info.order(ByteOrder.LITTLE_ENDIAN), thread.process());
    return info;
  }

  /**
   * Has a thread take one of the signals that it holds back, but none of {@code held}: it gets it
   * when it goes on, and then holds back what it did before. False if there is none.
   */
  static boolean letIn(LinuxThread thread, long held) {
    long there = pending(thread) & ~held;
    while (there != 0) {
      int signal = Long.numberOfTrailingZeros(there) + 1;
      there &= there - 1;
      if (!isIgnored(action(thread, signal), signal)) {
        ByteBuffer timeoutAndMask = ByteBuffer.allocate(3 * Long.BYTES);
        timeoutAndMask.order(ByteOrder.LITTLE_ENDIAN).putLong(2 * Long.BYTES, held);
        long room = thread.room(timeoutAndMask.capacity());
        try {
          thread.write(room, timeoutAndMask.array());
        } catch (BadAddressException e) {
          throw new IllegalStateException(e);
        }
        thread.ask(SystemCall.PPOLL, 0, 0, room, room + 2 * Long.BYTES, Long.BYTES);
        return true;
      }
    }
    return false;
  }

  private static boolean isIgnored(ByteBuffer action, int signal) {
    long handler = action.getLong(SA_HANDLER);
    return handler == SIG_IGN || (handler == SIG_DFL && IGNORED_BY_DEFAULT.contains(signal));
  }

  static boolean isHeldBack(LinuxThread thread, int signal) {
    return (thread.tracee.blockedSignals() >>> (signal - 1) & 1) != 0;
  }

  /** Ends the wait of a thread if it takes the signal; false if it does not. */
  boolean interrupt(LinuxThread thread, int signal) {
    if (isHeldBack(thread, signal)) {
      thread.again(); // It may wait for this signal.
      return false;
    }
    ByteBuffer action = action(thread, signal);
    if (isIgnored(action, signal)) {
      return false;
    }
    boolean goesOn = (action.getLong(SA_FLAGS) & SA_RESTART) != 0;
    if (thread.partial() > 0) {
      thread.answer(thread.partial());
    } else if (goesOn && !NEVER_GO_ON.contains(thread.kind()) && !thread.hasDeadline()) {
      thread.repeat();
    } else {
      thread.answer(-Errno.EINTR);
    }
    thread.goOn();
    return true;
  }

  /** Returns what the program does about a signal, as struct sigaction. */
  static ByteBuffer action(LinuxThread thread, int signal) {
    long room = thread.room(SIZEOF_SIGACTION);
    thread.ask(SystemCall.RT_SIGACTION, signal, 0, room, Long.BYTES);
    try {
      return ByteBuffer.wrap(thread.read(room, SIZEOF_SIGACTION)).order(ByteOrder.LITTLE_ENDIAN);
    } catch (BadAddressException e) {
      throw new IllegalStateException(e);
    }
  }

  // Arriving.

  /**
   * A thread was stopped by a signal that it is about to get; returns what it does get, 0 for none.
   */
  int arrived(LinuxThread thread, int signal) {
    if (signal == SIGILL && readsCounter(thread)) {
      return 0;
    }
    if (signal == SIGSTOP || stops.take(thread.process(), signal)) {
      return 0; // The end of a loop that has ended by itself, or what was held back until now.
    }
    MemorySegment info = thread.tracee.signal();
    SignalInfo.correct(info.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN), thread.process());
    thread.tracee.tellSignal();
    return signal;
  }

  /** Tells a thread our time if it was stopped where it reads the processor's counter. */
  private boolean readsCounter(LinuxThread thread) {
    Tracee tracee = thread.tracee;
    tracee.readRegisters();
    int length = thread.process().counterAt(tracee.get(RIP));
    if (length == 0) {
      return false;
    }
    long now = world.scheduler().nowNanos();
    tracee.set(RAX, now & 0xffffffffL);
    tracee.set(RDX, now >>> Integer.SIZE);
    if (length > 2) { // It also tells which processor that is.
      tracee.set(RCX, 0);
    }
    tracee.set(RIP, tracee.get(RIP) + length);
    tracee.writeRegisters();
    return true;
  }
}
