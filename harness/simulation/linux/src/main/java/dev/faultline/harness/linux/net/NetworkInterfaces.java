package dev.faultline.harness.linux.net;

import static dev.faultline.harness.linux.abi.Netlink.ARPHRD_ETHER;
import static dev.faultline.harness.linux.abi.Netlink.ARPHRD_LOOPBACK;
import static dev.faultline.harness.linux.abi.Netlink.IFA_ADDRESS;
import static dev.faultline.harness.linux.abi.Netlink.IFA_F_PERMANENT;
import static dev.faultline.harness.linux.abi.Netlink.IFA_LABEL;
import static dev.faultline.harness.linux.abi.Netlink.IFA_LOCAL;
import static dev.faultline.harness.linux.abi.Netlink.IFF_BROADCAST;
import static dev.faultline.harness.linux.abi.Netlink.IFF_LOOPBACK;
import static dev.faultline.harness.linux.abi.Netlink.IFF_LOWER_UP;
import static dev.faultline.harness.linux.abi.Netlink.IFF_MULTICAST;
import static dev.faultline.harness.linux.abi.Netlink.IFF_RUNNING;
import static dev.faultline.harness.linux.abi.Netlink.IFF_UP;
import static dev.faultline.harness.linux.abi.Netlink.IFLA_ADDRESS;
import static dev.faultline.harness.linux.abi.Netlink.IFLA_IFNAME;
import static dev.faultline.harness.linux.abi.Netlink.IFLA_MTU;
import static dev.faultline.harness.linux.abi.Netlink.IFNAMSIZ;
import static dev.faultline.harness.linux.abi.Netlink.NLMSG_DONE;
import static dev.faultline.harness.linux.abi.Netlink.NLMSG_ERROR;
import static dev.faultline.harness.linux.abi.Netlink.NLMSG_FLAGS;
import static dev.faultline.harness.linux.abi.Netlink.NLMSG_SEQ;
import static dev.faultline.harness.linux.abi.Netlink.NLMSG_TYPE;
import static dev.faultline.harness.linux.abi.Netlink.NLM_F_DUMP;
import static dev.faultline.harness.linux.abi.Netlink.NLM_F_MULTI;
import static dev.faultline.harness.linux.abi.Netlink.RTA_DST;
import static dev.faultline.harness.linux.abi.Netlink.RTA_GATEWAY;
import static dev.faultline.harness.linux.abi.Netlink.RTA_OIF;
import static dev.faultline.harness.linux.abi.Netlink.RTA_PREFSRC;
import static dev.faultline.harness.linux.abi.Netlink.RTF_GATEWAY;
import static dev.faultline.harness.linux.abi.Netlink.RTF_UP;
import static dev.faultline.harness.linux.abi.Netlink.RTM_GETADDR;
import static dev.faultline.harness.linux.abi.Netlink.RTM_GETLINK;
import static dev.faultline.harness.linux.abi.Netlink.RTM_GETROUTE;
import static dev.faultline.harness.linux.abi.Netlink.RTM_NEWADDR;
import static dev.faultline.harness.linux.abi.Netlink.RTM_NEWLINK;
import static dev.faultline.harness.linux.abi.Netlink.RTM_NEWROUTE;
import static dev.faultline.harness.linux.abi.Netlink.RTN_UNICAST;
import static dev.faultline.harness.linux.abi.Netlink.RTPROT_BOOT;
import static dev.faultline.harness.linux.abi.Netlink.RT_SCOPE_HOST;
import static dev.faultline.harness.linux.abi.Netlink.RT_SCOPE_LINK;
import static dev.faultline.harness.linux.abi.Netlink.RT_SCOPE_UNIVERSE;
import static dev.faultline.harness.linux.abi.Netlink.RT_TABLE_MAIN;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFADDR;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFBRDADDR;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFCONF;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFFLAGS;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFHWADDR;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFINDEX;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFMTU;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFNAME;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFNETMASK;
import static dev.faultline.harness.linux.abi.Netlink.SIZEOF_IFINFOMSG;
import static dev.faultline.harness.linux.abi.Netlink.SIZEOF_IFREQ;
import static dev.faultline.harness.linux.abi.Netlink.SIZEOF_NLMSGHDR;
import static dev.faultline.harness.linux.abi.Netlink.SIZEOF_RTMSG;
import static dev.faultline.harness.simulation.kernel.Errno.ENODEV;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET6;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.Host;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Answers queries about a node's network interfaces: {@code lo}, and {@code eth0} if it has a
 * {@link Host}. See netdevice(7) for the ioctl requests and rtnetlink(7) for the netlink messages.
 */
public final class NetworkInterfaces {

  private static final byte[] LOOPBACK_IPV4 = {127, 0, 0, 1};
  private static final byte[] LOOPBACK_IPV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

  private static final int MAC_BYTES = 6;

  /** An interface with its IPv4 address. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Device(int index, String label, byte[] address, int prefixBits) {

    boolean isLoopback() {
      return index == 1;
    }

    byte[] nulTerminatedName() {
      return (label + '\0').getBytes(StandardCharsets.US_ASCII);
    }

    short flags() {
      return (short)
          (IFF_UP | IFF_RUNNING | (isLoopback() ? IFF_LOOPBACK : IFF_BROADCAST | IFF_MULTICAST));
    }

    int mtu() {
      return isLoopback() ? 65_536 : 1_500;
    }

    short hardwareType() {
      return isLoopback() ? ARPHRD_LOOPBACK : ARPHRD_ETHER;
    }

    /** Returns a locally administered address that contains the IPv4 address, as Docker does. */
    byte[] mac() {
      ByteBuffer mac = ByteBuffer.allocate(MAC_BYTES);
      return (isLoopback() ? mac : mac.putShort((short) 0x0242).put(address)).array();
    }

    byte[] netmask() {
      return Ints.toByteArray(-1 << (Integer.SIZE - prefixBits));
    }

    byte[] broadcast() {
      return Ints.toByteArray(isLoopback() ? 0 : Ints.fromByteArray(address) | -1 >>> prefixBits);
    }
  }

  /** An IPv4 route. {@code gateway} is 0 if the destination is on the link. */
  private record Route(Device device, int destination, int prefixBits, int gateway) {
    int mask() {
      return (int) (-1L << (Integer.SIZE - prefixBits));
    }
  }

  /** From the least to the most specific. Empty outside containers, so that stored runs replay. */
  private final List<Route> routes = new ArrayList<>();

  private final List<Device> devices =
      new ArrayList<>(List.of(new Device(1, "lo", LOOPBACK_IPV4, 8)));

  public NetworkInterfaces(LinuxNode node, LoopbackNetwork network) {
    Host host = network.hostOf(node);
    if (host == null) {
      return;
    }
    Device eth0 = new Device(2, "eth0", host.address().getAddress(), Host.PREFIX_BITS);
    devices.add(eth0);
    if (node.view().container() != null) {
      int subnet = Ints.fromByteArray(eth0.address) & Ints.fromByteArray(eth0.netmask());
      routes.add(new Route(eth0, 0, 0, Ints.fromByteArray(eth0.broadcast()) - 1));
      routes.add(new Route(eth0, subnet, eth0.prefixBits, 0));
    }
  }

  /** Returns the lines of {@code /proc/net/route}, without the heading. */
  public String formatRoutes() {
    StringBuilder text = new StringBuilder();
    for (Route route : routes) {
      text.append(
          "%s\t%08X\t%08X\t%04X\t0\t0\t0\t%08X\t0\t0\t0\n"
              .formatted(
                  route.device.label,
                  Integer.reverseBytes(route.destination),
                  Integer.reverseBytes(route.gateway),
                  RTF_UP | (route.gateway == 0 ? 0 : RTF_GATEWAY),
                  Integer.reverseBytes(route.mask())));
    }
    return text.toString();
  }

  // netdevice(7).

  /** Implements the SIOCGIF* requests of ioctl(2). Other requests fail with ENOTTY. */
  public long ioctl(Call call, int request, long argument) throws BadAddressException {
    if (request == SIOCGIFCONF) {
      ByteBuffer list = Structs.read(call, argument, 2 * Long.BYTES);
      long to = list.getLong(Long.BYTES);
      int count =
          to == 0 ? devices.size() : Math.clamp(list.getInt(0) / SIZEOF_IFREQ, 0, devices.size());
      for (int i = 0; to != 0 && i < count; i++) {
        ByteBuffer entry =
            Structs.allocate(SIZEOF_IFREQ).put(0, devices.get(i).nulTerminatedName());
        Structs.write(call, to + (long) i * SIZEOF_IFREQ, address(entry, devices.get(i).address));
      }
      Structs.writeInt(call, argument, count * SIZEOF_IFREQ);
      return 0;
    }
    if (request < SIOCGIFNAME || request > SIOCGIFINDEX) {
      return rejectIoctl(call, request);
    }
    ByteBuffer ifreq = Structs.read(call, argument, SIZEOF_IFREQ);
    Device device =
        devices.stream()
            .filter(each ->
                request == SIOCGIFNAME
                    ? ifreq.getInt(IFNAMSIZ) == each.index
                    : ifreq
                        .slice(0, each.nulTerminatedName().length)
                        .equals(ByteBuffer.wrap(each.nulTerminatedName())))
            .findFirst()
            .orElse(null);
    if (device == null) {
      return -ENODEV;
    }
    switch (request) {
      case SIOCGIFNAME -> ifreq.put(0, device.nulTerminatedName());
      case SIOCGIFFLAGS -> ifreq.putShort(IFNAMSIZ, device.flags());
      case SIOCGIFADDR -> address(ifreq, device.address);
      case SIOCGIFBRDADDR -> address(ifreq, device.broadcast());
      case SIOCGIFNETMASK -> address(ifreq, device.netmask());
      case SIOCGIFMTU -> ifreq.putInt(IFNAMSIZ, device.mtu());
      case SIOCGIFHWADDR ->
          ifreq
              .putShort(IFNAMSIZ, device.hardwareType())
              .putLong(IFNAMSIZ + 2, 0)
              .put(IFNAMSIZ + 2, device.mac());
      case SIOCGIFINDEX -> ifreq.putInt(IFNAMSIZ, device.index);
      default -> {
        return rejectIoctl(call, request);
      }
    }
    Structs.write(call, argument, ifreq);
    return 0;
  }

  /** Stores an IPv4 address in a {@code struct ifreq}, and returns that structure. */
  private static ByteBuffer address(ByteBuffer entry, byte[] address) {
    return entry
        .putShort(IFNAMSIZ, (short) AF_INET)
        .putShort(IFNAMSIZ + 2, (short) 0)
        .put(IFNAMSIZ + 4, address);
  }

  // rtnetlink(7).

  /** Logs only requests for sockets. Linux rejects the others too, such as those for terminals. */
  private static long rejectIoctl(Call call, int request) {
    return request >>> Byte.SIZE == SIOCGIFCONF >>> Byte.SIZE
        ? call.refuse("ioctl request 0x" + Integer.toHexString(request), Errno.ENOTTY)
        : -Errno.ENOTTY;
  }

  /**
   * Returns the datagrams that answer a dump request for links, addresses or routes, or a
   * container's request for one link or route. Any other request gets an EOPNOTSUPP error message,
   * and its description is passed to {@code onUnsupported}.
   */
  List<byte[]> replies(ByteBuffer request, int portId, Consumer<String> onUnsupported) {
    if (request.remaining() < SIZEOF_NLMSGHDR) {
      return List.of();
    }
    short type = request.getShort(NLMSG_TYPE);
    boolean isKnown = type == RTM_GETLINK || type == RTM_GETADDR || type == RTM_GETROUTE;
    int sequence = request.getInt(NLMSG_SEQ);
    boolean isDump = (request.getShort(NLMSG_FLAGS) & NLM_F_DUMP) != 0;
    if (!isDump && !routes.isEmpty() && (type == RTM_GETLINK || type == RTM_GETROUTE)) {
      return List.of(
          type == RTM_GETLINK ? lookUpLink(request, portId) : lookUpRoute(request, portId));
    }
    if (!isKnown || !isDump) {
      onUnsupported.accept("netlink requests of type " + type);
      return List.of(errorReply(request, portId, Errno.EOPNOTSUPP));
    }
    int family = request.remaining() > SIZEOF_NLMSGHDR ? request.get(SIZEOF_NLMSGHDR) : 0;
    BiFunction<Short, Function<Device, byte[]>, byte[]> dump =
        (reply, content) ->
            Bytes.concat(
                devices.stream()
                    .map(each ->
                        encodeNetlinkMessage(
                            reply, NLM_F_MULTI, sequence, portId, content.apply(each)))
                    .toArray(byte[][]::new));
    List<byte[]> replies = new ArrayList<>();
    if (type == RTM_GETLINK) {
      replies.add(dump.apply(RTM_NEWLINK, NetworkInterfaces::linkPayload));
    }
    if (type == RTM_GETADDR && family != AF_INET6) {
      replies.add(dump.apply(RTM_NEWADDR, each -> address(each, each.address, each.prefixBits)));
    }
    if (type == RTM_GETADDR && family != AF_INET) {
      replies.add(
          encodeNetlinkMessage(
              RTM_NEWADDR,
              NLM_F_MULTI,
              sequence,
              portId,
              address(devices.getFirst(), LOOPBACK_IPV6, 128)));
    }
    if (type == RTM_GETROUTE && family != AF_INET6) {
      for (Route route : routes) {
        replies.add(
            encodeNetlinkMessage(RTM_NEWROUTE, NLM_F_MULTI, sequence, portId, routePayload(route)));
      }
    }
    replies.add(
        encodeNetlinkMessage(NLMSG_DONE, NLM_F_MULTI, sequence, portId, new byte[Integer.BYTES]));
    return Collections.unmodifiableList(replies);
  }

  private byte[] lookUpLink(ByteBuffer request, int portId) {
    if (request.limit() < SIZEOF_NLMSGHDR + SIZEOF_IFINFOMSG) {
      return errorReply(request, portId, Errno.EINVAL);
    }
    int index = request.getInt(SIZEOF_NLMSGHDR + Integer.BYTES);
    byte[] name = attribute(request, SIZEOF_IFINFOMSG, IFLA_IFNAME);
    for (Device device : devices) {
      if (device.index == index || Arrays.equals(name, device.nulTerminatedName())) {
        return reply(request, portId, RTM_NEWLINK, linkPayload(device));
      }
    }
    return errorReply(request, portId, ENODEV);
  }

  private byte[] lookUpRoute(ByteBuffer request, int portId) {
    byte[] address = attribute(request, SIZEOF_RTMSG, RTA_DST);
    if (address.length != Integer.BYTES) {
      return errorReply(request, portId, Errno.ENETUNREACH);
    }
    int destination = Ints.fromByteArray(address);
    Route best =
        routes.reversed().stream()
            .filter(route -> (destination & route.mask()) == route.destination)
            .findFirst()
            .orElseThrow();
    Route found =
        address[0] == LOOPBACK_IPV4[0]
            ? new Route(devices.getFirst(), destination, Integer.SIZE, 0)
            : new Route(best.device, destination, Integer.SIZE, best.gateway);
    return reply(request, portId, RTM_NEWROUTE, routePayload(found));
  }

  /**
   * Returns an attribute that follows a request's structure of {@code structBytes}; empty if
   * absent.
   */
  private static byte[] attribute(ByteBuffer request, int structBytes, int type) {
    int headerBytes = 2 * Short.BYTES;
    int offset = SIZEOF_NLMSGHDR + structBytes;
    while (offset + headerBytes <= request.limit()) {
      int length = request.getShort(offset);
      if (length < headerBytes || offset + length > request.limit()) {
        break;
      }
      if (request.getShort(offset + Short.BYTES) == type) {
        byte[] value = new byte[length - headerBytes];
        request.get(offset + headerBytes, value);
        return value;
      }
      offset += (length + 3) / 4 * 4;
    }
    return new byte[0];
  }

  private static byte[] routePayload(Route route) {
    ByteBuffer entry = Structs.allocate(80);
    boolean isSubnet = route.gateway == 0 && route.prefixBits < Integer.SIZE;
    entry.put((byte) AF_INET).put((byte) route.prefixBits).putShort((short) 0);
    entry.put((byte) RT_TABLE_MAIN).put((byte) RTPROT_BOOT);
    entry.put((byte) (isSubnet ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE));
    entry.put((byte) RTN_UNICAST).putInt(0);
    appendAttribute(
        entry, RTA_OIF, Structs.allocate(Integer.BYTES).putInt(route.device.index).array());
    if (route.prefixBits > 0) {
      appendAttribute(entry, RTA_DST, Ints.toByteArray(route.destination));
      appendAttribute(entry, RTA_PREFSRC, route.device.address);
    }
    if (route.gateway != 0) {
      appendAttribute(entry, RTA_GATEWAY, Ints.toByteArray(route.gateway));
    }
    return writtenBytes(entry);
  }

  private static byte[] errorReply(ByteBuffer request, int portId, int errno) {
    ByteBuffer payload = Structs.allocate(Integer.BYTES + SIZEOF_NLMSGHDR).putInt(-errno);
    payload.put(request.slice(request.position(), SIZEOF_NLMSGHDR));
    return reply(request, portId, NLMSG_ERROR, Structs.bytes(payload));
  }

  private static byte[] reply(ByteBuffer request, int portId, short type, byte[] payload) {
    return encodeNetlinkMessage(type, (short) 0, request.getInt(NLMSG_SEQ), portId, payload);
  }

  private static byte[] encodeNetlinkMessage(
      short type, short flags, int sequence, int portId, byte[] content) {
    return Structs.allocate(SIZEOF_NLMSGHDR + content.length)
        .putInt(SIZEOF_NLMSGHDR + content.length)
        .putShort(type)
        .putShort(flags)
        .putInt(sequence)
        .putInt(portId)
        .put(content)
        .array();
  }

  private static byte[] linkPayload(Device device) {
    ByteBuffer link = Structs.allocate(80);
    link.putShort((short) 0)
        .putShort(device.hardwareType())
        .putInt(device.index)
        .putInt(IFF_LOWER_UP | device.flags())
        .putInt(0);
    appendAttribute(link, IFLA_IFNAME, device.nulTerminatedName());
    appendAttribute(link, IFLA_MTU, Structs.allocate(Integer.BYTES).putInt(device.mtu()).array());
    appendAttribute(link, IFLA_ADDRESS, device.mac());
    return writtenBytes(link);
  }

  /** Returns the payload of an RTM_NEWADDR message. */
  private static byte[] address(Device device, byte[] address, int prefixBits) {
    boolean isIpv4 = address.length == LOOPBACK_IPV4.length;
    ByteBuffer entry = Structs.allocate(80);
    entry.put((byte) (isIpv4 ? AF_INET : AF_INET6)).put((byte) prefixBits);
    entry
        .put((byte) IFA_F_PERMANENT)
        .put((byte) (device.isLoopback() ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE))
        .putInt(device.index);
    appendAttribute(entry, IFA_ADDRESS, address);
    if (isIpv4) {
      appendAttribute(entry, IFA_LOCAL, address);
      appendAttribute(entry, IFA_LABEL, device.nulTerminatedName());
    }
    return writtenBytes(entry);
  }

  private static void appendAttribute(ByteBuffer to, int type, byte[] value) {
    to.putShort((short) (2 * Short.BYTES + value.length)).putShort((short) type).put(value);
    to.position((to.position() + 3) / 4 * 4);
  }

  private static byte[] writtenBytes(ByteBuffer content) {
    byte[] trim = new byte[content.position()];
    content.get(0, trim);
    return trim;
  }
}
