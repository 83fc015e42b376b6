package dev.faultline.harness.system;

import java.util.Locale;

/** How a node addresses its peers, which determines how link proxies can be placed between them. */
public enum PeerRouting {
  /**
   * Each node can be configured with its own address for every peer, and sends messages only on
   * connections that it opened. It is given the addresses of link proxies.
   */
  ADDRESSES,
  /**
   * All nodes use the same address for a peer, and connect through a configurable SOCKS5 proxy.
   * Messages travel on connections opened by either side. Each node gets its own SOCKS5 proxy,
   * which forwards to the link proxies.
   */
  SOCKS,
  /**
   * Nodes are Java programs that connect to each other's real addresses with {@link
   * java.net.Socket}. The JVM is configured to use a SOCKS5 proxy, so the program needs no support
   * for it.
   */
  JAVA,
  /**
   * Nodes are Java programs that connect to each other by host name, with any networking library.
   * Each JVM gets a private hosts file that resolves peer names to link proxies. Messages travel on
   * connections opened by either side.
   */
  NAMES,
  /**
   * Nodes connect to each other directly and cannot be proxied. Network faults require packet
   * filtering.
   */
  DIRECT;

  /** Returns whether nodes connect through a SOCKS5 proxy. */
  public boolean usesSocksProxy() {
    return this == SOCKS || this == JAVA;
  }

  /** Returns whether a node also sends messages on connections that its peers opened. */
  public boolean isTwoWay() {
    return usesSocksProxy() || this == NAMES;
  }

  /** Returns the lowercase name that users write for this value. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
