package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IPV6;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_TCLASS;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_UNICAST_HOPS;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MULTICAST_LOOP;
import static dev.faultline.harness.simulation.kernel.Socket.IP_TOS;
import static dev.faultline.harness.simulation.kernel.Socket.IP_TTL;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_RCVBUF;
import static dev.faultline.harness.simulation.kernel.Socket.SO_SNDBUF;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An emulated UDP socket. Datagrams may be lost, delayed, duplicated or reordered, depending on the
 * state of the network link. See udp(7).
 */
public final class UdpSocket extends NetworkSocket {

  /** The maximum payload of a UDP datagram over IPv4, in bytes. */
  private static final int MAX_PAYLOAD_BYTES = 65_507;

  /** The default value of SO_SNDBUF and SO_RCVBUF. */
  private static final int BUFFER_BYTES = 106_496;

  private static final int DEFAULT_HOP_LIMIT = 64;

  /** The fields of an IP header that a sender chooses. IPv4 calls them TTL and TOS. */
  public record IpFields(int hopLimit, int trafficClass) {}

  /** A datagram's addresses, header fields and payload. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  public record Datagram(InetSocketAddress from, InetAddress to, IpFields fields, byte[] data) {}

  /**
   * A multicast group membership. If {@code source} is not null, only datagrams from that source
   * are received.
   */
  private record Membership(InetAddress group, @Nullable InetAddress source) {}

  private final Queue<Datagram> receiveQueue = new ArrayDeque<>();
  private final Set<Membership> memberships = new LinkedHashSet<>();
  private int queuedBytes;

  /** The local address before connect, which disconnect restores. */
  private @Nullable InetSocketAddress localBeforeConnect;

  private boolean hasPortUnreachableError;

  public UdpSocket(LoopbackNetwork network, DescriptorOwner owner, boolean isIpv6) {
    super(network, owner, isIpv6);
    setOption(SOL_SOCKET, SO_SNDBUF, BUFFER_BYTES);
    setOption(SOL_SOCKET, SO_RCVBUF, BUFFER_BYTES);
  }

  @Override
  boolean canBindTo(InetAddress host) {
    return super.canBindTo(host) || host.isMulticastAddress();
  }

  @Override
  int reservePort(InetAddress host, int port) {
    return network.udpPorts().bind(this, host, port);
  }

  @Override
  protected int events() {
    return (receiveQueue.isEmpty() ? 0 : POLLIN)
        | POLLOUT
        | (hasPortUnreachableError ? POLLERR : 0);
  }

  @Override
  public int available() {
    Datagram first = receiveQueue.peek();
    return first == null ? 0 : first.data().length;
  }

  // Connecting.

  /**
   * Sets the default destination, which also becomes the only accepted source. Returns 0 or a
   * negative errno. See connect(2).
   */
  public int connect(InetSocketAddress to) {
    if (!bindIfUnbound()) {
      return -Errno.EAGAIN;
    }
    localBeforeConnect = local();
    // Programs find their own address by connecting to an outside one, which sends nothing.
    if (!network.isReachable(to.getAddress()) && !hasPrivateLoopback()) {
      return -Errno.EHOSTUNREACH;
    }
    setRemote(prepareConnect(to));
    return 0;
  }

  public void disconnect() {
    setRemote(null);
    hasPortUnreachableError = false;
    if (localBeforeConnect != null) {
      setLocal(localBeforeConnect);
      localBeforeConnect = null;
    }
  }

  @Override
  public int takeError() {
    int errno = hasPortUnreachableError ? Errno.ECONNREFUSED : 0;
    hasPortUnreachableError = false;
    return errno;
  }

  // Multicast.

  /**
   * Joins or leaves a multicast group. Returns 0 or a negative errno. See IP_ADD_MEMBERSHIP in
   * ip(7).
   */
  public int setMembership(boolean isJoin, InetAddress group, @Nullable InetAddress source) {
    Membership membership = new Membership(group, source);
    if (isJoin) {
      return memberships.add(membership) ? 0 : -Errno.EADDRINUSE;
    }
    return memberships.remove(membership) ? 0 : -Errno.EADDRNOTAVAIL;
  }

  private boolean acceptsMulticast(InetAddress group, InetAddress source) {
    return memberships.contains(new Membership(group, null))
        || memberships.contains(new Membership(group, source));
  }

  // Sending.

  /** Returns the header fields that this socket's options select. */
  public IpFields ipFields() {
    int hopLimit =
        isIpv6() ? getOption(IPPROTO_IPV6, IPV6_UNICAST_HOPS) : getOption(IPPROTO_IP, IP_TTL);
    int trafficClass =
        isIpv6() ? getOption(IPPROTO_IPV6, IPV6_TCLASS) : getOption(IPPROTO_IP, IP_TOS);
    return new IpFields(hopLimit > 0 ? hopLimit : DEFAULT_HOP_LIMIT, Math.max(0, trafficClass));
  }

  /**
   * Sends the remaining bytes of {@code data} as one datagram. See sendto(2).
   *
   * @param to the destination, or null for the connected peer
   * @return the number of bytes sent, or a negative errno
   */
  public int send(ByteBuffer data, @Nullable InetSocketAddress to) {
    return send(data, to, ipFields());
  }

  /** Like the other method, with header fields that override the socket's options. */
  public int send(ByteBuffer data, @Nullable InetSocketAddress to, IpFields fields) {
    if (hasPortUnreachableError) {
      return -takeError();
    }
    InetSocketAddress target = to == null ? remote() : to;
    if (target == null) {
      return -Errno.EDESTADDRREQ;
    }
    int length = data.remaining();
    if (length > MAX_PAYLOAD_BYTES) {
      return -Errno.EMSGSIZE;
    }
    if (!bindIfUnbound()) {
      return -Errno.EAGAIN;
    }
    InetAddress host = target.getAddress();
    if (!host.isMulticastAddress() && !network.isReachable(host)) {
      return -Errno.EHOSTUNREACH;
    }
    InetAddress from = sourceOfDatagram(target);
    Datagram sent =
        new Datagram(
            new InetSocketAddress(from, local().getPort()),
            host.isAnyLocalAddress() ? loopbackOfSameFamily(host) : host,
            fields,
            ByteQueue.take(data, length));
    NameServer nameServer = network.nameServerAt(owner(), target);
    if (nameServer != null) {
      query(nameServer, sent);
    } else if (host.isMulticastAddress()) {
      for (UdpSocket member : network.udpPorts().boundTo(host, target.getPort())) {
        boolean isSameOwner = member.owner().equals(owner());
        if (member.acceptsMulticast(host, from)
            && (!isSameOwner || getOption(IPPROTO_IP, IP_MULTICAST_LOOP) != 0)) {
          sendTo(member, sent);
        }
      }
    } else {
      UdpSocket recipient = receiver(target, sent.from());
      if (recipient != null) {
        sendTo(recipient, sent);
      } else if (network.halfOpenConnections().poweredOffNodeAt(network.udpPorts(), this, target)
          == null) {
        network.deliverDatagram(null, 0, this::onPortUnreachable);
      }
    }
    return length;
  }

  /**
   * Returns the socket bound to {@code destination} that receives a datagram from {@code from}: one
   * that is connected to the sender, or else the most recently bound unconnected one. Returns null
   * if there is neither.
   */
  private @Nullable UdpSocket receiver(InetSocketAddress destination, InetSocketAddress from) {
    UdpSocket found = null;
    for (UdpSocket each : network.udpPorts().reachableSockets(this, destination)) {
      if (from.equals(each.remote())) {
        return each;
      }
      if (each.remote() == null) {
        found = each;
      }
    }
    return found;
  }

  private InetAddress sourceOfDatagram(InetSocketAddress to) {
    InetAddress bound = local().getAddress();
    Host host = host();
    boolean repliesToClient = // The client expects the reply from the address that it used.
        to.getAddress().isLoopbackAddress()
            && hasPrivateLoopback()
            && network.udpPorts().reachableSockets(this, to).stream()
                .anyMatch(each -> each.host() == null);
    if (host != null && repliesToClient) {
      return host.address();
    }
    return bound.isAnyLocalAddress() || bound.isMulticastAddress()
        ? sourceFor(to.getAddress())
        : bound;
  }

  private void query(NameServer server, Datagram query) {
    byte[] answer = server.answer(query.data());
    if (answer != null) {
      Datagram response =
          new Datagram(NameServer.ADDRESS, query.from().getAddress(), query.fields(), answer);
      network.deliverDatagram(null, answer.length, () -> onDatagram(response));
    }
  }

  private void sendTo(UdpSocket to, Datagram datagram) {
    Runnable arrival = () -> to.onDatagram(datagram);
    SocketTracer tracer = network.tracer();
    network.deliverDatagram(
        LoopbackNetwork.link(owner(), to.owner()),
        datagram.data().length,
        tracer == null
            ? arrival
            : tracer.send(tracer.nextConnection(), true, this, to, datagram.data(), arrival));
  }

  /** Handles an ICMP "port unreachable" error, which is reported only to a connected socket. */
  private void onPortUnreachable() {
    if (remote() != null && !isClosed()) {
      hasPortUnreachableError = true;
      changed();
    }
  }

  private void onDatagram(Datagram datagram) {
    InetSocketAddress connectedPeer = remote();
    if (!isClosed()
        && (connectedPeer == null || connectedPeer.equals(datagram.from()))
        && queuedBytes + datagram.data().length <= 2L * getOption(SOL_SOCKET, SO_RCVBUF)) {
      receiveQueue.add(datagram);
      queuedBytes += datagram.data().length;
      changed(POLLIN);
    }
  }

  // Receiving.

  /**
   * Returns the oldest queued datagram, or null if there is none.
   *
   * @param peek whether to leave the datagram in the queue, like MSG_PEEK
   */
  public @Nullable Datagram next(boolean peek) {
    Datagram first = peek ? receiveQueue.peek() : receiveQueue.poll();
    if (first != null && !peek) {
      queuedBytes -= first.data().length;
    }
    return first;
  }

  /** Like {@link #read}, and passes the source address to {@code sender}. See recvfrom(2). */
  public int receive(ByteBuffer to, Consumer<InetSocketAddress> sender) {
    if (hasPortUnreachableError) {
      return -takeError();
    }
    Datagram first = next(/* peek= */ false);
    if (first == null) {
      return -Errno.EAGAIN;
    }
    int length = Math.min(to.remaining(), first.data().length);
    to.put(first.data(), 0, length);
    sender.accept(first.from());
    return length;
  }

  @Override
  public int read(ByteBuffer to) {
    return receive(to, _ -> {});
  }

  @Override
  public int write(ByteBuffer from) {
    return send(from, null);
  }

  @Override
  protected void onClose() {
    network.udpPorts().unbind(this);
  }
}
