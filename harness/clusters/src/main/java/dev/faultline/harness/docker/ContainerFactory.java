package dev.faultline.harness.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.Volume;
import com.github.dockerjava.api.model.VolumesFrom;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.compose.ServiceFile;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.jspecify.annotations.Nullable;

/** Creates the successive containers of one node, with their mounts and files. */
final class ContainerFactory {

  /**
   * The mount point, inside the container, of the directory from which Faultline reads the
   * program's output files.
   */
  static final String OUTPUT_MOUNT_POINT = "/faultline";

  private final DockerInfrastructure infrastructure;
  private final DockerClient client;
  private final String node;
  private final @Nullable Path certificateDirectory;
  private final ProgramOutput output;
  private final NodeDisk disk;

  /** How often the node's volumes have been discarded. */
  private int eraseCount;

  ContainerFactory(
      DockerInfrastructure infrastructure,
      String node,
      @Nullable Path certificateDirectory,
      ProgramOutput output,
      NodeDisk disk) {
    this.infrastructure = infrastructure;
    this.client = infrastructure.engine.client();
    this.node = node;
    this.certificateDirectory = certificateDirectory;
    this.output = output;
    this.disk = disk;
  }

  /** Makes later containers use new volumes. */
  void discardVolumes() {
    eraseCount++;
  }

  /** Creates an unnamed container that has the data of {@code previous}. */
  ContainerHandle createWithData(Service service, Launch launch, ContainerHandle previous)
      throws IOException {
    ContainerHandle created = create(service, launch, hasUpgrade() ? previous.id() : null);
    if (!hasUpgrade() && !disk.supportsFaults()) {
      copyData(service.image().dataDirectory(), previous.id(), created.id());
    }
    return created;
  }

  /** Creates an unnamed container that takes nothing over from an earlier one. */
  ContainerHandle create(Service service, Launch launch) throws IOException {
    return create(service, launch, null);
  }

  /**
   * Creates an unnamed container.
   *
   * @param volumesFrom the id of a container whose anonymous volumes it takes over, or null
   */
  private ContainerHandle create(Service service, Launch launch, @Nullable String volumesFrom)
      throws IOException {
    output.create(/* withHistories= */ service.usesHostNames());
    List<String> environment =
        launch
            .with(ProgramOutput.nodeEnvironment(OUTPUT_MOUNT_POINT))
            .environment()
            .entrySet()
            .stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue())
            .toList();
    ContainerImage image = service.image();
    CreateContainerCmd create =
        client
            .createContainerCmd(
                infrastructure.engine.pinned(image.reference(), infrastructure.imageIds))
            .withLabels(infrastructure.runResourceLabels())
            .withEnv(environment)
            .withAttachStdout(true)
            .withAttachStderr(true)
            .withHostConfig(hostConfig(service, volumesFrom));
    if (!image.entryPoint().isEmpty()) {
      create.withEntrypoint(image.entryPoint());
    }
    if (!launch.words().isEmpty()) {
      create.withCmd(launch.words());
    }
    new EngineSettings(service.settings()).applyTo(create);
    String created = create.exec().getId();
    if (certificateDirectory != null) {
      client
          .copyArchiveToContainerCmd(created)
          .withHostResource(certificateDirectory.toString())
          .withRemotePath("/")
          .exec();
    }
    if (!service.files().isEmpty()) {
      client
          .copyArchiveToContainerCmd(created)
          .withTarInputStream(new ByteArrayInputStream(toTarArchive(service.files())))
          .withRemotePath("/")
          .exec();
    }
    return new ContainerHandle(client, created, node);
  }

  private static byte[] toTarArchive(List<ServiceFile> files) throws IOException {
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
  private HostConfig hostConfig(Service service, @Nullable String volumesFrom) {
    String outputDirectory = output.directory().toString();
    Pod pod = Objects.requireNonNull(infrastructure.pods.get(node), node);
    HostConfig host = HostConfig.newHostConfig().withNetworkMode("container:" + pod.containerId());
    List<Mount> mounts = resolveServiceAndDataMounts(service);
    if (hasUpgrade()) {
      // The engine drops an anonymous mount with its first container, even if another one uses it.
      mounts.replaceAll(
          mount -> infrastructure.mounts.toNamedVolume(mount, node + "." + eraseCount));
    }
    if (volumesFrom != null) { // Those that the image declares, as 'docker compose up' keeps them.
      host.withVolumesFrom(new VolumesFrom(volumesFrom));
    }
    if (outputDirectory.contains(":")) {
      mounts.add(
          new Mount()
              .withType(MountType.BIND)
              .withSource(outputDirectory)
              .withTarget(OUTPUT_MOUNT_POINT));
    } else {
      host.withBinds(new Bind(outputDirectory, new Volume(OUTPUT_MOUNT_POINT)));
    }
    return host.withMounts(mounts);
  }

  private List<Mount> resolveServiceAndDataMounts(Service service) {
    List<Mount> mounts = new ArrayList<>();
    service
        .mounts()
        .forEach(mount ->
            mounts.add(
                eraseCount > 0
                    ? infrastructure.mounts.resolveErased(mount)
                    : infrastructure.mounts.resolve(mount)));
    if (disk.supportsFaults()) {
      mounts.add(
          new Mount()
              .withType(MountType.BIND)
              .withSource(disk.dataDirectory().toString())
              .withTarget(service.image().dataDirectory()));
    } else if (hasUpgrade() && !service.image().dataDirectory().isEmpty()) {
      // The container of the next version takes the volume over, which is faster than a copy.
      mounts.add(
          new Mount().withType(MountType.VOLUME).withTarget(service.image().dataDirectory()));
    }
    return mounts;
  }

  /** Returns whether the run has a second version to which it may upgrade the nodes. */
  private boolean hasUpgrade() {
    return !infrastructure.upgradedServices.isEmpty();
  }

  private void copyData(String directory, String sourceContainerId, String targetContainerId)
      throws IOException {
    InputStream data;
    try {
      data = client.copyArchiveFromContainerCmd(sourceContainerId, directory).exec();
    } catch (NotFoundException _) {
      return; // The node has not written any data yet.
    }
    try (data) {
      client
          .copyArchiveToContainerCmd(targetContainerId)
          .withTarInputStream(data)
          .withRemotePath(directory.substring(0, directory.lastIndexOf('/') + 1))
          .exec();
    }
  }
}
