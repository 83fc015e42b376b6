package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.descriptors.EventChoice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A process of a node: what its threads have in common. */
final class LinuxProcess {

  private final LinuxNode node;
  private final int pid;
  private final @Nullable LinuxProcess parent;
  private final FdTable fds;

  /** The number of its memory in its node; it may share that with the process that started it. */
  private int addressSpace;

  private final List<LinuxThread> threads = new ArrayList<>();
  private final List<SignalFd> signalFds = new ArrayList<>();
  private final TreeMap<Integer, SignalTimers.Timer> timers = new TreeMap<>();
  private final List<SignalInfo> sentSignals = new ArrayList<>();
  private int pgid;
  private int sid;
  private @Nullable Tracee leader;
  private Map<Long, Integer> rdtscLengths;
  private @Nullable EventChoice lastEpoll;
  private int lastEpollFd;
  private final GoIoFastPath goFastPath;
  private boolean isGo;
  private int hostPid;
  private final ResourceLimits limits;
  private final GroupStop groupStop = new GroupStop();
  private final Map<Integer, List<GetdentsCalls.Entry>> listings = new LinkedHashMap<>();
  private int tracedFdLimit;
  private boolean hasExited;
  private int status;
  private boolean isReaped;

  private LinuxProcess(
      LinuxNode node, int pid, @Nullable LinuxProcess parent, FdTable fds, int addressSpace) {
    this.node = node;
    this.pid = pid;
    this.parent = parent;
    this.fds = fds;
    this.goFastPath = new GoIoFastPath(fds);
    this.addressSpace = addressSpace;
    this.rdtscLengths = parent == null ? Map.of() : parent.rdtscLengths;
    this.isGo = parent != null && parent.isGo;
    this.pgid = parent == null ? pid : parent.pgid;
    this.sid = parent == null ? pid : parent.sid;
    this.tracedFdLimit = parent == null ? 0 : parent.tracedFdLimit;
    this.limits = parent == null ? new ResourceLimits() : new ResourceLimits(parent.limits);
  }

  /** Makes the first process of a node. */
  static LinuxProcess createMain(LinuxNode node) {
    return new LinuxProcess(node, node.newPid(), null, new FdTable(), node.newAddressSpace());
  }

  /** Makes a process that this one has started. */
  LinuxProcess child(boolean sharesFdTable, boolean sharesMemory) {
    return new LinuxProcess(
        node,
        node.newPid(),
        this,
        sharesFdTable ? fds.share() : fds.fork(),
        sharesMemory ? addressSpace : node.newAddressSpace());
  }

  /** Returns the name of the node that it runs on. */
  String nodeName() {
    return node.name();
  }

  LinuxNode node() {
    return node;
  }

  /** Returns how the programs of its node know it. */
  int pid() {
    return pid;
  }

  /** Returns the clocks of its node. */
  LinuxClock clock() {
    return node.clock();
  }

  /** Returns the made-up files that it has open. */
  FdTable fds() {
    return fds;
  }

  /** Returns how much it may use. */
  ResourceLimits limits() {
    return limits;
  }

  /** Returns what it has been told of folders that it reads, by their numbers. */
  Map<Integer, List<GetdentsCalls.Entry>> listings() {
    return listings;
  }

  /** Returns below which number calls on files of the disk stop it, too. */
  int tracedFdLimit() {
    return tracedFdLimit;
  }

  void setTracedFdLimit(int end) {
    tracedFdLimit = end;
  }

  int addressSpace() {
    return addressSpace;
  }

  /** Notes that it runs another program. */
  void exec() {
    addressSpace = node.newAddressSpace();
    fds.exec();
    listings.clear();
  }

  /** Returns the process that started it; null if that has ended, or is not of this node. */
  @Nullable LinuxProcess parent() {
    return parent == null || parent.hasExited ? null : parent;
  }

  boolean isChildOf(LinuxProcess other) {
    return parent == other;
  }

  /** Returns its threads that have not ended, the first one first. */
  List<LinuxThread> threads() {
    return threads;
  }

  /** Returns the files that tell it of signals. */
  List<SignalFd> signalFds() {
    return signalFds;
  }

  /** Returns the number by which the kernel knows it, which is that of its first thread. */
  int hostPid() {
    return hostPid;
  }

  /** Notes what the kernel has of it. */
  void setLeader(Tracee firstThread) {
    leader = firstThread;
    hostPid = firstThread.tid();
  }

  /** Returns its first thread, as the kernel has it until the process has ended. */
  Tracee leader() {
    return Objects.requireNonNull(leader);
  }

  /** Notes a signal that is on its way; the kernel keeps only one of most. */
  void recordSent(SignalInfo signal) {
    if (!signal.isRealTime()) {
      takeSent(signal.signal());
    }
    sentSignals.add(signal);
  }

  /** Returns what is known of a signal that arrives; null if the kernel knows all. */
  @Nullable SignalInfo takeSent(int signal) {
    for (SignalInfo each : sentSignals) {
      if (each.signal() == signal) {
        sentSignals.remove(each);
        return each;
      }
    }
    return null;
  }

  /** Returns its timers by their numbers. */
  NavigableMap<Integer, SignalTimers.Timer> timers() {
    return timers;
  }

  /** Notes the epoll that it has asked last. */
  void setLastEpoll(int fd, EventChoice epoll) {
    lastEpoll = epoll;
    lastEpollFd = fd;
  }

  /** Returns the number of the epoll that it has asked last if that has nothing new; else -1. */
  int idleEpollFd() {
    return lastEpoll == null || lastEpoll.isClosed() || lastEpoll.ready() != 0 ? -1 : lastEpollFd;
  }

  /** Returns the files that it has used last. */
  GoIoFastPath goFastPath() {
    return goFastPath;
  }

  /**
   * Notes what its program is.
   *
   * @param lengths where it stops instead of reading the processor's counter, and the lengths of
   *     those instructions
   * @param isGo whether it is written in Go
   */
  void setProgram(Map<Long, Integer> lengths, boolean isGo) {
    this.rdtscLengths = lengths;
    this.isGo = isGo;
  }

  boolean isGo() {
    return isGo;
  }

  /** Returns the length of the instruction at an address that reads the counter; 0 if none does. */
  int rdtscLengthAt(long address) {
    return rdtscLengths.getOrDefault(address, 0);
  }

  // Stops and pauses.

  /** Returns whether a signal has stopped it. */
  GroupStop groupStop() {
    return groupStop;
  }

  /** Keeps a thread that could go on if this process is stopped, or its node paused; else false. */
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

  // Groups that get signals together.

  int pgid() {
    return pgid;
  }

  void setPgid(int pgid) {
    this.rdtscLengths = parent == null ? Map.of() : parent.rdtscLengths;
    this.pgid = pgid;
  }

  int sid() {
    return sid;
  }

  void startSession() {
    sid = pid;
    pgid = pid;
  }

  /** Tells whether no process outside of its group could let that go on: no terminal stops it. */
  boolean isInOrphanedGroup() {
    for (LinuxProcess each : node.processes()) {
      LinuxProcess itsParent = each.parent();
      boolean hasParentInSession =
          itsParent != null && itsParent.pgid != pgid && itsParent.sid == sid;
      if (each.pgid == pgid && !each.hasExited && hasParentInSession) {
        return false;
      }
    }
    return true;
  }

  // Its end.

  /** Tells whether it has ended; its parent may still ask how. */
  boolean hasExited() {
    return hasExited;
  }

  /** Notes that it has ended, with what wait(2) tells of it. */
  void markExited(int status) {
    this.hasExited = true;
    this.status = status;
    fds.closeAll();
  }

  int status() {
    return status;
  }

  /** Tells whether its parent knows of its end. */
  boolean isReaped() {
    return isReaped;
  }

  void markReaped() {
    isReaped = true;
  }
}
