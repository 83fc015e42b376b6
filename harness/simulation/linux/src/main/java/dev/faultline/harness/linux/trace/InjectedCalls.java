package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Ptrace.RSP;

import dev.faultline.harness.linux.abi.SystemCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Makes system calls in a traced process that is stopped directly after a {@code syscall}
 * instruction. Used to confine the start-up shell before it executes the node's program.
 */
public final class InjectedCalls {

  /** Arguments go this far below the stack pointer. The kernel maps 128 KiB of stack at exec. */
  private static final int SCRATCH_BYTES = 64 << 10;

  private final Tracee tracee;
  private long usedScratchBytes;

  public InjectedCalls(Tracee tracee) {
    this.tracee = tracee;
    tracee.readRegisters();
  }

  /** Returns the host's id of the process. */
  public int pid() {
    return tracee.tid();
  }

  /** Makes a call, and returns its result or a negated errno. */
  long tryCall(SystemCall call, long... arguments) {
    long result = tracee.inject(/* isBeforeCall= */ false, call, arguments);
    usedScratchBytes = 0;
    return result;
  }

  /**
   * Makes a call that must succeed, and returns its result.
   *
   * @param subject what the call acts on, for the error message
   */
  public long callOrThrow(Object subject, SystemCall call, long... arguments) throws IOException {
    long result = tryCall(call, arguments);
    if (result < 0) {
      throw new IOException("%s(%s) failed with errno %d".formatted(call, subject, -result));
    }
    return result;
  }

  /** Copies a string into the process. The returned address is valid for the next call only. */
  public long copyString(Object text) {
    return copyStruct(ByteBuffer.wrap((text + "\0").getBytes(StandardCharsets.UTF_8)));
  }

  /** Copies a structure into the process. The returned address is valid for the next call only. */
  public long copyStruct(ByteBuffer data) {
    long address = tracee.get(RSP) - SCRATCH_BYTES + usedScratchBytes;
    usedScratchBytes += data.capacity();
    try {
      tracee.write(address, Structs.bytes(data));
    } catch (BadAddressException e) {
      throw new IllegalStateException("cannot write to the stack of process " + pid(), e);
    }
    return address;
  }

  /** Restores the registers, so that the process continues where it stopped. */
  public void finish() {
    tracee.writeRegisters();
  }
}
