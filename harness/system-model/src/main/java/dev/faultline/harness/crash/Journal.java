package dev.faultline.harness.crash;

import dev.faultline.checkers.faults.FileSystemType;

/**
 * Numbers all changes to a disk, and knows how far syncs have committed its metadata: names and the
 * sizes of files. A <em>mark</em> is the number of the first change that is not included.
 *
 * <p>ext4 and XFS commit metadata in order, so a sync also commits the earlier changes to other
 * files; see {@code ext4_sync_file} and {@code xfs_file_fsync} in Linux. btrfs logs only the synced
 * file, and otherwise commits whole transactions; see {@code btrfs_sync_file}.
 */
final class Journal {

  private long nextSequence;
  private long ext4Mark;
  private long xfsMark;
  private long lastSyncMark;

  /** Returns the number of a new change. */
  long append() {
    return nextSequence++;
  }

  /** Returns the mark that includes all changes so far. */
  long mark() {
    return nextSequence;
  }

  /** Notes that a sync begins. On btrfs, it may write any earlier change that has been logged. */
  void beginSync() {
    lastSyncMark = nextSequence;
  }

  /** Returns whether btrfs can keep a change to a name without committing all earlier ones. */
  boolean mayBeLogged(long sequence) {
    return sequence < lastSyncMark;
  }

  void commit(FileSystemType type, long mark) {
    if (type == FileSystemType.EXT4) {
      ext4Mark = Math.max(ext4Mark, mark);
    } else {
      xfsMark = Math.max(xfsMark, mark);
    }
  }

  /** Commits the changes before {@code mark} on both ext4 and XFS. */
  void commit(long mark) {
    commit(FileSystemType.EXT4, mark);
    commit(FileSystemType.XFS, mark);
  }

  /** Returns the mark up to which all metadata is durable on a file system. */
  long committedMark(FileSystemType type) {
    return switch (type) {
      case EXT4 -> ext4Mark;
      case XFS -> xfsMark;
      case BTRFS, POSIX -> 0;
    };
  }
}
