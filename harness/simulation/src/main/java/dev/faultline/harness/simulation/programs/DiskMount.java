package dev.faultline.harness.simulation.programs;

import java.nio.file.Path;

/**
 * A directory whose files are on a {@link ProgramDisk}.
 *
 * @param name the relative path that traces and failpoints put before the names of its files
 * @param root where this JVM reads and changes the files
 * @param changedFiles has at least the files that programs have changed; for an overlay, its upper
 *     directory
 * @param backups where the crash model keeps removed files
 */
public record DiskMount(Path name, Path root, Path changedFiles, Path backups) {
  /** Describes an ordinary directory of the host. */
  public static DiskMount of(Path name, Path root) {
    return new DiskMount(name, root, root, root.resolveSibling(root.getFileName() + ".attic"));
  }
}
