package dev.faultline.harness.linux.abi;

/** Constants of ptrace(2) on x86-64. */
public final class Ptrace {

  // Requests.
  public static final int PTRACE_PEEKTEXT = 1;
  public static final int PTRACE_POKETEXT = 4;
  public static final int PTRACE_CONT = 7;
  public static final int PTRACE_SINGLESTEP = 9;
  public static final int PTRACE_GETREGS = 12;
  public static final int PTRACE_SETREGS = 13;
  public static final int PTRACE_GETFPREGS = 14;
  public static final int PTRACE_SYSCALL = 24;
  public static final int PTRACE_GETEVENTMSG = 0x4201;
  public static final int PTRACE_GETSIGINFO = 0x4202;
  public static final int PTRACE_SETSIGINFO = 0x4203;
  public static final int PTRACE_GETREGSET = 0x4204;
  public static final int PTRACE_SEIZE = 0x4206;
  public static final int PTRACE_GETSIGMASK = 0x420a;
  public static final int PTRACE_SETSIGMASK = 0x420b;

  // Options.
  public static final int PTRACE_O_TRACESYSGOOD = 1;
  public static final int PTRACE_O_TRACEFORK = 2;
  public static final int PTRACE_O_TRACEVFORK = 4;
  public static final int PTRACE_O_TRACECLONE = 8;
  public static final int PTRACE_O_TRACEEXEC = 0x10;
  public static final int PTRACE_O_TRACEEXIT = 0x40;
  public static final int PTRACE_O_TRACESECCOMP = 0x80;
  public static final int PTRACE_O_EXITKILL = 0x100000;

  // Events.
  public static final int PTRACE_EVENT_FORK = 1;
  public static final int PTRACE_EVENT_VFORK = 2;
  public static final int PTRACE_EVENT_CLONE = 3;
  public static final int PTRACE_EVENT_EXEC = 4;
  public static final int PTRACE_EVENT_EXIT = 6;
  public static final int PTRACE_EVENT_SECCOMP = 7;

  // Indexes of the 64-bit words of struct user_regs_struct. ORIG_RAX holds the system call number.
  public static final int RBX = 5;
  public static final int R14 = 1;
  public static final int R10 = 7;
  public static final int R9 = 8;
  public static final int R8 = 9;
  public static final int RAX = 10;
  public static final int RCX = 11;
  public static final int RDX = 12;
  public static final int RSI = 13;
  public static final int RDI = 14;
  public static final int ORIG_RAX = 15;
  public static final int RIP = 16;
  public static final int EFLAGS = 18;
  public static final int RSP = 19;
  public static final int FS_BASE = 21;

  // Size of struct user_regs_struct.
  public static final int SIZEOF_USER_REGS_STRUCT = 216;

  // Size of struct user_fpregs_struct.
  public static final int SIZEOF_USER_FPREGS_STRUCT = 512;

  // The register set that holds the XSAVE area, and the position of that area's header.
  public static final int NT_X86_XSTATE = 0x202;
  public static final int XSAVE_HDR_OFFSET = 512;
  public static final int XSAVE_HDR_SIZE = 64;

  // The option of prctl(2) that makes RDTSC raise SIGSEGV.
  public static final int PR_SET_TSC = 26;
  public static final int PR_TSC_SIGSEGV = 2;

  private Ptrace() {}
}
