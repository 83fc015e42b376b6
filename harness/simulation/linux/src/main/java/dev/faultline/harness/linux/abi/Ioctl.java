package dev.faultline.harness.linux.abi;

/** Generic requests of ioctl(2), from {@code <asm-generic/ioctls.h>}. */
public final class Ioctl {

  // Requests.
  public static final int TIOCOUTQ = 0x5411;
  public static final int FIONREAD = 0x541b;
  public static final int FIONBIO = 0x5421;
  public static final int FIONCLEX = 0x5450;
  public static final int FIOCLEX = 0x5451;
  public static final int FIOASYNC = 0x5452;

  // The bit that marks a request which passes data to the kernel.
  public static final int IOC_IN = 0x40000000;

  private Ioctl() {}
}
