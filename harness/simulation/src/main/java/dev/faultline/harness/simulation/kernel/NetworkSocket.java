package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IPV6;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_TCP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_MULTICAST_HOPS;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_MULTICAST_LOOP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_V6ONLY;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MULTICAST_LOOP;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MULTICAST_TTL;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_LINGER;
import static dev.faultline.harness.simulation.kernel.Socket.SO_REUSEADDR;
import static dev.faultline.harness.simulation.kernel.Socket.SO_REUSEPORT;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPCNT;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPIDLE;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPINTVL;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_QUICKACK;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The base class of emulated sockets, which holds their addresses and options. Most options are
 * stored but have no effect. See socket(7).
 */
public abstract class NetworkSocket extends Descriptor {

  /** The default values of options. Options that are not listed default to 0. */
  private static final Map<String, Integer> DEFAULTS = new LinkedHashMap<>();

  static {
    DEFAULTS.put(optionKey(SOL_SOCKET, SO_LINGER), -1);
    DEFAULTS.put(optionKey(IPPROTO_IP, IP_MULTICAST_TTL), 1);
    DEFAULTS.put(optionKey(IPPROTO_IP, IP_MULTICAST_LOOP), 1);
    DEFAULTS.put(optionKey(IPPROTO_IPV6, IPV6_MULTICAST_HOPS), 1);
    DEFAULTS.put(optionKey(IPPROTO_IPV6, IPV6_MULTICAST_LOOP), 1);
    DEFAULTS.put(optionKey(IPPROTO_TCP, TCP_KEEPIDLE), 7_200);
    DEFAULTS.put(optionKey(IPPROTO_TCP, TCP_KEEPINTVL), 75);
    DEFAULTS.put(optionKey(IPPROTO_TCP, TCP_KEEPCNT), 9);
    DEFAULTS.put(optionKey(IPPROTO_TCP, TCP_QUICKACK), 1);
  }

  private static final byte[] LOOPBACK_IPV4 = {127, 0, 0, 1};
  private static final byte[] LOOPBACK_IPV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

  final LoopbackNetwork network;
  private final @Nullable Host host;
  private final boolean isIpv6;
  private final Map<String, Integer> options = new LinkedHashMap<>();
  private InetSocketAddress local;
  private @Nullable InetSocketAddress remote;

  NetworkSocket(LoopbackNetwork network, DescriptorOwner owner, boolean isIpv6) {
    super(owner);
    this.network = network;
    this.host = network.hostOf(owner);
    this.isIpv6 = isIpv6;
    this.local = new InetSocketAddress(wildcardAddress(), 0);
  }

  /** Returns {@code host} without its host name, since the kernel knows only addresses. */
  static InetAddress withoutName(InetAddress host) {
    return toInetAddress(host.getAddress());
  }

  /** Converts an address of 4 or 16 bytes. */
  public static InetAddress toInetAddress(byte[] address) {
    try {
      return InetAddress.getByAddress(address);
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String optionKey(int level, int name) {
    return level + " " + name;
  }

  public final int getOption(int level, int name) {
    String option = optionKey(level, name);
    return options.getOrDefault(option, DEFAULTS.getOrDefault(option, 0));
  }

  public final void setOption(int level, int name, int value) {
    options.put(optionKey(level, name), value);
    onOptionChanged();
  }

  /** Called after each {@link #setOption}. */
  void onOptionChanged() {}

  /** Copies the options of the listening socket that accepted this one. */
  final void inheritOptions(NetworkSocket listener) {
    options.putAll(listener.options);
  }

  /**
   * Returns and clears the pending error, or returns 0 if there is none. See SO_ERROR in socket(7).
   */
  public abstract int takeError();

  /** Returns the host whose port space this socket uses, or null for the shared one. */
  final @Nullable Host host() {
    return host;
  }

  /** Returns whether this socket is on a host whose loopback address others cannot reach. */
  final boolean hasPrivateLoopback() {
    return host != null && !host.isForwarded();
  }

  public final boolean isIpv6() {
    return isIpv6;
  }

  /** Returns the wildcard address of this socket's address family. */
  final InetAddress wildcardAddress() {
    return toInetAddress(new byte[isIpv6 ? 16 : 4]);
  }

  public final InetSocketAddress local() {
    return local;
  }

  void setLocal(InetSocketAddress localAddress) {
    local = localAddress;
  }

  public final @Nullable InetSocketAddress remote() {
    return remote;
  }

  void setRemote(@Nullable InetSocketAddress remoteAddress) {
    remote = remoteAddress;
  }

  boolean isBound() {
    return local.getPort() != 0;
  }

  /**
   * Returns whether this socket's bound address covers {@code host}, allowing for wildcards and
   * address families.
   */
  boolean isBoundTo(InetAddress host) {
    InetAddress localAddress = local.getAddress();
    if (host instanceof Inet4Address ? isOnlyIpv6() : !isIpv6 && !host.isAnyLocalAddress()) {
      return false;
    }
    return localAddress.isAnyLocalAddress()
        || host.isAnyLocalAddress()
        || localAddress.equals(host);
  }

  /**
   * Returns whether this is an IPv6 socket with IPV6_V6ONLY, so that an IPv4 socket can bind the
   * same port. See ipv6(7).
   */
  private boolean isOnlyIpv6() {
    return isIpv6 && getOption(IPPROTO_IPV6, IPV6_V6ONLY) != 0;
  }

  /**
   * Returns whether {@code other} may bind the same port, because of IPV6_V6ONLY, SO_REUSEADDR or
   * SO_REUSEPORT.
   */
  boolean canSharePortWith(NetworkSocket other) {
    boolean hasDisjointFamily = (isOnlyIpv6() && !other.isIpv6) || (other.isOnlyIpv6() && !isIpv6);
    return hasDisjointFamily
        || (bothHaveOption(other, SO_REUSEADDR) && !isListening())
        || bothHaveOption(other, SO_REUSEPORT);
  }

  public boolean isListening() {
    return false;
  }

  private boolean bothHaveOption(NetworkSocket other, int socketOption) {
    return getOption(SOL_SOCKET, socketOption) != 0
        && other.getOption(SOL_SOCKET, socketOption) != 0;
  }

  /**
   * Binds this socket. Port 0 selects an ephemeral port. Returns 0 or a negative errno. See
   * bind(2).
   */
  public final int bind(InetAddress host, int port) {
    if (isBound()) {
      return -Errno.EINVAL;
    }
    InetAddress localAddress = host.isAnyLocalAddress() ? wildcardAddress() : withoutName(host);
    if (!localAddress.isAnyLocalAddress() && !canBindTo(localAddress)) {
      return -Errno.EADDRNOTAVAIL;
    }
    int boundPort = reservePort(localAddress, port);
    if (boundPort < 0) {
      return boundPort;
    }
    local = new InetSocketAddress(localAddress, boundPort);
    return 0;
  }

  boolean canBindTo(InetAddress address) {
    return address.isLoopbackAddress()
        || (host == null ? network.isGateway(address) : host.address().equals(address));
  }

  /** Reserves a port in the protocol's port table. Returns the port or a negative errno. */
  abstract int reservePort(InetAddress host, int port);

  /** Binds this socket to an ephemeral port unless it has one. Returns false if none is free. */
  final boolean bindIfUnbound() {
    return isBound() || bind(wildcardAddress(), 0) == 0;
  }

  /**
   * Prepares to connect: selects the source address of this socket, which must be bound. Returns
   * {@code to}, with a wildcard address replaced by the loopback address.
   */
  InetSocketAddress prepareConnect(InetSocketAddress to) {
    InetAddress host =
        withoutName(
            to.getAddress().isAnyLocalAddress()
                ? InetAddress.getLoopbackAddress()
                : to.getAddress());
    if (local.getAddress().isAnyLocalAddress()) {
      local = new InetSocketAddress(sourceFor(host), local.getPort());
    }
    return new InetSocketAddress(host, to.getPort());
  }

  /**
   * Returns the source address for traffic to {@code destination}, unless the socket is bound to
   * one.
   */
  final InetAddress sourceFor(InetAddress destination) {
    boolean usesHostAddress =
        destination instanceof Inet4Address
            && !destination.isLoopbackAddress()
            && !destination.isAnyLocalAddress()
            && (!destination.isMulticastAddress() || hasPrivateLoopback());
    if (host == null) {
      InetAddress gateway = network.gatewayTo(destination);
      return gateway == null ? loopbackOfSameFamily(destination) : gateway;
    }
    return usesHostAddress ? host.address() : loopbackOfSameFamily(destination);
  }

  /** Returns the loopback address of the same family as {@code host}. */
  static InetAddress loopbackOfSameFamily(InetAddress host) {
    return toInetAddress(host.getAddress().length == 4 ? LOOPBACK_IPV4 : LOOPBACK_IPV6);
  }
}
