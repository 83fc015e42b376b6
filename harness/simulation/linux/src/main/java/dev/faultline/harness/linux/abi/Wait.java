package dev.faultline.harness.linux.abi;

/** Waiting for child processes. See wait(2) and {@code <sys/wait.h>}. */
public final class Wait {

  // Options.
  public static final int WNOHANG = 1;
  public static final int WSTOPPED = 2;
  public static final int WEXITED = 4;
  public static final int WCONTINUED = 8;
  public static final int WNOWAIT = 0x1000000;
  public static final int __WALL = 0x40000000;

  // Values of idtype in waitid(2).
  public static final int P_ALL = 0;
  public static final int P_PID = 1;
  public static final int P_PGID = 2;
  public static final int P_PIDFD = 3;

  // Parts of a wait status, as glibc encodes it. W_STOPPED is the low byte after a stop.
  public static final int W_STOPPED = 0x7f;
  public static final int W_CONTINUED = 0xffff;
  public static final int WCOREFLAG = 0x80;

  private Wait() {}
}
