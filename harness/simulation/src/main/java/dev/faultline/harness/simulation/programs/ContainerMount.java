package dev.faultline.harness.simulation.programs;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A directory or file that is mounted on top of a {@link NodeContainer}'s image. */
public sealed interface ContainerMount {
  /** Returns the absolute path in the container. It may lead through the image's symbolic links. */
  String target();

  /** Returns whether writes fail with EROFS. */
  default boolean isReadOnly() {
    return false;
  }

  /** The node's data directory, as a volume. The image's files at the target are added to it. */
  record Data(String target) implements ContainerMount {}

  /** The directory for assertions and histories, which disk faults do not reach. */
  record Output(String target) implements ContainerMount {}

  /**
   * A volume of this container alone, which survives upgrades. Unless the container has a {@link
   * Data} mount, it is stored in the node's data directory, under its path in the container.
   *
   * @param copiesImage whether it starts with the image's files at the target
   */
  record Volume(String target, boolean isReadOnly, boolean copiesImage) implements ContainerMount {}

  /**
   * A volume that all containers of the cluster share if they mount it under the same name.
   *
   * @param name a valid file name
   * @param copiesImage whether it receives the image's files at the target if it is empty
   * @param hasDiskFaults whether it is a part of this container's disk. No other container may then
   *     write to it while this one is up, because a power loss could undo those writes too
   */
  record SharedVolume(
      String target,
      String name,
      boolean isReadOnly,
      boolean copiesImage,
      boolean hasDiskFaults,
      @Nullable HostFiles hostFiles)
      implements ContainerMount {
    public SharedVolume(
        String target,
        String name,
        boolean isReadOnly,
        boolean copiesImage,
        boolean hasDiskFaults) {
      this(target, name, isReadOnly, copiesImage, hasDiskFaults, null);
    }
  }

  /**
   * The origin of a {@link SharedVolume} that stands for overlapping bind mounts.
   *
   * @param root the file or directory of the host that the volume starts as a copy of
   * @param subpath the relative path of the part that is mounted; may be empty
   */
  record HostFiles(Path root, Path subpath) {}

  /**
   * A copy of a file or directory of the host, which is never changed itself. A source that does
   * not exist counts as an empty directory. A writable copy is stored like a {@link Volume}.
   */
  record Bind(String target, Path source, boolean isReadOnly) implements ContainerMount {}

  /**
   * A read-only file, such as a secret.
   *
   * @param content the file's bytes, one in each character (ISO 8859-1)
   */
  record Content(String target, String content, int uid, int gid, int mode)
      implements ContainerMount {
    @Override
    public boolean isReadOnly() {
      return true;
    }
  }

  /**
   * A directory that is empty at each start, and that disk faults do not reach.
   *
   * @param hasOptions whether the user has set mount options. Those are ignored, so every user may
   *     write to the directory and execute its files
   */
  record Tmpfs(String target, boolean hasOptions) implements ContainerMount {}
}
