package dev.faultline.harness.linux.abi;

/** Constants for vectored I/O. See readv(2) and {@code <sys/uio.h>}. */
public final class Uio {

  // The maximum number of buffers in one call.
  public static final int UIO_MAXIOV = 1024;

  // Flags of pwritev2(2).
  public static final int RWF_DSYNC = 2;
  public static final int RWF_SYNC = 4;
  public static final int RWF_APPEND = 0x10;
  public static final int RWF_NOAPPEND = 0x20;

  // Size and member offsets of struct iovec.
  public static final int SIZEOF_IOVEC = 16;

  private Uio() {}
}
