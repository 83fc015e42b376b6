package dev.faultline.harness.docker;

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
import dev.faultline.harness.FileTree;
import dev.faultline.harness.cluster.ClusterNode;
import dev.faultline.harness.commands.CommandPlace;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The container of one node, through all its lives, with the data that it has. */
final class NodeContainer implements ClusterNode {

  /** Where a container finds the directory in which Faultline reads what it says. */
  static final String OUTPUT = "/faultline";

  private static final int STOP_SECONDS = 3;
  private static final Duration CLEANSE_WITHIN = Duration.ofSeconds(2);
  private static final int PAUSE_ATTEMPTS = 10;
  private static final long PAUSE_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long GONE_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(8);

  private static final Duration START_AGAIN_AFTER = Duration.ofSeconds(1);
  private static final String HEALTHY = "healthy";

  private final DockerInfrastructure infrastructure;
  private final DockerClient client;
  private final Pod pod;
  private final String node;
  private final Service service;
  private final Function<List<String>, Launch> commands;
  private final @Nullable Path certificates;
  private final Path log;
  private final NodeDisk disk;

  private Launch command;
  private String id;
  private boolean mayEnd;
  private boolean isWantedDown;
  private volatile @Nullable ContainerLife life;

  /**
   * Makes a node's container in the network namespace of its pod, and does not start it.
   *
   * @param commands gives the command of a node that joins these members; of one that begins with
   *     the cluster if there are none
   * @param certificates a directory to copy into the container; null without TLS
   * @param disk has the node's data if it can fail; else the container has them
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
    this.service = Objects.requireNonNull(infrastructure.services.get(node), node);
    this.commands = commands;
    this.certificates = certificates;
    this.log = log;
    this.disk = disk;
    this.command = commands.apply(List.of());
    try {
      this.id = make(command);
      client.renameContainerCmd(id).withName(infrastructure.containerName(node)).exec();
    } catch (DockerException e) {
      throw new IOException("cannot create the container of " + node + ": " + e.getMessage(), e);
    }
  }

  /** Makes a container that has no name yet, and returns its id. */
  private String make(Launch launch) throws IOException {
    ProgramOutput output = new ProgramOutput(log.toAbsolutePath().resolveSibling(""));
    output.create(/* withHistories= */ service.usesNames());
    List<String> environment =
        launch.with(ProgramOutput.ofNode(OUTPUT)).environment().entrySet().stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue())
            .toList();
    ContainerImage image = service.image();
    CreateContainerCmd create =
        client
            .createContainerCmd(image.reference())
            .withLabels(infrastructure.labels())
            .withEnv(environment)
            .withAttachStdout(true)
            .withAttachStderr(true)
            .withHostConfig(hostConfig(output.directory().toString()));
    if (!image.entryPoint().isEmpty()) {
      create.withEntrypoint(image.entryPoint());
    }
    if (!launch.words().isEmpty()) {
      create.withCmd(launch.words());
    }
    service.settings().accept(create);
    String made = create.exec().getId();
    if (certificates != null) {
      client
          .copyArchiveToContainerCmd(made)
          .withHostResource(certificates.toString())
          .withRemotePath("/")
          .exec();
    }
    return made;
  }

  /**
   * Unlike a mount, a bind also works if the engine is on another machine, where the directory does
   * not exist. But a bind is sent as {@code SOURCE:TARGET}, so its source cannot have a colon.
   */
  private HostConfig hostConfig(String outputDirectory) {
    HostConfig host = HostConfig.newHostConfig().withNetworkMode("container:" + pod.id());
    List<Mount> mounts = mounts();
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
    service.mounts().forEach(mount -> mounts.add(infrastructure.mounts.resolve(mount)));
    if (disk.canFail()) {
      mounts.add(
          new Mount()
              .withType(MountType.BIND)
              .withSource(disk.place().toString())
              .withTarget(service.image().dataDirectory()));
    }
    return mounts;
  }

  @Override
  public Map<String, Milestone> startsAfter() {
    return service.startsAfter();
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
  public Optional<CommandPlace> commands() {
    return service.usesNames() ? Optional.of(infrastructure.commands(node)) : Optional.empty();
  }

  @Override
  public boolean tellsHealth() throws IOException {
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

  /** Also starts it again, if it is such a service. What is beside the nodes may be done. */
  private boolean mayEndWith(int exitCode, @Nullable ContainerLife ended) {
    if (service.restart().follows(exitCode)) {
      infrastructure.later(START_AGAIN_AFTER, () -> startAgain(ended));
      return true;
    }
    return exitCode == 0 && !infrastructure.isBroken(node);
  }

  /** Unless it was killed meanwhile, or started. */
  private synchronized void startAgain(@Nullable ContainerLife ended) {
    if (life == ended && !isWantedDown) {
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
    if (isRunning()) {
      return;
    }
    ContainerLife next =
        new ContainerLife(
            client,
            id,
            node,
            log,
            infrastructure.watch,
            disk.nodeBegins(),
            exitCode -> mayEndWith(exitCode, life));
    next.mayEnd(mayEnd);
    next.listen();
    try {
      client.startContainerCmd(id).exec();
    } catch (NotModifiedException unused) {
      // It runs already.
    } catch (DockerException e) {
      next.close();
      throw new IOException("cannot start " + node + ": " + e.getMessage(), e);
    }
    life = next;
    next.awaitEnd();
  }

  @Override
  public synchronized void kill() throws IOException {
    isWantedDown = true;
    ContainerLife current = life;
    if (current == null || !isRunning()) {
      disk.nodeIsGone();
      return; // One that has ended by itself before it was asked has ended unasked.
    }
    current.mayEnd(true);
    try {
      client.killContainerCmd(id).exec();
    } catch (ConflictException unused) {
      // It has ended in this very moment.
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

  /** Changes nothing about a life that is over, even if its end has not been told yet. */
  @Override
  public void mayEnd(boolean may) {
    mayEnd = may;
    ContainerLife current = life;
    if (current != null && isRunning()) {
      current.mayEnd(may);
    }
  }

  @Override
  public void erase() throws IOException {
    kill();
    if (disk.canFail()) {
      FileTree.empty(disk.place());
    } else {
      replace(command, false);
    }
  }

  /** What the node has written stays: it may have joined already, and have promised something. */
  @Override
  public void join(List<String> members) throws IOException {
    if (isRunning()) {
      return;
    }
    Launch joining = commands.apply(members);
    if (!joining.equals(command)) {
      replace(joining, true);
    }
    start();
  }

  /** A container has one command for life, so that another one takes the place of this. */
  private void replace(Launch next, boolean withData) throws IOException {
    ContainerLife last = life;
    if (last != null) {
      last.awaitLog();
    }
    try {
      String made = make(next);
      if (withData && !disk.canFail()) {
        copyData(made);
      }
      client.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
      id = made;
      command = next;
      client.renameContainerCmd(id).withName(infrastructure.containerName(node)).exec();
    } catch (DockerException e) {
      throw new IOException("cannot recreate the container of " + node + ": " + e.getMessage(), e);
    }
  }

  private void copyData(String to) throws IOException {
    String directory = service.image().dataDirectory();
    InputStream data;
    try {
      data = client.copyArchiveFromContainerCmd(id, directory).exec();
    } catch (NotFoundException unused) {
      return; // It has written nothing yet.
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
   * Freezes every process of the container. With cgroups of version 1 the runtime gives up ("unable
   * to freeze") when a process of a busy machine does not stop at once; it is tried again.
   */
  @Override
  public void pause() throws IOException {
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

  /** Asks the engine. Whether an end was the node's own doing takes a moment to tell. */
  @Override
  public NodeCondition condition() throws IOException {
    InspectContainerResponse.ContainerState state = state();
    if (Boolean.TRUE.equals(state.getPaused())) {
      return NodeCondition.PAUSED;
    }
    if (Boolean.TRUE.equals(state.getRunning())) {
      return NodeCondition.RUNNING;
    }
    ContainerLife current = life;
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
    pod.unplug();
  }

  /** What was open before is reset, or TCP's back-off would keep the node away for longer. */
  @Override
  public void plugIn() {
    pod.plugIn();
    try {
      pod.cleanse(service.image().clientPort(), CLEANSE_WITHIN);
    } catch (IOException unused) {
      // It comes back by itself, later.
    }
  }

  @Override
  public synchronized void end() {
    isWantedDown = true;
    ContainerLife current = life;
    if (current != null) {
      current.mayEnd(true);
      stop();
      current.awaitLog();
    }
    DockerSweeper.remove(client, id);
  }

  private void stop() {
    try {
      if (Boolean.TRUE.equals(state().getPaused())) {
        client.unpauseContainerCmd(id).exec();
      }
      client.stopContainerCmd(id).withTimeout(STOP_SECONDS).exec();
    } catch (NotModifiedException | NotFoundException unused) {
      // It has ended already.
    }
  }
}
