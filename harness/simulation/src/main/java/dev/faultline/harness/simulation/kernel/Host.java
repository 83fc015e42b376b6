package dev.faultline.harness.simulation.kernel;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;

/**
 * The network identity of a node that has a host name, an address and a port space of its own.
 * Clients, test commands and nodes without a host share one port space at the loopback address.
 *
 * @param name the node's name, which is also its host name
 * @param address its IPv4 address, in a network with a prefix of {@link #PREFIX_BITS}
 * @param isForwarded whether others also reach its sockets through their own loopback address
 */
public record Host(String name, InetAddress address, boolean isForwarded) {

  /** The length of the prefix that the addresses of all hosts share. */
  public static final int PREFIX_BITS = 16;

  private static final int NETWORK_BASE_ADDRESS = 10 << 24;

  /** Returns the address of the host with this number, counted from 1: 10.0.0.1 and so on. */
  public static InetAddress address(int number) {
    return InetAddresses.fromInteger(NETWORK_BASE_ADDRESS + number);
  }
}
