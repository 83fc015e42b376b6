package dev.faultline.harness.linux.abi;

/** Network interfaces. See netdevice(7), netlink(7) and rtnetlink(7). */
public final class Netlink {

  // Requests of ioctl(2).
  public static final int SIOCGIFNAME = 0x8910;
  public static final int SIOCGIFCONF = 0x8912;
  public static final int SIOCGIFFLAGS = 0x8913;
  public static final int SIOCGIFADDR = 0x8915;
  public static final int SIOCGIFBRDADDR = 0x8919;
  public static final int SIOCGIFNETMASK = 0x891b;
  public static final int SIOCGIFMTU = 0x8921;
  public static final int SIOCGIFHWADDR = 0x8927;
  public static final int SIOCGIFINDEX = 0x8933;

  // Size of struct ifreq.
  public static final int SIZEOF_IFREQ = 40;

  // The size of an interface name, which is the first member of struct ifreq.
  public static final int IFNAMSIZ = 16;

  // Interface flags and hardware type.
  public static final int IFF_UP = 1;
  public static final int IFF_BROADCAST = 2;
  public static final int IFF_LOOPBACK = 8;
  public static final int IFF_RUNNING = 0x40;
  public static final int IFF_MULTICAST = 0x1000;
  public static final int IFF_LOWER_UP = 0x10000;
  public static final short ARPHRD_ETHER = 1;
  public static final short ARPHRD_LOOPBACK = 772;

  // Size of struct sockaddr_nl.
  public static final int SIZEOF_SOCKADDR_NL = 12;

  // Size and member offsets of struct nlmsghdr.
  public static final int SIZEOF_NLMSGHDR = 16;
  public static final int NLMSG_TYPE = 4;
  public static final int NLMSG_FLAGS = 6;
  public static final int NLMSG_SEQ = 8;

  // Message types.
  public static final short NLMSG_ERROR = 2;
  public static final short NLMSG_DONE = 3;
  public static final short RTM_NEWLINK = 16;
  public static final short RTM_GETLINK = 18;
  public static final short RTM_NEWADDR = 20;
  public static final short RTM_GETADDR = 22;
  public static final short RTM_NEWROUTE = 24;
  public static final short RTM_GETROUTE = 26;

  // Message flags.
  public static final short NLM_F_MULTI = 2;
  public static final int NLM_F_DUMP = 0x300;

  // Attributes of a link.
  public static final int IFLA_ADDRESS = 1;
  public static final int IFLA_IFNAME = 3;
  public static final int IFLA_MTU = 4;

  // Attributes, flags and scope of an address.
  public static final int IFA_ADDRESS = 1;
  public static final int IFA_LOCAL = 2;
  public static final int IFA_LABEL = 3;
  public static final int IFA_F_PERMANENT = 0x80;
  public static final int RT_SCOPE_UNIVERSE = 0;
  public static final int RT_SCOPE_HOST = 254;

  // Sizes of struct ifinfomsg and struct rtmsg.
  public static final int SIZEOF_IFINFOMSG = 16;
  public static final int SIZEOF_RTMSG = 12;

  // Attributes, table, origin, scope, type and flags of a route.
  public static final int RTA_DST = 1;
  public static final int RTA_OIF = 4;
  public static final int RTA_GATEWAY = 5;
  public static final int RTA_PREFSRC = 7;
  public static final int RT_TABLE_MAIN = 254;
  public static final int RTPROT_BOOT = 3;
  public static final int RT_SCOPE_LINK = 253;
  public static final int RTN_UNICAST = 1;
  public static final int RTF_UP = 1;
  public static final int RTF_GATEWAY = 2;

  private Netlink() {}
}
