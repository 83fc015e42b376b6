package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Signal.SIGKILL;
import static dev.faultline.harness.linux.abi.Signal.SIGRTMAX;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.faultline.harness.linux.abi.SystemCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Follows processes and threads from their births to their ends, by what the kernel tells of them
 * while they run.
 */
final class ProcessLifecycle {

  /** How long a thread is said to have run that was interrupted in a loop. */
  private static final long LOOP_NANOS = Duration.ofMillis(1).toNanos();

  private final LinuxWorld world;
  private final CLibrary library = new CLibrary();
  private final ProgramLauncher launcher = new ProgramLauncher(library);
  private final Signals signals;
  private final ExecSetup execSetup;
  private final SharedPage page;

  ProcessLifecycle(LinuxWorld world, SharedPage page) {
    this.world = world;
    this.signals = new Signals(world, library);
    this.page = page;
    this.execSetup = new ExecSetup(page);
  }

  /**
   * Keeps this thread, and all programs that it starts from now on, on the processor that it is on:
   * only one of them runs at a time, and a change between processors costs more than one on them.
   */
  void pinToCurrentCpu() {
    MemorySegment buffer = library.arena().allocate(Long.BYTES);
    library.call(SystemCall.GETCPU, buffer.address(), 0, 0);
    int cpu = buffer.get(JAVA_INT, 0);
    if (cpu < Long.SIZE) {
      buffer.set(JAVA_LONG, 0, 1L << cpu);
      library.call(SystemCall.SCHED_SETAFFINITY, 0, Long.BYTES, buffer.address());
    }
  }

  Signals signals() {
    return signals;
  }

  /** Starts a program on {@code node}; it takes its first turn as soon as possible. */
  void start(LinuxNode node, List<String> command, List<String> environment, Path folder)
      throws IOException {
    Tracee tracee =
        launcher.start(command, environment, node.log(), node.view(), List.of(page.file()));
    LinuxThread first = add(LinuxProcess.createMain(node), tracee);
    execSetup.prepare(first, folder);
    world.makeReady(first);
  }

  private LinuxThread add(LinuxProcess process, Tracee tracee) {
    boolean isFirst = process.threads().isEmpty();
    LinuxThread thread =
        new LinuxThread(world, process, isFirst ? process.pid() : process.node().newPid(), tracee);
    process.threads().add(thread);
    if (isFirst) {
      process.setLeader(tracee);
      process.node().processes().add(process);
    }
    return thread;
  }

  // What happens while a thread runs.

  /** Lets a thread run until its next call; false if it has ended, or waits for something else. */
  boolean runToNextCall(LinuxThread thread) {
    LinuxNode node = thread.process().node();
    if (thread.takeDeferredCall()) {
      thread.beginCall();
      node.writeMonitor().run(thread);
    }
    int signal = 0;
    while (true) {
      int stop =
          thread.isMultithreadedExec()
              ? resumeIntoExec(thread)
              : thread.tracee.resume(Tracee.Until.SECCOMP, signal);
      signal = 0;
      if (stop == Tracee.SECCOMP_STOP) {
        thread.beginCall();
        if (thread.isKnown() && SeccompFilter.isUnscheduled(thread.syscall(), node)) {
          node.writeMonitor().run(thread);
          continue;
        }
      }
      world.applyFastPathEffects(thread);
      if (stop != Tracee.SECCOMP_STOP) {
        world.disableFastPath(thread);
      }
      switch (stop) {
        case Tracee.SECCOMP_STOP -> {
          return true;
        }
        case Tracee.CLONE_STOP, Tracee.FORK_STOP, Tracee.VFORK_STOP -> {
          if (!onClone(thread)) {
            return false;
          }
        }
        case Tracee.EXEC_STOP -> onExec(thread);
        case Tracee.EXIT_STOP -> {
          onExit(thread);
          return false;
        }
        default -> {
          if (stop < 0) {
            terminate(thread.process(), SIGKILL);
            return false;
          }
          if (stop == SIGSTOP && world.watchdog().hasInterrupted(thread)) {
            world.scheduler().pass(LOOP_NANOS);
            world.makeReady(thread);
            return false;
          }
          if (stop <= SIGRTMAX) { // Others are of no interest, such as that it has stopped.
            signal = signals.onDeliveryStop(thread, stop);
            if (thread.process().groupStop().isStopped()) {
              world.makeReady(thread);
              return false;
            }
          }
        }
      }
    }
  }

  /**
   * Lets a thread go on that is about to run another program. The kernel ends all others of its
   * process first, which have to run for that.
   */
  private static int resumeIntoExec(LinuxThread thread) {
    thread.tracee.resumeWithoutWaiting();
    while (true) {
      int stop = thread.tracee.poll();
      if (stop > 0) {
        return stop;
      }
      for (LinuxThread each : thread.process().threads()) {
        int other = each.equals(thread) ? 0 : each.tracee.poll();
        if (other == Tracee.EXEC_STOP) { // It has taken the place of the first thread.
          return other;
        }
        if (other > 0) {
          each.tracee.resumeWithoutWaiting();
        }
      }
      Thread.onSpinWait();
    }
  }

  /** Lets a thread make a call once more that the kernel is to answer. */
  void reenterCall(LinuxThread thread) {
    int stop = thread.tracee.resume(Tracee.Until.SECCOMP, 0);
    if (stop != Tracee.SECCOMP_STOP) {
      throw new IllegalStateException(
          "expected a seccomp stop after restarting a call, but got stop " + stop);
    }
  }

  // Births.

  /** A thread has made another one, or a process; false if it waits for that. */
  private boolean onClone(LinuxThread parent) {
    try {
      Tracee tracee = new Tracee(library, (int) parent.tracee.eventMessage());
      tracee.await();
      CloneArgs args = CloneArgs.of(parent);
      LinuxProcess process = parent.process();
      LinuxThread child =
          add(
              args.isThread() ? process : process.child(args.sharesFdTable(), args.sharesMemory()),
              tracee);
      if (args.clearsChildTid()) {
        child.setClearChildTid(args.childTidAddress());
      }
      if (args.setsParentTid()) {
        Structs.writeInt(parent, args.parentTidAddress(), child.tid());
      }
      if (args.setsChildTid()) {
        Structs.writeInt(child, args.childTidAddress(), child.tid());
      }
      parent.awaitChild(child);
      world.makeReady(child);
      if (args.isVfork()) {
        return false;
      }
      finishClone(parent);
      return true;
    } catch (BadAddressException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Gives a thread the number of its child: the result of its call. */
  private static void finishClone(LinuxThread parent) {
    int stop = parent.tracee.resume(Tracee.Until.SYSCALL, 0);
    if (stop != Tracee.SYSCALL_STOP) {
      throw new IllegalStateException("expected clone to return, but got stop " + stop);
    }
    parent.tracee.readRegisters();
    parent.complete(parent.awaitedChild().tid());
  }

  /** Lets the thread go on that has waited until {@code child} runs another program, or ends. */
  private void releaseVforkParent(LinuxProcess child) {
    LinuxProcess parent = child.parent();
    if (parent != null) {
      for (LinuxThread each : parent.threads()) {
        if (each.awaits(child)) {
          finishClone(each);
          world.makeReady(each);
        }
      }
    }
  }

  private void onExec(LinuxThread thread) {
    LinuxProcess process = thread.process();
    for (LinuxThread each : List.copyOf(process.threads())) {
      if (!each.equals(thread)) {
        forget(each);
      }
    }
    thread.tracee.setId(process.hostPid());
    thread.setClearChildTid(0);
    process.exec();
    execSetup.prepare(thread, null);
    releaseVforkParent(process);
  }

  // Ends.

  /** A thread is about to end, alone or with its process. */
  private void onExit(LinuxThread thread) {
    LinuxProcess process = thread.process();
    int status = (int) thread.tracee.eventMessage();
    if (process.threads().size() == 1 || thread.exitsWholeProcess()) {
      terminate(process, status);
      return;
    }
    if (thread.tracee.tid() == process.hostPid()) {
      thread.tracee.resumeWithoutWaiting();
      awaitZombieLeader(thread.tracee.tid());
    } else {
      thread.tracee.runToExit();
    }
    forget(thread);
    if (thread.clearChildTid() != 0) { // The kernel wakes those that wait in it: none does.
      world.futexes().wakeAll(process, thread.clearChildTid());
    }
  }

  /** The kernel does not tell of the end of a first thread while others run. */
  private static void awaitZombieLeader(int id) {
    Path status = Path.of("/proc", "" + id, "task", "" + id, "stat");
    try {
      while (!Files.readString(status, StandardCharsets.ISO_8859_1).contains(") Z ")) {
        Thread.onSpinWait();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void forget(LinuxThread thread) {
    thread.process().threads().remove(thread);
    world.forget(thread);
  }

  /** Ends what is left of a process of which one thread is about to end. */
  private void terminate(LinuxProcess process, int status) {
    for (LinuxThread each : List.copyOf(process.threads())) {
      forget(each);
      if (each.tracee.tid() != process.hostPid()) {
        each.tracee.runToExit();
      }
    }
    process.leader().runToExit(); // The kernel tells of it last.
    process.markExited(status);
    LinuxNode node = process.node();
    if (node.isTerminating()) {
      return;
    }
    releaseVforkParent(process);
    LinuxProcess parent = process.parent();
    if (parent != null) { // The kernel has sent it a signal.
      signals.onChildExit(parent);
      return;
    }
    if (node.isMainProcess(process)) {
      killAll(node);
      node.exited(status);
    }
  }

  /** Ends a process at once. */
  void kill(LinuxProcess process) {
    if (!process.hasExited()) {
      library.call(SystemCall.KILL, process.hostPid(), SIGKILL, 0);
      terminate(process, SIGKILL);
    }
  }

  /** Ends all processes of a node at once, without a word to them. */
  void killAll(LinuxNode node) {
    node.markTerminating();
    for (LinuxProcess each : List.copyOf(node.processes()).reversed()) {
      kill(each);
    }
  }
}
