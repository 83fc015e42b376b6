package dev.faultline.harness.linux.stack;

/** The numbers that DWARF gives to the registers of x86-64. See the System V ABI, figure 3.36. */
final class Registers {

  static final int RBP = 6;
  static final int RSP = 7;

  /** The return address. In the innermost frame, it is the instruction pointer. */
  static final int RIP = 16;

  static final int COUNT = 17;

  /** For each register, the index of its word in {@code struct user_regs_struct}. */
  private static final int[] PTRACE_INDEXES = {
    10, 12, 11, 5, 13, 14, 4, 19, 9, 8, 7, 6, 3, 2, 1, 0, 16
  };

  private Registers() {}

  /** Reorders the words of a {@code struct user_regs_struct} by their DWARF numbers. */
  static long[] fromPtrace(long[] words) {
    long[] registers = new long[COUNT];
    for (int i = 0; i < COUNT; i++) {
      registers[i] = words[PTRACE_INDEXES[i]];
    }
    return registers;
  }
}
