package dev.faultline.harness.linux.abi;

/** Process privileges. See capabilities(7), capget(2) and prctl(2). */
public final class Capability {

  // Versions of the structures of capget(2). The header spells them with a leading underscore.
  public static final int LINUX_CAPABILITY_VERSION_1 = 0x19980330;
  public static final int LINUX_CAPABILITY_VERSION_2 = 0x20071026;
  public static final int LINUX_CAPABILITY_VERSION_3 = 0x20080522;

  // Size of struct __user_cap_data_struct.
  public static final int SIZEOF_USER_CAP_DATA_STRUCT = 12;

  // Capabilities.
  public static final int CAP_CHOWN = 0;
  public static final int CAP_DAC_OVERRIDE = 1;
  public static final int CAP_DAC_READ_SEARCH = 2;
  public static final int CAP_KILL = 5;
  public static final int CAP_SETGID = 6;
  public static final int CAP_SETUID = 7;
  public static final int CAP_SETPCAP = 8;
  public static final int CAP_LAST_CAP = 40;

  // The capabilities that follow the file system user id.
  public static final long CAP_FS_MASK = 0x10800021fL;

  // The limit of setgroups(2).
  public static final int NGROUPS_MAX = 65536;

  // prctl(2).
  public static final int PR_GET_KEEPCAPS = 7;
  public static final int PR_SET_KEEPCAPS = 8;
  public static final int PR_CAPBSET_READ = 23;
  public static final int PR_CAPBSET_DROP = 24;
  public static final int PR_GET_SECUREBITS = 27;
  public static final int PR_SET_SECUREBITS = 28;
  public static final int PR_SET_CHILD_SUBREAPER = 36;
  public static final int PR_GET_CHILD_SUBREAPER = 37;
  public static final int PR_SET_NO_NEW_PRIVS = 38;
  public static final int PR_GET_NO_NEW_PRIVS = 39;
  public static final int PR_CAP_AMBIENT = 47;
  public static final int PR_CAP_AMBIENT_IS_SET = 1;
  public static final int PR_CAP_AMBIENT_RAISE = 2;
  public static final int PR_CAP_AMBIENT_LOWER = 3;
  public static final int PR_CAP_AMBIENT_CLEAR_ALL = 4;

  // Flags of PR_SET_SECUREBITS.
  public static final int SECBIT_NOROOT = 1;
  public static final int SECBIT_NOROOT_LOCKED = 2;
  public static final int SECBIT_NO_SETUID_FIXUP = 4;
  public static final int SECBIT_KEEP_CAPS = 0x10;
  public static final int SECBIT_KEEP_CAPS_LOCKED = 0x20;
  public static final int SECBIT_NO_CAP_AMBIENT_RAISE = 0x40;
  public static final int SECURE_ALL_LOCKS = 0xaa;

  private Capability() {}
}
