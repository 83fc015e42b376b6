package dev.faultline.checkers.faults;

/** The file systems whose behavior at a power loss Faultline models, with default options. */
public enum FileSystemType {
  EXT4("ext4"),
  XFS("XFS"),
  BTRFS("btrfs"),
  /** Any other file system that keeps the promises of POSIX. */
  POSIX("POSIX");

  private final String label;

  FileSystemType(String label) {
    this.label = label;
  }

  /** Returns its usual spelling. */
  public String label() {
    return label;
  }
}
