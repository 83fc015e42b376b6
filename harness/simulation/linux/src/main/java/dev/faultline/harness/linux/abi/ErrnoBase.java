package dev.faultline.harness.linux.abi;

/**
 * The errno(3) values that only this simulator returns. The others are in {@code Errno}, which it
 * shares with the simulator for Java programs.
 */
public final class ErrnoBase {

  // Errors.
  public static final int ENODEV = 19;
  public static final int ENOSPC = 28;

  private ErrnoBase() {}
}
