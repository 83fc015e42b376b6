package dev.faultline.harness.linux.net;

import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IPV6;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_HOPLIMIT;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_PKTINFO;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_RECVHOPLIMIT;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_RECVPKTINFO;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_RECVTCLASS;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_TCLASS;
import static dev.faultline.harness.simulation.kernel.Socket.IP_PKTINFO;
import static dev.faultline.harness.simulation.kernel.Socket.IP_RECVTOS;
import static dev.faultline.harness.simulation.kernel.Socket.IP_RECVTTL;
import static dev.faultline.harness.simulation.kernel.Socket.IP_TOS;
import static dev.faultline.harness.simulation.kernel.Socket.IP_TTL;
import static dev.faultline.harness.simulation.kernel.Socket.SIN6_ADDR;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.UdpSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts between the IP header of a datagram and ancillary data. See ip(7) and ipv6(7). */
public final class UdpControlMessages {

  private static final int LOOPBACK_INTERFACE_INDEX = 1;
  private static final int ETHERNET_INTERFACE_INDEX = 2;
  private static final int SIZEOF_IN_PKTINFO = 12;
  private static final int SIZEOF_IN6_PKTINFO = 20;
  private static final int SIZEOF_IN6_ADDR = 16;
  private static final int MAX_IP_FIELD_VALUE = 255;

  private UdpControlMessages() {}

  /**
   * Applies the messages of a send to a socket's {@code defaults}. Returns null if one is invalid.
   */
  public static UdpSocket.@Nullable IpFields apply(
      Call call, List<ControlMessage> messages, UdpSocket.IpFields defaults) {
    UdpSocket.IpFields fields = defaults;
    for (ControlMessage each : messages) {
      boolean isHopLimit =
          each.hasLevelAndType(IPPROTO_IP, IP_TTL)
              || each.hasLevelAndType(IPPROTO_IPV6, IPV6_HOPLIMIT);
      boolean isTos = each.hasLevelAndType(IPPROTO_IP, IP_TOS);
      if (!isHopLimit && !isTos && !each.hasLevelAndType(IPPROTO_IPV6, IPV6_TCLASS)) {
        each.reportIgnored(call);
        continue;
      }
      boolean isByte = isTos && each.data().capacity() == 1;
      if (!isByte && each.data().capacity() != Integer.BYTES) {
        return null;
      }
      int value = isByte ? Byte.toUnsignedInt(each.data().get(0)) : each.data().getInt(0);
      if (value < -1 || value > MAX_IP_FIELD_VALUE) {
        return null;
      }
      if (value >= 0) { // -1 selects the default.
        fields =
            isHopLimit
                ? new UdpSocket.IpFields(value, fields.trafficClass())
                : new UdpSocket.IpFields(fields.hopLimit(), value);
      }
    }
    return fields;
  }

  /** Returns the messages that {@code socket} has asked for, in the kernel's order. */
  public static List<ControlMessage> of(UdpSocket socket, UdpSocket.Datagram datagram) {
    List<ControlMessage> messages = new ArrayList<>();
    InetAddress to = datagram.to();
    UdpSocket.IpFields fields = datagram.fields();
    int index = to.isLoopbackAddress() ? LOOPBACK_INTERFACE_INDEX : ETHERNET_INTERFACE_INDEX;
    if (socket.getOption(IPPROTO_IPV6, IPV6_RECVPKTINFO) != 0) {
      byte[] name = SocketAddresses.of(new InetSocketAddress(to, 0), true);
      messages.add(
          new ControlMessage(
              IPPROTO_IPV6,
              IPV6_PKTINFO,
              Structs.allocate(SIZEOF_IN6_PKTINFO)
                  .put(name, SIN6_ADDR, SIZEOF_IN6_ADDR)
                  .putInt(index)));
    }
    if (to instanceof Inet4Address) {
      if (socket.getOption(IPPROTO_IP, IP_PKTINFO) != 0) {
        messages.add(
            new ControlMessage(
                IPPROTO_IP,
                IP_PKTINFO,
                Structs.allocate(SIZEOF_IN_PKTINFO)
                    .putInt(index)
                    .put(to.getAddress())
                    .put(to.getAddress())));
      }
      if (socket.getOption(IPPROTO_IP, IP_RECVTTL) != 0) {
        messages.add(ControlMessage.ofInt(IPPROTO_IP, IP_TTL, fields.hopLimit()));
      }
      if (socket.getOption(IPPROTO_IP, IP_RECVTOS) != 0) {
        messages.add(
            new ControlMessage(
                IPPROTO_IP, IP_TOS, Structs.allocate(1).put((byte) fields.trafficClass())));
      }
    } else {
      if (socket.getOption(IPPROTO_IPV6, IPV6_RECVHOPLIMIT) != 0) {
        messages.add(ControlMessage.ofInt(IPPROTO_IPV6, IPV6_HOPLIMIT, fields.hopLimit()));
      }
      if (socket.getOption(IPPROTO_IPV6, IPV6_RECVTCLASS) != 0) {
        messages.add(ControlMessage.ofInt(IPPROTO_IPV6, IPV6_TCLASS, fields.trafficClass()));
      }
    }
    return messages;
  }
}
