package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RCX;
import static dev.faultline.harness.linux.abi.Ptrace.RDX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SIGILL;
import static dev.faultline.harness.linux.abi.Signal.SIGSEGV;
import static dev.faultline.harness.linux.abi.Signal.SI_CODE;
import static dev.faultline.harness.linux.abi.Signal.SI_KERNEL;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.faultline.harness.linux.trace.CodePatches;
import dev.faultline.harness.linux.trace.Tracee;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Emulates RDTSC and RDTSCP for one node. The counter is the simulation time, so it runs at 1 GHz.
 *
 * <p>With PR_SET_TSC, these instructions raise SIGSEGV wherever they are, including libraries and
 * generated code. Not every host honors that, so {@link CodePatches} also replaces their common
 * forms in the executable, which then raise SIGILL.
 */
final class TimeStampCounter {

  private static final byte[] RDTSC = {0x0f, 0x31};
  private static final byte[] RDTSCP = {0x0f, 0x01, (byte) 0xf9};

  private final LongSupplier nowNanos;
  private long lastReading;

  TimeStampCounter(LongSupplier nowNanos) {
    this.nowNanos = nowNanos;
  }

  /**
   * Executes the instruction that raised {@code signal}, if it reads the counter. Returns whether
   * it did.
   */
  boolean emulate(LinuxThread thread, int signal) {
    if (signal != SIGILL && signal != SIGSEGV) {
      return false;
    }
    Tracee tracee = thread.tracee;
    tracee.readRegisters();
    int length =
        signal == SIGILL ? thread.process().rdtscLengthAt(tracee.get(RIP)) : trappedLength(tracee);
    if (length == 0) {
      return false;
    }
    // Libraries divide by differences, so readings increase. Go seeds its generators with patched
    // readings, and known seeds reproduce only if those stay equal to the simulation time.
    lastReading = Math.max(nowNanos.getAsLong(), signal == SIGSEGV ? lastReading + 1 : lastReading);
    tracee.set(RAX, lastReading & 0xffffffffL);
    tracee.set(RDX, lastReading >>> Integer.SIZE);
    if (length == RDTSCP.length) {
      tracee.set(RCX, 0); // The CPU number.
    }
    tracee.set(RIP, tracee.get(RIP) + length);
    tracee.writeRegisters();
    return true;
  }

  /**
   * Returns whether RDTSC raises SIGSEGV in a new program, by executing it at {@code address}. The
   * code there is overwritten, and the cached registers stay as they are.
   */
  static boolean isTrapped(Tracee tracee, long address) {
    long resumeAddress = tracee.get(RIP);
    tracee.patch(address, RDTSC);
    tracee.set(RIP, address);
    tracee.set(ORIG_RAX, -1);
    tracee.writeRegisters();
    tracee.set(RIP, resumeAddress);
    return tracee.resume(Tracee.Until.STEP, 0) == SIGSEGV;
  }

  /** Returns the length of the RDTSC or RDTSCP that has raised SIGSEGV, or 0 for another cause. */
  private static int trappedLength(Tracee tracee) {
    if (tracee.getSiginfo().get(JAVA_INT, SI_CODE) != SI_KERNEL) {
      return 0;
    }
    byte[] code = new byte[RDTSCP.length];
    tracee.readSome(tracee.get(RIP), code);
    if (Arrays.equals(code, RDTSCP)) {
      return RDTSCP.length;
    }
    return code[0] == RDTSC[0] && code[1] == RDTSC[1] ? RDTSC.length : 0;
  }
}
