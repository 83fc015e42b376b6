package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * What a node knows of its network interfaces: it has the loopback interface alone. Programs ask by
 * ioctl(2), or send messages to a socket; see netdevice(7) and rtnetlink(7).
 */
final class NetworkInterfaces {

  private static final String NAME = "lo";
  private static final int INDEX = 1;
  private static final int MOST_BYTES = 65_536;

  /** It is up, runs, and is the loopback interface. */
  private static final short FLAGS = 0x49;

  private static final short LOOPBACK = 772;
  private static final byte[] IPV4 = {127, 0, 0, 1};
  private static final byte[] IPV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

  // Questions by ioctl.
  private static final int NAME_OF = 0x8910;
  private static final int ALL = 0x8912;
  private static final int FLAGS_OF = 0x8913;
  private static final int ADDRESS_OF = 0x8915;
  private static final int BROADCAST_OF = 0x8919;
  private static final int MASK_OF = 0x891b;
  private static final int MOST_BYTES_OF = 0x8921;
  private static final int HARDWARE_OF = 0x8927;
  private static final int INDEX_OF = 0x8933;
  private static final int NO_SUCH_DEVICE = 19;

  /** A {@code struct ifreq}: a name, and what is asked. */
  private static final int REQUEST_BYTES = 40;

  private static final int NAME_BYTES = 16;

  // Messages; see linux/netlink.h and linux/rtnetlink.h.
  private static final int HEADER_BYTES = 16;
  private static final short ERROR = 2;
  private static final short DONE = 3;
  private static final short LINK = 16;
  private static final short GET_LINK = 18;
  private static final short ADDRESS = 20;
  private static final short GET_ADDRESS = 22;
  private static final short GET_ROUTE = 26;
  private static final short ONE_OF_MANY = 2;
  private static final int LIST = 0x300;

  private NetworkInterfaces() {}

  private static byte[] name() {
    return (NAME + '\0').getBytes(StandardCharsets.US_ASCII);
  }

  // By ioctl.

  /** Answers one question; {@code ENOTTY} says that it is none of these. */
  static long ask(Call call, int question, long at) throws BadAddressException {
    if (question == ALL) {
      ByteBuffer list = Structs.read(call, at, 2 * Long.BYTES);
      long to = list.getLong(Long.BYTES);
      if (to != 0 && list.getInt(0) >= REQUEST_BYTES) {
        ByteBuffer entry = Structs.room(REQUEST_BYTES).put(0, name());
        Structs.write(call, to, address(entry, IPV4));
      }
      Structs.writeInt(call, at, to != 0 && list.getInt(0) < REQUEST_BYTES ? 0 : REQUEST_BYTES);
      return 0;
    }
    if (question < NAME_OF || question > INDEX_OF) {
      return -Errno.ENOTTY;
    }
    ByteBuffer asked = Structs.read(call, at, REQUEST_BYTES);
    boolean isKnown =
        question == NAME_OF
            ? asked.getInt(NAME_BYTES) == INDEX
            : asked.getShort(0) == Structs.of(name()).getShort(0) && asked.get(2) == 0;
    if (!isKnown) {
      return -NO_SUCH_DEVICE;
    }
    switch (question) {
      case NAME_OF -> asked.put(0, name());
      case FLAGS_OF -> asked.putShort(NAME_BYTES, FLAGS);
      case ADDRESS_OF -> address(asked, IPV4);
      case BROADCAST_OF -> address(asked, new byte[IPV4.length]);
      case MASK_OF -> address(asked, new byte[] {-1, 0, 0, 0});
      case MOST_BYTES_OF -> asked.putInt(NAME_BYTES, MOST_BYTES);
      case HARDWARE_OF -> asked.putShort(NAME_BYTES, LOOPBACK).putLong(NAME_BYTES + 2, 0);
      case INDEX_OF -> asked.putInt(NAME_BYTES, INDEX);
      default -> {
        return -Errno.ENOTTY;
      }
    }
    Structs.write(call, at, asked);
    return 0;
  }

  private static ByteBuffer address(ByteBuffer entry, byte[] address) {
    return entry
        .putShort(NAME_BYTES, (short) SocketAddresses.IPV4)
        .putShort(NAME_BYTES + 2, (short) 0)
        .put(NAME_BYTES + 4, address);
  }

  // By messages.

  /** Returns the messages that answer {@code question}, each of which is read by itself. */
  static List<byte[]> answers(ByteBuffer question, int asker) {
    if (question.remaining() < HEADER_BYTES) {
      return List.of();
    }
    short kind = question.getShort(4);
    boolean isKnown = kind == GET_LINK || kind == GET_ADDRESS || kind == GET_ROUTE;
    int number = question.getInt(8);
    if (!isKnown || (question.getShort(6) & LIST) == 0) {
      ByteBuffer refusal = Structs.room(Integer.BYTES + HEADER_BYTES).putInt(-Errno.EOPNOTSUPP);
      refusal.put(question.slice(question.position(), HEADER_BYTES));
      return List.of(message(ERROR, (short) 0, number, asker, Structs.bytes(refusal)));
    }
    int family = question.remaining() > HEADER_BYTES ? question.get(HEADER_BYTES) : 0;
    List<byte[]> answers = new ArrayList<>();
    if (kind == GET_LINK) {
      answers.add(message(LINK, ONE_OF_MANY, number, asker, link()));
    }
    if (kind == GET_ADDRESS && family != SocketAddresses.IPV6) {
      answers.add(message(ADDRESS, ONE_OF_MANY, number, asker, address(IPV4, 8)));
    }
    if (kind == GET_ADDRESS && family != SocketAddresses.IPV4) {
      answers.add(message(ADDRESS, ONE_OF_MANY, number, asker, address(IPV6, 128)));
    }
    answers.add(message(DONE, ONE_OF_MANY, number, asker, new byte[Integer.BYTES]));
    return answers;
  }

  private static byte[] message(short kind, short flags, int number, int asker, byte[] content) {
    return Structs.room(HEADER_BYTES + content.length)
        .putInt(HEADER_BYTES + content.length)
        .putShort(kind)
        .putShort(flags)
        .putInt(number)
        .putInt(asker)
        .put(content)
        .array();
  }

  private static byte[] link() {
    ByteBuffer link = Structs.room(80);
    link.putShort((short) 0).putShort(LOOPBACK).putInt(INDEX).putInt(0x10000 | FLAGS).putInt(0);
    attribute(link, 3, name());
    attribute(link, 4, Structs.room(Integer.BYTES).putInt(MOST_BYTES).array());
    attribute(link, 1, new byte[6]);
    return whole(link);
  }

  private static byte[] address(byte[] address, int length) {
    boolean isIpv4 = address.length == IPV4.length;
    ByteBuffer entry = Structs.room(80);
    entry.put((byte) (isIpv4 ? SocketAddresses.IPV4 : SocketAddresses.IPV6)).put((byte) length);
    entry.put((byte) 0x80).put((byte) 254).putInt(INDEX); // For ever, and for this node alone.
    attribute(entry, 1, address);
    if (isIpv4) {
      attribute(entry, 2, address);
      attribute(entry, 3, name());
    }
    return whole(entry);
  }

  private static void attribute(ByteBuffer to, int kind, byte[] value) {
    to.putShort((short) (2 * Short.BYTES + value.length)).putShort((short) kind).put(value);
    to.position((to.position() + 3) / 4 * 4);
  }

  private static byte[] whole(ByteBuffer content) {
    byte[] whole = new byte[content.position()];
    content.get(0, whole);
    return whole;
  }
}
