package dev.faultline.harness.crash;

import dev.faultline.checkers.faults.FileSystemType;
import java.util.Set;

/**
 * What the power losses of one run may do. All disks of the run share an instance, because it also
 * keeps them to the behavior of a single file system. Not thread-safe.
 */
public final class CrashRules {
  final DiskModel model;
  final boolean reordersWrites;
  final boolean losesSyncedRenames;
  private final boolean losesFirstStart;

  /** The real file systems on which all power losses so far could have happened. */
  final Set<FileSystemType> candidates;

  /**
   * Creates rules.
   *
   * @param reordersWrites whether a later write to a file can survive without an earlier one
   * @param losesSyncedRenames whether only a sync of its directory makes a rename durable
   * @param losesFirstStart whether a simulated server's writes before the workload need a sync too
   */
  public CrashRules(
      DiskModel model,
      boolean reordersWrites,
      boolean losesSyncedRenames,
      boolean losesFirstStart) {
    this.losesFirstStart = losesFirstStart;
    this.model = model;
    this.candidates = model.fileSystems();
    this.reordersWrites = reordersWrites;
    this.losesSyncedRenames = losesSyncedRenames;
  }

  /** Creates rules for a disk whose first start is not simulated. */
  public CrashRules(DiskModel model, boolean reordersWrites, boolean losesSyncedRenames) {
    this(model, reordersWrites, losesSyncedRenames, false);
  }

  public boolean losesFirstStart() {
    return losesFirstStart;
  }

  /** Returns rules that allow whatever ext4, XFS or btrfs can do. */
  public static CrashRules standard() {
    return new CrashRules(
        DiskModel.ALL, /* reordersWrites= */ true, /* losesSyncedRenames= */ false);
  }
}
