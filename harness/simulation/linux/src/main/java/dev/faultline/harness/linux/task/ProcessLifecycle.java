package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SIGKILL;
import static dev.faultline.harness.linux.abi.Signal.SIGRTMAX;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;
import static dev.faultline.harness.linux.abi.Signal.SIGTRAP;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.ContainerStorage;
import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.fs.FileOwners;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.task.BusyLoopWatchdog.Interruption;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.SpinDetector;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.simulation.programs.BusyNodeBackoff;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Resumes traced threads, and tracks the creation, exec and exit of processes and threads from
 * ptrace events.
 */
public final class ProcessLifecycle {

  private final SimulatedKernel kernel;

  private final CLibrary libc = new CLibrary();
  private final ProgramLauncher launcher = new ProgramLauncher(libc);
  private final Signals signals;
  private final ExecSetup execSetup;

  private final SpinDetector spinDetector = new SpinDetector();
  private final SharedPage page;
  private final FileOwners.Table fileOwners = new FileOwners.Table();
  private final SyscallTable calls;

  ProcessLifecycle(SimulatedKernel kernel, SharedPage page, SyscallTable calls) {
    this.kernel = kernel;
    this.calls = calls;
    this.signals = new Signals(kernel, libc);
    this.page = page;
    this.execSetup = new ExecSetup(page);
  }

  public Signals signals() {
    return signals;
  }

  /**
   * Starts the main process of {@code node} in directory {@code workingDirectory}, and makes it
   * runnable.
   */
  public void start(
      LinuxNode node, List<String> command, List<String> environment, Path workingDirectory)
      throws IOException {
    Tracee tracee =
        launcher.start(command, environment, node.log(), node.view(), List.of(page.file()));
    begin(
        LinuxProcess.createMain(node), tracee, workingDirectory, ThreadCredentials.unprivileged());
  }

  /** Creates and mounts the files of a new container, and puts them on {@code disk}. */
  public ContainerFileSystem createContainer(
      NodeContainer definition, ContainerStorage storage, LinuxDisk disk) throws IOException {
    ContainerFileSystem files =
        new ContainerFileSystem(definition, storage, page.file(), fileOwners);
    try {
      launcher.runInHelper(injected -> files.mount(injected, disk));
      return files;
    } catch (IOException | RuntimeException e) {
      files.close();
      throw e;
    }
  }

  /**
   * Like {@link #start}, for a {@code command} in the node's container, or for its main process if
   * that is null.
   */
  public void startInContainer(LinuxNode node, Launch launch, @Nullable RunningCommand command)
      throws IOException {
    ContainerFileSystem files = Objects.requireNonNull(node.view().container());
    ContainerProgram program = new ContainerProgram(files, launch);
    Tracee tracee =
        launcher.startWith(injected -> {
          if (command == null) {
            files.enter(injected);
          } else {
            files.join(injected, node.processes().getFirst().liveHostId());
          }
          program.execute(
              injected, node.disk(), command == null ? ContainerFileSystem.LOG : command.output());
        });
    begin(
        command == null ? LinuxProcess.createMain(node) : LinuxProcess.createFor(command, node),
        tracee,
        program.workingDirectory(),
        program.credentials());
  }

  private void begin(
      LinuxProcess process, Tracee tracee, Path workingDirectory, ThreadCredentials credentials) {
    LinuxThread first = addThread(process, tracee, credentials);
    execSetup.prepare(first, workingDirectory);
    HardwareRandom.onExec(first);
    kernel.makeReady(first);
  }

  private LinuxThread addThread(
      LinuxProcess process, Tracee tracee, ThreadCredentials credentials) {
    boolean isFirst = process.threads().isEmpty();
    LinuxThread thread =
        new LinuxThread(
            kernel,
            process,
            isFirst ? process.pid() : process.node().newPid(),
            tracee,
            credentials);
    process.threads().add(thread);
    if (isFirst) {
      process.setLeader(tracee);
      process.setCredentials(credentials);
      process.node().processes().add(process);
    }
    return thread;
  }

  // Running a thread.

  /**
   * Runs a thread until its next scheduled system call, handling other ptrace stops on the way.
   * Returns false if the thread exited, was preempted or was suspended instead.
   */
  boolean runToNextCall(LinuxThread thread) {
    LinuxNode node = thread.process().node();
    if (thread.takeDeferredMonitoredCall()) {
      thread.beginCall();
      node.writeMonitor().run(thread);
    }
    kernel.events().finishDeferred(thread);
    int signal = 0;
    while (true) {
      int stop = thread.takeDeferredExec() ? exec(thread) : resume(thread, signal);
      signal = 0;

      ProgramBreakpoints breakpoints = thread.process().breakpoints();
      if (stop == SIGTRAP && breakpoints != null) {
        stop = breakpoints.onTrap(thread);
      }
      if (stop == ProgramBreakpoints.HANDLED || kernel.handleTracerStop(thread, stop)) {
        continue;
      }
      if (stop == Tracee.SECCOMP_STOP) {
        thread.beginCall();
        if (thread.isKnownSyscall() && handleUnscheduled(thread)) {
          long delayNanos =
              SeccompFilter.stopsUnderEachConfinement(thread.syscall())
                  ? kernel.charge(thread, BusyNodeBackoff.FAILED_CALL)
                  : 0;
          if (delayNanos == 0) {
            continue;
          }
          kernel.applyFastPathEffects(thread);
          kernel.makeReadyAfter(delayNanos, thread);
          return false;
        }
      }
      if (stop == Tracee.SECCOMP_STOP
          && (kernel.watchdog().endAtCall(thread) || thread.cpuidMask().expiresAt(thread))) {
        thread.restartCall();
        continue;
      }
      if (HardwareRandom.emulate(thread, stop) || thread.cpuidMask().emulate(thread.tracee, stop)) {
        continue;
      }
      kernel.applyFastPathEffects(thread);
      if (stop != Tracee.SECCOMP_STOP) {
        kernel.disableFastPath(thread);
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
        case ProgramBreakpoints.STALLED -> {
          return false;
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
          if (stop == SpinDetector.SPINNING || stop == SpinDetector.BUSY) {
            thread.markSpinning();
            kernel.watchdog().onPreemption();
            kernel.scheduler().advance(PollingBackoff.PREEMPTION_NANOS);
            long delayNanos = thread.delayAfterPreemption(stop == SpinDetector.SPINNING);
            thread.process().chargeCpuTime(PollingBackoff.PREEMPTION_NANOS + delayNanos);
            kernel.makeReadyAfter(delayNanos, thread);
            return false;
          }
          if (node.tsc().emulate(thread, stop)) {
            long delayNanos = thread.pollingBackoff().delayAfterRdtsc();
            if (delayNanos > 0) {
              kernel.makeReadyAfter(delayNanos, thread);
              return false;
            }
          } else if (stop <= SIGRTMAX) { // Higher values are ptrace events, such as a group-stop.
            signal = signals.onDeliveryStop(thread, stop);
            if (thread.process().groupStop().isStopped()) {
              kernel.makeReady(thread);
              return false;
            }
          }
        }
      }
    }
  }

  /** Handles a call if it is one that the scheduler must not see, and returns whether it was. */
  private boolean handleUnscheduled(LinuxThread thread) {
    long result =
        SeccompFilter.UNSUPPORTED.contains(thread.syscall())
            ? SyscallTable.refuse(thread)
            : SeccompFilter.restrict(thread);
    if (result != SyscallHandler.PASS_THROUGH) {
      thread.complete(result);
      return true;
    }
    if (HardwareRandom.intercept(thread) || FdAllocator.interceptUnscheduled(thread)) {
      return true;
    }
    if (MappingMonitor.observeUnscheduled(thread)) {
      thread.endCall();
      return true;
    }
    LinuxNode node = thread.process().node();
    if (!SeccompFilter.isUnscheduled(thread.syscall(), node)) {
      return false;
    }
    CallSiteMonitor.countUnscheduled(thread);
    if (!calls.completeUnscheduled(thread)
        && !AliasCalls.intercept(thread)
        && !ProcPath.intercept(thread)
        && !OwnerTracker.intercept(thread)) {
      kernel.events().runUnscheduled(thread, node.writeMonitor()::run);
    }
    return true;
  }

  /**
   * Resumes a thread, and returns its next stop. Returns {@link SpinDetector#SPINNING} or {@link
   * SpinDetector#BUSY} if it has to be preempted instead.
   */
  private int resume(LinuxThread thread, int signal) {
    Tracee tracee = thread.tracee;
    LinuxNode node = thread.process().node();
    int stop =
        thread.isSpinning() && !node.hasBusyLoops() && signal == 0
            ? checkForSpin(tracee, new Interruption(BusyLoopWatchdog.MAX_STEPS, false))
            : SpinDetector.UNPROVEN;
    while (true) {
      if (stop == SpinDetector.UNPROVEN) {
        stop = tracee.resume(Tracee.Until.SECCOMP, signal);
        signal = 0;
      }
      if (stop == SpinDetector.BUSY) {
        tracee.readRegisters();
        node.reportBusyLoop(tracee.get(RIP), spinDetector.isKnownBusyLoop(tracee.get(RIP)));
        return stop;
      }
      Interruption reason = stop == SIGSTOP ? kernel.watchdog().takeInterruption(thread) : null;
      if (reason == null) {
        return stop;
      }
      stop = checkForSpin(tracee, reason);
    }
  }

  /**
   * Runs {@code SpinDetector.examine} with the watchdog suspended, and returns its verdict or the
   * next ptrace stop.
   */
  private int checkForSpin(Tracee tracee, Interruption reason) {
    return kernel
        .watchdog()
        .withoutInterruption(
            () -> spinDetector.examine(tracee, reason.maxSteps(), reason.isBudgetExhausted()));
  }

  /** Runs an execve(2), which releases the process's robust futexes, and returns the next stop. */
  private int exec(LinuxThread thread) {
    List<RobustList.HeldFutex> held = RobustList.handToKernel(thread.process());
    int stop = resumeIntoExec(thread, held.isEmpty() ? Tracee.Until.SECCOMP : Tracee.Until.SYSCALL);
    if (stop == Tracee.SYSCALL_STOP) { // The call has failed.
      held.forEach(RobustList.HeldFutex::restore);
      return thread.tracee.resume(Tracee.Until.SECCOMP, 0);
    }
    if (stop == Tracee.EXEC_STOP && !held.isEmpty()) {
      thread.process().threads().forEach(LinuxThread::endCall); // They must not get the wakes.
      held.forEach(each -> each.wake(kernel.futexes()));
    }
    return stop;
  }

  /**
   * Resumes a thread into an execve(2), and returns the next stop. The kernel first kills the
   * sibling threads, which must be resumed so that they can exit.
   */
  private static int resumeIntoExec(LinuxThread thread, Tracee.Until until) {
    if (thread.process().threads().size() == 1) {
      return thread.tracee.resume(until, 0);
    }
    thread.tracee.resumeWithoutWaiting(until);
    while (true) {
      int stop = thread.tracee.poll();
      if (stop > 0) {
        return stop;
      }
      for (LinuxThread each : thread.process().threads()) {
        int other = each.equals(thread) ? 0 : each.tracee.poll();
        if (other == Tracee.EXEC_STOP) { // The thread has taken over the leader's id.
          return other;
        }
        if (other > 0) {
          each.tracee.resumeWithoutWaiting(Tracee.Until.SECCOMP);
        }
      }
      Thread.onSpinWait();
    }
  }

  /** Runs a restarted call up to its seccomp stop, so that it can be passed to the kernel. */
  void reenterCall(LinuxThread thread) {
    int stop = thread.tracee.resumeWithSignalsBlocked();
    if (stop != Tracee.SECCOMP_STOP) {
      throw new IllegalStateException(
          "expected a seccomp stop after restarting a call, but got stop " + stop);
    }
  }

  // Creation and exec.

  /** Registers a new thread or process. Returns false if the parent is suspended by vfork(2). */
  private boolean onClone(LinuxThread parent) {
    try {
      Tracee tracee = new Tracee(libc, (int) parent.tracee.eventMessage());
      tracee.await();
      CloneArgs args = CloneArgs.of(parent);
      LinuxProcess process = parent.process();
      LinuxThread child =
          addThread(
              args.isThread() ? process : process.child(args.sharesFdTable(), args.sharesMemory()),
              tracee,
              parent.credentials().copy());
      child.cpuidMask().inheritFrom(parent.cpuidMask());
      if (args.clearsChildTid()) {
        child.setClearChildTid(args.childTidAddress());
      }
      if (args.setsParentTid()) {
        Structs.writeInt(parent, args.parentTidAddress(), child.tid());
      }
      if (args.setsChildTid()) {
        Structs.writeInt(child, args.childTidAddress(), child.tid());
      }
      if (args.opensPidfd()) {
        replacePidfd(parent, child.process(), args.pidfdAddress());
      }
      parent.awaitChild(child);
      kernel.makeReady(child);
      if (args.isVfork()) {
        return false;
      }
      finishClone(parent);
      return true;
    } catch (BadAddressException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Swaps the kernel's pidfd for an emulated one. The former becomes its placeholder, or is closed
   * when the clone call ends.
   */
  private static void replacePidfd(LinuxThread parent, LinuxProcess child, long address)
      throws BadAddressException {
    FdTable table = parent.process().fds();
    int fd = Structs.readInt(parent, address);
    if (!table.isUnified()) {
      parent.saveState(new KernelPidfd(fd));
      fd = table.lowestFree(0);
      Structs.writeInt(parent, address, fd);
    }
    table.put(
        fd,
        new OpenDescriptor(PidFd.of(child), /* isNonBlocking= */ false),
        /* isCloseOnExec= */ true);
  }

  /** The saved state of a clone call: the real pidfd to close when the call ends. */
  private record KernelPidfd(int fd) {}

  /** Lets the parent's clone call return, with the child's virtual id as its result. */
  private static void finishClone(LinuxThread parent) {
    int stop = parent.tracee.resume(Tracee.Until.SYSCALL, 0);
    if (stop != Tracee.SYSCALL_STOP) {
      throw new IllegalStateException("expected clone to return, but got stop " + stop);
    }
    parent.tracee.readRegisters();
    if (parent.savedState() instanceof KernelPidfd(int fd)) {
      parent.tracee.inject(/* isBeforeCall= */ false, SystemCall.CLOSE, fd);
    }
    parent.complete(parent.awaitedChild().tid());
  }

  /** Resumes the thread that vfork(2) suspended until {@code child} execs or exits. */
  private void releaseVforkParent(LinuxProcess child) {
    LinuxProcess parent = child.parent();
    if (parent != null) {
      for (LinuxThread each : parent.threads()) {
        if (each.awaits(child)) {
          finishClone(each);
          kernel.makeReady(each);
        }
      }
    }
  }

  private void onExec(LinuxThread thread) {
    LinuxProcess process = thread.process();
    for (LinuxThread each : List.copyOf(process.threads())) {
      if (!each.equals(thread)) {
        removeThread(each);
      }
    }
    thread.tracee.setId(process.hostPid());
    thread.setClearChildTid(0);
    process.exec();
    process.setCredentials(thread.credentials());
    if (process.fds().isUnified()) {
      thread.tracee.setFileLimit(FdTable.LIMIT); // Mapping the shared page takes a descriptor.
    }
    execSetup.prepare(thread, null);
    HardwareRandom.onExec(thread);
    process.node().notifyExec(process);
    releaseVforkParent(process);
  }

  // Exit.

  /** Handles PTRACE_EVENT_EXIT, for a single thread or its whole process. */
  private void onExit(LinuxThread thread) {
    LinuxProcess process = thread.process();
    int status = (int) thread.tracee.eventMessage();
    if (process.threads().size() == 1 || thread.exitsWholeProcess()) {
      HardwareRandom.reportUnpatched(process);
      releaseRobustFutexes(process);
      terminate(process, status);
      return;
    }
    RobustList.release(thread, kernel.futexes());
    if (thread.tracee.tid() == process.hostPid()) {
      thread.tracee.resumeWithoutWaiting(Tracee.Until.SECCOMP);
      awaitZombieLeader(thread.tracee.tid());
    } else {
      thread.tracee.runToExit();
    }
    removeThread(thread);
    if (thread.clearChildTid() != 0) { // The kernel's own futex wake misses the emulated waiters.
      kernel.futexes().wakeAll(thread, thread.clearChildTid());
    }
  }

  /**
   * Spins until a thread group leader is a zombie. wait4(2) does not report its exit while other
   * threads are alive.
   */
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

  private void releaseRobustFutexes(LinuxProcess dying) {
    dying.threads().forEach(LinuxThread::endCall); // A wake must not go to a thread that dies too.
    dying.threads().forEach(thread -> RobustList.release(thread, kernel.futexes()));
  }

  private void removeThread(LinuxThread thread) {
    thread.process().threads().remove(thread);
    thread.process().node().realFds().forget(thread.process());
    kernel.removeThread(thread);
  }

  /**
   * Lets all threads of a dying process exit, then notifies the parent. If it was the main process,
   * kills the rest of the node.
   */
  private void terminate(LinuxProcess process, int status) {
    for (LinuxThread each : List.copyOf(process.threads())) {
      removeThread(each);
      if (each.tracee.tid() != process.hostPid()) {
        each.tracee.runToExit();
      }
    }
    process.leader().runToExit(); // The kernel reports the leader's exit last.
    process.markExited(status);
    if (process.isFirstOfCommand()) {
      Objects.requireNonNull(process.command()).notifyExit(status);
    }
    LinuxNode node = process.node();
    if (node.isTerminating()) {
      return;
    }
    releaseVforkParent(process);
    LinuxProcess parent = process.parent();
    LinuxProcess reaper = process.reparentChildren();
    if (reaper != null && reaper != parent) {
      signals.onChildExit(reaper);
    }
    if (parent != null) { // The kernel has already sent it SIGCHLD.
      signals.onChildExit(parent);
      return;
    }
    if (node.isMainProcess(process)) {
      killAll(node);
      node.notifyExit(status);
    }
  }

  /** Kills a process with SIGKILL and waits for it to exit. */
  public void kill(LinuxProcess process) {
    if (!process.hasExited()) {
      HardwareRandom.reportUnpatched(process);
      releaseRobustFutexes(process);
      libc.call(SystemCall.KILL, process.hostPid(), SIGKILL, 0);
      terminate(process, SIGKILL);
    }
  }

  /** Kills all processes of a node, youngest first, without letting any of them react. */
  public void killAll(LinuxNode node) {
    node.markTerminating();
    for (LinuxProcess each : List.copyOf(node.processes()).reversed()) {
      kill(each);
    }
  }
}
