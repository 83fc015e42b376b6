package dev.faultline.harness.linux.abi;

/**
 * Resource limits and system information. See getrlimit(2), getrusage(2), sysinfo(2) and uname(2).
 */
public final class Resource {

  // Resources.
  public static final int RLIMIT_CPU = 0;
  public static final int RLIMIT_FSIZE = 1;
  public static final int RLIMIT_DATA = 2;
  public static final int RLIMIT_STACK = 3;
  public static final int RLIMIT_CORE = 4;
  public static final int RLIMIT_NPROC = 6;
  public static final int RLIMIT_NOFILE = 7;
  public static final int RLIMIT_AS = 9;
  public static final int RLIMIT_NICE = 13;
  public static final int RLIMIT_RTPRIO = 14;
  public static final int RLIM_NLIMITS = 16;

  // The value that means no limit.
  public static final long RLIM_INFINITY = -1;

  // Size of struct rlimit.
  public static final int SIZEOF_RLIMIT = 16;

  // Size of struct rusage.
  public static final int SIZEOF_RUSAGE = 144;

  // Size and member offsets of struct sysinfo.
  public static final int SIZEOF_SYSINFO = 112;
  public static final int SYSINFO_UPTIME = 0;
  public static final int SYSINFO_TOTALRAM = 32;
  public static final int SYSINFO_FREERAM = 40;
  public static final int SYSINFO_PROCS = 80;
  public static final int SYSINFO_MEM_UNIT = 104;

  // The size of each field of struct utsname, in bytes.
  public static final int UTSNAME_LENGTH = 65;

  private Resource() {}
}
