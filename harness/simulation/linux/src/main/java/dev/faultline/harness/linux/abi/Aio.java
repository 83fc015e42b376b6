package dev.faultline.harness.linux.abi;

/** Kernel asynchronous I/O, from {@code <linux/aio_abi.h>}. See io_submit(2). */
public final class Aio {

  // Operations.
  public static final int IOCB_CMD_PREAD = 0;
  public static final int IOCB_CMD_PWRITE = 1;
  public static final int IOCB_CMD_FSYNC = 2;
  public static final int IOCB_CMD_FDSYNC = 3;
  public static final int IOCB_CMD_POLL = 5;
  public static final int IOCB_CMD_PREADV = 7;
  public static final int IOCB_CMD_PWRITEV = 8;

  // The flag that asks for a notification through the eventfd in aio_resfd.
  public static final int IOCB_FLAG_RESFD = 1;

  // Size and member offsets of struct iocb.
  public static final int SIZEOF_IOCB = 64;
  public static final int AIO_DATA = 0;
  public static final int AIO_RW_FLAGS = 12;
  public static final int AIO_LIO_OPCODE = 16;
  public static final int AIO_FILDES = 20;
  public static final int AIO_BUF = 24;
  public static final int AIO_NBYTES = 32;
  public static final int AIO_OFFSET = 40;
  public static final int AIO_FLAGS = 56;
  public static final int AIO_RESFD = 60;

  // Size of struct io_event.
  public static final int SIZEOF_IO_EVENT = 32;

  private Aio() {}
}
