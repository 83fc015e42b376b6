package dev.faultline.harness.linux.abi;

/** Mounts. See open_tree(2), move_mount(2), mount_setattr(2) and {@code <linux/mount.h>}. */
public final class Mount {

  // open_tree(2) and move_mount(2).
  public static final int OPEN_TREE_CLONE = 1;
  public static final int MOVE_MOUNT_F_EMPTY_PATH = 4;

  // mount_setattr(2).
  public static final int MS_PRIVATE = 0x40000;
  public static final int MOUNT_ATTR_RDONLY = 1;
  public static final int MOUNT_ATTR_NODEV = 4;
  public static final int MOUNT_ATTR_NOEXEC = 8;
  public static final int MOUNT_ATTR_NOSYMFOLLOW = 0x200000;
  public static final int MOUNT_ATTR_SIZE_VER0 = 32;

  // umount2(2).
  public static final int MNT_DETACH = 2;

  private Mount() {}
}
