package dev.faultline.harness.unmodified;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads and writes Linux's {@code sockaddr_in} and {@code sockaddr_in6} in native memory. See ip(7)
 * and ipv6(7).
 */
final class NativeAddress {

  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int PORT_OFFSET = 2;
  private static final int IPV4_ADDRESS_OFFSET = 4;
  private static final int IPV6_ADDRESS_OFFSET = 8;
  private static final int SOCKADDR_IN6_BYTES = 28;

  private NativeAddress() {}

  static InetSocketAddress read(long address, int length) throws IOException {
    byte[] data = NativeMemory.read(address, length);
    ByteBuffer buffer = ByteBuffer.wrap(data);
    boolean isIpv4 = buffer.order(ByteOrder.nativeOrder()).getShort(0) == AF_INET;
    byte[] host = new byte[isIpv4 ? 4 : 16];
    System.arraycopy(
        data, isIpv4 ? IPV4_ADDRESS_OFFSET : IPV6_ADDRESS_OFFSET, host, 0, host.length);
    int port = Short.toUnsignedInt(buffer.order(ByteOrder.BIG_ENDIAN).getShort(PORT_OFFSET));
    return new InetSocketAddress(InetAddress.getByAddress(host), port);
  }

  static void write(long address, InetSocketAddress value) {
    byte[] host = value.getAddress().getAddress();
    boolean isIpv4 = host.length == 4;
    ByteBuffer buffer = ByteBuffer.allocate(SOCKADDR_IN6_BYTES);
    buffer.order(ByteOrder.nativeOrder()).putShort(0, (short) (isIpv4 ? AF_INET : AF_INET6));
    buffer.order(ByteOrder.BIG_ENDIAN).putShort(PORT_OFFSET, (short) value.getPort());
    buffer.put(isIpv4 ? IPV4_ADDRESS_OFFSET : IPV6_ADDRESS_OFFSET, host);
    NativeMemory.write(address, buffer.array(), 0, SOCKADDR_IN6_BYTES);
  }
}
