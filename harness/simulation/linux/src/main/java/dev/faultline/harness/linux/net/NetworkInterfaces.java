package dev.faultline.harness.linux.net;

import static dev.faultline.harness.linux.abi.Netlink.ARPHRD_LOOPBACK;
import static dev.faultline.harness.linux.abi.Netlink.IFA_ADDRESS;
import static dev.faultline.harness.linux.abi.Netlink.IFA_F_PERMANENT;
import static dev.faultline.harness.linux.abi.Netlink.IFA_LABEL;
import static dev.faultline.harness.linux.abi.Netlink.IFA_LOCAL;
import static dev.faultline.harness.linux.abi.Netlink.IFF_LOOPBACK;
import static dev.faultline.harness.linux.abi.Netlink.IFF_LOWER_UP;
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
import static dev.faultline.harness.linux.abi.Netlink.RTM_GETADDR;
import static dev.faultline.harness.linux.abi.Netlink.RTM_GETLINK;
import static dev.faultline.harness.linux.abi.Netlink.RTM_GETROUTE;
import static dev.faultline.harness.linux.abi.Netlink.RTM_NEWADDR;
import static dev.faultline.harness.linux.abi.Netlink.RTM_NEWLINK;
import static dev.faultline.harness.linux.abi.Netlink.RT_SCOPE_HOST;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFADDR;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFBRDADDR;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFCONF;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFFLAGS;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFHWADDR;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFINDEX;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFMTU;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFNAME;
import static dev.faultline.harness.linux.abi.Netlink.SIOCGIFNETMASK;
import static dev.faultline.harness.linux.abi.Netlink.SIZEOF_IFREQ;
import static dev.faultline.harness.linux.abi.Netlink.SIZEOF_NLMSGHDR;
import static dev.faultline.harness.simulation.kernel.Errno.ENODEV;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET6;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers queries about a node's network interfaces, of which loopback is the only one. See
 * netdevice(7) for the ioctl requests and rtnetlink(7) for the netlink messages.
 */
public final class NetworkInterfaces {

  private static final String NAME = "lo";
  private static final int INDEX = 1;
  private static final int MTU = 65_536;

  private static final short FLAGS = IFF_UP | IFF_LOOPBACK | IFF_RUNNING;

  private static final byte[] IPV4 = {127, 0, 0, 1};
  private static final byte[] IPV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

  private NetworkInterfaces() {}

  private static byte[] name() {
    return (NAME + '\0').getBytes(StandardCharsets.US_ASCII);
  }

  // netdevice(7).

  /** Implements the SIOCGIF* requests of ioctl(2). Other requests fail with ENOTTY. */
  public static long ioctl(Call call, int request, long argument) throws BadAddressException {
    if (request == SIOCGIFCONF) {
      ByteBuffer list = Structs.read(call, argument, 2 * Long.BYTES);
      long to = list.getLong(Long.BYTES);
      if (to != 0 && list.getInt(0) >= SIZEOF_IFREQ) {
        ByteBuffer entry = Structs.allocate(SIZEOF_IFREQ).put(0, name());
        Structs.write(call, to, address(entry, IPV4));
      }
      Structs.writeInt(call, argument, to != 0 && list.getInt(0) < SIZEOF_IFREQ ? 0 : SIZEOF_IFREQ);
      return 0;
    }
    if (request < SIOCGIFNAME || request > SIOCGIFINDEX) {
      return -Errno.ENOTTY;
    }
    ByteBuffer ifreq = Structs.read(call, argument, SIZEOF_IFREQ);
    boolean isKnown =
        request == SIOCGIFNAME
            ? ifreq.getInt(IFNAMSIZ) == INDEX
            : ifreq.getShort(0) == Structs.of(name()).getShort(0) && ifreq.get(2) == 0;
    if (!isKnown) {
      return -ENODEV;
    }
    switch (request) {
      case SIOCGIFNAME -> ifreq.put(0, name());
      case SIOCGIFFLAGS -> ifreq.putShort(IFNAMSIZ, FLAGS);
      case SIOCGIFADDR -> address(ifreq, IPV4);
      case SIOCGIFBRDADDR -> address(ifreq, new byte[IPV4.length]);
      case SIOCGIFNETMASK -> address(ifreq, new byte[] {-1, 0, 0, 0});
      case SIOCGIFMTU -> ifreq.putInt(IFNAMSIZ, MTU);
      case SIOCGIFHWADDR -> ifreq.putShort(IFNAMSIZ, ARPHRD_LOOPBACK).putLong(IFNAMSIZ + 2, 0);
      case SIOCGIFINDEX -> ifreq.putInt(IFNAMSIZ, INDEX);
      default -> {
        return -Errno.ENOTTY;
      }
    }
    Structs.write(call, argument, ifreq);
    return 0;
  }

  private static ByteBuffer address(ByteBuffer entry, byte[] address) {
    return entry
        .putShort(IFNAMSIZ, (short) AF_INET)
        .putShort(IFNAMSIZ + 2, (short) 0)
        .put(IFNAMSIZ + 4, address);
  }

  // rtnetlink(7).

  /**
   * Returns the replies to a dump request for links, addresses or routes, one datagram each. Any
   * other request gets an EOPNOTSUPP error message.
   */
  static List<byte[]> replies(ByteBuffer request, int portId) {
    if (request.remaining() < SIZEOF_NLMSGHDR) {
      return List.of();
    }
    short type = request.getShort(NLMSG_TYPE);
    boolean isKnown = type == RTM_GETLINK || type == RTM_GETADDR || type == RTM_GETROUTE;
    int sequence = request.getInt(NLMSG_SEQ);
    if (!isKnown || (request.getShort(NLMSG_FLAGS) & NLM_F_DUMP) == 0) {
      ByteBuffer refusal =
          Structs.allocate(Integer.BYTES + SIZEOF_NLMSGHDR).putInt(-Errno.EOPNOTSUPP);
      refusal.put(request.slice(request.position(), SIZEOF_NLMSGHDR));
      return List.of(message(NLMSG_ERROR, (short) 0, sequence, portId, Structs.bytes(refusal)));
    }
    int family = request.remaining() > SIZEOF_NLMSGHDR ? request.get(SIZEOF_NLMSGHDR) : 0;
    List<byte[]> replies = new ArrayList<>();
    if (type == RTM_GETLINK) {
      replies.add(message(RTM_NEWLINK, NLM_F_MULTI, sequence, portId, link()));
    }
    if (type == RTM_GETADDR && family != AF_INET6) {
      replies.add(message(RTM_NEWADDR, NLM_F_MULTI, sequence, portId, address(IPV4, 8)));
    }
    if (type == RTM_GETADDR && family != AF_INET) {
      replies.add(message(RTM_NEWADDR, NLM_F_MULTI, sequence, portId, address(IPV6, 128)));
    }
    replies.add(message(NLMSG_DONE, NLM_F_MULTI, sequence, portId, new byte[Integer.BYTES]));
    return replies;
  }

  private static byte[] message(short type, short flags, int sequence, int portId, byte[] content) {
    return Structs.allocate(SIZEOF_NLMSGHDR + content.length)
        .putInt(SIZEOF_NLMSGHDR + content.length)
        .putShort(type)
        .putShort(flags)
        .putInt(sequence)
        .putInt(portId)
        .put(content)
        .array();
  }

  private static byte[] link() {
    ByteBuffer link = Structs.allocate(80);
    link.putShort((short) 0)
        .putShort(ARPHRD_LOOPBACK)
        .putInt(INDEX)
        .putInt(IFF_LOWER_UP | FLAGS)
        .putInt(0);
    attribute(link, IFLA_IFNAME, name());
    attribute(link, IFLA_MTU, Structs.allocate(Integer.BYTES).putInt(MTU).array());
    attribute(link, IFLA_ADDRESS, new byte[6]);
    return trim(link);
  }

  private static byte[] address(byte[] address, int length) {
    boolean isIpv4 = address.length == IPV4.length;
    ByteBuffer entry = Structs.allocate(80);
    entry.put((byte) (isIpv4 ? AF_INET : AF_INET6)).put((byte) length);
    entry.put((byte) IFA_F_PERMANENT).put((byte) RT_SCOPE_HOST).putInt(INDEX);
    attribute(entry, IFA_ADDRESS, address);
    if (isIpv4) {
      attribute(entry, IFA_LOCAL, address);
      attribute(entry, IFA_LABEL, name());
    }
    return trim(entry);
  }

  private static void attribute(ByteBuffer to, int type, byte[] value) {
    to.putShort((short) (2 * Short.BYTES + value.length)).putShort((short) type).put(value);
    to.position((to.position() + 3) / 4 * 4);
  }

  private static byte[] trim(ByteBuffer content) {
    byte[] trim = new byte[content.position()];
    content.get(0, trim);
    return trim;
  }
}
