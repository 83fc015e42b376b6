package dev.faultline.harness.linux;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Lets the threads of programs run one at a time, as tasks of the run's loop. Which of those that
 * are ready goes on is drawn. It runs until it makes a call that waits.
 */
final class LinuxWorld implements AutoCloseable {

  /** How much time a call takes. */
  private static final long CALL_NANOS = 200;

  /** After how many calls, on average, a thread loses its turn that need not wait. */
  private static final int CALLS_OF_A_TURN = 64;

  /** After how many tasks the loop looks whether the run is over. */
  private static final int MOST_TASKS = 256;

  private final VirtualScheduler scheduler;
  private final RandomGenerator random;
  private final NodeWatch watch;
  private final boolean isWatched;
  private final SharedPage page;
  private final BusyLoopWatchdog loops = new BusyLoopWatchdog();
  private final TracerThread tracer = new TracerThread(loops::usedNanos);
  private final SyscallTable calls;
  private final ProcessLifecycle lives;
  private final Futexes futexes;
  private final List<LinuxThread> ready = new ArrayList<>();
  private boolean isTurnDue;
  private boolean isInTurns;
  private volatile boolean isClosed;

  /**
   * Makes a world without programs.
   *
   * @param random decides whose turn it is
   * @param watch told of each turn
   * @param folder has room for a file that programs open
   */
  LinuxWorld(
      VirtualScheduler scheduler,
      RandomGenerator random,
      NodeWatch watch,
      SyscallTable calls,
      Path folder)
      throws IOException {
    this.scheduler = scheduler;
    this.random = random;
    this.watch = watch;
    this.isWatched = !watch.equals(NodeWatch.NONE);
    this.calls = calls;
    this.page = SharedPage.create(folder);
    this.lives = new ProcessLifecycle(this, page);
    tracer.run(lives::stayOnOneProcessor);
    this.futexes = new Futexes(scheduler::nowNanos);
    calls.put(futexes, SystemCall.FUTEX);
    new ClockCalls(scheduler::nowNanos).addTo(calls);
    new SignalTimers(scheduler, lives.signals()).addTo(calls);
    new SystemInfoCalls(scheduler::nowNanos).addTo(calls);
    new SystemInfoFiles(scheduler::nowNanos).addTo(calls);
    new StatCalls(scheduler::nowNanos).addTo(calls);
    new UserCalls().addTo(calls);
    new SharedMemoryCalls().addTo(calls);
    calls.put(new GetdentsCalls(scheduler::nowNanos), SystemCall.GETDENTS64);
    new ProcessCalls(lives).addTo(calls);
    calls.put(new ChildWaitCalls(), SystemCall.WAIT4, SystemCall.WAITID);
    new DiskCalls(scheduler.forAnyThread()).addTo(calls);
    new DirectoryEntryCalls().addTo(calls);
  }

  VirtualScheduler scheduler() {
    return scheduler;
  }

  Futexes futexes() {
    return futexes;
  }

  BusyLoopWatchdog loops() {
    return loops;
  }

  ProcessLifecycle lives() {
    return lives;
  }

  /** Runs {@code task} on the thread that may stop programs. */
  void trace(Runnable task) {
    tracer.run(task);
  }

  // Whose turn it is.

  /** Lets {@code thread} have a turn as soon as possible. */
  void beReady(LinuxThread thread) {
    if (!thread.isReady() && thread.isFree()) {
      thread.setReady(true);
      if (!thread.process().holds(thread)) {
        ready.add(thread);
        planTurn();
      }
    }
  }

  /** Lets threads go on that a pause has held. */
  void resume(LinuxNode node) {
    ready.addAll(node.resume());
    planTurn();
  }

  /** Forgets a thread that has ended. */
  void forget(LinuxThread thread) {
    thread.hasGone();
    ready.remove(thread);
  }

  private void planTurn() {
    if (!isTurnDue && !ready.isEmpty()) {
      isTurnDue = true;
      var _ = scheduler.forAnyThread().at(scheduler.nowNanos(), this::takeTurns);
    }
  }

  private void takeTurns() {
    if (!isClosed) { // Another thread may end a cluster that does not start.
      tracer.run(this::turns);
    }
  }

  /**
   * Takes a turn, and runs what comes after it as long as that needs no thread of the loop's own:
   * each change to that one and back costs as much as a call.
   */
  private void turns() {
    if (isInTurns) {
      turn();
      return;
    }
    isInTurns = true;
    try {
      turn();
      for (int i = 0; i < MOST_TASKS && scheduler.runNextForAnyThread(); i++) {
        // Each call is a task.
      }
    } finally {
      isInTurns = false;
    }
  }

  /** Lets threads run until something else is due, or all wait. */
  private void turn() {
    isTurnDue = false;
    do {
      if (ready.isEmpty()) {
        return;
      }
      int drawn = ready.size() == 1 ? 0 : random.nextInt(ready.size());
      LinuxThread next = ready.get(drawn);
      ready.set(drawn, ready.getLast());
      ready.removeLast();
      if (next.process().holds(next)) {
        continue;
      }
      next.setReady(false);
      run(next);
    } while (!scheduler.isTaskDue());
    planTurn();
  }

  private void run(LinuxThread thread) {
    boolean goesOn = true;
    while (goesOn) {
      if (thread.isCalling()) {
        scheduler.pass(CALL_NANOS);
        long answer = calls.answer(thread);
        if (isWatched) {
          tell(thread, SyscallFormatter.of(thread, answer));
        }
        if (!thread.isFree()) {
          return; // It has killed itself.
        }
        if (answer == SyscallHandler.WAIT) {
          if (thread.hasToWait() && !thread.rests()) {
            thread.process().threads().forEach(LinuxThread::shortenNap);
          }
          int signal = thread.takeSignal();
          if (signal != 0) {
            lives.signals().interrupt(thread, signal);
          }
          return;
        }
        boolean isTransfer = thread.kind() == SystemCall.READ || thread.kind() == SystemCall.WRITE;
        if (isTransfer && answer > 0 && thread.process().isGo()) {
          thread.process().quickFiles().use((int) thread.argument(0));
        }
        if (thread.process().files().endOfLow() > thread.process().stopsBelow()) {
          ExecSetup.stopAtLowFiles(thread);
        }
        goesOn = !give(thread, answer) && random.nextInt(CALLS_OF_A_TURN) != 0;
      }
      if (goesOn) {
        if (!goOn(thread)) {
          return;
        }
        goesOn = !scheduler.isTaskDue();
      }
    }
    beReady(thread);
  }

  private void tell(LinuxThread thread, String call) {
    watch.happened(
        new NodeEvent.Called(
            scheduler.nowNanos(), thread.process().node(), "" + thread.number(), call));
  }

  /** Does what a thread has done since it went on, without a stop. */
  void settle(LinuxThread thread) {
    LinuxProcess process = thread.process();
    int node = process.home().place();
    if (process.isGo()) {
      process
          .quickFiles()
          .settle(
              page.data(node),
              (number, data) -> {
                if (isWatched) {
                  tell(thread, SyscallFormatter.ofWrite(number, data));
                }
              });
    }
    page.takeWakes(node, (address, most) -> futexes.wakePrivate(process, address, most));
  }

  /** Has a thread stop at all calls on files until it goes on next: others may have theirs now. */
  void forgetFiles(LinuxThread thread) {
    if (thread.process().isGo()) {
      GoIoFastPath.clear(page.data(thread.process().home().place()));
    }
  }

  /** Lets a thread run until its next call; false if it has ended, or waits for something else. */
  private boolean goOn(LinuxThread thread) {
    LinuxNode home = thread.process().home();
    long wallNanos = home.clock().wall(scheduler.nowNanos());
    long monotonicNanos = home.clock().monotonic(scheduler.nowNanos());
    page.begin(home.place(), wallNanos, monotonicNanos, thread.process().quietChoice());
    if (thread.process().isGo()) {
      thread.process().quickFiles().tell(page.data(home.place()));
    }
    loops.begin(thread);
    boolean goesOn = lives.goOn(thread);
    loops.end();
    long passedNanos = page.passedNanos(home.place());
    if (passedNanos > 0) {
      home.clock().shown(monotonicNanos + passedNanos);
      scheduler.pass(passedNanos);
    }
    return goesOn;
  }

  /** Answers the call of a thread; true if others go first after that. */
  private boolean give(LinuxThread thread, long answer) {
    if (answer == SyscallHandler.KERNEL) {
      if (thread.leaveToKernel()) {
        lives.repeatCall(thread);
      }
      return false;
    }
    thread.answer(answer == SyscallHandler.YIELD ? 0 : answer);
    return answer == SyscallHandler.YIELD;
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    loops.close();
    tracer.close();
    page.close();
  }
}
