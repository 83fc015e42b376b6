package dev.faultline.harness.crash;

import dev.faultline.checkers.Labelled;
import dev.faultline.checkers.faults.FileSystemType;
import java.util.EnumSet;
import java.util.Set;

/** Whose behavior at a power loss a run's disks have. */
public enum DiskModel implements Labelled {
  /** Any one of the following three, for each run. */
  ALL,
  EXT4,
  XFS,
  BTRFS;

  /** Returns the file systems among which a run chooses. */
  public Set<FileSystemType> fileSystems() {
    return switch (this) {
      case ALL -> EnumSet.range(FileSystemType.EXT4, FileSystemType.BTRFS);
      case EXT4 -> EnumSet.of(FileSystemType.EXT4);
      case XFS -> EnumSet.of(FileSystemType.XFS);
      case BTRFS -> EnumSet.of(FileSystemType.BTRFS);
    };
  }
}
