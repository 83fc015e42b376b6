package dev.faultline.harness.linux.task;

import dev.faultline.harness.linux.fs.DirectoryEntry;
import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.simulation.kernel.Epoll;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A simulated process: the state that its threads share. */
public final class LinuxProcess {

  private final LinuxNode node;
  private final int pid;
  private final MachineBoot.StartTime startTime;
  private @Nullable LinuxProcess parent;
  private @Nullable ThreadCredentials credentials;
  private boolean isSubreaper;
  private final FdTable fds;

  /** Identifies the address space within the node. After CLONE_VM it equals the parent's. */
  private int addressSpace;

  private final List<LinuxThread> threads = new ArrayList<>();
  private final ClockLoopBackoff clockLoopBackoff = new ClockLoopBackoff();
  private final List<SignalFd> signalFds = new ArrayList<>();
  private final List<PidFd> pidFds = new ArrayList<>();
  private final TreeMap<Integer, SignalTimers.Timer> timers = new TreeMap<>();
  private final Map<Integer, CpuTimer> cpuTimers = new TreeMap<>();
  private final List<SignalInfo> sentSignals = new ArrayList<>();
  private int pgid;
  private int sid;
  private @Nullable Tracee leader;
  private Map<Long, Integer> rdtscLengthsByAddress;
  private @Nullable Epoll lastEpoll;
  private int lastEpollFd;
  private final GoIoFastPath goFastPath;
  private @Nullable ProgramBreakpoints breakpoints;
  private @Nullable RunningCommand command;
  private boolean isFirstOfCommand;
  private boolean isGo;
  private boolean generatesCode;
  private int hostPid;
  private final ResourceLimits limits;
  private final GroupStop groupStop = new GroupStop();
  private final Map<Integer, List<DirectoryEntry>> directoryListings = new LinkedHashMap<>();
  private int tracedFdLimit;
  private boolean hasExited;
  private int waitStatus;
  private boolean isReaped;

  private LinuxProcess(
      LinuxNode node, int pid, @Nullable LinuxProcess parent, FdTable fds, int addressSpace) {
    this.node = node;
    this.pid = pid;
    this.startTime = node.boot().newStartTime();
    this.parent = parent;
    this.fds = fds;
    this.goFastPath = new GoIoFastPath(fds, node.refusals());
    this.addressSpace = addressSpace;
    this.rdtscLengthsByAddress = parent == null ? Map.of() : parent.rdtscLengthsByAddress;
    this.isGo = parent != null && parent.isGo;
    this.generatesCode = parent != null && parent.generatesCode;
    this.pgid = parent == null ? pid : parent.pgid;
    this.sid = parent == null ? pid : parent.sid;
    this.tracedFdLimit = parent == null ? 0 : parent.tracedFdLimit;
    this.limits = parent == null ? new ResourceLimits() : new ResourceLimits(parent.limits);
  }

  /** Creates the main process of a node. */
  static LinuxProcess createMain(LinuxNode node) {
    return new LinuxProcess(node, node.newMainPid(), null, new FdTable(), node.newAddressSpaceId());
  }

  /** Creates the first process of a command in a container. */
  static LinuxProcess createFor(RunningCommand command, LinuxNode node) {
    LinuxProcess first =
        new LinuxProcess(node, node.newPid(), null, new FdTable(), node.newAddressSpaceId());
    first.command = command;
    first.isFirstOfCommand = true;
    return first;
  }

  /**
   * Returns the command that this process belongs to, or null if it is a part of the node's
   * program.
   */
  @Nullable RunningCommand command() {
    return command;
  }

  boolean isFirstOfCommand() {
    return isFirstOfCommand;
  }

  /**
   * Reports a feature that the simulator lacks. A command's use of one cannot explain the node's
   * exit.
   */
  void reportUnsupported(String feature) {
    if (command == null) {
      node.reportUnsupported(feature);
    } else {
      command.reportUnsupported(feature);
    }
  }

  /** Creates a child process. The arguments correspond to CLONE_FILES and CLONE_VM. */
  LinuxProcess child(boolean sharesFdTable, boolean sharesMemory) {
    LinuxProcess child =
        new LinuxProcess(
            node,
            node.newPid(),
            this,
            sharesFdTable ? fds.share() : fds.fork(),
            sharesMemory ? addressSpace : node.newAddressSpaceId());
    child.command = command;
    child.breakpoints = breakpoints == null || sharesMemory ? breakpoints : breakpoints.fork();
    return child;
  }

  public String nodeName() {
    return node.name();
  }

  public LinuxNode node() {
    return node;
  }

  /** Returns the virtual pid, which programs see. */
  public int pid() {
    return pid;
  }

  public MachineBoot.StartTime startTime() {
    return startTime;
  }

  /** Returns the clocks of the process's node. */
  public LinuxClock clock() {
    return node.clock();
  }

  /** Returns the table of emulated file descriptors. */
  public FdTable fds() {
    return fds;
  }

  public ResourceLimits limits() {
    return limits;
  }

  /** Returns the cached listings of the directories being read, by file descriptor. */
  public Map<Integer, List<DirectoryEntry>> directoryListings() {
    return directoryListings;
  }

  /** Returns the bound below which the seccomp filters also trace calls on real descriptors. */
  int tracedFdLimit() {
    return tracedFdLimit;
  }

  void setTracedFdLimit(int limit) {
    tracedFdLimit = limit;
  }

  int addressSpace() {
    return addressSpace;
  }

  /** Applies an execve(2): starts a new address space and closes the close-on-exec descriptors. */
  void exec() {
    addressSpace = node.newAddressSpaceId();
    fds.exec();
    node.realFds().forget(this);
    directoryListings.clear();
    for (LinuxProcess each = this; each != null; each = each.parent()) {
      node.disk().endSetUpStep(each);
    }
  }

  /** Returns the parent, or null if it has exited or this is the main process. */
  public @Nullable LinuxProcess parent() {
    return parent == null || parent.hasExited ? null : parent;
  }

  /** Returns the result of getppid(2), which is 0 if the parent is outside the container. */
  public int parentPid() {
    LinuxProcess current = parent();
    return current != null ? current.pid : isInit() || isFirstOfCommand ? 0 : LinuxNode.INIT_PID;
  }

  /** Returns whether this is process 1 of a container. See pid_namespaces(7). */
  public boolean isInit() {
    return pid == LinuxNode.INIT_PID;
  }

  /** Returns whether the program has set PR_SET_CHILD_SUBREAPER. Only containers track that. */
  public boolean isSubreaper() {
    return isSubreaper;
  }

  public void setSubreaper(boolean isSubreaper) {
    this.isSubreaper = isSubreaper;
  }

  /**
   * Gives the children of this exited process to the nearest ancestor that adopts orphans, if there
   * is one.
   *
   * @return that ancestor if it has received a zombie, and otherwise null
   */
  @Nullable LinuxProcess reparentChildren() {
    LinuxProcess reaper = parent();
    while (reaper != null && !reaper.isInit() && !reaper.isSubreaper) {
      reaper = reaper.parent();
    }
    if (reaper == null) {
      return null;
    }
    boolean hasZombie = false;
    for (LinuxProcess each : node.processes()) {
      if (each.isChildOf(this) && !each.isReaped) {
        each.parent = reaper;
        hasZombie |= each.hasExited;
      }
    }
    return hasZombie ? reaper : null;
  }

  /** Returns the credentials of the thread group leader. */
  public ThreadCredentials credentials() {
    return Objects.requireNonNull(credentials);
  }

  void setCredentials(ThreadCredentials credentials) {
    this.credentials = credentials;
  }

  public boolean isChildOf(LinuxProcess other) {
    return parent == other;
  }

  /** Returns the running threads in order of creation. */
  public List<LinuxThread> threads() {
    return threads;
  }

  /** Returns the signalfd(2) files that this process created. */
  List<SignalFd> signalFds() {
    return signalFds;
  }

  /** Returns the open pidfds that refer to this process. */
  List<PidFd> pidFds() {
    return pidFds;
  }

  /** Returns the pid on the host, which is also the host id of the thread group leader. */
  public int hostPid() {
    return hostPid;
  }

  /** Returns the host id of the oldest running thread. A leader that has exited has no files. */
  int liveHostId() {
    return threads.isEmpty() ? hostPid : threads.getFirst().tracee.tid();
  }

  /** Sets the thread group leader, and with it the host pid. */
  void setLeader(Tracee firstThread) {
    leader = firstThread;
    hostPid = firstThread.tid();
  }

  /** Returns the thread group leader, which the kernel keeps until the whole process has exited. */
  Tracee leader() {
    return Objects.requireNonNull(leader);
  }

  /**
   * Remembers the details of a signal until its delivery. As in the kernel, only real-time signals
   * are queued more than once.
   */
  void recordSentSignal(SignalInfo signal) {
    if (!signal.isRealTime()) {
      takeSentSignal(signal.signal());
    }
    sentSignals.add(signal);
  }

  /** Removes and returns the details of a signal that the simulator sent, or returns null. */
  @Nullable SignalInfo takeSentSignal(int signal) {
    for (SignalInfo each : sentSignals) {
      if (each.signal() == signal) {
        sentSignals.remove(each);
        return each;
      }
    }
    return null;
  }

  /** Returns the POSIX timers and the ITIMER_REAL timer, by id. */
  NavigableMap<Integer, SignalTimers.Timer> timers() {
    return timers;
  }

  /** Returns the timers of CPU time, by their ITIMER_* constant. */
  Map<Integer, CpuTimer> cpuTimers() {
    return cpuTimers;
  }

  /** Notes that one of the threads has been running for {@code nanos} of virtual time. */
  void chargeCpuTime(long nanos) {
    if (!cpuTimers.isEmpty()) {
      cpuTimers.values().forEach(timer -> timer.advance(nanos));
    }
  }

  /** Remembers the epoll instance that the process most recently waited on. */
  public void setLastEpoll(int fd, Epoll epoll) {
    lastEpoll = epoll;
    lastEpollFd = fd;
  }

  /** Returns the descriptor of the last epoll instance used if it has no ready events, else -1. */
  int idleEpollFd() {
    return lastEpoll == null || lastEpoll.isClosed() || lastEpoll.readyEvents() != 0
        ? -1
        : lastEpollFd;
  }

  /** Returns the cache of descriptors that a Go program can use without a stop. */
  public GoIoFastPath goFastPath() {
    return goFastPath;
  }

  /**
   * Records the properties of a newly loaded executable.
   *
   * @param lengths the length of each replaced RDTSC or RDTSCP instruction, by address
   * @param isGo whether the executable was built by Go
   */
  void setProgram(Map<Long, Integer> lengths, boolean isGo) {
    this.rdtscLengthsByAddress = lengths;
    this.isGo = isGo;
  }

  @Nullable ProgramBreakpoints breakpoints() {
    return breakpoints;
  }

  void setBreakpoints(@Nullable ProgramBreakpoints breakpoints) {
    this.breakpoints = breakpoints;
  }

  public boolean isGo() {
    return isGo;
  }

  /**
   * Returns the length of the replaced RDTSC or RDTSCP at {@code address}, or 0 if there is none.
   */
  int rdtscLengthAt(long address) {
    return rdtscLengthsByAddress.getOrDefault(address, 0);
  }

  /** Returns whether the process has had executable memory that it can write to. */
  boolean generatesCode() {
    return generatesCode;
  }

  void markGeneratesCode() {
    generatesCode = true;
  }

  // Stops and pauses.

  /** Returns the job-control state. */
  public GroupStop groupStop() {
    return groupStop;
  }

  /**
   * Parks a runnable thread if the process is stopped or its node paused. Returns whether it did.
   */
  boolean parkIfStopped(LinuxThread thread) {
    if (groupStop.isStopped()) {
      groupStop.park(thread);
    } else if (node.isPaused()) {
      node.park(thread);
    } else {
      return false;
    }
    return true;
  }

  // Process groups and sessions.

  public int pgid() {
    return pgid;
  }

  public void setPgid(int pgid) {
    this.pgid = pgid;
  }

  public int sid() {
    return sid;
  }

  public void startSession() {
    sid = pid;
    pgid = pid;
  }

  /**
   * Returns whether the process group is orphaned: no member has a parent in another group of the
   * same session. Terminal stop signals do not stop such a group. See setpgid(2).
   */
  boolean isInOrphanedGroup() {
    for (LinuxProcess each : node.processes()) {
      LinuxProcess memberParent = each.parent();
      boolean hasParentInSession =
          memberParent != null && memberParent.pgid != pgid && memberParent.sid == sid;
      if (each.pgid == pgid && !each.hasExited && hasParentInSession) {
        return false;
      }
    }
    return true;
  }

  // Exit.

  /** Returns whether the process has exited. It may still be a zombie. */
  public boolean hasExited() {
    return hasExited;
  }

  /** Stores the wait(2) status and closes the emulated descriptors. */
  void markExited(int waitStatus) {
    this.hasExited = true;
    this.waitStatus = waitStatus;
    breakpoints = null;
    fds.closeAll();
    node.disk().endSetUpStep(this);
    node.disk().semaphores().values().forEach(set -> set.undo(pid));
    pidFds.forEach(PidFd::onExit);
  }

  public int waitStatus() {
    return waitStatus;
  }

  /**
   * Returns whether the exited process has been waited for, or was reaped by the kernel. An orphan
   * that no process has adopted is reaped at once, as init(1) would do.
   */
  public boolean isReaped() {
    return isReaped || (hasExited && parent() == null);
  }

  public void markReaped() {
    isReaped = true;
  }

  ClockLoopBackoff clockLoopBackoff() {
    return clockLoopBackoff;
  }
}
