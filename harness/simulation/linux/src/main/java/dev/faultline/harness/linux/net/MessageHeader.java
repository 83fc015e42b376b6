package dev.faultline.harness.linux.net;

import static dev.faultline.harness.simulation.kernel.Socket.MSG_CONTROL;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_CONTROLLEN;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_FLAGS;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_NAME;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_NAMELEN;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_MSGHDR;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.IoVector;
import dev.faultline.harness.linux.trace.Structs;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A decoded {@code struct msghdr}. See recvmsg(2).
 *
 * @param name the address of the buffer for the peer's socket address, or 0
 * @param data the payload buffers
 * @param control the address of the buffer for ancillary data, or 0
 */
public record MessageHeader(
    long name, int nameLength, IoVector data, long control, long controlLength) {

  /**
   * The outputs of a receive: the sender's address, {@code msg_controllen} and {@code msg_flags}.
   */
  public static final class Received {
    public byte[] sender = {};
    public long controlLength;
    public int flags;
  }

  /** Creates a header with one buffer and no ancillary data, for sendto(2) and recvfrom(2). */
  public static MessageHeader of(long address, long length, long name, int nameLength) {
    return new MessageHeader(name, nameLength, IoVector.of(address, length), 0, 0);
  }

  /** Reads a {@code struct msghdr}. Returns null if {@code msg_iovlen} is out of range. */
  public static @Nullable MessageHeader read(Call call, long address) throws BadAddressException {
    ByteBuffer header = Structs.read(call, address, SIZEOF_MSGHDR);
    IoVector data = IoVector.ofMessage(call, header);
    return data == null
        ? null
        : new MessageHeader(
            header.getLong(MSG_NAME),
            header.getInt(MSG_NAMELEN),
            data,
            header.getLong(MSG_CONTROL),
            header.getLong(MSG_CONTROLLEN));
  }

  /** Stores the outputs of a receive in the program's {@code struct msghdr} at {@code address}. */
  public void writeBack(Call call, long address, Received received) throws BadAddressException {
    if (name != 0) {
      SocketAddresses.write(call, received.sender, name, address + MSG_NAMELEN);
    }
    Structs.write(
        call,
        address + MSG_CONTROLLEN,
        Structs.allocate(Long.BYTES).putLong(received.controlLength));
    Structs.writeInt(call, address + MSG_FLAGS, received.flags);
  }
}
