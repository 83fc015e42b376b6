package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.stack.Registers.RBP;
import static dev.faultline.harness.linux.stack.Registers.RIP;
import static dev.faultline.harness.linux.stack.Registers.RSP;

/** Computes the registers of a function's caller, for one address in that function. */
interface UnwindRule {

  /** The rule of a thread's outermost function. */
  UnwindRule OUTERMOST = (registers, _) -> registers[RIP] = 0;

  /** The rule of a function that begins with {@code push rbp; mov rbp, rsp}. */
  UnwindRule FRAME_POINTER =
      (registers, memory) -> {
        long frame = registers[RBP];
        registers[RBP] = memory.word(frame);
        registers[RIP] = memory.word(frame + Long.BYTES);
        registers[RSP] = frame + 2 * Long.BYTES;
      };

  /**
   * Returns the rule of a function that has {@code size} bytes on the stack below its return
   * address. If there are any, the first word is the caller's frame pointer.
   */
  static UnwindRule ofFrameSize(int size) {
    return (registers, memory) -> {
      long top = registers[RSP] + size;
      if (size > 0) {
        registers[RBP] = memory.word(top - Long.BYTES);
      }
      registers[RIP] = memory.word(top);
      registers[RSP] = top + Long.BYTES;
    };
  }

  /** Replaces the registers with those of the caller. {@link Registers#RIP} is 0 if none exists. */
  void unwind(long[] registers, Memory memory);

  /** Returns whether the caller was interrupted by a signal, and so did not make a call. */
  default boolean isSignalFrame() {
    return false;
  }
}
