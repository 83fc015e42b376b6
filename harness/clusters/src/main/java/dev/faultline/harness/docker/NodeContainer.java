package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.google.common.collect.Maps;
import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.ClusterNode;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.compose.CleanExits;
import dev.faultline.harness.compose.ContainerState;
import dev.faultline.harness.compose.CrashLoopDetector;
import dev.faultline.harness.compose.HealthRecheck;
import dev.faultline.harness.compose.RestartBackoff;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The life cycle of one node, across restarts and replacements of its container. */
final class NodeContainer implements ClusterNode {

  private static final int STOP_TIMEOUT_SECONDS = 3;

  /** Added to the grace period of a shutdown, so that it is the nemesis that kills the node. */
  private static final Duration SHUTDOWN_MARGIN = Duration.ofSeconds(20);

  private static final Duration RESET_TIMEOUT = Duration.ofSeconds(2);

  /** One version of the node: its image, and its command for joining the given members. */
  private record Version(Service service, Function<List<String>, Launch> launchForMembers) {}

  private final DockerInfrastructure infrastructure;
  private final DockerClient client;
  private final Pod pod;
  private final String node;
  private final Version originalVersion;
  private final ContainerFactory factory;
  private final Path log;
  private final ProgramOutput output;
  private final NodeDisk disk;
  private final RestartBackoff backoff;
  private final HealthRecheck recheck = new HealthRecheck(System::nanoTime);
  private final CrashLoopDetector crashLoop = new CrashLoopDetector(System::nanoTime);
  private final CommandRunner commandRunner;

  private @Nullable Version upgradedVersion;
  private volatile Version installedVersion;
  private Launch command;
  private volatile ContainerHandle container;
  private AllowedExit allowedExit = AllowedExit.NONE;
  private boolean isStopRequested;
  private volatile @Nullable ContainerIncarnation incarnation;

  /**
   * Creates a node's container in the network namespace of its pod, without starting it.
   *
   * @param commands returns the launch command for joining the given members or, for an empty list,
   *     for an initial member of the cluster
   * @param certificates a directory to copy into the container; null without TLS
   * @param disk holds the node's data if it supports fault injection; otherwise the data stays in
   *     the container
   */
  NodeContainer(
      DockerInfrastructure infrastructure,
      String node,
      Function<List<String>, Launch> commands,
      @Nullable Path certificates,
      Path log,
      NodeDisk disk)
      throws IOException {
    this.infrastructure = infrastructure;
    this.client = infrastructure.engine.client();
    this.pod = Objects.requireNonNull(infrastructure.pods.get(node), node);
    this.node = node;
    this.originalVersion =
        new Version(Objects.requireNonNull(infrastructure.services.get(node), node), commands);
    this.installedVersion = originalVersion;
    this.log = log;
    this.backoff = new RestartBackoff(originalVersion.service().restart(), System::nanoTime);
    this.output = new ProgramOutput(log.toAbsolutePath().resolveSibling(""));
    this.disk = disk;
    this.factory = new ContainerFactory(infrastructure, node, certificates, output, disk);
    this.commandRunner = infrastructure.commands(node, output, this::watchExit);
    this.command = commands.apply(List.of());
    try {
      this.container = factory.create(originalVersion.service(), command);
      container.rename(infrastructure.containerName(node));
    } catch (DockerException e) {
      throw new IOException("cannot create the container of " + node + ": " + e.getMessage(), e);
    }
  }

  /** Sets the commands of the new version, as those of the constructor are for the original. */
  void prepareUpgrade(Function<List<String>, Launch> commands) {
    upgradedVersion =
        new Version(
            Objects.requireNonNull(infrastructure.upgradedServices.get(node), node), commands);
  }

  private Service service() {
    return installedVersion.service();
  }

  @Override
  public Map<String, Milestone> startDependencies() {
    return service().startsAfter();
  }

  @Override
  public boolean hasReached(Milestone milestone) throws IOException {
    return container.readiness().hasReached(milestone);
  }

  @Override
  public Optional<CommandRunner> commands() {
    return service().usesHostNames() ? Optional.of(commandRunner) : Optional.empty();
  }

  /** Returns a test of whether the current incarnation is over, or has been replaced. */
  private BooleanSupplier watchExit() {
    ContainerIncarnation current = incarnation;
    return () -> current == null || current.isExitedOrKilled();
  }

  @Override
  public boolean reportsHealth() throws IOException {
    crashLoop.check();
    if (isFinishedJob()) {
      return true;
    }
    ContainerState state = container.readiness();
    return (infrastructure.cleanExits.isFaultInjected()
            && state.awaitsHealth()
            && container.passesRecheck(
                recheck, task -> infrastructure.schedule(Duration.ZERO, task)))
        || state.reportsHealth();
  }

  /**
   * Returns whether an unrequested exit is acceptable. That is so if the service's restart policy
   * applies, in which case a restart is scheduled, or if {@link CleanExits} accepts it.
   */
  private boolean acceptExitOrScheduleRestart(int exitCode, @Nullable ContainerIncarnation exited) {
    crashLoop.exited(exitCode);
    Optional<Duration> delay = backoff.exited(exitCode);
    if (delay.isPresent()) {
      infrastructure.schedule(delay.get(), () -> restart(exited));
      return true;
    }
    return exitCode == 0 && infrastructure.cleanExits.handleCleanExit(service());
  }

  private boolean isFinishedJob() {
    return infrastructure.cleanExits.isFinishedJob(node);
  }

  /** Restarts the container, unless the harness has killed or started it in the meantime. */
  private synchronized void restart(@Nullable ContainerIncarnation exited) {
    if (incarnation == exited && !isStopRequested) {
      try {
        start();
      } catch (IOException e) {
        infrastructure.engineMonitor.reportMonitoringFailure(e);
      }
    }
  }

  @Override
  public synchronized void start() throws IOException {
    isStopRequested = false;
    if (isRunning() || isFinishedJob()) {
      return;
    }
    output.rotate();
    ContainerIncarnation next =
        new ContainerIncarnation(
            client,
            container.id(),
            node,
            log,
            infrastructure.engineMonitor,
            disk.beginIncarnation(),
            exitCode -> acceptExitOrScheduleRestart(exitCode, incarnation));
    next.setAllowedExit(allowedExit);
    next.attachOutput();
    try {
      container.start();
    } catch (DockerException e) {
      next.close();
      throw new IOException("cannot start " + node + ": " + e.getMessage(), e);
    }
    crashLoop.started();
    backoff.started();
    recheck.reset();
    incarnation = next;
    next.watchForExit();
  }

  @Override
  public synchronized void kill() throws IOException {
    infrastructure.cleanExits.faultInjected();
    isStopRequested = true;
    ContainerIncarnation current = incarnation;
    if (current == null || !isRunning()) {
      disk.onNodeKilled();
      return; // An exit before the kill still counts as unexpected.
    }
    current.markKilled();
    container.kill();
    disk.onNodeKilled();
  }

  /**
   * Sets which exits are expected. This does not affect an incarnation that has already exited,
   * even if its exit has not been reported yet.
   */
  @Override
  public void setAllowedExit(AllowedExit exits) {
    allowedExit = exits;
    ContainerIncarnation current = incarnation;
    if (current != null && isRunning()) {
      current.setAllowedExit(exits);
    }
  }

  @Override
  public void erase() throws IOException {
    kill();
    if (disk.supportsFaults()) {
      disk.erase();
    } else {
      factory.discardVolumes();
      replace(command, false);
    }
  }

  /**
   * Starts the node as a joining member. Its data is preserved, because it may already have joined
   * and persisted state that others rely on.
   */
  @Override
  public void join(List<String> members) throws IOException {
    if (isRunning()) {
      return;
    }
    Launch joining = installedVersion.launchForMembers().apply(members);
    if (!joining.equals(command)) {
      replace(joining, true);
    }
    start();
  }

  @Override
  public Optional<Duration> stopGracePeriod() {
    return Optional.of(service()).filter(Service::usesHostNames).map(Service::stopGracePeriod);
  }

  @Override
  public synchronized void terminate() {
    infrastructure.cleanExits.faultInjected();
    isStopRequested = true;
    ContainerIncarnation current = incarnation;
    if (current != null && isRunning()) {
      current.markTerminating();
      ContainerHandle stopping = container;
      // Unlike a plain signal, this respects the image's STOPSIGNAL. It blocks until the exit.
      infrastructure.schedule(
          Duration.ZERO,
          () ->
              stopping.stop(
                  Math.toIntExact(service().stopGracePeriod().plus(SHUTDOWN_MARGIN).toSeconds())));
    }
  }

  @Override
  public synchronized void install(boolean isUpgraded) throws IOException {
    installedVersion = isUpgraded ? Objects.requireNonNull(upgradedVersion) : originalVersion;
    replace(installedVersion.launchForMembers().apply(List.of()), true);
  }

  @Override
  public void backUp(Corruption corruption) throws IOException {
    if (disk.supportsFaults()) {
      disk.backUp(corruption);
    } else {
      dataFilesInContainer().backUp(corruption);
    }
  }

  @Override
  public Optional<Damage> corrupt(Corruption corruption) throws IOException {
    return disk.supportsFaults()
        ? disk.corrupt(corruption)
        : dataFilesInContainer().corrupt(corruption);
  }

  private ContainerData dataFilesInContainer() {
    return new ContainerData(
        client,
        container.id(),
        service().image().dataDirectory(),
        ContainerData.sharedMounts(
            node, Maps.transformValues(infrastructure.services, Service::mounts)));
  }

  /**
   * Replaces the container with one that runs {@code next}, since a container's command cannot be
   * changed.
   */
  private void replace(Launch next, boolean withData) throws IOException {
    ContainerIncarnation last = incarnation;
    if (last != null) {
      last.awaitLog();
    }
    try {
      ContainerHandle created =
          withData
              ? factory.createWithData(service(), next, container)
              : factory.create(service(), next);
      container.remove();
      container = created;
      command = next;
      container.rename(infrastructure.containerName(node));
    } catch (DockerException e) {
      throw new IOException("cannot recreate the container of " + node + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void pause() throws IOException {
    infrastructure.cleanExits.faultInjected();
    container.pause();
    recheck.reset();
  }

  @Override
  public void resume() throws IOException {
    container.resume();
  }

  /**
   * Queries the engine for the node's state. Shortly after an unexpected exit it throws, until a
   * crash has been distinguished from an engine shutdown.
   */
  @Override
  public NodeCondition condition() throws IOException {
    InspectContainerResponse.ContainerState state = container.state();
    if (Boolean.TRUE.equals(state.getPaused())) {
      return NodeCondition.PAUSED;
    }
    if (Boolean.TRUE.equals(state.getRunning())) {
      return NodeCondition.RUNNING;
    }
    ContainerIncarnation current = incarnation;
    if (current == null || current.isExitExpected()) {
      return NodeCondition.DOWN;
    }
    if (!current.isExitConfirmed()) {
      throw new IOException(
          node + " has exited; still checking whether it crashed or Docker shut down");
    }
    return NodeCondition.EXITED;
  }

  @Override
  public Map<String, String> handles() {
    infrastructure.cleanExits.faultInjected(); // Only custom faults ask for them.
    return isRunning() ? Map.of("container", infrastructure.containerName(node)) : Map.of();
  }

  private boolean isRunning() {
    return container.isRunning();
  }

  @Override
  public void setDisk(DiskState state) throws IOException {
    disk.setState(state, this::isRunning);
  }

  @Override
  public DiskState probeDisk() throws IOException {
    return disk.probe(isRunning());
  }

  @Override
  public void unplug() {
    infrastructure.cleanExits.faultInjected();
    pod.disconnect();
    infrastructure.disconnectedNodes.add(node);
  }

  /**
   * Reconnects the node to the network and resets its old connections. Otherwise TCP's backoff
   * would prolong the outage.
   */
  @Override
  public void plugIn() {
    pod.reconnect();
    infrastructure.disconnectedNodes.remove(node);
    try {
      pod.resetConnections(service().image().clientPort(), RESET_TIMEOUT);
    } catch (IOException _) {
      // The connections recover on their own, only later.
    }
  }

  @Override
  public synchronized void shutDown() {
    isStopRequested = true;
    ContainerIncarnation current = incarnation;
    if (current != null) {
      current.markKilled();
      container.stop(STOP_TIMEOUT_SECONDS);
      current.awaitLog();
    }
    DockerSweeper.remove(client, container.id());
  }
}
