package dev.faultline.harness.linux;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Addresses of sockets as programs have them in their memory. */
final class SocketAddresses {

  // sys/socket.h.
  static final int NONE = 0;
  static final int LOCAL = 1;
  static final int IPV4 = 2;
  static final int IPV6 = 10;

  private static final int FAMILY_BYTES = 2;
  private static final int LONGEST = 128;
  private static final int IPV4_BYTES = 16;
  private static final int IPV6_BYTES = 28;
  private static final int IPV4_AT = 4;
  private static final int IPV6_AT = 8;

  /** What stands before an IPv4 address in the form of an IPv6 one. */
  private static final byte[] MAPPED = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};

  private SocketAddresses() {}

  /** Reads an address of any family; null if none can have that length. */
  static byte @Nullable [] read(Call call, long address, int length) throws BadAddressException {
    return length < FAMILY_BYTES || length > LONGEST ? null : call.read(address, length);
  }

  static int family(byte[] data) {
    return Structs.of(data).getShort(0);
  }

  /** Tells whether {@code data} is long enough for the address of a socket. */
  static boolean isWhole(byte[] data, boolean isIpv6) {
    return data.length >= (isIpv6 ? IPV6_BYTES - Integer.BYTES : IPV4_BYTES);
  }

  /** Returns the host and port that {@code data} is; null if it is too short for its family. */
  static @Nullable InetSocketAddress host(byte[] data) {
    boolean isIpv4 = family(data) == IPV4;
    if (!isWhole(data, !isIpv4)) {
      return null;
    }
    int at = isIpv4 ? IPV4_AT : IPV6_AT;
    int port = Short.toUnsignedInt(ByteBuffer.wrap(data).getShort(FAMILY_BYTES));
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(Arrays.copyOfRange(data, at, at + (isIpv4 ? 4 : 16))), port);
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the path or the name of a local socket; empty for one that has none. */
  static byte[] path(byte[] data) {
    int end = FAMILY_BYTES;
    if (data.length > FAMILY_BYTES && data[FAMILY_BYTES] == 0) {
      end = data.length; // A name that is no file may have zeros.
    }
    while (end < data.length && data[end] != 0) {
      end++;
    }
    return Arrays.copyOfRange(data, FAMILY_BYTES, end);
  }

  /** Returns the structure for a host and port; a socket of IPv6 has all addresses in that form. */
  static byte[] of(InetSocketAddress host, boolean isIpv6) {
    byte[] bytes = host.getAddress().getAddress();
    ByteBuffer data = Structs.room(isIpv6 ? IPV6_BYTES : IPV4_BYTES);
    data.putShort((short) (isIpv6 ? IPV6 : IPV4));
    data.order(ByteOrder.BIG_ENDIAN).putShort((short) host.getPort());
    data.position(isIpv6 ? IPV6_AT : IPV4_AT);
    if (isIpv6 && host.getAddress() instanceof Inet4Address) {
      data.put(host.getAddress().isAnyLocalAddress() ? new byte[MAPPED.length] : MAPPED);
    }
    return Structs.bytes(data.put(bytes));
  }

  /** Returns the structure for the path or the name of a local socket. */
  static byte[] ofPath(byte[] path) {
    boolean isFile = path.length > 0 && path[0] != 0;
    ByteBuffer data = Structs.room(FAMILY_BYTES + path.length + (isFile ? 1 : 0));
    return Structs.bytes(data.putShort((short) LOCAL).put(path));
  }

  /**
   * Writes as much of an address as there is room for, and how long it is; 0 stands for nowhere.
   */
  static void write(Call call, byte[] data, long to, long lengthAt) throws BadAddressException {
    if (to != 0 && lengthAt != 0) {
      int room = Structs.readInt(call, lengthAt);
      call.write(to, Arrays.copyOf(data, Math.clamp(room, 0, data.length)));
      Structs.writeInt(call, lengthAt, data.length);
    }
  }
}
