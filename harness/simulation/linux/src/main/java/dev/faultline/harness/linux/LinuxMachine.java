package dev.faultline.harness.linux;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.linux.abi.Signal;
import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.fs.FileMetadata;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.task.Instrumentation;
import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.LinuxSnapshots;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SignalInfo;
import dev.faultline.harness.linux.task.SimulatedKernel;
import dev.faultline.harness.linux.task.StallSchedule;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The simulated machine of a node that runs a Linux program. Its clock and disk survive restarts.
 */
final class LinuxMachine implements NodeMachine {

  /** Supplies the simulated kernel that all machines share, creating it on first use. */
  interface SimulationSupplier {
    SimulatedKernel simulation() throws IOException;
  }

  /** Creates the machine's view of the file system, in which a program's code must be visible. */
  interface ViewFactory {
    FileSystemView of(ProgramInvocation program) throws EnvironmentException, IOException;
  }

  private final Setup setup;
  private final SimulationContext context;
  private final LoopbackNetwork network;
  private final int sharedPageSlot;
  private final ViewFactory viewFactory;
  private final SimulationSupplier simulationSupplier;
  private final Set<String> knownProbes;
  private final LinuxClock clock;
  private final LinuxDisk disk;
  private final StallSchedule stalls;
  private ProgramInvocation program;
  private FileSystemView view;
  private int incarnationCount;
  private @Nullable LinuxNode node;
  private @Nullable String unsupportedFeature;
  private @Nullable CallSites sites;

  /**
   * Creates a machine whose program has not started.
   *
   * @param sharedPageSlot its slot in the {@link SharedPage}
   * @param incarnationCount how many times a program has already been started under this name
   * @param knownProbes the unsupported features that those programs requested at start-up and ran
   *     without; this machine adds to the set
   */
  LinuxMachine(
      Setup setup,
      SimulationContext context,
      LoopbackNetwork network,
      int sharedPageSlot,
      int incarnationCount,
      ProgramInvocation program,
      ViewFactory viewFactory,
      Set<String> knownProbes,
      SimulationSupplier simulationSupplier)
      throws EnvironmentException, IOException {
    this.setup = setup;
    this.context = context;
    this.network = network;
    this.sharedPageSlot = sharedPageSlot;
    this.incarnationCount = incarnationCount;
    this.program = program;
    this.viewFactory = viewFactory;
    this.view = viewFactory.of(program);
    this.knownProbes = knownProbes;
    this.simulationSupplier = simulationSupplier;
    this.clock = new LinuxClock(setup.clock());
    this.stalls = new StallSchedule(context.randomStream("thread stalls of " + setup.node()));
    FileMetadata.normalizePermissions(setup.dataDirectory());
    this.disk =
        new LinuxDisk(
            setup.dataDirectory(),
            context.seed().fork("disk of " + setup.node()).random(),
            context.faultRates().withDriftOnly(),
            context.hasDiskFaults() || context.faultRates().rate(SimulatorFault.POWER_LOSS) > 0,
            setup.triggerPowerFailure());
    disk.enableTracing(setup.node(), context, context.scheduler()::nowNanos);
  }

  @Override
  public List<String> simulationWarnings() {
    return List.of();
  }

  @Override
  public void reportCallsTo(CallSites sites) {
    this.sites = sites;
  }

  @Override
  public void start() throws IOException {
    SimulatedKernel simulation = simulationSupplier.simulation();
    incarnationCount++;
    int incarnation = incarnationCount;
    LinuxNode started =
        new LinuxNode(
            setup.node(),
            sharedPageSlot,
            incarnation,
            clock,
            context.seed().fork("chance of " + setup.node() + ", life " + incarnation).random(),
            context
                .seed()
                .fork("rdrand of " + setup.node() + ", incarnation " + incarnation)
                .random(),
            disk,
            view,
            context.scheduler()::nowNanos,
            setup.log(),
            status -> context.scheduler().post(() -> reportExit(incarnation, status)));
    started.refusals().addKnownProbes(knownProbes);
    started.reportCallsTo(sites);
    if (sites != null && mayNeedBreakpoints()) {
      started.instrument(new Instrumentation(sites, stalls, context.watch()));
    }
    node = started;
    unsupportedFeature = null;
    disk.onProgramStart();
    ProgramInvocation portable = PortableInvocation.of(program, view);
    try {
      simulation.onTracerThread(() -> {
        try {
          simulation
              .lifecycle()
              .start(started, portable.command(), portable.environment(), setup.dataDirectory());
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** A run with failpoints counts as having disk faults. */
  private boolean mayNeedBreakpoints() {
    return context.hasDiskFaults()
        || context.watch() instanceof FunctionCoverage
        || !StallSchedule.kindsOf(context.faultRates()).isEmpty();
  }

  /**
   * The program has not run yet when its descriptors are replaced. Calls on them are traced from
   * its first scheduled call on, and a shell makes such a call before it uses its streams.
   */
  @Override
  public void startWithStreams(Descriptor input, Descriptor output) throws IOException {
    start();
    FdTable fds = Objects.requireNonNull(node).processes().getFirst().fds();
    fds.put(0, new OpenDescriptor(input, /* isNonBlocking= */ false), /* isCloseOnExec= */ false);
    fds.put(1, new OpenDescriptor(output, /* isNonBlocking= */ false), /* isCloseOnExec= */ false);
  }

  /**
   * Reports a program's exit code, as a shell would, unless it has been killed or restarted since.
   */
  private void reportExit(int incarnation, int waitStatus) {
    if (node != null && incarnation == incarnationCount) {
      int signal = waitStatus & 0x7f;
      setup.onExit().accept(signal == 0 ? waitStatus >> Byte.SIZE & 0xff : 128 + signal);
    }
  }

  @Override
  public void kill() throws IOException {
    LinuxNode last = node;
    if (last != null) {
      node = null;
      SimulatedKernel simulation = simulationSupplier.simulation();
      simulation.onTracerThread(() -> simulation.lifecycle().killAll(last));
      applyPendingPowerLoss();
      unsupportedFeature = last.refusals().possibleExitCause();
      last.nondeterminismReasons()
          .forEach(reason -> context.events().mayNotReproduce(setup.node() + ": " + reason));
      last.ignoredFeatures().forEach(context.events()::featureIgnored);
      last.hostFiles().forEach(context.events()::usedHostFile);
      knownProbes.addAll(last.refusals().survivedProbes());
    }
  }

  @Override
  public void terminate() throws IOException {
    LinuxNode running = node;
    if (running != null) {
      SimulatedKernel simulation = simulationSupplier.simulation();
      simulation.onTracerThread(() -> {
        for (LinuxProcess each : List.copyOf(running.processes())) {
          if (!each.hasExited()) {
            simulation.lifecycle().signals().send(each, SignalInfo.toProcess(Signal.SIGTERM, 0));
          }
        }
      });
    }
  }

  @Override
  public void install(Launch launch) throws EnvironmentException, IOException {
    program = ProgramInvocation.of(launch);
    view = viewFactory.of(program);
  }

  @Override
  public void makeWritesDurable() throws IOException {
    disk.model().forgetAll();
  }

  @Override
  public void losePower() throws IOException {
    if (node != null) {
      network.losePower(node);
    }
    kill();
    disk.losePower();
    view.directories().losePower();
  }

  private void applyPendingPowerLoss() throws IOException {
    if (disk.onProgramExit()) {
      view.directories().losePower();
    }
  }

  @Override
  public void close() throws IOException {
    disk.close();
  }

  @Override
  public NodeSnapshot snapshot(Path directory) throws IOException {
    return node == null
        ? NodeSnapshot.EMPTY
        : LinuxSnapshots.take(simulationSupplier.simulation(), node, directory);
  }

  @Override
  public void pause() {
    if (node != null) {
      node.pause();
    }
  }

  @Override
  public void resume() {
    if (node != null) {
      try {
        simulationSupplier.simulation().resume(node);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void setFaultRates(SimulatorFaultRates settings) {
    stalls.setFaultRates(settings);
    try {
      disk.setFaultRates(settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void beginRecovery() {
    disk.beginRecovery();
  }

  @Override
  public void setDisk(DiskState state) {
    disk.setFaults(state);
    if (node == null) { // The kill may come before the planned power loss.
      try {
        applyPendingPowerLoss();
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
  public boolean hasDiskFailed() {
    return disk.hasReturnedError();
  }

  @Override
  public @Nullable String unsupportedFeature() {
    return unsupportedFeature;
  }
}
