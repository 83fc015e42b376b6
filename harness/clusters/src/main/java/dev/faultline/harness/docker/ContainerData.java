package dev.faultline.harness.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.google.common.base.Strings;
import com.google.common.collect.Maps;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.compose.ServiceMount;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * The data files of a container, which need not be running. They are reached through the engine's
 * archive API, so the engine may be remote, and no path on the host is touched.
 *
 * @param directory the data directory in the container. If it is empty, as for a Compose service,
 *     the data is in the container's writable volumes, all of which belong to the run
 * @param sharedMountPoints the mount points of the volumes that other containers use too. Damage
 *     there would not be limited to this node
 */
record ContainerData(
    DockerClient client, String containerId, String directory, List<Path> sharedMountPoints) {

  /** Returns the mount points of {@code node} whose files another of {@code services} can see. */
  static List<Path> sharedMounts(String node, Map<String, List<ServiceMount>> services) {
    List<ServiceMount> others =
        Maps.filterKeys(services, name -> !name.equals(node)).values().stream()
            .flatMap(List::stream)
            .toList();
    return services.getOrDefault(node, List.of()).stream()
        .filter(mount -> others.stream().anyMatch(mount::overlaps))
        .map(mount -> Path.of(mount.target()).normalize())
        .toList();
  }

  /** A file in the container: its absolute path, and its owner and mode. */
  private record ContainerFile(Path path, TarArchiveEntry entry) {}

  private List<Path> unsharedWritableVolumePaths() {
    return mounts().stream()
        .filter(
            mount -> !Strings.isNullOrEmpty(mount.getName()) && Boolean.TRUE.equals(mount.getRW()))
        .map(ContainerData::mountPointOf)
        .filter(target -> !sharedMountPoints.contains(target))
        .toList();
  }

  private List<InspectContainerResponse.Mount> mounts() {
    return Objects.requireNonNullElse(
        client.inspectContainerCmd(containerId).exec().getMounts(), List.of());
  }

  private static Path mountPointOf(InspectContainerResponse.Mount mount) {
    return Path.of(Objects.requireNonNull(mount.getDestination()).getPath());
  }

  /** Downloads the files that {@code corruption} may damage, and lets it back them up. */
  void backUp(Corruption corruption) throws IOException {
    Path copy = Files.createTempDirectory("faultline-data");
    try {
      var _ = download(copy, corruption);
      corruption.backUp(copy);
    } finally {
      FileTree.delete(copy);
    }
  }

  /** Damages a local copy of the data, and then uploads the one file that has changed. */
  Optional<Damage> corrupt(Corruption corruption) throws IOException {
    Path copy = Files.createTempDirectory("faultline-data");
    try {
      Map<String, ContainerFile> originals = download(copy, corruption);
      Optional<Damage> damage = corruption.apply(copy);
      if (damage.isPresent()) {
        String file = damage.get().file();
        overwriteInContainer(copy.resolve(file), Objects.requireNonNull(originals.get(file)), copy);
      }
      return damage;
    } finally {
      FileTree.delete(copy);
    }
  }

  /** Copies the regular files that may be damaged, and returns them by their relative paths. */
  private Map<String, ContainerFile> download(Path destination, Corruption corruption)
      throws IOException {
    Path base = Path.of(directory.isEmpty() ? "/" : directory);
    List<Path> mountPoints = mounts().stream().map(ContainerData::mountPointOf).toList();
    List<Path> roots = directory.isEmpty() ? unsharedWritableVolumePaths() : List.of(base);
    Map<String, ContainerFile> originals = new LinkedHashMap<>();
    for (Path root : roots) {
      // The archive includes what is mounted below the root, which may be a directory of the host.
      List<Path> nestedMounts =
          mountPoints.stream()
              .filter(point -> point.startsWith(root) && !point.equals(root))
              .toList();
      try (TarArchiveInputStream tar =
          new TarArchiveInputStream(
              client.copyArchiveFromContainerCmd(containerId, root.toString()).exec(),
              UTF_8.name())) {
        for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
          Path path = root.resolveSibling(entry.getName()).normalize();
          String name = base.relativize(path).toString();
          if (entry.getLinkFlag() == TarConstants.LF_NORMAL
              && path.startsWith(root)
              && nestedMounts.stream().noneMatch(path::startsWith)
              && corruption.includes(name)) {
            Files.createDirectories(destination.resolve(name).getParent());
            Files.copy(tar, destination.resolve(name));
            originals.put(name, new ContainerFile(path, entry));
          }
        }
      } catch (NotFoundException _) {
        // The node has not written any data yet.
      }
    }
    return originals;
  }

  private void overwriteInContainer(Path localFile, ContainerFile original, Path temporaryDirectory)
      throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(String.valueOf(original.path().getFileName()));
    entry.setSize(Files.size(localFile));
    entry.setUserId(original.entry().getLongUserId());
    entry.setGroupId(original.entry().getLongGroupId());
    entry.setMode(original.entry().getMode());
    Path archive = Files.createTempFile(temporaryDirectory, "upload", ".tar");
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(Files.newOutputStream(archive), UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      tar.putArchiveEntry(entry);
      Files.copy(localFile, tar);
      tar.closeArchiveEntry();
    }
    try (InputStream content = Files.newInputStream(archive)) {
      client
          .copyArchiveToContainerCmd(containerId)
          .withTarInputStream(content)
          .withRemotePath(String.valueOf(original.path().getParent()))
          .exec();
    }
  }
}
