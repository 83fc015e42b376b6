package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Socket.MSG_CONTROL;
import static dev.faultline.harness.linux.abi.Socket.MSG_CONTROLLEN;
import static dev.faultline.harness.linux.abi.Socket.MSG_FLAGS;
import static dev.faultline.harness.linux.abi.Socket.MSG_IOV;
import static dev.faultline.harness.linux.abi.Socket.MSG_IOVLEN;
import static dev.faultline.harness.linux.abi.Socket.MSG_NAME;
import static dev.faultline.harness.linux.abi.Socket.MSG_NAMELEN;
import static dev.faultline.harness.linux.abi.Socket.SIZEOF_MSGHDR;
import static dev.faultline.harness.linux.abi.Uio.UIO_MAXIOV;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a call says of one message, as {@code struct msghdr} does.
 *
 * @param name where the address of the other end is, or goes; 0 for nowhere
 * @param data where the message is, or goes
 * @param control where that is which is no part of the message, such as files
 */
record MessageHeader(long name, int nameLength, IoVector data, long control, long controlLength) {

  /** What there is to tell of a message that was received. */
  static final class Received {
    byte[] sender = {};
    long controlLength;
    int flags;
  }

  /** Describes a message that has nothing but an address with it. */
  static MessageHeader of(long address, long length, long name, int nameLength) {
    return new MessageHeader(name, nameLength, IoVector.of(address, length), 0, 0);
  }

  /** Reads one; null if it cannot be right. */
  static @Nullable MessageHeader read(Call call, long address) throws BadAddressException {
    ByteBuffer header = Structs.read(call, address, SIZEOF_MSGHDR);
    long count = header.getLong(MSG_IOVLEN);
    return count < 0 || count > UIO_MAXIOV
        ? null
        : new MessageHeader(
            header.getLong(MSG_NAME),
            header.getInt(MSG_NAMELEN),
            IoVector.read(call, header.getLong(MSG_IOV), (int) count),
            header.getLong(MSG_CONTROL),
            header.getLong(MSG_CONTROLLEN));
  }

  /** Tells the program what has come; this was read at {@code address}. */
  void writeBack(Call call, long address, Received received) throws BadAddressException {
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
