package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SIGTRAP;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.sites.StackFrame;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link Tracer} the stacks and calls of Linux threads, without changing the run.
 *
 * <p>A Go program normally writes to sockets through the {@link GoIoFastPath}, and has moved on by
 * the time at which the write takes effect. Turning the fast path off would change the schedule.
 * Instead such a write stops the thread, this class takes the stack and queues the write, and the
 * thread continues as if it had not stopped.
 */
final class ThreadTracer {

  private final Tracer tracer;
  private final Scheduler scheduler;
  private final FunctionBreakpoints breakpoints;

  /** The stack of each queued write that has not been applied, oldest first. */
  private final Queue<List<StackFrame>> queuedStacks = new ArrayDeque<>();

  private @Nullable LinuxThread running;

  ThreadTracer(Tracer tracer, ThreadStacks stacks, Scheduler scheduler) {
    this.tracer = tracer;
    this.scheduler = scheduler;
    this.breakpoints = new FunctionBreakpoints(tracer, stacks);
    tracer.addStackSource(this::currentStack);
    tracer.addThreadSource(() -> running);
  }

  private List<StackFrame> currentStack() {
    return running == null
        ? List.of()
        : queuedStacks.isEmpty() ? running.stack() : queuedStacks.element();
  }

  /** Gives {@code thread} its turn. Events during the turn are attributed to it. */
  void trace(LinuxThread thread, Consumer<LinuxThread> turn) {
    running = thread;
    try {
      turn.accept(thread);
    } finally {
      running = null;
    }
  }

  /** Prepares a thread that is about to run. {@code page} is the data area of its node. */
  void beforeResume(LinuxThread thread, MemorySegment page) {
    if (thread.process().isGo() && tracer.capturesStacks()) {
      thread.process().goFastPath().trapWrites(page);
    }
    breakpoints.beforeResume(thread, scheduler.nowNanos());
  }

  /** Returns true if this class has caused {@code stop}. The thread must then just be resumed. */
  boolean handleStop(LinuxThread thread, int stop, MemorySegment page) {
    return stop == SIGTRAP
        ? breakpoints.onTrap(thread, scheduler.nowNanos())
        : stop == Tracee.SECCOMP_STOP && thread.process().isGo() && tryQueueWrite(thread, page);
  }

  /**
   * Queues a trapped fast-path write with its stack, and skips the call. Returns whether it did.
   */
  private boolean tryQueueWrite(LinuxThread thread, MemorySegment page) {
    Tracee tracee = thread.tracee;
    tracee.readRegisters();
    boolean isQueued =
        SystemCall.of((int) tracee.get(ORIG_RAX)) == SystemCall.WRITE
            && tracee.get(RIP) >= SharedPage.CODE_ADDRESS
            && tracee.get(RIP) < SharedPage.DATA_ADDRESS
            && thread
                .process()
                .goFastPath()
                .queueTrappedWrite(
                    page, tracee, (int) tracee.argument(0), tracee.argument(1), tracee.argument(2));
    if (isQueued) {
      queuedStacks.add(thread.stack());
      tracee.set(RAX, tracee.argument(2));
      tracee.set(ORIG_RAX, -1);
      tracee.writeRegisters();
    }
    return isQueued;
  }

  void onQueuedWriteApplied() {
    queuedStacks.poll();
  }
}
