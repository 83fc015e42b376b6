package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.TmpfsOptions;
import com.github.dockerjava.api.model.VolumeOptions;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.ServiceMount;
import dev.faultline.harness.compose.ServiceMount.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps the mounts of a Compose file to mounts through which a run cannot change the user's data.
 *
 * <p>Writable host paths and external volumes are copied into volumes that carry the run's label.
 * {@link DockerSweeper} therefore removes them like any other volume, whoever owns the files in
 * them. Mounts whose paths overlap share one copy, so that services still see each other's writes.
 *
 * <p>Thread-safe after {@link #copy} has returned.
 */
final class RunMounts {

  private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private final DockerClient client;
  private final String volumePrefix;
  private final Map<String, String> labels;
  private final Map<ServiceMount, Mount> replacementMounts = new HashMap<>();

  RunMounts(DockerClient client, String runId) {
    this.client = client;
    this.volumePrefix = "faultline-" + runId;
    this.labels = Engine.runResourceLabels(runId);
  }

  /**
   * Makes the copies that {@code mounts} need. Blocks.
   *
   * @param mounts those of all services
   * @throws EnvironmentException if a source cannot be copied
   */
  void copy(List<ServiceMount> mounts, Consumer<String> progress) throws EnvironmentException {
    for (Map.Entry<Path, List<ServiceMount>> tree :
        treesToCopy(mounts, writableMountPoints()).entrySet()) {
      copyTree(tree.getKey(), tree.getValue(), progress);
    }
    for (ServiceMount mount : mounts) {
      if (mount.kind() == Kind.EXTERNAL_VOLUME && !replacementMounts.containsKey(mount)) {
        copyVolume(
            mount.source(),
            mounts.stream()
                .filter(
                    other -> other.kind() == mount.kind() && other.source().equals(mount.source()))
                .toList(),
            progress);
      }
      if (!mount.options().subpath().isEmpty() && !replacementMounts.containsKey(mount)) {
        createVolumeSubpathMount(mount);
      }
    }
  }

  private void createVolumeSubpathMount(ServiceMount mount) throws EnvironmentException {
    String volume = volumePrefix + "-" + mount.source();
    String subpath = mount.options().subpath();
    client.createVolumeCmd().withName(volume).withLabels(labels).exec(); // Idempotent.
    new MountCopier(client, labels)
        .copy("the volume " + mount.source(), Optional.empty(), volume, List.of(subpath), 0);
    String mountPoint = client.inspectVolumeCmd(volume).exec().getMountpoint();
    replacementMounts.put(
        mount, newMount(mount, MountType.BIND).withSource(mountPoint + "/" + subpath));
  }

  /** Returns what the container really mounts in place of {@code mount}. */
  Mount resolve(ServiceMount mount) {
    Mount copy = replacementMounts.get(mount);
    if (copy != null) {
      return copy;
    }
    return switch (mount.kind()) {
      case TMPFS ->
          newMount(mount, MountType.TMPFS)
              .withTmpfsOptions(
                  new TmpfsOptions()
                      .withSizeBytes(mount.options().tmpfsBytes())
                      .withMode(mount.options().tmpfsMode()));
      case ANONYMOUS_VOLUME -> anonymousVolume(mount);
      case VOLUME -> volumeMount(mount, volumePrefix + "-" + mount.source());
      case HOST_RESOURCE -> newMount(mount, MountType.BIND).withSource(mount.source());
      case HOST_PATH, BOUND_VOLUME, EXTERNAL_VOLUME -> {
        if (!mount.readOnly() || !mount.isHostData()) {
          throw new IllegalStateException(mount.source() + " was not copied");
        }
        yield newMount(mount, MountType.BIND).withSource(mount.source());
      }
    };
  }

  /**
   * Like {@link #resolve}, for a container whose data was erased: a new volume takes the place of a
   * writable named one.
   */
  Mount resolveErased(ServiceMount mount) {
    return mount.kind() == Kind.VOLUME && !mount.readOnly()
        ? anonymousVolume(mount)
        : resolve(mount);
  }

  /**
   * Turns the mount of an anonymous volume into that of a volume of the run, which is the same for
   * the same {@code owner} and target. Returns any other mount unchanged.
   */
  Mount toNamedVolume(Mount mount, String owner) {
    if (mount.getType() != MountType.VOLUME || mount.getSource() != null) {
      return mount;
    }
    String target = Integer.toHexString(Objects.hashCode(mount.getTarget()));
    VolumeOptions options =
        Objects.requireNonNullElseGet(mount.getVolumeOptions(), VolumeOptions::new);
    return mount
        .withSource(volumePrefix + "." + owner + "." + target)
        .withVolumeOptions(options.withLabels(labels));
  }

  private Mount anonymousVolume(ServiceMount mount) {
    return newMount(mount, MountType.VOLUME)
        .withVolumeOptions(new VolumeOptions().withNoCopy(mount.options().noCopy()));
  }

  /**
   * Groups the host paths that need a copy by the outermost of them.
   *
   * <p>A read-only mount needs one in three cases: it overlaps a writable mount, whose writes it
   * must show; it does not exist; or it contains a writable file system, which Docker before
   * version 25 leaves writable.
   */
  static Map<Path, List<ServiceMount>> treesToCopy(
      List<ServiceMount> mounts, List<Path> writableMountPoints) {
    List<ServiceMount> onHost = mounts.stream().filter(ServiceMount::isHostData).toList();
    List<Path> writablePaths =
        onHost.stream().filter(mount -> !mount.readOnly()).map(RunMounts::sourcePath).toList();
    List<ServiceMount> toCopy = new ArrayList<>();
    for (ServiceMount mount : onHost) {
      Path path = sourcePath(mount);
      if (Files.notExists(path)
          || writablePaths.stream()
              .anyMatch(other -> other.startsWith(path) || path.startsWith(other))
          || writableMountPoints.stream()
              .anyMatch(point -> point.startsWith(path) && !point.equals(path))) {
        toCopy.add(mount);
      }
    }
    Map<Path, List<ServiceMount>> trees = new LinkedHashMap<>();
    for (ServiceMount mount : toCopy) {
      Path root = sourcePath(mount);
      for (ServiceMount other : toCopy) {
        root = root.startsWith(sourcePath(other)) ? sourcePath(other) : root;
      }
      trees.computeIfAbsent(root, _ -> new ArrayList<>()).add(mount);
    }
    return trees;
  }

  /**
   * Copies the host path {@code root} into a new volume, and redirects {@code mounts} to the copy.
   */
  private void copyTree(Path root, List<ServiceMount> mounts, Consumer<String> progress)
      throws EnvironmentException {
    Optional<Mount> source = Optional.empty();
    if (!Files.notExists(root)) { // A path that we may not look at is assumed to exist.
      progress.accept("copying " + root + " for this run");
      source = Optional.of(new Mount().withType(MountType.BIND).withSource(root.toString()));
    }
    List<String> subpaths =
        mounts.stream()
            .map(mount -> root.relativize(sourcePath(mount)).toString())
            .filter(subpath -> !subpath.isEmpty())
            .toList();
    String volume = createCopyVolume();
    if (source.isPresent() || !subpaths.isEmpty()) {
      new MountCopier(client, labels)
          .copy(root.toString(), source, volume, subpaths, maxCopyBytes(mounts));
    }
    // Docker before version 26 cannot mount a part of a volume, except by its path on the engine.
    String mountPoint = client.inspectVolumeCmd(volume).exec().getMountpoint();
    for (ServiceMount mount : mounts) {
      String subpath =
          Files.isRegularFile(root)
              ? MountCopier.SINGLE_FILE_NAME
              : root.relativize(sourcePath(mount)).toString();
      replacementMounts.put(
          mount,
          subpath.isEmpty()
              ? volumeMount(mount, volume)
              : newMount(mount, MountType.BIND).withSource(mountPoint + "/" + subpath));
    }
  }

  /** Copies an external volume into a new one, and redirects {@code mounts} to the copy. */
  private void copyVolume(String volumeName, List<ServiceMount> mounts, Consumer<String> progress)
      throws EnvironmentException {
    try {
      client.inspectVolumeCmd(volumeName).exec(); // Mounting a missing volume would create it.
    } catch (NotFoundException e) {
      throw new EnvironmentException(
          "the external volume " + volumeName + " does not exist",
          "Create it with 'docker volume create', or remove 'external' from the Compose file.",
          e);
    }
    progress.accept("copying the volume " + volumeName + " for this run");
    Mount source =
        new Mount()
            .withType(MountType.VOLUME)
            .withSource(volumeName)
            .withVolumeOptions(new VolumeOptions().withNoCopy(true));
    String volume = createCopyVolume();
    new MountCopier(client, labels)
        .copy(
            "the volume " + volumeName,
            Optional.of(source),
            volume,
            List.of(),
            maxCopyBytes(mounts));
    mounts.forEach(mount -> replacementMounts.put(mount, volumeMount(mount, volume)));
  }

  /** The dot keeps these names apart from those of the file's own volumes. */
  private String createCopyVolume() {
    String name = volumePrefix + ".copy" + replacementMounts.size();
    client.createVolumeCmd().withName(name).withLabels(labels).exec();
    return name;
  }

  /** Docker fills an empty volume from the image, but never a bind mount. */
  private Mount volumeMount(ServiceMount mount, String volumeName) {
    return newMount(mount, MountType.VOLUME)
        .withSource(volumeName)
        .withVolumeOptions(
            new VolumeOptions()
                .withLabels(labels)
                .withNoCopy(mount.kind() == Kind.HOST_PATH || mount.options().noCopy()));
  }

  private static Mount newMount(ServiceMount mount, MountType type) {
    return new Mount().withType(type).withTarget(mount.target()).withReadOnly(mount.readOnly());
  }

  private static long maxCopyBytes(List<ServiceMount> mounts) {
    return mounts.stream().mapToLong(ServiceMount::maxCopyBytes).max().orElseThrow();
  }

  private static Path sourcePath(ServiceMount mount) {
    return Path.of(mount.source());
  }

  /**
   * Returns the host's writable mount points from /proc/self/mounts (see fstab(5)), or none on
   * systems without that file.
   */
  private static List<Path> writableMountPoints() {
    try {
      return new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.split(" "))
          .filter(fields -> fields.length > 3 && fields[3].startsWith("rw"))
          .map(fields ->
              OCTAL_ESCAPE
                  .matcher(fields[1])
                  .replaceAll(escape ->
                      Matcher.quoteReplacement(
                          Character.toString(Integer.parseInt(escape.group(1), 8)))))
          .map(Path::of)
          .toList();
    } catch (IOException | InvalidPathException _) {
      return List.of();
    }
  }
}
