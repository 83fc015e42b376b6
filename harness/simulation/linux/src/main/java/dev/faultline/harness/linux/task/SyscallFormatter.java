package dev.faultline.harness.linux.task;

import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_MSGHDR;

import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.IoVector;
import dev.faultline.harness.linux.trace.Structs;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Formats a system call and its result for the event log, much like strace(1). Logs are compared
 * between runs, so the text summarizes written data and omits addresses, which may be randomized.
 */
final class SyscallFormatter {

  /** Arguments from this value up are assumed to be addresses. */
  private static final long LARGEST_NUMBER = 1 << 20;

  /**
   * Arguments below this value are assumed to be stack addresses, whose low 32 bits are negative.
   */
  private static final long SMALLEST_NUMBER = -4096;

  private static final int ARGUMENTS = 4;
  private static final int MAX_BYTES = 1 << 20;
  private static final int SHOWN_BYTES = 80;

  private SyscallFormatter() {}

  static String of(LinuxThread call, long result) {
    if (!call.isKnown()) {
      return "system call number " + call.callNumber();
    }
    StringBuilder text = new StringBuilder(call.syscall().toString()).append('(');
    for (int i = 0; i < ARGUMENTS; i++) {
      long argument = (int) call.argument(i) < 0 ? (int) call.argument(i) : call.argument(i);
      text.append(i == 0 ? "" : ", ")
          .append(argument >= SMALLEST_NUMBER && argument < LARGEST_NUMBER ? "" + argument : "...");
    }
    text.append(')');
    if (result == SyscallHandler.WAIT) {
      return text.append(" blocks").toString();
    }
    if (result == SyscallHandler.PASS_THROUGH) {
      return text.append(" passed to the kernel").toString();
    }
    text.append(" = ").append(result == SyscallHandler.YIELD ? 0 : result);
    try {
      IoVector data = result > 0 && result < MAX_BYTES ? writtenBuffers(call) : null;
      if (data != null) {
        text.append(", bytes ").append(summarize(data.gather(call, 0, (int) result)));
      }
    } catch (BadAddressException _) {
      text.append(", bytes unknown");
    }
    return text.toString();
  }

  /** Returns the buffers that a write or send call read from, or null for any other call. */
  private static @Nullable IoVector writtenBuffers(LinuxThread call) throws BadAddressException {
    return switch (call.syscall()) {
      case WRITE, PWRITE64, SENDTO -> IoVector.of(call.argument(1), call.argument(2));
      case WRITEV, PWRITEV, PWRITEV2 ->
          IoVector.read(call, call.argument(1), (int) call.argument(2));
      case SENDMSG -> IoVector.ofMessage(call, Structs.read(call, call.argument(1), SIZEOF_MSGHDR));
      default -> null;
    };
  }

  /** Formats a write that went through the {@link GoIoFastPath}. */
  static String ofWrite(int fd, byte[] data) {
    return "write(%d, ..., %d) = %2$d, bytes %s".formatted(fd, data.length, summarize(data));
  }

  /** Returns the CRC-32 of the data, followed by its first bytes with dots for unprintable ones. */
  private static String summarize(byte[] data) {
    CRC32 sum = new CRC32();
    sum.update(data);
    StringBuilder text = new StringBuilder(Long.toHexString(sum.getValue())).append(' ');
    for (int i = 0; i < Math.min(data.length, SHOWN_BYTES); i++) {
      text.append(data[i] >= ' ' && data[i] <= '~' ? (char) data[i] : '.');
    }
    return text.toString();
  }
}
