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
  private final ProgramLauncher start = new ProgramLauncher(library);
  private final Signals signals;
  private final ExecSetup preparation;
  private final SharedPage page;

  ProcessLifecycle(LinuxWorld world, SharedPage page) {
    this.world = world;
    this.signals = new Signals(world, library);
    this.page = page;
    this.preparation = new ExecSetup(page);
  }

  /**
   * Keeps this thread, and all programs that it starts from now on, on the processor that it is on:
   * only one of them runs at a time, and a change between processors costs more than one on them.
   */
  void stayOnOneProcessor() {
    MemorySegment number = library.arena().allocate(Long.BYTES);
    library.call(SystemCall.GETCPU, number.address(), 0, 0);
    int processor = number.get(JAVA_INT, 0);
    if (processor < Long.SIZE) {
      number.set(JAVA_LONG, 0, 1L << processor);
      library.call(SystemCall.SCHED_SETAFFINITY, 0, Long.BYTES, number.address());
    }
  }

  Signals signals() {
    return signals;
  }

  /** Starts a program on {@code node}; it takes its first turn as soon as possible. */
  void start(LinuxNode node, List<String> command, List<String> environment, Path folder)
      throws IOException {
    Tracee tracee =
        start.start(command, environment, node.log(), node.view(), List.of(page.file()));
    LinuxThread first = add(LinuxProcess.first(node), tracee);
    preparation.prepare(first, folder);
    world.beReady(first);
  }

  private LinuxThread add(LinuxProcess process, Tracee tracee) {
    boolean isFirst = process.threads().isEmpty();
    LinuxThread thread =
        new LinuxThread(
            world, process, isFirst ? process.number() : process.home().newNumber(), tracee);
    process.threads().add(thread);
    if (isFirst) {
      process.began(tracee);
      process.home().processes().add(process);
    }
    return thread;
  }

  // What happens while a thread runs.

  /** Lets a thread run until its next call; false if it has ended, or waits for something else. */
  boolean goOn(LinuxThread thread) {
    LinuxNode node = thread.process().home();
    if (thread.takeDeferredCall()) {
      thread.hasCalled();
      node.writes().run(thread);
    }
    int signal = 0;
    while (true) {
      int stop =
          thread.isEndOfOthers() ? goAlone(thread) : thread.tracee.go(Tracee.Until.CALL, signal);
      signal = 0;
      if (stop == Tracee.FILTER) {
        thread.hasCalled();
        if (thread.isKnown() && SeccompFilter.isUnscheduled(thread.kind(), node)) {
          node.writes().run(thread);
          continue;
        }
      }
      world.settle(thread);
      if (stop != Tracee.FILTER) {
        world.forgetFiles(thread);
      }
      switch (stop) {
        case Tracee.FILTER -> {
          return true;
        }
        case Tracee.CLONE, Tracee.FORK, Tracee.VFORK -> {
          if (!born(thread)) {
            return false;
          }
        }
        case Tracee.EXEC -> exec(thread);
        case Tracee.EXIT -> {
          ends(thread);
          return false;
        }
        default -> {
          if (stop < 0) {
            end(thread.process(), SIGKILL);
            return false;
          }
          if (stop == SIGSTOP && world.loops().hasInterrupted(thread)) {
            world.scheduler().pass(LOOP_NANOS);
            world.beReady(thread);
            return false;
          }
          if (stop <= SIGRTMAX) { // Others are of no interest, such as that it has stopped.
            signal = signals.arrived(thread, stop);
            if (thread.process().stop().isStopped()) {
              world.beReady(thread);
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
  private static int goAlone(LinuxThread thread) {
    thread.tracee.leave();
    while (true) {
      int stop = thread.tracee.poll();
      if (stop > 0) {
        return stop;
      }
      for (LinuxThread each : thread.process().threads()) {
        int other = each.equals(thread) ? 0 : each.tracee.poll();
        if (other == Tracee.EXEC) { // It has taken the place of the first thread.
          return other;
        }
        if (other > 0) {
          each.tracee.leave();
        }
      }
      Thread.onSpinWait();
    }
  }

  /** Lets a thread make a call once more that the kernel is to answer. */
  void repeatCall(LinuxThread thread) {
    int stop = thread.tracee.go(Tracee.Until.CALL, 0);
    if (stop != Tracee.FILTER) {
      throw new IllegalStateException(
          "expected a seccomp stop after restarting a call, but got stop " + stop);
    }
  }

  // Births.

  /** A thread has made another one, or a process; false if it waits for that. */
  private boolean born(LinuxThread parent) {
    try {
      Tracee tracee = new Tracee(library, (int) parent.tracee.message());
      tracee.await();
      CloneArgs birth = CloneArgs.of(parent);
      LinuxProcess process = parent.process();
      LinuxThread child =
          add(
              birth.isThread()
                  ? process
                  : process.child(birth.hasSameFiles(), birth.hasSameMemory()),
              tracee);
      if (birth.isClearedAtEnd()) {
        child.setClearedAtEnd(birth.childNumberAt());
      }
      if (birth.isToldToParent()) {
        Structs.writeInt(parent, birth.parentNumberAt(), child.number());
      }
      if (birth.isToldToChild()) {
        Structs.writeInt(child, birth.childNumberAt(), child.number());
      }
      parent.awaitChild(child);
      world.beReady(child);
      if (birth.isAwaited()) {
        return false;
      }
      tellChild(parent);
      return true;
    } catch (BadAddressException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Gives a thread the number of its child: the result of its call. */
  private static void tellChild(LinuxThread parent) {
    int stop = parent.tracee.go(Tracee.Until.END_OF_CALL, 0);
    if (stop != Tracee.AT_CALL) {
      throw new IllegalStateException("expected clone to return, but got stop " + stop);
    }
    parent.tracee.readRegisters();
    parent.answer(parent.hasChild().number());
  }

  /** Lets the thread go on that has waited until {@code child} runs another program, or ends. */
  private void release(LinuxProcess child) {
    LinuxProcess parent = child.parent();
    if (parent != null) {
      for (LinuxThread each : parent.threads()) {
        if (each.awaits(child)) {
          tellChild(each);
          world.beReady(each);
        }
      }
    }
  }

  private void exec(LinuxThread thread) {
    LinuxProcess process = thread.process();
    for (LinuxThread each : List.copyOf(process.threads())) {
      if (!each.equals(thread)) {
        forget(each);
      }
    }
    thread.tracee.become(process.kernelNumber());
    thread.setClearedAtEnd(0);
    process.exec();
    preparation.prepare(thread, null);
    release(process);
  }

  // Ends.

  /** A thread is about to end, alone or with its process. */
  private void ends(LinuxThread thread) {
    LinuxProcess process = thread.process();
    int status = (int) thread.tracee.message();
    if (process.threads().size() == 1 || thread.isEndOfProcess()) {
      end(process, status);
      return;
    }
    if (thread.tracee.id() == process.kernelNumber()) {
      thread.tracee.leave();
      awaitEndOfFirst(thread.tracee.id());
    } else {
      thread.tracee.letEnd();
    }
    forget(thread);
    if (thread.clearedAtEnd() != 0) { // The kernel wakes those that wait in it: none does.
      world.futexes().wakeAll(process, thread.clearedAtEnd());
    }
  }

  /** The kernel does not tell of the end of a first thread while others run. */
  private static void awaitEndOfFirst(int id) {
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
  private void end(LinuxProcess process, int status) {
    for (LinuxThread each : List.copyOf(process.threads())) {
      forget(each);
      if (each.tracee.id() != process.kernelNumber()) {
        each.tracee.letEnd();
      }
    }
    process.first().letEnd(); // The kernel tells of it last.
    process.end(status);
    LinuxNode home = process.home();
    if (home.isOver()) {
      return;
    }
    release(process);
    LinuxProcess parent = process.parent();
    if (parent != null) { // The kernel has sent it a signal.
      signals.changed(parent);
      return;
    }
    if (home.isFirst(process)) {
      killAll(home);
      home.exited(status);
    }
  }

  /** Ends a process at once. */
  void kill(LinuxProcess process) {
    if (!process.isGone()) {
      library.call(SystemCall.KILL, process.kernelNumber(), SIGKILL, 0);
      end(process, SIGKILL);
    }
  }

  /** Ends all processes of a node at once, without a word to them. */
  void killAll(LinuxNode node) {
    node.end();
    for (LinuxProcess each : List.copyOf(node.processes()).reversed()) {
      kill(each);
    }
  }
}
