package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.SystemCall.CLONE;
import static dev.faultline.harness.linux.abi.SystemCall.CLONE3;
import static dev.faultline.harness.linux.abi.SystemCall.EXECVE;
import static dev.faultline.harness.linux.abi.SystemCall.EXECVEAT;
import static dev.faultline.harness.linux.abi.SystemCall.EXIT;
import static dev.faultline.harness.linux.abi.SystemCall.EXIT_GROUP;
import static dev.faultline.harness.linux.abi.SystemCall.FORK;
import static dev.faultline.harness.linux.abi.SystemCall.VFORK;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports system calls to a run's {@link NodeWatch}, if it has one. That must not change the run.
 *
 * <p>A call that is left to the kernel takes effect when its thread next runs. It is reported then,
 * at the cost of one more stop, so that its result is known.
 */
final class CallEvents {

  /** The calls that cause ptrace events before they return, if they do at all. */
  private static final Set<SystemCall> REPORTED_AT_ENTRY =
      EnumSet.of(CLONE, CLONE3, FORK, VFORK, EXECVE, EXECVEAT, EXIT, EXIT_GROUP);

  private final NodeWatch watch;
  private final LongSupplier nowNanos;
  private final boolean isEnabled;

  /** The calls that have been left to the kernel, and have not run yet. */
  private final Map<LinuxThread, String> deferred = new LinkedHashMap<>();

  CallEvents(NodeWatch watch, LongSupplier nowNanos) {
    this.watch = watch;
    this.nowNanos = nowNanos;
    this.isEnabled = watch.observesThreads();
  }

  /** Returns the text of the call that a thread is about to make, or null without a listener. */
  @Nullable String describe(LinuxThread thread) {
    return isEnabled ? SyscallFormatter.call(thread) : null;
  }

  /** Reports a call, which {@link #describe} has returned, with the result of its handler. */
  void onHandled(LinuxThread thread, @Nullable String call, long result) {
    if (call == null) {
      return;
    }
    if (result == SyscallHandler.PASS_THROUGH && !REPORTED_AT_ENTRY.contains(thread.syscall())) {
      deferred.put(thread, call);
    } else {
      emitSyscallReturned(thread, call + SyscallFormatter.result(thread, result));
    }
  }

  /**
   * Runs {@code monitor} for a call that the scheduler does not see, and reports it if it writes.
   */
  void runUnscheduled(LinuxThread thread, Consumer<LinuxThread> monitor) {
    onHandled(
        thread,
        PathArgument.mayWrite(thread.syscall()) ? describe(thread) : null,
        SyscallHandler.PASS_THROUGH);
    monitor.accept(thread);
    finishDeferred(thread);
  }

  /** Lets the kernel run the thread's deferred call unless that has happened, and reports it. */
  void finishDeferred(LinuxThread thread) {
    String call = isEnabled ? deferred.remove(thread) : null;
    if (call == null) {
      return;
    }
    Tracee tracee = thread.tracee;
    tracee.readRegisters();
    if (tracee.get(ORIG_RAX) != -1) {
      int stop = tracee.resume(Tracee.Until.SYSCALL, 0);
      if (stop != Tracee.SYSCALL_STOP) {
        throw new IllegalStateException("expected " + call + " to return, but got stop " + stop);
      }
      tracee.readRegisters();
    }
    emitSyscallReturned(thread, call + SyscallFormatter.result(thread, tracee.get(RAX)));
  }

  /** Reports a write that went through the {@link GoIoFastPath}. */
  void onFastPathWrite(LinuxThread thread, int fd, byte[] data) {
    if (isEnabled) {
      emitSyscallReturned(thread, SyscallFormatter.ofWrite(thread, fd, data));
    }
  }

  private void emitSyscallReturned(LinuxThread thread, String callAndResultText) {
    watch.onEvent(
        new NodeEvent.SyscallReturned(
            nowNanos.getAsLong(),
            thread.process().nodeName(),
            "" + thread.tid(),
            callAndResultText));
  }
}
