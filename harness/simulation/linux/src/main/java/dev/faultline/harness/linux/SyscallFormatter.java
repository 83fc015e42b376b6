package dev.faultline.harness.linux;

import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A call and its answer as people read them, and as two runs that should be the same are compared:
 * with what is written, and without addresses, which differ where the system has them at random.
 */
final class SyscallFormatter {

  /** What is larger than this is an address, or as good as one. */
  private static final long LARGEST_NUMBER = 1 << 20;

  /** Stacks lie so high that the lower half of an address is a negative number. */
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

  /** Returns where the bytes are that {@code call} has written; null if it writes none. */
  private static @Nullable IoVector writtenBuffers(LinuxThread call) throws BadAddressException {
    return switch (call.syscall()) {
      case WRITE, PWRITE64, SENDTO -> IoVector.of(call.argument(1), call.argument(2));
      case WRITEV, PWRITEV, PWRITEV2 ->
          IoVector.read(call, call.argument(1), (int) call.argument(2));
      case SENDMSG -> {
        MessageHeader header = MessageHeader.read(call, call.argument(1));
        yield header == null ? null : header.data();
      }
      default -> null;
    };
  }

  /** Returns the text of a write that needed no stop. */
  static String ofWrite(int fd, byte[] data) {
    return "write(%d, ..., %d) = %2$d, bytes %s".formatted(fd, data.length, summarize(data));
  }

  /** Returns a checksum of all bytes, and the first ones; a dot for each that is no character. */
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
