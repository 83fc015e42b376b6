package dev.faultline.harness.system;

import java.net.InetSocketAddress;

/**
 * The endpoint through which clients reach a node. Processes and containers have an {@link
 * Address}. A node inside this JVM has no address, and provides an endpoint that its system calls
 * directly.
 */
public interface ClientEndpoint {

  /** A socket address at which the node serves clients. */
  record Address(InetSocketAddress address) implements ClientEndpoint {}
}
