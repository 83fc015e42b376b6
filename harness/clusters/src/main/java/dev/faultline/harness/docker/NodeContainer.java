package dev.faultline.harness.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.HealthState;
import com.github.dockerjava.api.command.HealthStateLog;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.Volume;
import com.github.dockerjava.api.model.VolumesFrom;
import com.google.common.collect.Maps;
import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.ClusterNode;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.compose.ServiceFile;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.jspecify.annotations.Nullable;

/** The container of one node, with its data, across all restarts of the node. */
final class NodeContainer implements ClusterNode {

  /**
   * The mount point, inside the container, of the directory from which Faultline reads the
   * program's output files.
   */
  static final String OUTPUT = "/faultline";

  private static final int STOP_SECONDS = 3;

  /** Longer than the nemesis waits for a shutdown before it kills the node. */
  private static final int SHUTDOWN_SECONDS = 30;

  private static final Duration CLEANSE_WITHIN = Duration.ofSeconds(2);
  private static final int PAUSE_ATTEMPTS = 10;
  private static final long PAUSE_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long GONE_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(8);

  private static final String HEALTHY = "healthy";

  /** One version of the node: its image, and its command for joining the given members. */
  private record Version(Service service, Function<List<String>, Launch> commands) {}

  private final DockerInfrastructure infrastructure;
  private final DockerClient client;
  private final Pod pod;
  private final String node;
  private final Version original;
  private final @Nullable Path certificates;
  private final Path log;
  private final ProgramOutput output;
  private final NodeDisk disk;
  private final AtomicInteger restarts = new AtomicInteger();
  private final CommandRunner commandRunner;

  private @Nullable Version upgraded;
  private volatile Version installed;
  private Launch command;
  private int erasures;
  private volatile String id;
  private AllowedExit allowed = AllowedExit.NONE;
  private boolean isWantedDown;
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
    this.original =
        new Version(Objects.requireNonNull(infrastructure.services.get(node), node), commands);
    this.installed = original;
    this.certificates = certificates;
    this.log = log;
    this.output = new ProgramOutput(log.toAbsolutePath().resolveSibling(""));
    this.disk = disk;
    this.commandRunner = infrastructure.commands(node, output, this::watchExit);
    this.command = commands.apply(List.of());
    try {
      this.id = create(command, /* keepsVolumes= */ false);
      client.renameContainerCmd(id).withName(infrastructure.containerName(node)).exec();
    } catch (DockerException e) {
      throw new IOException("cannot create the container of " + node + ": " + e.getMessage(), e);
    }
  }

  /** Sets the commands of the new version, as those of the constructor are for the original. */
  void prepareUpgrade(Function<List<String>, Launch> commands) {
    upgraded =
        new Version(
            Objects.requireNonNull(infrastructure.upgradedServices.get(node), node), commands);
  }

  private boolean hasUpgrade() {
    return !infrastructure.upgradedServices.isEmpty();
  }

  private Service service() {
    return installed.service();
  }

  /**
   * Creates an unnamed container and returns its id.
   *
   * @param keepsVolumes whether it takes over the anonymous volumes of the current container
   */
  private String create(Launch launch, boolean keepsVolumes) throws IOException {
    output.create(/* withHistories= */ service().usesNames());
    List<String> environment =
        launch.with(ProgramOutput.ofNode(OUTPUT)).environment().entrySet().stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue())
            .toList();
    ContainerImage image = service().image();
    CreateContainerCmd create =
        client
            .createContainerCmd(image.reference())
            .withLabels(infrastructure.labels())
            .withEnv(environment)
            .withAttachStdout(true)
            .withAttachStderr(true)
            .withHostConfig(hostConfig(output.directory().toString(), keepsVolumes));
    if (!image.entryPoint().isEmpty()) {
      create.withEntrypoint(image.entryPoint());
    }
    if (!launch.words().isEmpty()) {
      create.withCmd(launch.words());
    }
    service().settings().accept(create);
    String created = create.exec().getId();
    if (certificates != null) {
      client
          .copyArchiveToContainerCmd(created)
          .withHostResource(certificates.toString())
          .withRemotePath("/")
          .exec();
    }
    if (!service().files().isEmpty()) {
      client
          .copyArchiveToContainerCmd(created)
          .withTarInputStream(new ByteArrayInputStream(archive(service().files())))
          .withRemotePath("/")
          .exec();
    }
    return created;
  }

  private static byte[] archive(List<ServiceFile> files) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      for (ServiceFile file : files) {
        byte[] content = file.content().getBytes(UTF_8);
        TarArchiveEntry entry = new TarArchiveEntry(file.target());
        entry.setSize(content.length);
        entry.setIds(file.uid(), file.gid());
        entry.setMode(file.mode());
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  /**
   * Returns the host configuration. The output directory is passed as a bind where possible,
   * because, unlike a mount, that also works with a remote engine on which the directory does not
   * exist. A bind is sent as {@code SOURCE:TARGET}, so a path with a colon needs a mount.
   */
  private HostConfig hostConfig(String outputDirectory, boolean keepsVolumes) {
    HostConfig host = HostConfig.newHostConfig().withNetworkMode("container:" + pod.id());
    List<Mount> mounts = mounts();
    if (hasUpgrade()) {
      // The engine drops an anonymous mount with its first container, even if another one uses it.
      mounts.replaceAll(mount -> infrastructure.mounts.named(mount, node + "." + erasures));
    }
    if (keepsVolumes) { // Those that the image declares, as 'docker compose up' keeps them.
      host.withVolumesFrom(new VolumesFrom(id));
    }
    if (outputDirectory.contains(":")) {
      mounts.add(
          new Mount().withType(MountType.BIND).withSource(outputDirectory).withTarget(OUTPUT));
    } else {
      host.withBinds(new Bind(outputDirectory, new Volume(OUTPUT)));
    }
    return host.withMounts(mounts);
  }

  private List<Mount> mounts() {
    List<Mount> mounts = new ArrayList<>();
    service()
        .mounts()
        .forEach(mount ->
            mounts.add(
                erasures > 0
                    ? infrastructure.mounts.resolveErased(mount)
                    : infrastructure.mounts.resolve(mount)));
    if (disk.canFail()) {
      mounts.add(
          new Mount()
              .withType(MountType.BIND)
              .withSource(disk.place().toString())
              .withTarget(service().image().dataDirectory()));
    } else if (hasUpgrade() && !service().image().dataDirectory().isEmpty()) {
      // The container of the next version takes the volume over, which is faster than a copy.
      mounts.add(
          new Mount().withType(MountType.VOLUME).withTarget(service().image().dataDirectory()));
    }
    return mounts;
  }

  @Override
  public Map<String, Milestone> startsAfter() {
    return service().startsAfter();
  }

  @Override
  public boolean hasReached(Milestone milestone) throws IOException {
    InspectContainerResponse.ContainerState state = state();
    boolean runs = Boolean.TRUE.equals(state.getRunning());
    return switch (milestone) {
      case STARTED -> true;
      case HEALTHY -> {
        if (state.getHealth() == null) {
          throw new IOException(
              node
                  + " has no health check, but another service depends on it with service_healthy; add a 'healthcheck'");
        }
        yield HEALTHY.equals(state.getHealth().getStatus());
      }
      case COMPLETED -> {
        if (!runs && !Long.valueOf(0).equals(state.getExitCodeLong())) {
          throw new IOException(node + " exited with code " + state.getExitCodeLong());
        }
        yield !runs;
      }
    };
  }

  @Override
  public Optional<CommandRunner> commands() {
    return service().usesNames() ? Optional.of(commandRunner) : Optional.empty();
  }

  /** Returns a test of whether the current incarnation is over, or has been replaced. */
  private BooleanSupplier watchExit() {
    ContainerIncarnation current = incarnation;
    return () -> current == null || current.isOver();
  }

  @Override
  public boolean reportsHealth() throws IOException {
    if (isFinishedJob()) {
      return true;
    }
    HealthState health = state().getHealth();
    if (health == null || health.getStatus() == null || health.getStatus().equals("none")) {
      return false;
    }
    if (!health.getStatus().equals(HEALTHY)) {
      List<HealthStateLog> checks = Objects.requireNonNullElse(health.getLog(), List.of());
      throw new IOException(
          "its health check status is '%s'%s"
              .formatted(
                  health.getStatus(),
                  checks.isEmpty() ? "" : ": " + checks.getLast().getOutput().strip()));
    }
    return true;
  }

  /**
   * Returns whether an unrequested exit is acceptable. That is so if the service's restart policy
   * applies, in which case a restart is scheduled, or if {@link CleanExits} accepts it.
   */
  private boolean isExitAcceptable(int exitCode, @Nullable ContainerIncarnation ended) {
    if (service().restart().restarts(exitCode, restarts.get())) {
      restarts.incrementAndGet();
      infrastructure.later(service().restart().delay(), () -> restart(ended));
      return true;
    }
    return exitCode == 0 && infrastructure.cleanExits.accept(service());
  }

  private boolean isFinishedJob() {
    return infrastructure.cleanExits.isFinishedJob(node);
  }

  /** Restarts the container, unless the harness has killed or started it in the meantime. */
  private synchronized void restart(@Nullable ContainerIncarnation ended) {
    if (incarnation == ended && !isWantedDown) {
      try {
        start();
      } catch (IOException e) {
        infrastructure.watch.lostSight(e);
      }
    }
  }

  @Override
  public synchronized void start() throws IOException {
    isWantedDown = false;
    if (isRunning() || isFinishedJob()) {
      return;
    }
    output.rotate();
    ContainerIncarnation next =
        new ContainerIncarnation(
            client,
            id,
            node,
            log,
            infrastructure.watch,
            disk.nodeBegins(),
            exitCode -> isExitAcceptable(exitCode, incarnation));
    next.mayEnd(allowed);
    next.listen();
    try {
      client.startContainerCmd(id).exec();
    } catch (NotModifiedException unused) {
      // It is already running.
    } catch (DockerException e) {
      next.close();
      throw new IOException("cannot start " + node + ": " + e.getMessage(), e);
    }
    incarnation = next;
    next.awaitEnd();
  }

  @Override
  public synchronized void kill() throws IOException {
    infrastructure.cleanExits.faultInjected();
    isWantedDown = true;
    ContainerIncarnation current = incarnation;
    if (current == null || !isRunning()) {
      disk.nodeIsGone();
      return; // An exit before the kill still counts as unexpected.
    }
    current.markKilled();
    try {
      client.killContainerCmd(id).exec();
    } catch (ConflictException unused) {
      // It exited just before the kill.
    }
    long giveUp = System.nanoTime() + GONE_WITHIN_NANOS;
    while (isRunning()) {
      if (System.nanoTime() - giveUp > 0) {
        throw new IOException("the container of " + node + " is still running after SIGKILL");
      }
      LockSupport.parkNanos(LOOK_AGAIN_NANOS);
    }
    disk.nodeIsGone();
  }

  /**
   * Sets which exits are expected. This does not affect an incarnation that has already exited,
   * even if its exit has not been reported yet.
   */
  @Override
  public void mayEnd(AllowedExit exits) {
    allowed = exits;
    ContainerIncarnation current = incarnation;
    if (current != null && isRunning()) {
      current.mayEnd(exits);
    }
  }

  @Override
  public void erase() throws IOException {
    kill();
    if (disk.canFail()) {
      disk.erase();
    } else {
      erasures++;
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
    Launch joining = installed.commands().apply(members);
    if (!joining.equals(command)) {
      replace(joining, true);
    }
    start();
  }

  @Override
  public synchronized void terminate() {
    infrastructure.cleanExits.faultInjected();
    isWantedDown = true;
    ContainerIncarnation current = incarnation;
    if (current != null && isRunning()) {
      current.markKilled();
      String stopping = id;
      // Unlike a plain signal, this respects the image's STOPSIGNAL. It blocks until the exit.
      infrastructure.later(Duration.ZERO, () -> stop(stopping, SHUTDOWN_SECONDS));
    }
  }

  @Override
  public synchronized void install(boolean isUpgraded) throws IOException {
    installed = isUpgraded ? Objects.requireNonNull(upgraded) : original;
    replace(installed.commands().apply(List.of()), true);
  }

  @Override
  public void backUp(Corruption corruption) throws IOException {
    if (disk.canFail()) {
      disk.backUp(corruption);
    } else {
      data().backUp(corruption);
    }
  }

  @Override
  public Optional<Damage> corrupt(Corruption corruption) throws IOException {
    return disk.canFail() ? disk.corrupt(corruption) : data().corrupt(corruption);
  }

  private ContainerData data() {
    return new ContainerData(
        client,
        id,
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
      String created = create(next, withData && hasUpgrade());
      if (withData && !hasUpgrade() && !disk.canFail()) {
        copyData(created);
      }
      client.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
      id = created;
      command = next;
      client.renameContainerCmd(id).withName(infrastructure.containerName(node)).exec();
    } catch (DockerException e) {
      throw new IOException("cannot recreate the container of " + node + ": " + e.getMessage(), e);
    }
  }

  private void copyData(String to) throws IOException {
    String directory = service().image().dataDirectory();
    InputStream data;
    try {
      data = client.copyArchiveFromContainerCmd(id, directory).exec();
    } catch (NotFoundException unused) {
      return; // The node has not written any data yet.
    }
    try (data) {
      client
          .copyArchiveToContainerCmd(to)
          .withTarInputStream(data)
          .withRemotePath(directory.substring(0, directory.lastIndexOf('/') + 1))
          .exec();
    }
  }

  /**
   * Freezes all processes of the container. With cgroups v1, the runtime fails with "unable to
   * freeze" if a process on a busy machine does not stop promptly, so the call is retried.
   */
  @Override
  public void pause() throws IOException {
    infrastructure.cleanExits.faultInjected();
    for (int attempt = 1; ; attempt++) {
      try {
        client.pauseContainerCmd(id).exec();
        return;
      } catch (DockerException e) {
        InspectContainerResponse.ContainerState state = state();
        if (Boolean.TRUE.equals(state.getPaused())) {
          return;
        }
        if (attempt == PAUSE_ATTEMPTS || !Boolean.TRUE.equals(state.getRunning())) {
          throw new IOException("cannot pause " + node + ": " + e.getMessage(), e);
        }
        LockSupport.parkNanos(PAUSE_AGAIN_NANOS);
      }
    }
  }

  @Override
  public void resume() throws IOException {
    try {
      client.unpauseContainerCmd(id).exec();
    } catch (DockerException e) {
      if (Boolean.TRUE.equals(state().getPaused())) {
        throw new IOException("cannot resume " + node + ": " + e.getMessage(), e);
      }
    }
  }

  /**
   * Queries the engine for the node's state. Shortly after an unexpected exit it throws, until a
   * crash has been distinguished from an engine shutdown.
   */
  @Override
  public NodeCondition condition() throws IOException {
    InspectContainerResponse.ContainerState state = state();
    if (Boolean.TRUE.equals(state.getPaused())) {
      return NodeCondition.PAUSED;
    }
    if (Boolean.TRUE.equals(state.getRunning())) {
      return NodeCondition.RUNNING;
    }
    ContainerIncarnation current = incarnation;
    if (current == null || current.isEndExcused()) {
      return NodeCondition.DOWN;
    }
    if (!current.isEndBelieved()) {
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
    return Boolean.TRUE.equals(state().getRunning());
  }

  private InspectContainerResponse.ContainerState state() {
    return client.inspectContainerCmd(id).exec().getState();
  }

  @Override
  public void setDisk(DiskState state) throws IOException {
    disk.become(state, this::isRunning);
  }

  @Override
  public DiskState tryDisk() throws IOException {
    return disk.tryOut(isRunning());
  }

  @Override
  public void unplug() {
    infrastructure.cleanExits.faultInjected();
    pod.unplug();
    infrastructure.unplugged.add(node);
  }

  /**
   * Reconnects the node to the network and resets its old connections. Otherwise TCP's backoff
   * would prolong the outage.
   */
  @Override
  public void plugIn() {
    pod.plugIn();
    infrastructure.unplugged.remove(node);
    try {
      pod.cleanse(service().image().clientPort(), CLEANSE_WITHIN);
    } catch (IOException unused) {
      // The connections recover on their own, only later.
    }
  }

  @Override
  public synchronized void end() {
    isWantedDown = true;
    ContainerIncarnation current = incarnation;
    if (current != null) {
      current.markKilled();
      stop(id, STOP_SECONDS);
      current.awaitLog();
    }
    DockerSweeper.remove(client, id);
  }

  private void stop(String container, int seconds) {
    try {
      if (Boolean.TRUE.equals(
          client.inspectContainerCmd(container).exec().getState().getPaused())) {
        client.unpauseContainerCmd(container).exec();
      }
      client.stopContainerCmd(container).withTimeout(seconds).exec();
    } catch (NotModifiedException | NotFoundException unused) {
      // It has already exited.
    }
  }
}
