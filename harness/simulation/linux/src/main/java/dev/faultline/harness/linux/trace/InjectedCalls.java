package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Mman.MAP_ANONYMOUS;
import static dev.faultline.harness.linux.abi.Mman.MAP_PRIVATE;
import static dev.faultline.harness.linux.abi.Mman.PROT_READ;
import static dev.faultline.harness.linux.abi.Mman.PROT_WRITE;
import static dev.faultline.harness.linux.abi.Ptrace.RSP;
import static dev.faultline.harness.linux.abi.SystemCall.MMAP;
import static dev.faultline.harness.linux.abi.SystemCall.OPENAT;

import dev.faultline.harness.linux.abi.SystemCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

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
    write(address, data);
    return address;
  }

  private void write(long address, ByteBuffer data) {
    try {
      tracee.write(address, Structs.bytes(data));
    } catch (BadAddressException e) {
      throw new IllegalStateException("cannot write to the memory of process " + pid(), e);
    }
  }

  /** Opens a file until the next execve(2), and returns its descriptor. */
  public long open(Path path, int flags) throws IOException {
    return callOrThrow(path, OPENAT, AT_FDCWD, copyString(path), flags | O_CLOEXEC, 0);
  }

  /**
   * Replaces the process's program. Returns 0 with the process at its {@link Tracee#EXEC_STOP}, or
   * a negated errno.
   */
  public long execve(Path file, List<String> arguments, List<String> environment)
      throws IOException {
    return tracee.injectExecve(copyString(file), copyStrings(arguments), copyStrings(environment));
  }

  /** Copies a null-terminated array of strings into a new mapping, and returns its address. */
  private long copyStrings(List<String> strings) throws IOException {
    List<byte[]> texts =
        strings.stream().map(each -> (each + "\0").getBytes(StandardCharsets.UTF_8)).toList();
    int arrayBytes = (texts.size() + 1) * Long.BYTES;
    ByteBuffer data =
        Structs.allocate(arrayBytes + texts.stream().mapToInt(text -> text.length).sum());
    long address =
        callOrThrow(
            "arguments",
            MMAP,
            0,
            data.capacity(),
            PROT_READ | PROT_WRITE,
            MAP_PRIVATE | MAP_ANONYMOUS,
            -1,
            0);
    int offset = arrayBytes;
    for (byte[] text : texts) {
      data.putLong(address + offset).put(offset, text);
      offset += text.length;
    }
    write(address, data);
    return address;
  }

  /** Restores the registers, so that the process continues where it stopped. */
  public void finish() {
    tracee.writeRegisters();
  }
}
