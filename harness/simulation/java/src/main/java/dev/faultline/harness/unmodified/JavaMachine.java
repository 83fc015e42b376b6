package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.Surroundings;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simulated machine whose node is a Java program that runs inside this JVM. */
final class JavaMachine implements NodeMachine {

  /** The exit code of a JVM that has handled SIGTERM. */
  private static final int TERMINATED = 143;

  private final Setup setup;
  private final Surroundings around;
  private final JavaFiles files;
  private final JavaWorld world;
  private JavaCommand command;
  private final JavaDisk disk;
  private @Nullable JavaProcess process;
  private @Nullable String missed;
  private @Nullable CallSites sites;

  /**
   * Creates a machine without starting its program.
   *
   * @throws EnvironmentException if the program cannot run inside this JVM
   */
  JavaMachine(Setup setup, Surroundings around, JavaFiles files, JavaWorld world)
      throws EnvironmentException, IOException {
    this.setup = setup;
    this.around = around;
    this.files = files;
    this.world = world;
    this.command = JavaCommand.of(setup.launch());
    this.disk =
        new JavaDisk(
            setup.folder(),
            around.seed().fork("disk of " + setup.node()).random(),
            around.randomStream("blackouts of " + setup.node()),
            around.settings().calm(),
            around.breaksDisks()
                || around.settings().rate(SimulatorFault.POWER_LOSS) > 0
                || around.settings().rate(SimulatorFault.CRASH_AFTER_WRITE) > 0,
            setup.powerFails());
    disk.trace(setup.node(), around, world::now);
  }

  @Override
  public List<String> differences() {
    return command.differences();
  }

  @Override
  public void reportCallsTo(CallSites sites) {
    this.sites = sites;
  }

  @Override
  public void start() throws IOException {
    JavaProcess begun =
        new JavaProcess(
            setup.node(),
            command,
            setup.folder(),
            disk,
            setup.log(),
            setup.clock(),
            code -> around.scheduler().post(() -> exited(code)));
    if (sites != null) {
      begun.reportCallsTo(sites);
    }
    process = begun;
    disk.onProgramStart();
    JavaCommand installed = command;
    world.start(begun, () -> begun.main(installed));
  }

  private void exited(int code) {
    if (process != null && process.isDead()) { // Otherwise it was killed in the meantime.
      setup.exited().accept(code);
    }
  }

  @Override
  public void kill() throws IOException {
    JavaProcess last = process;
    if (last != null) {
      last.kill();
      files.forget(last);
      world.forget(last);
      disk.forgetDescriptors();
      missed = last.missed();
      process = null;
      disk.onProgramExit();
    }
  }

  @Override
  public void terminate() {
    JavaProcess running = process;
    if (running != null && !running.isDead()) {
      world.start(running, () -> running.exit(TERMINATED));
    }
  }

  @Override
  public void install(Launch launch) throws EnvironmentException {
    command = JavaCommand.of(launch);
  }

  @Override
  public void forgetUnsyncedWrites() throws IOException {
    disk.model().forgetAll();
  }

  @Override
  public void losePower() throws IOException {
    if (process != null) {
      files.losePower(process);
    }
    kill();
    disk.losePower();
  }

  @Override
  public void pause() {
    if (process != null) {
      process.pause();
    }
  }

  @Override
  public void resume() {
    if (process != null) {
      process.resume();
    }
  }

  @Override
  public void setFaultRates(SimulatorFaultRates settings) {
    try {
      disk.applySettings(settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void setDisk(DiskState state) {
    disk.setFaults(state);
    if (process == null) { // The kill may come before the planned power loss.
      try {
        disk.onProgramExit();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public DiskState disk() {
    return disk.faults();
  }

  @Override
  public void close() throws IOException {
    disk.close();
  }

  @Override
  public NodeSnapshot snapshot(Path directory) {
    List<NodeSnapshot.ThreadStack> stacks = new ArrayList<>();
    for (Thread each : process == null ? List.<Thread>of() : process.threads().live()) {
      stacks.add(
          new NodeSnapshot.ThreadStack(
              "thread \"" + each.getName() + "\": " + each.getState(), JavaStacks.of(each)));
    }
    return new NodeSnapshot(stacks, List.of());
  }

  @Override
  public long syncs() {
    return disk.syncs();
  }

  @Override
  public boolean hasDiskRefused() {
    return disk.hasReturnedError();
  }

  @Override
  public @Nullable String missed() {
    return hadNoMemory() ? "memory; raise the heap size with FAULTLINE_HEAP" : missed;
  }

  /** Returns whether the node's log shows an OutOfMemoryError. All nodes share this JVM's heap. */
  private boolean hadNoMemory() {
    try (Stream<String> lines = Files.lines(setup.log(), StandardCharsets.ISO_8859_1)) {
      return lines.anyMatch(line -> line.contains("java.lang.OutOfMemoryError"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
