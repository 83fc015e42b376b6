package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IPV6;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_TCP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_ADD_MEMBERSHIP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_DROP_MEMBERSHIP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_MULTICAST_HOPS;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_MULTICAST_IF;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_MULTICAST_LOOP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_RECVHOPLIMIT;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_RECVPKTINFO;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_RECVTCLASS;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_TCLASS;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_UNICAST_HOPS;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_V6ONLY;
import static dev.faultline.harness.simulation.kernel.Socket.IP_ADD_MEMBERSHIP;
import static dev.faultline.harness.simulation.kernel.Socket.IP_DROP_MEMBERSHIP;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MTU_DISCOVER;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MULTICAST_IF;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MULTICAST_LOOP;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MULTICAST_TTL;
import static dev.faultline.harness.simulation.kernel.Socket.IP_PKTINFO;
import static dev.faultline.harness.simulation.kernel.Socket.IP_RECVERR;
import static dev.faultline.harness.simulation.kernel.Socket.IP_RECVTOS;
import static dev.faultline.harness.simulation.kernel.Socket.IP_RECVTTL;
import static dev.faultline.harness.simulation.kernel.Socket.IP_TOS;
import static dev.faultline.harness.simulation.kernel.Socket.IP_TTL;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_BROADCAST;
import static dev.faultline.harness.simulation.kernel.Socket.SO_KEEPALIVE;
import static dev.faultline.harness.simulation.kernel.Socket.SO_LINGER;
import static dev.faultline.harness.simulation.kernel.Socket.SO_OOBINLINE;
import static dev.faultline.harness.simulation.kernel.Socket.SO_PASSCRED;
import static dev.faultline.harness.simulation.kernel.Socket.SO_PRIORITY;
import static dev.faultline.harness.simulation.kernel.Socket.SO_RCVBUF;
import static dev.faultline.harness.simulation.kernel.Socket.SO_RCVLOWAT;
import static dev.faultline.harness.simulation.kernel.Socket.SO_RCVTIMEO;
import static dev.faultline.harness.simulation.kernel.Socket.SO_REUSEADDR;
import static dev.faultline.harness.simulation.kernel.Socket.SO_REUSEPORT;
import static dev.faultline.harness.simulation.kernel.Socket.SO_SNDBUF;
import static dev.faultline.harness.simulation.kernel.Socket.SO_SNDTIMEO;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_CONGESTION;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_CORK;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_DEFER_ACCEPT;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_FASTOPEN;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPCNT;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPIDLE;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPINTVL;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_NODELAY;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_QUICKACK;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_USER_TIMEOUT;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Names the socket options that the simulators accept without implementing them. Options that only
 * tune performance, such as buffer sizes, do not count: a correct program cannot depend on them.
 */
public final class IgnoredSocketOptions {

  // The options of each level that are implemented or harmless.
  private static final List<Integer> SUPPORTED_SOCKET_OPTIONS =
      List.of(
          SO_REUSEADDR,
          SO_REUSEPORT,
          SO_LINGER,
          SO_RCVTIMEO,
          SO_SNDTIMEO,
          SO_SNDBUF,
          SO_RCVBUF,
          SO_OOBINLINE,
          SO_BROADCAST,
          SO_PRIORITY);
  private static final List<Integer> SUPPORTED_IP_OPTIONS =
      List.of(
          IP_TOS,
          IP_TTL,
          IP_PKTINFO,
          IP_RECVTTL,
          IP_RECVTOS,
          IP_MTU_DISCOVER,
          IP_MULTICAST_IF,
          IP_MULTICAST_TTL,
          IP_MULTICAST_LOOP,
          IP_ADD_MEMBERSHIP,
          IP_DROP_MEMBERSHIP);
  private static final List<Integer> SUPPORTED_IPV6_OPTIONS =
      List.of(
          IPV6_V6ONLY,
          IPV6_TCLASS,
          IPV6_UNICAST_HOPS,
          IPV6_RECVPKTINFO,
          IPV6_RECVHOPLIMIT,
          IPV6_RECVTCLASS,
          IPV6_MULTICAST_IF,
          IPV6_MULTICAST_HOPS,
          IPV6_MULTICAST_LOOP,
          IPV6_ADD_MEMBERSHIP,
          IPV6_DROP_MEMBERSHIP);
  private static final List<Integer> SUPPORTED_TCP_OPTIONS =
      List.of(
          TCP_NODELAY,
          TCP_CORK,
          TCP_QUICKACK,
          TCP_CONGESTION,
          TCP_DEFER_ACCEPT,
          TCP_FASTOPEN,
          TCP_KEEPIDLE,
          TCP_KEEPINTVL,
          TCP_KEEPCNT);

  private IgnoredSocketOptions() {}

  /** Returns the name of an option for users, or null if it is implemented or harmless. */
  public static @Nullable String describe(Descriptor socket, int level, int name) {
    boolean isTimeout =
        (level == SOL_SOCKET && name == SO_KEEPALIVE)
            || (level == IPPROTO_TCP && name == TCP_USER_TIMEOUT);
    boolean hasTimeouts =
        socket instanceof NetworkSocket ip && ip.network.halfOpenConnections().isEnabled();
    // glibc sets it for each DNS query, which a container's name server always answers.
    boolean isForResolver =
        level == IPPROTO_IP
            && name == IP_RECVERR
            && socket instanceof UdpSocket udp
            && udp.network.nameServerAt(udp.owner(), NameServer.ADDRESS) != null;
    if (isImplementedOrHarmless(level, name) || isForResolver || (isTimeout && hasTimeouts)) {
      return null;
    }
    String numbered = "socket option " + name + " of level " + level;
    if (level == SOL_SOCKET) {
      return switch (name) {
        case SO_KEEPALIVE -> "SO_KEEPALIVE";
        case SO_PASSCRED -> "SO_PASSCRED";
        case SO_RCVLOWAT -> "SO_RCVLOWAT";
        default -> numbered;
      };
    }
    return level == IPPROTO_TCP && name == TCP_USER_TIMEOUT ? "TCP_USER_TIMEOUT" : numbered;
  }

  private static boolean isImplementedOrHarmless(int level, int name) {
    return switch (level) {
      case SOL_SOCKET -> SUPPORTED_SOCKET_OPTIONS.contains(name);
      case IPPROTO_IP -> SUPPORTED_IP_OPTIONS.contains(name);
      case IPPROTO_IPV6 -> SUPPORTED_IPV6_OPTIONS.contains(name);
      case IPPROTO_TCP -> SUPPORTED_TCP_OPTIONS.contains(name);
      default -> false;
    };
  }
}
