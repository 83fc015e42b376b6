package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.descriptors.Owner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One life of a node: the program that it was started with, and all processes that come from it.
 */
final class LinuxNode implements Owner {

  /** Programs take low numbers for those of the system. */
  private static final int FIRST_PID = 100;

  private final String name;
  private final int slot;
  private final LinuxClock clock;
  private final RandomGenerator random;
  private final LinuxDisk disk;
  private final FileSystemView view;
  private final WriteMonitor writeMonitor;
  private final Path log;
  private final IntConsumer exited;
  private final List<LinuxProcess> processes = new ArrayList<>();
  private final List<LinuxThread> parked = new ArrayList<>();
  private final Set<String> unsupported = new LinkedHashSet<>();
  private int lastPid;
  private int lastAddressSpace;
  private boolean hasBusyLoops;
  private boolean isPaused;
  private boolean isTerminating;

  /**
   * Makes a node without processes.
   *
   * @param slot its number among the nodes of the world
   * @param incarnation which of its lives this is, from 1: numbers of processes are not used again
   *     soon
   * @param random what its programs get when they ask for chance
   * @param nowNanos returns the virtual time
   * @param log the file that takes what they print
   * @param exited told of the first program's exit code if it ends by itself
   */
  LinuxNode(
      String name,
      int slot,
      int incarnation,
      LinuxClock clock,
      RandomGenerator random,
      LinuxDisk disk,
      FileSystemView view,
      LongSupplier nowNanos,
      Path log,
      IntConsumer exited) {
    this.name = name;
    this.slot = slot;
    this.clock = clock;
    this.random = random;
    this.disk = disk;
    this.view = view;
    this.log = log;
    this.writeMonitor = new WriteMonitor(view, nowNanos, this::appendToLog);
    this.exited = exited;
    this.lastPid = FIRST_PID + 1000 * (incarnation - 1);
  }

  @Override
  public String name() {
    return name;
  }

  int slot() {
    return slot;
  }

  LinuxClock clock() {
    return clock;
  }

  RandomGenerator random() {
    return random;
  }

  LinuxDisk disk() {
    return disk;
  }

  FileSystemView view() {
    return view;
  }

  WriteMonitor writeMonitor() {
    return writeMonitor;
  }

  Path log() {
    return log;
  }

  /** Returns a number that no process or thread had before. */
  int newPid() {
    return ++lastPid;
  }

  int newAddressSpace() {
    return ++lastAddressSpace;
  }

  /** Returns the processes that have not been forgotten, in the order of their births. */
  List<LinuxProcess> processes() {
    return processes;
  }

  /** Returns the process that programs know by {@code number}; null if it has ended. */
  @Nullable LinuxProcess process(int id) {
    for (LinuxProcess each : processes) {
      if (each.pid() == id && !each.hasExited()) {
        return each;
      }
    }
    return null;
  }

  /** Returns the thread that programs know by {@code number}; null if it has ended. */
  @Nullable LinuxThread thread(int id) {
    for (LinuxProcess process : processes) {
      for (LinuxThread each : process.threads()) {
        if (each.tid() == id) {
          return each;
        }
      }
    }
    return null;
  }

  /** Tells whether a process is the one that the node was started with. */
  boolean isMainProcess(LinuxProcess process) {
    return processes.getFirst() == process;
  }

  /** Returns how programs know what the kernel knows by {@code kernelNumber}; 0 for nothing. */
  int virtualPid(int hostPid) {
    for (LinuxProcess each : processes) {
      if (each.hostPid() == hostPid) {
        return each.pid();
      }
    }
    return 0;
  }

  /** Tells whether all of it ends: processes hear nothing of one another any more. */
  boolean isTerminating() {
    return isTerminating;
  }

  void markTerminating() {
    isTerminating = true;
  }

  void exited(int code) {
    exited.accept(code);
  }

  // Pauses.

  boolean isPaused() {
    return isPaused;
  }

  /** Keeps a thread that could go on until the pause ends. */
  void park(LinuxThread thread) {
    parked.add(thread);
  }

  void pause() {
    isPaused = true;
  }

  /** Ends the pause; returns the threads that can go on. */
  List<LinuxThread> resume() {
    isPaused = false;
    List<LinuxThread> runnable = List.copyOf(parked);
    parked.clear();
    return runnable;
  }

  // What it misses.

  /** Writes into the log what a program wanted and cannot have, once for each thing. */
  void reportUnsupported(String what) {
    if (unsupported.add(what)) {
      appendToLog("the simulator does not provide " + what);
    }
  }

  private void appendToLog(String what) {
    try {
      Files.writeString(
          log,
          "[simulation: " + what + "]\n",
          StandardCharsets.UTF_8,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Tells whether a thread has waited for another one in a loop without a call. */
  boolean hasBusyLoops() {
    return hasBusyLoops;
  }

  /** Notes such a loop by its address, and writes the first one into the log. */
  void reportBusyLoop(String address) {
    if (!hasBusyLoops) {
      hasBusyLoops = true;
      appendToLog(
          "preempted a thread that was busy-waiting at address 0x"
              + address
              + "; this run may not be reproducible from its seed");
    }
  }

  /** Returns what programs wanted last and could not have; null if they got all. */
  @Nullable String lastUnsupported() {
    String refusal = writeMonitor.recentRefusal();
    return refusal != null || unsupported.isEmpty() ? refusal : List.copyOf(unsupported).getLast();
  }
}
