package dev.faultline.harness.linux.net;

import static dev.faultline.harness.simulation.kernel.Socket.AF_INET;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET6;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNIX;
import static dev.faultline.harness.simulation.kernel.Socket.SIN6_ADDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIN_ADDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_SA_FAMILY;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_SOCKADDR_IN;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_SOCKADDR_IN6;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_SOCKADDR_STORAGE;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.NetworkSocket;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes {@code struct sockaddr} for IPv4, IPv6 and Unix sockets. */
public final class SocketAddresses {

  /** The prefix of an IPv4-mapped IPv6 address. */
  private static final byte[] IPV4_MAPPED_PREFIX = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};

  private SocketAddresses() {}

  /** Reads a socket address of any family. Returns null if the length is invalid. */
  public static byte @Nullable [] read(Call call, long address, int length)
      throws BadAddressException {
    return length < SIZEOF_SA_FAMILY || length > SIZEOF_SOCKADDR_STORAGE
        ? null
        : call.read(address, length);
  }

  public static int family(byte[] sockaddr) {
    return Structs.of(sockaddr).getShort(0);
  }

  /**
   * Returns whether {@code data} can hold an IPv4 or IPv6 address. {@code sin6_scope_id} is
   * optional.
   */
  public static boolean isLongEnough(byte[] data, boolean isIpv6) {
    return data.length >= (isIpv6 ? SIZEOF_SOCKADDR_IN6 - Integer.BYTES : SIZEOF_SOCKADDR_IN);
  }

  /** Decodes an IPv4 or IPv6 address and port. Returns null if {@code data} is too short. */
  public static @Nullable InetSocketAddress toInetAddress(byte[] data) {
    boolean isIpv4 = family(data) == AF_INET;
    if (!isLongEnough(data, !isIpv4)) {
      return null;
    }
    int at = isIpv4 ? SIN_ADDR : SIN6_ADDR;
    int port = Short.toUnsignedInt(ByteBuffer.wrap(data).getShort(SIZEOF_SA_FAMILY));
    return new InetSocketAddress(
        NetworkSocket.toInetAddress(Arrays.copyOfRange(data, at, at + (isIpv4 ? 4 : 16))), port);
  }

  /**
   * Returns the pathname or abstract name in a {@code struct sockaddr_un}, empty if it is unnamed.
   */
  public static byte[] path(byte[] data) {
    int end = SIZEOF_SA_FAMILY;
    if (data.length > SIZEOF_SA_FAMILY && data[SIZEOF_SA_FAMILY] == 0) {
      end = data.length; // An abstract name may contain NUL bytes.
    }
    while (end < data.length && data[end] != 0) {
      end++;
    }
    return Arrays.copyOfRange(data, SIZEOF_SA_FAMILY, end);
  }

  /** Encodes an address and port. For an IPv6 socket, an IPv4 address becomes IPv4-mapped. */
  public static byte[] of(InetSocketAddress host, boolean isIpv6) {
    byte[] bytes = host.getAddress().getAddress();
    ByteBuffer data = Structs.allocate(isIpv6 ? SIZEOF_SOCKADDR_IN6 : SIZEOF_SOCKADDR_IN);
    data.putShort((short) (isIpv6 ? AF_INET6 : AF_INET));
    data.order(ByteOrder.BIG_ENDIAN).putShort((short) host.getPort());
    data.position(isIpv6 ? SIN6_ADDR : SIN_ADDR);
    if (isIpv6 && host.getAddress() instanceof Inet4Address) {
      data.put(
          host.getAddress().isAnyLocalAddress()
              ? new byte[IPV4_MAPPED_PREFIX.length]
              : IPV4_MAPPED_PREFIX);
    }
    return Structs.bytes(data.put(bytes));
  }

  /** Encodes a pathname or abstract name as a {@code struct sockaddr_un}. */
  public static byte[] ofPath(byte[] path) {
    boolean isPathname = path.length > 0 && path[0] != 0;
    ByteBuffer data = Structs.allocate(SIZEOF_SA_FAMILY + path.length + (isPathname ? 1 : 0));
    return Structs.bytes(data.putShort((short) AF_UNIX).put(path));
  }

  /**
   * Writes an address, truncated to the caller's buffer, and stores its full length, as
   * getsockname(2) does. Does nothing if either pointer is 0.
   */
  public static void write(Call call, byte[] data, long to, long lengthAddress)
      throws BadAddressException {
    if (to != 0 && lengthAddress != 0) {
      int capacity = Structs.readInt(call, lengthAddress);
      call.write(to, Arrays.copyOf(data, Math.clamp(capacity, 0, data.length)));
      Structs.writeInt(call, lengthAddress, data.length);
    }
  }
}
