package dev.faultline.harness.linux.abi;

/** Signal numbers and structures on x86-64. See signal(7), sigaction(2) and signalfd(2). */
public final class Signal {

  // Signals.
  public static final int SIGQUIT = 3;
  public static final int SIGILL = 4;
  public static final int SIGTRAP = 5;
  public static final int SIGBUS = 7;
  public static final int SIGFPE = 8;
  public static final int SIGKILL = 9;
  public static final int SIGSEGV = 11;
  public static final int SIGUSR1 = 10;
  public static final int SIGPIPE = 13;
  public static final int SIGALRM = 14;
  public static final int SIGTERM = 15;
  public static final int SIGCHLD = 17;
  public static final int SIGCONT = 18;
  public static final int SIGSTOP = 19;
  public static final int SIGTSTP = 20;
  public static final int SIGTTOU = 22;
  public static final int SIGURG = 23;
  public static final int SIGVTALRM = 26;
  public static final int SIGPROF = 27;
  public static final int SIGWINCH = 28;
  public static final int SIGIO = 29;

  // The kernel's range of real-time signals. The C library reserves the first few.
  public static final int SIGSYS = 31;
  public static final int SIGRTMIN = 32;
  public static final int SIGRTMAX = 64;

  // Special handlers and flags of sigaction(2).
  public static final long SIG_DFL = 0;
  public static final long SIG_IGN = 1;
  public static final long SA_NOCLDSTOP = 1;
  public static final long SA_RESTART = 0x10000000;

  // The kernel's struct sigaction, whose layout differs from the C library's.
  public static final int SIZEOF_SIGACTION = 32;
  public static final int SA_HANDLER = 0;
  public static final int SA_FLAGS = 8;

  // Size and member offsets of siginfo_t.
  public static final int SIZEOF_SIGINFO = 128;
  public static final int SI_SIGNO = 0;
  public static final int SI_ERRNO = 4;
  public static final int SI_CODE = 8;
  public static final int SI_PID = 16;
  public static final int SI_UID = 20;
  public static final int SI_STATUS = 24;
  public static final int SI_VALUE = 24;

  // Values of si_code for any signal.
  public static final int SI_USER = 0;
  public static final int SI_KERNEL = 0x80;
  public static final int SI_QUEUE = -1;
  public static final int SI_TKILL = -6;

  // Values of si_code for SIGCHLD.
  public static final int CLD_EXITED = 1;
  public static final int CLD_KILLED = 2;
  public static final int CLD_DUMPED = 3;
  public static final int CLD_STOPPED = 5;
  public static final int CLD_CONTINUED = 6;

  // Size and member offsets of struct signalfd_siginfo.
  public static final int SIZEOF_SIGNALFD_SIGINFO = 128;
  public static final int SSI_STATUS = 40;
  public static final int SSI_INT = 44;
  public static final int SSI_PTR = 48;

  // Size and member offsets of struct sigevent.
  public static final int SIZEOF_SIGEVENT = 64;
  public static final int SIGEV_SIGNO = 8;
  public static final int SIGEV_NOTIFY = 12;
  public static final int SIGEV_NOTIFY_THREAD_ID = 16;

  // Values of sigev_notify.
  public static final int SIGEV_NONE = 1;
  public static final int SIGEV_THREAD_ID = 4;

  private Signal() {}
}
