package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET6;
import static dev.faultline.harness.simulation.kernel.Socket.AF_MAX;
import static dev.faultline.harness.simulation.kernel.Socket.AF_NETLINK;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNSPEC;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_MPTCP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_TCP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_UDP;
import static dev.faultline.harness.simulation.kernel.Socket.SHUT_RD;
import static dev.faultline.harness.simulation.kernel.Socket.SHUT_RDWR;
import static dev.faultline.harness.simulation.kernel.Socket.SHUT_WR;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_DGRAM;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_STREAM;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_TYPE_MASK;

import dev.faultline.harness.linux.net.NetlinkSocket;
import dev.faultline.harness.linux.net.SocketAddresses;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdAllocator;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.kernel.NetworkSocket;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import dev.faultline.harness.simulation.kernel.UdpSocket;
import java.net.InetSocketAddress;
import java.util.Objects;

/** Handles the calls that create, bind, connect and shut down TCP, UDP and netlink sockets. */
record SocketCalls(LoopbackNetwork network) implements SyscallHandler {

  @Override
  public long handle(Call call) throws BadAddressException {
    if (call.syscall() == SOCKET || call.syscall() == SOCKETPAIR) {
      return socket(call);
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file != null && file.descriptor() instanceof NetlinkSocket socket) {
      return handleNetlink(call, socket);
    }
    if (file == null || !(file.descriptor() instanceof NetworkSocket socket)) {
      return file == null ? -Errno.EBADF : -Errno.ENOTSOCK;
    }
    return switch (call.syscall()) {
      case BIND -> bind(call, socket);
      case LISTEN ->
          socket instanceof StreamSocket stream
              ? stream.listen((int) call.argument(1))
              : -Errno.EOPNOTSUPP;
      case CONNECT -> connect(call, file, socket);
      case ACCEPT, ACCEPT4 ->
          socket instanceof StreamSocket stream ? accept(call, file, stream) : -Errno.EOPNOTSUPP;
      case SHUTDOWN -> shutdown(socket, (int) call.argument(1));
      case GETSOCKNAME -> copyAddressToCaller(call, socket, socket.local());
      case GETPEERNAME -> getpeername(call, socket);
      default -> -Errno.ENOSYS;
    };
  }

  /** Implements getpeername(2). */
  private static long getpeername(Call call, NetworkSocket socket) throws BadAddressException {
    boolean isConnected =
        !(socket instanceof StreamSocket stream)
            || (stream.isConnected() && !stream.isDisconnected());
    return socket.remote() == null || !isConnected
        ? -Errno.ENOTCONN
        : copyAddressToCaller(call, socket, socket.remote());
  }

  /** Implements socket(2) for TCP, UDP and NETLINK_ROUTE. socketpair(2) fails for these. */
  private long socket(Call call) {
    int family = (int) call.argument(0);
    int type = (int) call.argument(1) & SOCK_TYPE_MASK;
    int protocol = (int) call.argument(2);
    if (family == AF_NETLINK && call.syscall() == SOCKET) {
      return protocol == 0
          ? OpenDescriptor.open(call, new NetlinkSocket(call.process(), network), call.argument(1))
          : call.refuse("netlink protocol " + protocol, Errno.EPROTONOSUPPORT);
    }
    if (family != AF_INET && family != AF_INET6) {
      boolean exists = family > AF_UNSPEC && family < AF_MAX;
      return exists
          ? call.refuse("sockets of address family " + family, Errno.EAFNOSUPPORT)
          : -Errno.EAFNOSUPPORT;
    }
    if (call.syscall() == SOCKETPAIR) {
      return -Errno.EOPNOTSUPP;
    }
    boolean isIpv6 = family == AF_INET6;
    LinuxNode owner = call.process().node();
    if (type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP)) {
      return OpenDescriptor.open(
          call, StreamSocket.create(network, owner, isIpv6), call.argument(1));
    }
    if (type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP)) {
      return OpenDescriptor.open(call, new UdpSocket(network, owner, isIpv6), call.argument(1));
    }
    boolean isMismatch =
        (type == SOCK_STREAM && protocol == IPPROTO_UDP)
            || (type == SOCK_DGRAM && protocol == IPPROTO_TCP);
    // Many kernels lack Multipath TCP, so Go tries it for each listener and falls back to TCP.
    return isMismatch || protocol == IPPROTO_MPTCP
        ? -Errno.EPROTONOSUPPORT
        : call.refuse(
            "IP sockets of type " + type + " with protocol " + protocol, Errno.EPROTONOSUPPORT);
  }

  private static long handleNetlink(Call call, NetlinkSocket socket) throws BadAddressException {
    if (call.syscall() == GETSOCKNAME) {
      SocketAddresses.write(call, socket.address(), call.argument(1), call.argument(2));
    }
    return call.syscall() == GETSOCKNAME || call.syscall() == BIND || call.syscall() == CONNECT
        ? 0
        : -Errno.EOPNOTSUPP;
  }

  /** Implements bind(2). */
  private static long bind(Call call, NetworkSocket socket) throws BadAddressException {
    byte[] name = SocketAddresses.read(call, call.argument(1), (int) call.argument(2));
    if (name == null || !SocketAddresses.isLongEnough(name, socket.isIpv6())) {
      return -Errno.EINVAL;
    }
    if (!matchesFamily(socket, name)) {
      return socket.isIpv6() ? -Errno.EINVAL : -Errno.EAFNOSUPPORT;
    }
    InetSocketAddress localAddress = Objects.requireNonNull(SocketAddresses.toInetAddress(name));
    return socket.bind(localAddress.getAddress(), localAddress.getPort());
  }

  private static boolean matchesFamily(NetworkSocket socket, byte[] sockaddr) {
    return SocketAddresses.family(sockaddr) == (socket.isIpv6() ? AF_INET6 : AF_INET);
  }

  /** Stores {@code address} in the call's sockaddr and length arguments. Returns 0. */
  private static long copyAddressToCaller(
      Call call, NetworkSocket socket, InetSocketAddress address) throws BadAddressException {
    SocketAddresses.write(
        call, SocketAddresses.of(address, socket.isIpv6()), call.argument(1), call.argument(2));
    return 0;
  }

  // Connecting.

  /** Implements connect(2). AF_UNSPEC disconnects a UDP socket. */
  private static long connect(Call call, OpenDescriptor file, NetworkSocket socket)
      throws BadAddressException {
    if (call.isRetry()) {
      return ((StreamSocket) socket).isConnecting()
          ? call.isTimedOut() ? -Errno.EINPROGRESS : WAIT
          : ((StreamSocket) socket).finishConnecting();
    }
    byte[] name = SocketAddresses.read(call, call.argument(1), (int) call.argument(2));
    if (name == null) {
      return -Errno.EINVAL;
    }
    boolean disconnects = SocketAddresses.family(name) == AF_UNSPEC;
    if (disconnects && socket instanceof UdpSocket udpSocket) {
      udpSocket.disconnect();
      return 0;
    }
    if (!SocketAddresses.isLongEnough(name, socket.isIpv6())) {
      return -Errno.EINVAL;
    }
    if (!matchesFamily(socket, name)) {
      return -Errno.EAFNOSUPPORT;
    }
    InetSocketAddress to = Objects.requireNonNull(SocketAddresses.toInetAddress(name));
    if (socket instanceof UdpSocket udpSocket) {
      return udpSocket.connect(to);
    }
    StreamSocket stream = (StreamSocket) socket;
    int result = stream.connect(to);
    if (result != 0 || stream.isConnected()) {
      return result;
    }
    return file.isNonBlocking()
        ? -Errno.EINPROGRESS
        : file.await(call, POLLOUT, ReadWriteCalls.timeoutNanos(file, /* isSend= */ true));
  }

  /** Implements accept(2) and accept4(2). */
  private static long accept(Call call, OpenDescriptor file, StreamSocket listener)
      throws BadAddressException {
    if (!listener.isListening()) {
      return -Errno.EINVAL;
    }
    if (!call.isRetry() && FdAllocator.isExhausted(call)) {
      return -Errno.EMFILE; // The connection stays in the queue.
    }
    StreamSocket next = listener.accept();
    if (next == null) {
      return file.isNonBlocking() || call.isTimedOut()
          ? -Errno.EAGAIN
          : file.await(call, POLLIN, ReadWriteCalls.timeoutNanos(file, /* isSend= */ false));
    }
    InetSocketAddress remote = next.remote();
    if (remote != null) {
      copyAddressToCaller(call, next, remote);
    }
    return OpenDescriptor.open(call, next, call.syscall() == ACCEPT4 ? call.argument(3) : 0);
  }

  /** Implements shutdown(2). It has no effect on a UDP socket. */
  private static long shutdown(NetworkSocket socket, int how) {
    if (how < SHUT_RD || how > SHUT_RDWR) {
      return -Errno.EINVAL;
    }
    return socket instanceof StreamSocket stream
        ? stream.shutdown(how != SHUT_WR, how != SHUT_RD)
        : socket.remote() == null ? -Errno.ENOTCONN : 0;
  }
}
