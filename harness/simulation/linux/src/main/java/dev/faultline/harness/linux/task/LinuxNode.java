package dev.faultline.harness.linux.task;

import com.google.common.collect.Iterables;
import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.simulation.kernel.DescriptorOwner;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.programs.BusyNodeBackoff;
import dev.faultline.harness.simulation.sites.CallSites;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/** One incarnation of a node, from start to exit: its main process and all descendants. */
public final class LinuxNode implements DescriptorOwner {

  /** Virtual pids start above this, because programs take low pids for system processes. */
  private static final int FIRST_PID = 100;

  public static final int INIT_PID = 1;

  /** The last pid that Docker's runtime uses up in a new container. */
  private static final int LAST_RUNTIME_PID = 6;

  private final String name;
  private final @Nullable OwnerTracker owners;
  private final int sharedPageSlot;
  private final MachineBoot boot;
  private final RandomGenerator random;
  private final RandomGenerator hardwareRandom;
  private final Set<String> nondeterminismReasons = new LinkedHashSet<>();
  private final Set<String> ignoredFeatures = new LinkedHashSet<>();
  private final Set<Path> hostFiles = new LinkedHashSet<>();
  private final LinuxDisk disk;
  private final FileSystemView view;
  private final WriteMonitor writeMonitor;
  private final Path log;
  private final IntConsumer exitListener;
  private final List<LinuxProcess> processes = new ArrayList<>();
  private final List<LinuxThread> threadsAwaitingResume = new ArrayList<>();
  private final Refusals refusals;
  private final BusyNodeBackoff backoff = new BusyNodeBackoff(this::appendToLog);
  private final RealFds realFds = new RealFds();
  private final TimeStampCounter tsc;
  private @Nullable CallSites callSites;
  private @Nullable Instrumentation instrumentation;
  private final Map<Object, Long> inodeNumbers = new WeakHashMap<>();
  private Runnable soleExecListener = () -> {};
  private long lastInodeNumber;
  private int lastPid;
  private int lastAddressSpaceId;
  private boolean hasBusyLoops;
  private boolean hasReportedBusyLoop;
  private boolean isPaused;
  private boolean isTerminating;

  /**
   * Creates a node without processes.
   *
   * @param sharedPageSlot its slot in the {@link SharedPage}
   * @param incarnation which start of the node this is, from 1; outside a container, each gets a
   *     different range of pids
   * @param random the source of the randomness that its programs get from the kernel
   * @param hardwareRandom the source of RDRAND and RDSEED
   * @param nowNanos supplies the simulation time
   * @param log the file that receives standard output and standard error
   * @param exitListener receives the main process's wait status if it exits by itself
   */
  public LinuxNode(
      String name,
      int sharedPageSlot,
      int incarnation,
      MachineBoot boot,
      RandomGenerator random,
      RandomGenerator hardwareRandom,
      LinuxDisk disk,
      FileSystemView view,
      LongSupplier nowNanos,
      Path log,
      IntConsumer exitListener) {
    this.name = name;
    this.sharedPageSlot = sharedPageSlot;
    this.boot = boot;
    this.random = random;
    this.hardwareRandom = hardwareRandom;
    this.disk = disk;
    this.view = view;
    this.log = log;
    this.refusals = new Refusals(nowNanos, sharedPageSlot == SharedPage.COMMAND_SLOT);
    this.writeMonitor = new WriteMonitor(view, refusals, this::appendToLog);
    this.tsc = new TimeStampCounter(nowNanos);
    this.exitListener = exitListener;
    ContainerFileSystem container = view.container();
    this.owners = container == null ? null : new OwnerTracker(container);
    this.lastPid = container == null ? FIRST_PID + 1000 * (incarnation - 1) : LAST_RUNTIME_PID;
  }

  @Override
  public String name() {
    return name;
  }

  int sharedPageSlot() {
    return sharedPageSlot;
  }

  LinuxClock clock() {
    return boot.clock();
  }

  public MachineBoot boot() {
    return boot;
  }

  public RandomGenerator random() {
    return random;
  }

  RandomGenerator hardwareRandom() {
    return hardwareRandom;
  }

  public LinuxDisk disk() {
    return disk;
  }

  public FileSystemView view() {
    return view;
  }

  public RealFds realFds() {
    return realFds;
  }

  public WriteMonitor writeMonitor() {
    return writeMonitor;
  }

  /** Sets where the node's calls are counted, and its failpoints are found; null for nowhere. */
  public void reportCallsTo(@Nullable CallSites sites) {
    callSites = sites;
  }

  @Nullable CallSites callSites() {
    return callSites;
  }

  /** Gives breakpoints to the programs that start from now on. */
  public void instrument(Instrumentation reasons) {
    instrumentation = reasons;
  }

  @Nullable Instrumentation instrumentation() {
    return instrumentation;
  }

  public BusyNodeBackoff backoff() {
    return backoff;
  }

  /** Records that a program has read data from a TCP or UDP socket. */
  public void countNetworkRead() {
    refusals.countNetworkRead();
    backoff.onNetworkRead();
  }

  TimeStampCounter tsc() {
    return tsc;
  }

  Path log() {
    return log;
  }

  /** Returns the tracker of file owners, or null outside a container. */
  public @Nullable OwnerTracker owners() {
    return owners;
  }

  /** Returns the host name that programs see. */
  public String hostName(LoopbackNetwork network) {
    return view.container() == null
        ? network.hostName(this)
        : view.container().definition().hostName();
  }

  /** Allocates the virtual id of the main process. */
  int newMainPid() {
    return view.container() == null || view.container().definition().hasInit()
        ? newPid()
        : INIT_PID;
  }

  /**
   * Returns the pid to which {@code pid} leads. Docker's init process forwards signals to the main
   * process and shares its output, so the main process stands in for it.
   */
  public int resolvePid(int pid) {
    return pid == INIT_PID && view.container() != null ? processes.getFirst().pid() : pid;
  }

  /** Returns the real user id of a process, which may have exited, or 0 if there is none. */
  public int userOf(int pid) {
    LinuxProcess found = Iterables.find(processes, each -> each.pid() == pid, null);
    return found == null ? 0 : found.credentials().user().real();
  }

  /** Allocates a virtual process or thread id. */
  int newPid() {
    return ++lastPid;
  }

  /**
   * Returns the inode number of an emulated file. Numbers are assigned in the order of first use.
   */
  public long inodeNumber(Object file) {
    return inodeNumbers.computeIfAbsent(file, _ -> ++lastInodeNumber);
  }

  int newAddressSpaceId() {
    return ++lastAddressSpaceId;
  }

  /** Returns all processes in order of creation, including those that have exited. */
  public List<LinuxProcess> processes() {
    return processes;
  }

  /** Returns the running process with this virtual pid, or null. */
  public @Nullable LinuxProcess process(int id) {
    return Iterables.find(
        processes, each -> each.pid() == resolvePid(id) && !each.hasExited(), null);
  }

  /** Returns the running thread with this virtual thread id, or null. */
  public @Nullable LinuxThread thread(int id) {
    for (LinuxProcess process : processes) {
      for (LinuxThread each : process.threads()) {
        if (each.tid() == id) {
          return each;
        }
      }
    }
    return null;
  }

  /** Returns whether the node was started with this process. */
  public boolean isMainProcess(LinuxProcess process) {
    return processes.getFirst() == process;
  }

  /** Translates a host pid to a virtual pid. Returns 0 if the process is not on this node. */
  public int virtualPid(int hostPid) {
    LinuxProcess found = Iterables.find(processes, each -> each.hostPid() == hostPid, null);
    return found == null ? 0 : found.pid();
  }

  /** Returns whether all processes are being killed. Parents are then not notified of exits. */
  boolean isTerminating() {
    return isTerminating;
  }

  void markTerminating() {
    isTerminating = true;
  }

  /** Sets what runs when the node's only process has loaded another program, before that starts. */
  public void setSoleExecListener(Runnable listener) {
    soleExecListener = listener;
  }

  void notifyExec(LinuxProcess process) {
    if (isMainProcess(process)
        && processes.stream().allMatch(each -> each == process || each.hasExited())) {
      soleExecListener.run();
    }
  }

  void notifyExit(int waitStatus) {
    exitListener.accept(waitStatus);
  }

  // Pauses.

  boolean isPaused() {
    return isPaused;
  }

  /** Holds a runnable thread until the node is resumed. */
  void park(LinuxThread thread) {
    threadsAwaitingResume.add(thread);
  }

  public void pause() {
    isPaused = true;
  }

  /** Ends the pause, and returns the threads that were parked. */
  List<LinuxThread> resume() {
    isPaused = false;
    List<LinuxThread> runnable = List.copyOf(threadsAwaitingResume);
    threadsAwaitingResume.clear();
    return runnable;
  }

  // Diagnostics.

  /** Logs that a program used a feature that the simulator lacks, once per feature. */
  public void reportUnsupported(String feature) {
    if (refusals.add(feature)) {
      appendToLog("the simulator does not provide " + feature);
    }
  }

  /** Logs, once per feature, that the simulator has accepted a request without implementing it. */
  public void reportIgnored(String feature) {
    if (ignoredFeatures.add(feature)) {
      appendToLog(feature + " has no effect");
    }
  }

  public List<String> ignoredFeatures() {
    return List.copyOf(ignoredFeatures);
  }

  private void appendToLog(String message) {
    Uncheck.run(() ->
        Files.writeString(
            log,
            "[simulation: " + message + "]\n",
            StandardCharsets.UTF_8,
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND));
  }

  /** Returns whether this node has a busy loop that only the {@link BusyLoopWatchdog} can end. */
  boolean hasBusyLoops() {
    return hasBusyLoops;
  }

  /**
   * Records that a thread was preempted at {@code address} without a proof that it spins. Only the
   * first time is logged.
   *
   * @param isRecognized whether the loop will be found again without waiting for its budget
   */
  void reportBusyLoop(long address, boolean isRecognized) {
    hasBusyLoops |= !isRecognized;
    if (!hasReportedBusyLoop) {
      hasReportedBusyLoop = true;
      reportNondeterminism(
          "preempted a thread that was busy-waiting at address 0x" + Long.toHexString(address));
    }
  }

  /** Records a reason why the seed may not reproduce this run. Returns true the first time. */
  boolean addNondeterminismReason(String reason) {
    return nondeterminismReasons.add(reason);
  }

  /** Like {@link #addNondeterminismReason}, and logs it once. */
  void reportNondeterminism(String reason) {
    if (addNondeterminismReason(reason)) {
      appendToLog(reason + "; this run may not be reproducible from its seed");
    }
  }

  /** Returns the reasons why the seed may not reproduce what this node did. */
  public List<String> nondeterminismReasons() {
    return List.copyOf(nondeterminismReasons);
  }

  /** Returns the unsupported features and the writes that this node was refused. */
  public Refusals refusals() {
    return refusals;
  }

  /**
   * Records that a program executes or opens {@code file}, a resolved path, if that is the host's.
   */
  public void recordUseOf(Path file) {
    if (view.isHostFile(file)
        && !file.startsWith("/proc")
        && !file.startsWith("/sys")
        && !file.equals(log)) {
      hostFiles.add(file);
    }
  }

  /** Returns the host files that this node has executed or tried to open. */
  public List<Path> hostFiles() {
    return List.copyOf(hostFiles);
  }
}
