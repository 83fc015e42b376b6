package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Uio.SIZEOF_IOVEC;
import static dev.faultline.harness.linux.abi.Uio.UIO_MAXIOV;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_IOV;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_IOVLEN;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The buffers in a program's memory that one call reads or fills, in order. See readv(2). */
public record IoVector(List<Part> parts) {

  /** One {@code struct iovec}. */
  public record Part(long address, long length) {}

  public static IoVector of(long address, long length) {
    return new IoVector(List.of(new Part(address, length)));
  }

  /** Reads an array of {@code count} {@code struct iovec} from the program. */
  public static IoVector read(StoppedThread thread, long address, int count)
      throws BadAddressException {
    ByteBuffer data = Structs.read(thread, address, count * SIZEOF_IOVEC);
    List<Part> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      parts.add(new Part(data.getLong(), data.getLong()));
    }
    return new IoVector(parts);
  }

  /**
   * Reads the buffers of a {@code struct msghdr}. Returns null if {@code msg_iovlen} is out of
   * range.
   */
  public static @Nullable IoVector ofMessage(StoppedThread thread, ByteBuffer header)
      throws BadAddressException {
    long count = header.getLong(MSG_IOVLEN);
    return count < 0 || count > UIO_MAXIOV
        ? null
        : read(thread, header.getLong(MSG_IOV), (int) count);
  }

  public long size() {
    return parts.stream().mapToLong(Part::length).sum();
  }

  /** Copies up to {@code maxBytes} out of the buffers, starting {@code skip} bytes in. */
  public byte[] gather(StoppedThread thread, long skip, int maxBytes) throws BadAddressException {
    if (parts.size() == 1) {
      Part only = parts.getFirst();
      return thread.read(only.address + skip, (int) Math.min(only.length - skip, maxBytes));
    }
    byte[] data = new byte[(int) Math.min(size() - skip, maxBytes)];
    int copied = 0;
    long toSkip = skip;
    for (Part part : parts) {
      long from = Math.min(toSkip, part.length);
      toSkip -= from;
      int count = (int) Math.min(part.length - from, data.length - copied);
      if (count > 0) {
        System.arraycopy(thread.read(part.address + from, count), 0, data, copied, count);
        copied += count;
      }
    }
    return data;
  }

  /**
   * Copies {@code count} bytes of {@code data} into the buffers, starting {@code skip} bytes in.
   */
  public void scatter(StoppedThread thread, long skip, byte[] data, int count)
      throws BadAddressException {
    int copied = 0;
    long toSkip = skip;
    for (Part part : parts) {
      long from = Math.min(toSkip, part.length);
      toSkip -= from;
      int length = (int) Math.min(part.length - from, count - copied);
      if (length > 0) {
        thread.write(part.address + from, Arrays.copyOfRange(data, copied, copied + length));
        copied += length;
      }
    }
  }
}
