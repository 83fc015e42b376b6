package dev.faultline.harness.linux.abi;

/** Seccomp filters and the classic BPF instructions that they consist of. See seccomp(2). */
public final class Seccomp {

  // Operation and flag of seccomp(2).
  public static final int SECCOMP_SET_MODE_FILTER = 1;
  public static final int SECCOMP_FILTER_FLAG_TSYNC = 1;

  // Return values of a filter.
  public static final int SECCOMP_RET_ERRNO = 0x50000;
  public static final int SECCOMP_RET_TRACE = 0x7ff00000;
  public static final int SECCOMP_RET_ALLOW = 0x7fff0000;

  // Member offsets of struct seccomp_data.
  public static final int SECCOMP_DATA_NR = 0;
  public static final int SECCOMP_DATA_ARCH = 4;
  public static final int SECCOMP_DATA_ARGS = 16;

  // The value of seccomp_data.arch for a 64-bit call.
  public static final int AUDIT_ARCH_X86_64 = 0xc000003e;

  // Parts of an opcode.
  public static final int BPF_LD = 0;
  public static final int BPF_JMP = 5;
  public static final int BPF_RET = 6;
  public static final int BPF_W = 0;
  public static final int BPF_ABS = 0x20;
  public static final int BPF_JEQ = 0x10;
  public static final int BPF_JGE = 0x30;
  public static final int BPF_JSET = 0x40;
  public static final int BPF_K = 0;

  // Size of struct sock_filter.
  public static final int SIZEOF_SOCK_FILTER = 8;

  private Seccomp() {}
}
