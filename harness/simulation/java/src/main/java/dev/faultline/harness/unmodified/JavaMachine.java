package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.programs.BusyNodeBackoff;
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
  private static final int SIGTERM_EXIT_CODE = 143;

  private final Setup setup;
  private final SimulationContext context;
  private final JavaFdTable files;
  private final JavaThreadScheduler threadScheduler;
  private JavaCommand command;
  private final JavaDisk disk;
  private @Nullable JavaProcess process;
  private @Nullable String unsupportedFeature;
  private @Nullable CallSites sites;
  private BusyNodeBackoff backoff = new BusyNodeBackoff(_ -> {});

  /**
   * Creates a machine without starting its program.
   *
   * @throws EnvironmentException if the program cannot run inside this JVM
   */
  JavaMachine(
      Setup setup,
      SimulationContext context,
      JavaFdTable files,
      JavaThreadScheduler threadScheduler)
      throws EnvironmentException, IOException {
    this.setup = setup;
    this.context = context;
    this.files = files;
    this.threadScheduler = threadScheduler;
    this.command = JavaCommand.of(setup.launch());
    this.disk =
        new JavaDisk(
            setup.dataDirectory(),
            context.disks().rules(),
            context.seed().fork("disk of " + setup.node()).random(),
            context.randomStream("blackouts of " + setup.node()),
            context.faultRates().withDriftOnly(),
            context.disks().tracksWrites()
                || context.faultRates().rate(SimulatorFault.POWER_LOSS) > 0
                || context.faultRates().rate(SimulatorFault.CRASH_AFTER_WRITE) > 0,
            setup.triggerPowerFailure());
    disk.attach(setup.node(), context, threadScheduler::now);
  }

  @Override
  public List<String> simulationWarnings() {
    return command.differences();
  }

  @Override
  public void reportCallsTo(CallSites sites) {
    this.sites = sites;
    sites.onStart(setup.node(), disk);
  }

  @Override
  public void start() throws IOException {
    JavaProcess started =
        new JavaProcess(
            setup.node(),
            command,
            setup.dataDirectory(),
            disk,
            setup.log(),
            setup.clock(),
            code -> context.scheduler().post(() -> onExit(code)));
    if (sites != null) {
      started.reportCallsTo(sites, new StackCache(command.applicationClasses()));
    }
    started.backoff().follow(backoff);
    backoff = started.backoff();
    process = started;
    disk.onProgramStart();
    JavaCommand installed = command;
    threadScheduler.start(started, () -> started.runMain(installed));
  }

  private void onExit(int code) {
    if (process != null && process.isDead()) { // Otherwise it was killed in the meantime.
      setup.onExit().accept(code);
    }
  }

  @Override
  public void kill() throws IOException {
    JavaProcess last = process;
    if (last != null) {
      last.kill();
      files.closeAllOf(last);
      threadScheduler.discardThreads(last);
      disk.forgetDescriptors();
      last.ignoredFeatures().forEach(context.events()::featureIgnored);
      unsupportedFeature = last.unsupportedFeature();
      process = null;
      disk.onProgramExit();
    }
  }

  @Override
  public void terminate() {
    JavaProcess running = process;
    if (running != null && !running.isDead()) {
      threadScheduler.start(running, () -> running.exit(SIGTERM_EXIT_CODE));
    }
  }

  @Override
  public void install(Launch launch) throws EnvironmentException {
    command = JavaCommand.of(launch);
  }

  @Override
  public void makeWritesDurable() throws IOException {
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
      disk.setFaultRates(settings);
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
  public NodeSnapshot snapshot(@Nullable Path directory) {
    List<NodeSnapshot.ThreadStack> stacks = new ArrayList<>();
    for (Thread each : process == null ? List.<Thread>of() : process.threads().live()) {
      stacks.add(
          new NodeSnapshot.ThreadStack(
              "thread \"" + each.getName() + "\": " + each.getState(), JavaStacks.of(each)));
    }
    return new NodeSnapshot(stacks, List.of());
  }

  @Override
  public long syncCount() {
    return disk.syncCount();
  }

  @Override
  public boolean hasDiskFailed() {
    return disk.hasReturnedError();
  }

  @Override
  public long stalledUntilNanos() {
    return disk.stalledUntilNanos();
  }

  @Override
  public @Nullable String unsupportedFeature() {
    return ranOutOfMemory()
        ? "memory; raise the heap size with FAULTLINE_HEAP"
        : unsupportedFeature;
  }

  /** Returns whether the node's log shows an OutOfMemoryError. All nodes share this JVM's heap. */
  private boolean ranOutOfMemory() {
    try (Stream<String> lines = Files.lines(setup.log(), StandardCharsets.ISO_8859_1)) {
      return lines.anyMatch(line -> line.contains("java.lang.OutOfMemoryError"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
