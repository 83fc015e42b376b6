package dev.faultline.harness.linux;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.fs.PrivateDirectories;
import dev.faultline.harness.linux.syscalls.Syscalls;
import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.MachineBoot;
import dev.faultline.harness.linux.task.SimulatedKernel;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of running one program in the simulator.
 *
 * @param output its standard output and standard error
 * @param status its wait(2) status
 * @param time the virtual time that it took
 * @param possibleCause the refusal that could explain its exit, if any
 */
record OneProgram(String output, int status, Duration time, @Nullable String possibleCause) {

  /** Runs a program to its end on a node of its own. */
  static OneProgram run(Path folder, long seed, String... command) throws IOException {
    return run(folder, seed, NodeWatch.NONE, command);
  }

  /** Like the other method, and reports each system call to {@code watch}. */
  static OneProgram run(Path folder, long seed, NodeWatch watch, String... command)
      throws IOException {
    Confinement confinement;
    try {
      confinement = HostCheck.require();
    } catch (EnvironmentException e) {
      throw new IOException(e);
    }
    return run(folder, seed, watch, new Options(confinement, List.of(), false), command);
  }

  /**
   * How a program is run.
   *
   * @param inputs what it can read even below {@code /tmp}
   * @param losesPower whether all unsynced changes are undone after it has exited
   * @param clockFaults the clock faults, by the virtual time at which each is applied
   * @param diskFaults the state of the disk while it runs
   */
  record Options(
      Confinement confinement,
      List<Path> inputs,
      boolean losesPower,
      Map<Duration, ClockState> clockFaults,
      DiskState diskFaults) {

    Options(
        Confinement confinement,
        List<Path> inputs,
        boolean losesPower,
        Map<Duration, ClockState> clockFaults) {
      this(confinement, inputs, losesPower, clockFaults, DiskState.HEALTHY);
    }

    Options(Confinement confinement, List<Path> inputs, boolean losesPower) {
      this(confinement, inputs, losesPower, Map.of());
    }
  }

  /** Runs a program, and passes its node to {@code created} before it starts. */
  static OneProgram run(
      Path folder, Consumer<LinuxNode> created, NodeWatch watch, String... command)
      throws IOException {
    try {
      return run(
          folder, 1, watch, new Options(HostCheck.require(), List.of(), false), created, command);
    } catch (EnvironmentException e) {
      throw new IOException(e);
    }
  }

  static OneProgram run(Path folder, long seed, NodeWatch watch, Options options, String... command)
      throws IOException {
    return run(folder, seed, watch, options, _ -> {}, command);
  }

  static OneProgram run(
      Path folder,
      long seed,
      NodeWatch watch,
      Options options,
      Consumer<LinuxNode> created,
      String... command)
      throws IOException {
    VirtualScheduler scheduler = new VirtualScheduler();
    Seed chance = new Seed(seed);
    int[] status = {-1};
    // Keeps the simulator's own files out of the program's directory.
    Path ours = folder.resolveSibling(folder.getFileName() + ".ours");
    Path log = Files.createDirectories(ours).resolve("log");
    LoopbackNetwork network =
        new LoopbackNetwork(
            scheduler,
            new SimulatedNetwork(
                scheduler, chance.fork("network").random(), SimulatorFaultRates.CALM),
            scheduler::nowNanos);
    SimulatedClock clock =
        new SimulatedClock(SimulatorFaultRates.CALM, chance.fork("clock").random());
    options.clockFaults.forEach(
        (time, state) -> scheduler.at(time.toNanos(), () -> clock.setState(state, time.toNanos())));
    LinuxDisk disk =
        new LinuxDisk(
            folder,
            CrashRules.standard(),
            chance.fork("disk").random(),
            SimulatorFaultRates.CALM,
            true,
            () -> {});
    disk.setFaults(options.diskFaults);
    try (PrivateDirectories directories = new PrivateDirectories(ours.resolve("private"));
        SimulatedKernel world =
            Syscalls.createKernel(scheduler, network, chance.fork("turns").random(), watch, ours)) {
      LinuxNode node =
          new LinuxNode(
              "n1",
              0,
              1,
              new MachineBoot(
                  "n1", new LinuxClock(clock), scheduler::nowNanos, /* isContainer= */ false),
              chance.fork("chance").random(),
              chance.fork("rdrand").random(),
              disk,
              new FileSystemView(options.confinement, directories, List.of(folder), options.inputs),
              scheduler::nowNanos,
              log,
              code -> status[0] = code);
      created.accept(node);
      world.onTracerThread(() -> {
        try {
          world
              .lifecycle()
              .start(
                  node,
                  List.of(command),
                  List.of("PATH=/usr/bin:/bin", "HOME=" + directories.home()),
                  folder);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
      while (status[0] < 0 && scheduler.runNext()) {
        // The condition runs one task.
      }
      if (options.losesPower) {
        disk.model().losePower(chance.fork("power").random(), /* losesAll= */ true);
      }
      disk.close();
      String output = Files.readString(log);
      directories.close(); // Also removes directories that the program has made inaccessible.
      FileTree.delete(ours);
      return new OneProgram(
          output,
          status[0],
          Duration.ofNanos(scheduler.nowNanos()),
          node.refusals().possibleExitCause());
    }
  }
}
