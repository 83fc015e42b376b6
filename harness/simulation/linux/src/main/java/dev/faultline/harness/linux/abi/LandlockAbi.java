package dev.faultline.harness.linux.abi;

/** Constants of landlock(7), from {@code <linux/landlock.h>}. */
public final class LandlockAbi {

  // landlock_create_ruleset(2) and landlock_add_rule(2).
  public static final int LANDLOCK_CREATE_RULESET_VERSION = 1;
  public static final int LANDLOCK_RULE_PATH_BENEATH = 1;

  // Access rights.
  public static final long LANDLOCK_ACCESS_FS_WRITE_FILE = 2;
  public static final long LANDLOCK_ACCESS_FS_REMOVE_DIR = 16;
  public static final long LANDLOCK_ACCESS_FS_TRUNCATE = 0x4000;
  public static final long LANDLOCK_ACCESS_FS_IOCTL_DEV = 0x8000;

  private LandlockAbi() {}
}
