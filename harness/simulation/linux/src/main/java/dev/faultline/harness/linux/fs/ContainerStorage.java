package dev.faultline.harness.linux.fs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.collect.ImmutableSet;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.image.RootedPaths;
import dev.faultline.harness.simulation.programs.ContainerMount;
import dev.faultline.harness.simulation.programs.DiskMount;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.programs.ProgramCluster;
import dev.faultline.harness.simulation.programs.SparseCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of a machine that outlast its containers: its volumes, and its copies of host files.
 */
public final class ContainerStorage {
  /** The modification time of files that the simulator provides. That of a checkout would vary. */
  static final FileTime INITIAL_TIME =
      FileTime.from(ProgramCluster.EPOCH.minus(Duration.ofDays(1)));

  /** Every run copies its bind mounts into memory. */
  private static final long MAX_BIND_BYTES = 1L << 30;

  private final Path data;
  private final Path output;
  private final Path log;
  private final Path directory;
  private final Path volumes;

  /** The paths in the container of the volumes that have received their initial contents. */
  private final Set<Path> filled = new HashSet<>();

  /** The shared volumes by their paths in the container, inner ones first. */
  private final Map<Path, Path> sharedVolumes = new TreeMap<>(Comparator.reverseOrder());

  private Map<String, ImageOwners.Entry> restoredOwners = Map.of();
  private int containerCount;

  /**
   * Creates the storage of a machine.
   *
   * @param directory an existing directory on the file system of the data directory, which the
   *     caller deletes
   */
  public ContainerStorage(NodeMachine.Setup setup, Path directory) throws IOException {
    this.data = setup.dataDirectory().toRealPath();
    this.output = setup.output().toRealPath();
    this.log = ContainerMounts.create(setup.log(), /* isDirectory= */ false).toRealPath();
    this.directory = directory;
    boolean mountsData =
        Objects.requireNonNull(setup.container()).mounts().stream()
            .anyMatch(ContainerMount.Data.class::isInstance);
    this.volumes = mountsData ? Files.createDirectory(directory.resolve("volumes")) : data;
  }

  Path output() {
    return output;
  }

  Path log() {
    return log;
  }

  /** Returns the directories with volumes, other than the data directory. */
  List<DiskMount> diskMounts() {
    return volumes.equals(data) ? List.of() : List.of(DiskMount.of(Path.of(""), volumes));
  }

  /** Returns the directories that hold all volumes. */
  List<Path> volumeRoots() {
    return Stream.of(data, volumes).distinct().toList();
  }

  /** Copies the volumes into a new snapshot in the directory {@code to}. */
  ContainerSnapshot save(Path to, FileOwners owners) throws IOException {
    ContainerSnapshot snapshot =
        new ContainerSnapshot(to, ImmutableSet.copyOf(filled), owners.save());
    SparseCopy.copyTree(data, snapshot.data());
    if (!volumes.equals(data)) {
      SparseCopy.copyTree(volumes, snapshot.volumes());
    }
    return snapshot;
  }

  /**
   * Makes the machine's first container start from a snapshot of an equal one, which may then be
   * deleted.
   */
  public void restore(ContainerSnapshot snapshot) throws IOException {
    FileTree.deleteContents(data);
    SparseCopy.copyTree(snapshot.data(), data);
    if (!volumes.equals(data)) {
      SparseCopy.copyTree(snapshot.volumes(), volumes);
    }
    SparseCopy.copyTree(snapshot.layer(), restoredLayer());
    filled.addAll(snapshot.volumeTargets());
    restoredOwners = snapshot.owners();
  }

  /** Gives a new layer the files of the snapshot, if one has just been restored. */
  void fill(WritableLayer layer, FileOwners owners) throws IOException {
    if (Files.exists(restoredLayer())) {
      SparseCopy.copyTree(restoredLayer(), layer.upper());
      FileTree.delete(restoredLayer());
      owners.restore(restoredOwners);
    }
  }

  private Path restoredLayer() {
    return directory.resolve("restored-layer");
  }

  /** Returns a path for the files of one container, which no earlier one has had. */
  Path newContainerDirectory() {
    return directory.resolve("container-" + ++containerCount);
  }

  /**
   * Returns the data directory. The first call adds the files in the image's directory {@code
   * original}.
   */
  Path data(Path target, Path original) throws IOException {
    if (filled.add(target) && Files.isDirectory(original)) {
      SparseCopy.copyTree(original, data);
    }
    return data;
  }

  /**
   * Returns the volume at {@code target}. If it is new, it starts as a copy of {@code original}.
   */
  Path volume(Path target, @Nullable Path original) throws IOException {
    Path volume = RootedPaths.resolve(volumes, target.toString());
    if (filled.add(target)) {
      FileTree.delete(volume); // An outer volume may have copied it from the image.
      fillIfEmpty(volume, original);
    }
    return volume;
  }

  /** Returns a volume of the cluster. If it is empty, it becomes a copy of {@code original}. */
  Path sharedVolume(Path target, ContainerMount.SharedVolume mount, @Nullable Path original)
      throws IOException {
    Path volume = RootedPaths.resolve(data.resolveSibling("volumes.d"), mount.name());
    ContainerMount.HostFiles hostFiles = mount.hostFiles();
    if (hostFiles != null) {
      if (Files.notExists(volume, NOFOLLOW_LINKS)) {
        copyOfHostFiles(hostFiles.root(), volume);
      }
      volume = RootedPaths.resolve(volume, hostFiles.subpath().toString());
    }
    if (hostFiles == null
        || !mount.isReadOnly()) { // A read-only bind is no data, and may be a secret.
      sharedVolumes.put(target, volume);
    }
    fillIfEmpty(volume, original);
    return volume;
  }

  /** Copies each shared volume to its path in the container, below {@code root}. */
  public void copySharedVolumes(Path root) throws IOException {
    for (Map.Entry<Path, Path> volume : sharedVolumes.entrySet()) {
      Path copy = RootedPaths.resolve(root, volume.getKey().toString());
      Path source = volume.getValue();
      // Through an outer mount, a container may have removed the source or made it a link.
      if (Files.exists(source) && source.toRealPath().equals(source)) {
        Files.createDirectories(copy.resolveSibling(""));
        SparseCopy.copyTree(source, copy);
      }
    }
  }

  private static void fillIfEmpty(Path volume, @Nullable Path original) throws IOException {
    ContainerMounts.create(volume, /* isDirectory= */ true);
    if (original != null && Files.isDirectory(original) && MoreFiles.listFiles(volume).isEmpty()) {
      SparseCopy.copyTree(original, volume);
    }
  }

  /**
   * Returns the volume or file at {@code target}, which starts as a copy of the host's {@code
   * source}.
   */
  Path writableCopy(Path target, Path source) throws IOException {
    Path copy = RootedPaths.resolve(volumes, target.toString());
    if (filled.add(target)) {
      FileTree.delete(copy);
      copyOfHostFiles(source, copy);
    }
    return copy;
  }

  /** Copies a file or directory of the host, and returns {@code copy}. */
  static Path copyOfHostFiles(Path source, Path copy) throws IOException {
    if (!Files.exists(source)) {
      return ContainerMounts.create(copy, /* isDirectory= */ true);
    }
    Path real = requireCopyable(source);
    if (copy.startsWith(real)) {
      throw new IOException(
          "cannot copy " + source + " into a container, because it holds the simulation's files");
    }
    ContainerMounts.create(copy.resolveSibling(""), /* isDirectory= */ true);
    SparseCopy.copyTree(real, copy);
    for (Path file : FileTree.walk(copy)) {
      Files.getFileAttributeView(file, BasicFileAttributeView.class, NOFOLLOW_LINKS)
          .setTimes(INITIAL_TIME, INITIAL_TIME, null);
    }
    return copy;
  }

  /** Returns the real path of an existing source of a bind mount, unless it cannot be copied. */
  public static Path requireCopyable(Path source) throws IOException {
    Path real = source.toRealPath();
    if (!(Files.isDirectory(real) || Files.isRegularFile(real))
        || real.getNameCount() == 0
        || MachineFiles.isKernelFile(real)
        || FileTree.sizeBytes(real) > MAX_BIND_BYTES) {
      throw new IOException(
          "cannot copy "
              + source
              + " into a simulated container; mount only ordinary files and directories of at most 1 GB");
    }
    return real;
  }

  /** Creates {@code file}, and returns it. */
  static Path write(ContainerMount.Content content, Path file) throws IOException {
    Files.writeString(file, content.content(), ISO_8859_1);
    Files.setLastModifiedTime(file, INITIAL_TIME);
    return Files.setAttribute(file, "unix:mode", content.mode());
  }
}
