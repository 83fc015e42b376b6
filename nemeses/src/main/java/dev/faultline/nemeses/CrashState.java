package dev.faultline.nemeses;

import dev.faultline.checkers.Labelled;

/** A state in which a power loss can leave a disk. Each is the worst case for one kind of bug. */
public enum CrashState implements Labelled {
  /** No unsynced write survives, but all changes to names and all truncations do. */
  OLD_DATA,
  /** Everything is lost that ext4 can lose, including changes to names. */
  OLD_NAMES,
  /** Like {@link #OLD_DATA}, but files keep their new sizes, so they end in zeros. */
  ZEROS,
  /** Like {@link #OLD_DATA}, but the latest write survives. */
  LAST_WRITE,
  /** The end of the latest write is lost, and so are the unsynced writes to other files. */
  TORN_WRITE,
  /** Everything is lost that btrfs can lose. There, a sync commits no change to other files. */
  BTRFS_NAMES,
  /** Like {@link #BTRFS_NAMES}, and a rename is lost even if the file has been synced since. */
  POSIX_NAMES;

  /** Returns whether it undoes changes to names. */
  public boolean losesNames() {
    return this == OLD_NAMES || this == BTRFS_NAMES || this == POSIX_NAMES;
  }

  /**
   * Parses a {@link #label}.
   *
   * @throws PlanException if there is no such state
   */
  public static CrashState parse(String label) {
    return PlanException.requireKnown(values(), label, "disk state", "A power loss can leave %s.");
  }
}
