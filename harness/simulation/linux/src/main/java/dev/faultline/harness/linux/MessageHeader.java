package dev.faultline.harness.linux;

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

  /** In a list of them each is followed by a length. */
  static final int BYTES = 56;

  private static final int NAME_LENGTH_AT = 8;
  private static final int CONTROL_LENGTH_AT = 40;
  private static final int FLAGS_AT = 48;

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
    ByteBuffer header = Structs.read(call, address, BYTES);
    long count = header.getLong(24);
    return count < 0 || count > IoVector.MOST
        ? null
        : new MessageHeader(
            header.getLong(0),
            header.getInt(NAME_LENGTH_AT),
            IoVector.list(call, header.getLong(16), (int) count),
            header.getLong(32),
            header.getLong(CONTROL_LENGTH_AT));
  }

  /** Tells the program what has come; this was read at {@code address}. */
  void tell(Call call, long address, Received received) throws BadAddressException {
    if (name != 0) {
      SocketAddresses.write(call, received.sender, name, address + NAME_LENGTH_AT);
    }
    Structs.write(
        call,
        address + CONTROL_LENGTH_AT,
        Structs.room(Long.BYTES).putLong(received.controlLength));
    Structs.writeInt(call, address + FLAGS_AT, received.flags);
  }
}
