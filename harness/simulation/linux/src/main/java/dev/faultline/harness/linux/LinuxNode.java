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
  private static final int FIRST_NUMBER = 100;

  private final String name;
  private final int place;
  private final LinuxClock clock;
  private final RandomGenerator chance;
  private final LinuxDisk disk;
  private final FileSystemView view;
  private final WriteMonitor writes;
  private final Path log;
  private final IntConsumer exited;
  private final List<LinuxProcess> processes = new ArrayList<>();
  private final List<LinuxThread> held = new ArrayList<>();
  private final Set<String> missed = new LinkedHashSet<>();
  private int numbers;
  private int memories;
  private boolean hasLoops;
  private boolean isPaused;
  private boolean isOver;

  /**
   * Makes a node without processes.
   *
   * @param place its number among the nodes of the world
   * @param life which of its lives this is, from 1: numbers of processes are not used again soon
   * @param chance what its programs get when they ask for chance
   * @param nowNanos returns the virtual time
   * @param log the file that takes what they print
   * @param exited told of the first program's exit code if it ends by itself
   */
  LinuxNode(
      String name,
      int place,
      int life,
      LinuxClock clock,
      RandomGenerator chance,
      LinuxDisk disk,
      FileSystemView view,
      LongSupplier nowNanos,
      Path log,
      IntConsumer exited) {
    this.name = name;
    this.place = place;
    this.clock = clock;
    this.chance = chance;
    this.disk = disk;
    this.view = view;
    this.log = log;
    this.writes = new WriteMonitor(view, nowNanos, this::tell);
    this.exited = exited;
    this.numbers = FIRST_NUMBER + 1000 * (life - 1);
  }

  @Override
  public String name() {
    return name;
  }

  int place() {
    return place;
  }

  LinuxClock clock() {
    return clock;
  }

  RandomGenerator chance() {
    return chance;
  }

  LinuxDisk disk() {
    return disk;
  }

  FileSystemView view() {
    return view;
  }

  WriteMonitor writes() {
    return writes;
  }

  Path log() {
    return log;
  }

  /** Returns a number that no process or thread had before. */
  int newNumber() {
    return ++numbers;
  }

  int newMemory() {
    return ++memories;
  }

  /** Returns the processes that have not been forgotten, in the order of their births. */
  List<LinuxProcess> processes() {
    return processes;
  }

  /** Returns the process that programs know by {@code number}; null if it has ended. */
  @Nullable LinuxProcess process(int number) {
    for (LinuxProcess each : processes) {
      if (each.number() == number && !each.isGone()) {
        return each;
      }
    }
    return null;
  }

  /** Returns the thread that programs know by {@code number}; null if it has ended. */
  @Nullable LinuxThread thread(int number) {
    for (LinuxProcess process : processes) {
      for (LinuxThread each : process.threads()) {
        if (each.number() == number) {
          return each;
        }
      }
    }
    return null;
  }

  /** Tells whether a process is the one that the node was started with. */
  boolean isFirst(LinuxProcess process) {
    return processes.getFirst() == process;
  }

  /** Returns how programs know what the kernel knows by {@code kernelNumber}; 0 for nothing. */
  int numberOf(int kernelNumber) {
    for (LinuxProcess each : processes) {
      if (each.kernelNumber() == kernelNumber) {
        return each.number();
      }
    }
    return 0;
  }

  /** Tells whether all of it ends: processes hear nothing of one another any more. */
  boolean isOver() {
    return isOver;
  }

  void end() {
    isOver = true;
  }

  void exited(int code) {
    exited.accept(code);
  }

  // Pauses.

  boolean isPaused() {
    return isPaused;
  }

  /** Keeps a thread that could go on until the pause ends. */
  void hold(LinuxThread thread) {
    held.add(thread);
  }

  void pause() {
    isPaused = true;
  }

  /** Ends the pause; returns the threads that can go on. */
  List<LinuxThread> resume() {
    isPaused = false;
    List<LinuxThread> free = List.copyOf(held);
    held.clear();
    return free;
  }

  // What it misses.

  /** Writes into the log what a program wanted and cannot have, once for each thing. */
  void lacks(String what) {
    if (missed.add(what)) {
      tell("the simulator does not provide " + what);
    }
  }

  private void tell(String what) {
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
  boolean hasLoops() {
    return hasLoops;
  }

  /** Notes such a loop by its address, and writes the first one into the log. */
  void hasLoop(String address) {
    if (!hasLoops) {
      hasLoops = true;
      tell(
          "preempted a thread that was busy-waiting at address 0x"
              + address
              + "; this run may not be reproducible from its seed");
    }
  }

  /** Returns what programs wanted last and could not have; null if they got all. */
  @Nullable String missed() {
    String refusal = writes.recentRefusal();
    return refusal != null || missed.isEmpty() ? refusal : List.copyOf(missed).getLast();
  }
}
