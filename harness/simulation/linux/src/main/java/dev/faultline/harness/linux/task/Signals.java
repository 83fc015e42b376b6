package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Signal.SA_FLAGS;
import static dev.faultline.harness.linux.abi.Signal.SA_HANDLER;
import static dev.faultline.harness.linux.abi.Signal.SA_RESTART;
import static dev.faultline.harness.linux.abi.Signal.SIGBUS;
import static dev.faultline.harness.linux.abi.Signal.SIGCHLD;
import static dev.faultline.harness.linux.abi.Signal.SIGCONT;
import static dev.faultline.harness.linux.abi.Signal.SIGFPE;
import static dev.faultline.harness.linux.abi.Signal.SIGILL;
import static dev.faultline.harness.linux.abi.Signal.SIGKILL;
import static dev.faultline.harness.linux.abi.Signal.SIGSEGV;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;
import static dev.faultline.harness.linux.abi.Signal.SIGSYS;
import static dev.faultline.harness.linux.abi.Signal.SIGTRAP;
import static dev.faultline.harness.linux.abi.Signal.SIGTSTP;
import static dev.faultline.harness.linux.abi.Signal.SIGTTOU;
import static dev.faultline.harness.linux.abi.Signal.SIGURG;
import static dev.faultline.harness.linux.abi.Signal.SIGWINCH;
import static dev.faultline.harness.linux.abi.Signal.SIG_DFL;
import static dev.faultline.harness.linux.abi.Signal.SIG_IGN;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGACTION;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGINFO;
import static dev.faultline.harness.linux.abi.Signal.SI_CODE;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends signals, and interrupts blocked calls for them. The kernel queues and delivers signals as
 * usual, but it does not know about calls that are blocked in the simulator. See signal(7).
 */
public final class Signals {

  private static final Set<Integer> IGNORED_BY_DEFAULT =
      new LinkedHashSet<>(List.of(SIGCHLD, SIGCONT, SIGURG, SIGWINCH));

  /** The calls that a signal handler always interrupts with EINTR, even with SA_RESTART. */
  private static final Set<SystemCall> NEVER_RESTARTED =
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
          SystemCall.IO_GETEVENTS,
          SystemCall.IO_PGETEVENTS,
          SystemCall.SEMOP,
          SystemCall.SEMTIMEDOP,
          SystemCall.RT_SIGSUSPEND,
          SystemCall.RT_SIGTIMEDWAIT);

  /** The signals that a failed instruction raises. They kill even process 1. */
  private static final List<Integer> FAULTS =
      List.of(SIGILL, SIGTRAP, SIGBUS, SIGFPE, SIGSEGV, SIGSYS);

  private static final Set<SystemCall> CHILD_WAITS =
      EnumSet.of(SystemCall.WAIT4, SystemCall.WAITID);

  private final SimulatedKernel kernel;
  private final CLibrary libc;
  private final StopSignals stopSignals;

  Signals(SimulatedKernel kernel, CLibrary libc) {
    this.kernel = kernel;
    this.libc = libc;
    this.stopSignals = new StopSignals(kernel, this);
  }

  // Sending.

  /** Sends a signal to a process. */
  public void send(LinuxProcess process, SignalInfo info) {
    if ((!process.threads().isEmpty()
            && isDiscardedByInit(process.threads().getFirst(), info.signal()))
        || stopSignals.intercept(process, info.signal())) {
      return;
    }
    process.recordSentSignal(info);
    libc.call(SystemCall.KILL, process.hostPid(), info.signal(), 0);
    interruptOne(process.threads(), info.signal());
  }

  /** Sends a signal to one thread. */
  public void send(LinuxThread thread, SignalInfo info) {
    LinuxProcess process = thread.process();
    if (isDiscardedByInit(thread, info.signal()) || stopSignals.intercept(process, info.signal())) {
      return;
    }
    process.recordSentSignal(info);
    libc.call(SystemCall.TGKILL, process.hostPid(), thread.tracee.tid(), info.signal());
    interruptOne(List.of(thread), info.signal());
  }

  /**
   * Sends a timer's signal from a scheduler task, which need not be on the tracer thread.
   *
   * @param thread the thread to signal, or null to signal the process
   */
  void sendFromTimer(LinuxProcess process, @Nullable LinuxThread thread, int signal) {
    kernel.onTracerThread(() -> {
      if (thread == null) {
        send(process, SignalInfo.toProcess(signal, 0));
      } else if (thread.isSchedulable()) {
        send(thread, SignalInfo.toThread(signal, 0));
      }
    });
  }

  /**
   * Notifies the process's signalfds, and interrupts the first blocked thread that accepts the
   * signal.
   */
  void interruptOne(List<LinuxThread> threads, int signal) {
    if (!threads.isEmpty()) {
      threads.getFirst().process().signalFds().forEach(file -> file.onSignal(signal));
    }
    for (LinuxThread each : threads) {
      if (each.isInCall() && each.isOnRunQueue()) {
        each.noteSignal(signal); // Its retry comes first, and may complete the call.
        if (!isMasked(each, signal) && !isMaskedByCall(each, signal)) {
          return;
        }
      } else if (each.isBlocked() && interrupt(each, signal)) {
        return;
      }
    }
  }

  /**
   * Returns whether a signal has no effect because process 1 has no handler for it. A blocked
   * signal stays pending. See pid_namespaces(7).
   */
  private static boolean isDiscardedByInit(LinuxThread thread, int signal) {
    return lacksInitHandler(thread.process(), signal) && !isMasked(thread, signal);
  }

  private static boolean lacksInitHandler(LinuxProcess process, int signal) {
    return process.isInit()
        && !IGNORED_BY_DEFAULT.contains(signal)
        && !StopSignals.isHandled(process, signal);
  }

  // Child state changes and pending signals.

  /** Wakes the parent's wait calls, and interrupts a blocked call for the kernel's SIGCHLD. */
  void onChildExit(LinuxProcess parent) {
    wakeChildWaits(parent);
    interruptOne(parent.threads(), SIGCHLD);
  }

  static void wakeChildWaits(LinuxProcess parent) {
    for (LinuxThread each : parent.threads()) {
      if (each.isBlocked() && CHILD_WAITS.contains(each.syscall())) {
        each.wake();
      }
    }
  }

  /**
   * Returns the signals that are pending and blocked for a thread, one bit each. See sigpending(2).
   */
  public static long pending(LinuxThread thread) {
    long scratch = thread.scratch(Long.BYTES);
    thread.inject(SystemCall.RT_SIGPENDING, scratch, Long.BYTES);
    return Structs.readScratch(thread, Long.BYTES).getLong();
  }

  /**
   * Returns the signals that are pending for a thread and not ignored, whether or not it blocks
   * them. Unlike {@link #pending}, this injects no call. See proc_pid_status(5).
   */
  public static long pendingNotIgnored(LinuxThread thread) {
    long pending = 0;
    long ignored = 0;
    long caught = 0;
    try {
      Path status = Path.of("/proc", Integer.toString(thread.tracee.tid()), "status");
      for (String line : Files.readAllLines(status, StandardCharsets.ISO_8859_1)) {
        switch (line.substring(0, line.indexOf(':') + 1)) {
          case "SigPnd:", "ShdPnd:" -> pending |= parseSigset(line);
          case "SigIgn:" -> ignored = parseSigset(line);
          case "SigCgt:" -> caught = parseSigset(line);
          default -> {}
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (int signal : IGNORED_BY_DEFAULT) {
      ignored |= 1L << (signal - 1) & ~caught;
    }
    return pending & ~ignored;
  }

  private static long parseSigset(String procStatusLine) {
    return Long.parseUnsignedLong(
        procStatusLine.substring(procStatusLine.indexOf(':') + 1).strip(), 16);
  }

  /**
   * Removes one pending signal in {@code set}, and returns its {@code siginfo_t}, or null if there
   * is none.
   */
  public static @Nullable ByteBuffer dequeue(LinuxThread thread, long set)
      throws BadAddressException {
    if ((pending(thread) & set) == 0) {
      return null;
    }
    ByteBuffer arguments = Structs.allocate(SIZEOF_SIGINFO + 3 * Long.BYTES);
    arguments.putLong(SIZEOF_SIGINFO + 2 * Long.BYTES, set);
    long scratch = Structs.writeScratch(thread, Structs.bytes(arguments));
    long timeout = scratch + SIZEOF_SIGINFO;
    thread.inject(
        SystemCall.RT_SIGTIMEDWAIT, timeout + 2 * Long.BYTES, scratch, timeout, Long.BYTES);
    ByteBuffer info = Structs.read(thread, scratch, SIZEOF_SIGINFO);
    SignalInfo.virtualize(info, thread.process());
    return info;
  }

  /**
   * Arranges the delivery of a pending signal that is neither ignored nor in {@code mask}, by
   * injecting a ppoll(2) with that mask. The handler runs when the thread resumes, and the old mask
   * is then restored. Returns false if there is no such signal.
   */
  static boolean deliverUnmasked(LinuxThread thread, long mask) {
    long unmasked = pending(thread) & ~mask;
    while (unmasked != 0) {
      int signal = Long.numberOfTrailingZeros(unmasked) + 1;
      unmasked &= unmasked - 1;
      if (!isIgnored(sigaction(thread, signal), signal)) {
        ByteBuffer timeoutAndMask = Structs.allocate(3 * Long.BYTES).putLong(2 * Long.BYTES, mask);
        long scratch = Structs.writeScratch(thread, Structs.bytes(timeoutAndMask));
        thread.inject(SystemCall.PPOLL, 0, 0, scratch, scratch + 2 * Long.BYTES, Long.BYTES);
        return true;
      }
    }
    return false;
  }

  private static boolean isIgnored(ByteBuffer action, int signal) {
    long handler = action.getLong(SA_HANDLER);
    return handler == SIG_IGN || (handler == SIG_DFL && IGNORED_BY_DEFAULT.contains(signal));
  }

  /** Returns whether the thread's signal mask blocks {@code signal}. */
  static boolean isMasked(LinuxThread thread, int signal) {
    return (thread.tracee.blockedSignals() >>> (signal - 1) & 1) != 0;
  }

  /** Returns the signal mask that replaces the thread's own during a call such as ppoll(2). */
  static OptionalLong temporaryMask(Call call) throws BadAddressException {
    long address =
        switch (call.syscall()) {
          case RT_SIGSUSPEND -> call.argument(0);
          case PPOLL -> call.argument(3);
          case EPOLL_PWAIT, EPOLL_PWAIT2 -> call.argument(4);
          case PSELECT6, IO_PGETEVENTS ->
              call.argument(5) == 0 ? 0 : Structs.readLong(call, call.argument(5));
          default -> 0;
        };
    return address == 0 ? OptionalLong.empty() : OptionalLong.of(Structs.readLong(call, address));
  }

  /** Returns whether the temporary mask of the thread's call blocks {@code signal}. */
  private static boolean isMaskedByCall(LinuxThread thread, int signal) {
    if (signal == SIGKILL || !thread.isKnownSyscall()) {
      return false;
    }
    try {
      return (temporaryMask(thread).orElse(0) >>> (signal - 1) & 1) != 0;
    } catch (BadAddressException _) {
      return false; // An unreadable mask blocks nothing.
    }
  }

  /** Returns whether a signal that is not ignored terminates the process. */
  private static boolean isFatal(ByteBuffer action, int signal) {
    return action.getLong(SA_HANDLER) == SIG_DFL && (signal < SIGTSTP || signal > SIGTTOU);
  }

  /**
   * Interrupts a blocked call, which returns its partial result, restarts, or fails with EINTR.
   * Returns false if the thread blocks or ignores the signal, or if the call is uninterruptible.
   */
  boolean interrupt(LinuxThread thread, int signal) {
    if (isMasked(thread, signal)) {
      thread.wake(); // It may be waiting for this signal, as in sigtimedwait(2).
      return false;
    }
    if (isMaskedByCall(thread, signal)) {
      return false;
    }
    if (thread.isKnownSyscall() && thread.syscall() == SystemCall.RT_SIGSUSPEND) {
      thread.wake(); // The kernel must deliver the signal, so that the handler has the call's mask.
      return true;
    }
    ByteBuffer action = sigaction(thread, signal);
    if (isIgnored(action, signal) || (thread.isUninterruptible() && !isFatal(action, signal))) {
      return false;
    }
    boolean restarts = (action.getLong(SA_FLAGS) & SA_RESTART) != 0;
    if (thread.partialResult() > 0) {
      thread.complete(thread.partialResult());
    } else if (restarts && !NEVER_RESTARTED.contains(thread.syscall()) && !thread.hasDeadline()) {
      thread.restartCall();
    } else {
      thread.complete(-Errno.EINTR);
    }
    thread.makeReady();
    return true;
  }

  /** Returns the disposition of a signal as the kernel's {@code struct sigaction}. */
  static ByteBuffer sigaction(LinuxThread thread, int signal) {
    long scratch = thread.scratch(SIZEOF_SIGACTION);
    thread.inject(SystemCall.RT_SIGACTION, signal, 0, scratch, Long.BYTES);
    return Structs.readScratch(thread, SIZEOF_SIGACTION);
  }

  // Delivery.

  /** Handles a ptrace signal-delivery-stop. Returns the signal to deliver, or 0 to suppress it. */
  int onDeliveryStop(LinuxThread thread, int signal) {

    if (signal == SIGSTOP || stopSignals.intercept(thread.process(), signal)) {
      return 0; // A late SIGSTOP from the watchdog, or a stop signal that was blocked until now.
    }
    ByteBuffer info = thread.tracee.getSiginfo().asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    boolean isFault = info.getInt(SI_CODE) > 0 && FAULTS.contains(signal);
    SignalInfo.virtualize(info, thread.process());
    thread.tracee.setSiginfo();
    return !isFault && lacksInitHandler(thread.process(), signal) ? 0 : signal;
  }
}
