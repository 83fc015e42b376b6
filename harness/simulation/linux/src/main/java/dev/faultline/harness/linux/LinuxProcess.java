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

  private final LinuxNode home;
  private final int number;
  private final @Nullable LinuxProcess parent;
  private final FdTable files;

  /** The number of its memory in its node; it may share that with the process that started it. */
  private int memory;

  private final List<LinuxThread> threads = new ArrayList<>();
  private final List<SignalFd> signalFiles = new ArrayList<>();
  private final TreeMap<Integer, SignalTimers.Timer> timers = new TreeMap<>();
  private final List<SignalInfo> sent = new ArrayList<>();
  private int group;
  private int session;
  private @Nullable Tracee first;
  private Map<Long, Integer> counters;
  private @Nullable EventChoice asked;
  private int askedNumber;
  private final GoIoFastPath quickFiles;
  private boolean isGo;
  private int kernelNumber;
  private final ResourceLimits limits;
  private final GroupStop stop = new GroupStop();
  private final Map<Integer, List<GetdentsCalls.Entry>> listings = new LinkedHashMap<>();
  private int stopsBelow;
  private boolean isGone;
  private int status;
  private boolean isCollected;

  private LinuxProcess(
      LinuxNode home, int number, @Nullable LinuxProcess parent, FdTable files, int memory) {
    this.home = home;
    this.number = number;
    this.parent = parent;
    this.files = files;
    this.quickFiles = new GoIoFastPath(files);
    this.memory = memory;
    this.counters = parent == null ? Map.of() : parent.counters;
    this.isGo = parent != null && parent.isGo;
    this.group = parent == null ? number : parent.group;
    this.session = parent == null ? number : parent.session;
    this.stopsBelow = parent == null ? 0 : parent.stopsBelow;
    this.limits = parent == null ? new ResourceLimits() : new ResourceLimits(parent.limits);
  }

  /** Makes the first process of a node. */
  static LinuxProcess first(LinuxNode home) {
    return new LinuxProcess(home, home.newNumber(), null, new FdTable(), home.newMemory());
  }

  /** Makes a process that this one has started. */
  LinuxProcess child(boolean hasSameFiles, boolean hasSameMemory) {
    return new LinuxProcess(
        home,
        home.newNumber(),
        this,
        hasSameFiles ? files.share() : files.fork(),
        hasSameMemory ? memory : home.newMemory());
  }

  /** Returns the name of the node that it runs on. */
  String node() {
    return home.name();
  }

  LinuxNode home() {
    return home;
  }

  /** Returns how the programs of its node know it. */
  int number() {
    return number;
  }

  /** Returns the clocks of its node. */
  LinuxClock clock() {
    return home.clock();
  }

  /** Returns the made-up files that it has open. */
  FdTable files() {
    return files;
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
  int stopsBelow() {
    return stopsBelow;
  }

  void stopBelow(int end) {
    stopsBelow = end;
  }

  int memory() {
    return memory;
  }

  /** Notes that it runs another program. */
  void exec() {
    memory = home.newMemory();
    files.exec();
    listings.clear();
  }

  /** Returns the process that started it; null if that has ended, or is not of this node. */
  @Nullable LinuxProcess parent() {
    return parent == null || parent.isGone ? null : parent;
  }

  boolean isChildOf(LinuxProcess other) {
    return parent == other;
  }

  /** Returns its threads that have not ended, the first one first. */
  List<LinuxThread> threads() {
    return threads;
  }

  /** Returns the files that tell it of signals. */
  List<SignalFd> signalFiles() {
    return signalFiles;
  }

  /** Returns the number by which the kernel knows it, which is that of its first thread. */
  int kernelNumber() {
    return kernelNumber;
  }

  /** Notes what the kernel has of it. */
  void began(Tracee firstThread) {
    first = firstThread;
    kernelNumber = firstThread.id();
  }

  /** Returns its first thread, as the kernel has it until the process has ended. */
  Tracee first() {
    return Objects.requireNonNull(first);
  }

  /** Notes a signal that is on its way; the kernel keeps only one of most. */
  void noteSent(SignalInfo signal) {
    if (!signal.isKeptWithOthers()) {
      takeSent(signal.signal());
    }
    sent.add(signal);
  }

  /** Returns what is known of a signal that arrives; null if the kernel knows all. */
  @Nullable SignalInfo takeSent(int signal) {
    for (SignalInfo each : sent) {
      if (each.signal() == signal) {
        sent.remove(each);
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
  void hasAsked(int number, EventChoice choice) {
    asked = choice;
    askedNumber = number;
  }

  /** Returns the number of the epoll that it has asked last if that has nothing new; else -1. */
  int quietChoice() {
    return asked == null || asked.isClosed() || asked.ready() != 0 ? -1 : askedNumber;
  }

  /** Returns the files that it has used last. */
  GoIoFastPath quickFiles() {
    return quickFiles;
  }

  /**
   * Notes what its program is.
   *
   * @param lengths where it stops instead of reading the processor's counter, and the lengths of
   *     those instructions
   * @param isGo whether it is written in Go
   */
  void setProgram(Map<Long, Integer> lengths, boolean isGo) {
    this.counters = lengths;
    this.isGo = isGo;
  }

  boolean isGo() {
    return isGo;
  }

  /** Returns the length of the instruction at an address that reads the counter; 0 if none does. */
  int counterAt(long address) {
    return counters.getOrDefault(address, 0);
  }

  // Stops and pauses.

  /** Returns whether a signal has stopped it. */
  GroupStop stop() {
    return stop;
  }

  /** Keeps a thread that could go on if this process is stopped, or its node paused; else false. */
  boolean holds(LinuxThread thread) {
    if (stop.isStopped()) {
      stop.hold(thread);
    } else if (home.isPaused()) {
      home.hold(thread);
    } else {
      return false;
    }
    return true;
  }

  // Groups that get signals together.

  int group() {
    return group;
  }

  void setGroup(int group) {
    this.counters = parent == null ? Map.of() : parent.counters;
    this.group = group;
  }

  int session() {
    return session;
  }

  void beginSession() {
    session = number;
    group = number;
  }

  /** Tells whether no process outside of its group could let that go on: no terminal stops it. */
  boolean isOfOrphans() {
    for (LinuxProcess each : home.processes()) {
      LinuxProcess above = each.parent();
      boolean isWatched = above != null && above.group != group && above.session == session;
      if (each.group == group && !each.isGone && isWatched) {
        return false;
      }
    }
    return true;
  }

  // Its end.

  /** Tells whether it has ended; its parent may still ask how. */
  boolean isGone() {
    return isGone;
  }

  /** Notes that it has ended, with what wait(2) tells of it. */
  void end(int status) {
    this.isGone = true;
    this.status = status;
    files.closeAll();
  }

  int status() {
    return status;
  }

  /** Tells whether its parent knows of its end. */
  boolean isCollected() {
    return isCollected;
  }

  void collect() {
    isCollected = true;
  }
}
