package dev.faultline.harness.simulation.programs;

import dev.faultline.checkers.logs.ExitCause;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** The life cycle of one node of a {@link ProgramCluster}, across restarts and replacements. */
final class ProgramNode implements VirtualCluster.Node {

  /**
   * The state that all nodes of a cluster share.
   *
   * @param onExit receives a node's name and exit code
   * @param onPowerFailure receives the name of a node that should lose power
   */
  record Context(
      NodeProvisioner provisioner,
      MachineFactory factory,
      LoopbackNetwork network,
      CallSites sites,
      ObjIntConsumer<String> onExit,
      Consumer<String> onPowerFailure) {}

  private final String name;
  private final NodeAddresses addresses;
  private final SimulatedClock clock;
  private final Context context;
  private NodeMachine machine;
  private @Nullable NodeContainer container;
  private NodeSupervisor supervisor = NodeSupervisor.NONE;

  /** Whether the node has been wiped, and must join the cluster as a new member. */
  private boolean isReplaced;

  private NodeCondition condition = NodeCondition.DOWN;

  /** The active faults that may legitimately make the node exit. */
  private final Set<String> faultsThatMayCrash = new LinkedHashSet<>();

  /**
   * Whether the node has ever lost power. The lost data may cause a failure several restarts later.
   */
  private boolean hasLostPower;

  /** Whether the running program has been asked to shut down. */
  private boolean isTerminating;

  private boolean isUpgraded;
  private boolean isPowerLossPlanned;

  /** The number of fsyncs by machines that have since been replaced. */
  private long earlierSyncs;

  ProgramNode(NodeAddresses addresses, SimulatedClock clock, Context context)
      throws EnvironmentException, IOException {
    this.name = addresses.node();
    this.addresses = addresses;
    this.clock = clock;
    this.context = context;
    this.machine = createMachine(addresses);
  }

  private NodeMachine createMachine(NodeAddresses node) throws EnvironmentException, IOException {
    if (context.provisioner.runsInContainer(name)) {
      NodeContainer container = prepareContainer(node, false);
      return context.factory.machine(machineSetup(container.launch()).in(container));
    }
    return context.factory.machine(machineSetup(context.provisioner.prepareLaunch(node, false)));
  }

  private NodeMachine.Setup machineSetup(Launch launch) {
    return new NodeMachine.Setup(
        name,
        launch,
        context.provisioner.forMachine(name, dataDirectory()),
        context.provisioner.outputDirectory(name),
        context.provisioner.logFile(name),
        clock,
        code -> context.onExit.accept(name, code),
        () -> context.onPowerFailure.accept(name));
  }

  private NodeContainer prepareContainer(NodeAddresses node, boolean upgraded)
      throws EnvironmentException, IOException {
    container = context.provisioner.prepareContainer(node, upgraded, isReplaced);
    return container;
  }

  /** Returns the current container of a node that runs in one. */
  NodeContainer container() {
    return Objects.requireNonNull(container);
  }

  void setSupervisor(NodeSupervisor next) {
    supervisor = next;
  }

  NodeAddresses addresses() {
    return addresses;
  }

  Path dataDirectory() {
    return context.provisioner.dataDirectory(name);
  }

  /** Returns the current machine, which changes when the node is replaced. */
  NodeMachine machine() {
    return machine;
  }

  /** Returns the number of fsyncs by all machines that the node has had. */
  long syncs() {
    return earlierSyncs + machine.syncCount();
  }

  boolean isAlive() {
    return condition == NodeCondition.RUNNING || condition == NodeCondition.PAUSED;
  }

  @Override
  public NodeCondition condition() {
    return condition;
  }

  @Override
  public void start() throws IOException {
    if (!isAlive() && supervisor.mayStart()) {
      new ProgramOutput(context.provisioner.outputDirectory(name)).rotate();
      context.network.halfOpenConnections().powerOn(name);
      machine.reportCallsTo(context.sites);
      machine.start();
      condition = NodeCondition.RUNNING;
      supervisor.started();
    }
  }

  @Override
  public void kill() throws IOException {
    powerOffIfPlanned();
    machine.kill();
    supervisor.stopped();
    condition = NodeCondition.DOWN;
    isTerminating = false;
  }

  @Override
  public void pause() {
    if (isAlive()) {
      supervisor.paused();
      machine.pause();
      condition = NodeCondition.PAUSED;
    }
  }

  @Override
  public void resume() {
    if (condition == NodeCondition.PAUSED) {
      condition = NodeCondition.RUNNING;
      machine.resume();
      supervisor.resumed();
    }
  }

  @Override
  public void unplug(boolean isUnplugged) {
    context.network.setUnplugged(name, isUnplugged);
  }

  @Override
  public boolean isUnplugged() {
    return context.network.isUnplugged(name);
  }

  @Override
  public SimulatedClock clock() {
    return clock;
  }

  @Override
  public void setDisk(DiskState state) {
    machine.setDisk(state);
    isPowerLossPlanned = state.losesUnsyncedWrites();
    if (!isAlive()) {
      powerOffIfPlanned();
    }
  }

  /** A planned power loss consists of a disk fault and a kill, in either order. */
  private void powerOffIfPlanned() {
    if (isPowerLossPlanned) {
      context.network.halfOpenConnections().powerOff(name);
    }
  }

  @Override
  public DiskState disk() {
    return machine.disk();
  }

  @Override
  public long stalledUntilNanos() {
    return machine.stalledUntilNanos();
  }

  /** Requests a graceful shutdown. */
  void terminate() throws IOException {
    isTerminating = isAlive();
    machine.terminate();
  }

  /** Selects the version that the next start runs. */
  void install(boolean upgraded) throws IOException {
    try {
      install(addresses, upgraded);
      isUpgraded = upgraded;
    } catch (EnvironmentException e) {
      throw new IOException(e.what(), e);
    }
  }

  private void install(NodeAddresses node, boolean upgraded)
      throws EnvironmentException, IOException {
    if (context.provisioner.runsInContainer(name)) {
      machine.install(prepareContainer(node, upgraded));
    } else {
      machine.install(context.provisioner.prepareLaunch(node, upgraded));
    }
  }

  /** Kills the node and deletes its data. */
  void erase() throws IOException {
    kill();
    isReplaced = true;
    machine.close(); // No power loss may bring the old files back.
    FileTree.deleteContents(dataDirectory());
  }

  /** Gives an erased node that is down a new machine, configured with the current members. */
  void prepareToJoin(List<String> members, SimulatorFaultRates rates)
      throws EnvironmentException, IOException {
    if (!isReplaced || isAlive()) {
      return;
    }
    earlierSyncs += machine.syncCount();
    NodeAddresses joining = addresses.joining(members);
    context.provisioner.writeConfigurationFiles(joining);
    machine = createMachine(joining);
    if (isUpgraded) {
      install(joining, true);
    }
    machine.setFaultRates(rates);
  }

  /** Returns whether a random power failure of this node may also hit other nodes. */
  boolean sharesPowerFailures(SimulatorFaultRates rates) {
    return context.factory.sharesPowerFailures(rates);
  }

  void losePower() throws IOException {
    condition = NodeCondition.DOWN;
    hasLostPower = true;
    isTerminating = false;
    context.network.halfOpenConnections().powerOff(name);
    machine.losePower();
    supervisor.stopped();
  }

  /** Records whether {@code fault} may currently make the node exit. */
  void allowExit(String fault, boolean isAllowed) {
    if (isAllowed) {
      faultsThatMayCrash.add(fault);
    } else {
      faultsThatMayCrash.remove(fault);
    }
  }

  /**
   * Handles a node's exit. An exit that the simulator may have caused is not reported as a crash of
   * the system.
   */
  void handleExit(int code, ClusterEvents events) throws IOException {
    boolean wasTerminating = isTerminating;
    Path log = context.provisioner.logFile(name);
    boolean isExpected =
        machine.hasDiskFailed()
            || (wasTerminating && AllowedExit.ORDERLY.includes(code, log))
            || AllowedExit.during(faultsThatMayCrash).includes(code, log);
    kill();
    if (isExpected) {
      return; // The node is restarted when the disk recovers or the fault ends.
    }
    String unsupportedFeature = machine.unsupportedFeature();
    // A restart policy must not hide a failure that the simulator has caused.
    if (!wasTerminating
        && (code == 0 || unsupportedFeature == null)
        && supervisor.acceptExit(code)) {
      return;
    }
    condition = NodeCondition.EXITED;
    if (unsupportedFeature == null) {
      events.exited(new NodeExit(name, code, hasLostPower ? ExitCause.AFTER_POWER_LOSS : ""));
    } else {
      events.lost(RefusalMessage.of(name, code, unsupportedFeature, log));
    }
  }
}
