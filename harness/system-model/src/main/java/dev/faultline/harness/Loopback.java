package dev.faultline.harness;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * The loopback address that local nodes and their proxies use. It is always the IPv4 address,
 * whereas {@link InetAddress#getLoopbackAddress} returns the IPv6 one in a JVM that prefers IPv6.
 */
public final class Loopback {

  /** 127.0.0.1. */
  public static final InetAddress ADDRESS = InetAddresses.forString("127.0.0.1");

  private Loopback() {}

  /** Returns the loopback socket address with {@code port}; 0 selects any free port. */
  public static InetSocketAddress at(int port) {
    return new InetSocketAddress(ADDRESS, port);
  }
}
