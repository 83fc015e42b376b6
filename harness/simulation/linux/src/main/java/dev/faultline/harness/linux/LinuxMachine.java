package dev.faultline.harness.linux;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.fs.FileMetadata;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.task.Instrumentation;
import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxSnapshots;
import dev.faultline.harness.linux.task.MachineBoot;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.ProcessLifecycle;
import dev.faultline.harness.linux.task.RunningCommand;
import dev.faultline.harness.linux.task.SimulatedKernel;
import dev.faultline.harness.linux.task.StallSchedule;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Host;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.programs.BusyNodeBackoff;
import dev.faultline.harness.simulation.programs.ContainerCommand;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The simulated machine of a node that runs a Linux program. Its clock and disk survive restarts.
 */
final class LinuxMachine implements NodeMachine {

  /** Supplies the simulated kernel that all machines share, creating it on first use. */
  interface SimulationSupplier {
    SimulatedKernel simulation() throws IOException;
  }

  /** Finds a program of the host, and creates the view of the file system that it needs. */
  interface HostProgramFactory {
    HostProgram of(Launch launch) throws EnvironmentException, IOException;
  }

  private final Setup setup;
  private final SimulationContext context;
  private final LoopbackNetwork network;
  private final int sharedPageSlot;
  private final HostProgramFactory hostPrograms;
  private final SimulationSupplier simulationSupplier;
  private final Set<String> knownProbes;
  private final MachineBoot boot;
  private final LinuxDisk disk;
  private final StallSchedule stalls;
  private MachineProgram program;

  private Consumer<LinuxNode> startListener = _ -> {};
  private int incarnationCount;
  private @Nullable LinuxNode node;
  private @Nullable String unsupportedFeature;
  private @Nullable CallSites sites;
  private BusyNodeBackoff backoff = new BusyNodeBackoff(_ -> {});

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
      MachineProgram program,
      HostProgramFactory hostPrograms,
      Set<String> knownProbes,
      SimulationSupplier simulationSupplier)
      throws IOException {
    this.setup = setup;
    this.context = context;
    this.network = network;
    this.sharedPageSlot = sharedPageSlot;
    this.incarnationCount = incarnationCount;
    this.program = program;
    this.hostPrograms = hostPrograms;
    this.knownProbes = knownProbes;
    this.simulationSupplier = simulationSupplier;
    this.boot =
        new MachineBoot(
            setup.node(),
            new LinuxClock(setup.clock()),
            context.scheduler()::nowNanos,
            setup.container() != null);
    this.stalls = new StallSchedule(context.randomStream("thread stalls of " + setup.node()));
    FileMetadata.normalizePermissions(setup.dataDirectory());
    this.disk =
        new LinuxDisk(
            setup.dataDirectory(),
            context.disks().rules(),
            context.seed().fork("disk of " + setup.node()).random(),
            context.faultRates().withDriftOnly(),
            context.disks().tracksWrites()
                || context.faultRates().rate(SimulatorFault.POWER_LOSS) > 0,
            setup.triggerPowerFailure());
    if (program instanceof HostProgram host) {
      disk.setMounts(List.of(), host.view().scratch()::toHost);
    }
    disk.attach(setup.node(), context, context.scheduler()::nowNanos);
  }

  /** Sets what receives each incarnation, before its program starts. */
  void setStartListener(Consumer<LinuxNode> listener) {
    startListener = listener;
  }

  /** Gives a container that has never started the files of its initialization. */
  void restore(DatabaseInitialization.Result initialized) throws IOException {
    ((InstalledContainer) program).storage().restore(initialized.files());
    boot.powerOff(); // Process 1 must not have the start time that it had during the
    // initialization.
    initialized.nondeterminism().forEach(context.events()::mayNotReproduce);
    Files.writeString(
        setup.log(),
        "[simulation: the entry script initialized this container before the run]\n",
        StandardOpenOption.APPEND);
  }

  @Override
  public List<String> simulationWarnings() {
    return List.of();
  }

  @Override
  public void reportCallsTo(CallSites sites) {
    this.sites = sites;
    sites.onStart(setup.node(), disk);
  }

  @Override
  public void start() throws IOException {
    SimulatedKernel simulation = simulationSupplier.simulation();
    try {
      simulation.onTracerThread(() -> {
        try {
          startOnTracerThread(simulation.lifecycle());
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void startOnTracerThread(ProcessLifecycle lifecycle) throws IOException {
    FileSystemView view = program.prepareStart(lifecycle, disk);
    boot.prepareStart();
    incarnationCount++;
    int incarnation = incarnationCount;
    LinuxNode started =
        new LinuxNode(
            setup.node(),
            sharedPageSlot,
            incarnation,
            boot,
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
    started.backoff().follow(backoff);
    backoff = started.backoff();
    started.reportCallsTo(sites);
    if (sites != null && mayNeedBreakpoints()) {
      started.instrument(new Instrumentation(sites, stalls, context.watch()));
    }
    node = started;
    unsupportedFeature = null;
    disk.onProgramStart();
    if (view.container() != null) {
      Host host = network.hostOf(started);
      view.container()
          .writeNameFiles(
              host == null ? InetAddresses.forString("127.0.0.1") : host.address(),
              network.names(setup.node()));
      network.startNameServer(setup.node());
      network.endTimeWait(setup.node());
    }
    startListener.accept(started);
    program.start(lifecycle, started);
  }

  @Override
  public ContainerCommand execute(Launch command) throws IOException {
    if (node == null || node.processes().isEmpty() || node.view().container() == null) {
      throw new IOException(setup.node() + " has no running container");
    }
    return RunningCommand.start(simulationSupplier.simulation(), node, command);
  }

  /** A run with failpoints counts as having disk faults. */
  private boolean mayNeedBreakpoints() {
    return context.disks().tracksWrites()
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
      setup.onExit().accept(RunningCommand.exitCode(waitStatus));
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
    if (running != null && !running.processes().isEmpty()) {
      SimulatedKernel simulation = simulationSupplier.simulation();
      simulation.onTracerThread(() -> program.terminate(simulation.lifecycle(), running));
    }
  }

  @Override
  public void install(Launch launch) throws EnvironmentException, IOException {
    replaceProgram(hostPrograms.of(launch));
  }

  @Override
  public void install(NodeContainer container) throws EnvironmentException, IOException {
    if (!(program instanceof InstalledContainer current)) {
      throw new EnvironmentException(
          setup.node() + " runs a program of this machine, so it cannot change to an image",
          "Give both versions as images, or both as programs.");
    }
    replaceProgram(current.successor(container));
  }

  private void replaceProgram(MachineProgram next) throws IOException {
    program.uninstall(disk);
    program = next;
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
    program.losePower();
    boot.powerOff();
  }

  private void applyPendingPowerLoss() throws IOException {
    if (disk.onProgramExit()) {
      program.losePower();
      boot.powerOff();
    }
  }

  @Override
  public void close() throws IOException {
    try {
      program.uninstall(disk);
    } finally {
      disk.close();
    }
  }

  @Override
  public void copySharedVolumes(Path root) throws IOException {
    if (program instanceof InstalledContainer container) {
      container.storage().copySharedVolumes(root);
    }
  }

  @Override
  public NodeSnapshot snapshot(@Nullable Path directory) throws IOException {
    if (program instanceof InstalledContainer container && directory != null) {
      container.copyOtherFiles(directory.resolve(NodeSnapshot.CONTAINER));
    }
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
  public long stalledUntilNanos() {
    return disk.stalledUntilNanos();
  }

  @Override
  public @Nullable String unsupportedFeature() {
    return unsupportedFeature;
  }
}
