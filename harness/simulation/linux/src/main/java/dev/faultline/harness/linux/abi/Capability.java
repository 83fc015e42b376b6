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
  public static final int CAP_DAC_OVERRIDE = 1;
  public static final int CAP_DAC_READ_SEARCH = 2;

  // prctl(2).
  public static final int PR_SET_SECUREBITS = 28;
  public static final int PR_SET_NO_NEW_PRIVS = 38;
  public static final int PR_CAP_AMBIENT = 47;
  public static final int PR_CAP_AMBIENT_RAISE = 2;

  // Flags of PR_SET_SECUREBITS.
  public static final int SECBIT_NOROOT = 1;
  public static final int SECBIT_NOROOT_LOCKED = 2;

  private Capability() {}
}
