package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMEVAL;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET6;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNIX;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IPV6;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_TCP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_UDP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_ADD_MEMBERSHIP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_DROP_MEMBERSHIP;
import static dev.faultline.harness.simulation.kernel.Socket.IP_ADD_MEMBERSHIP;
import static dev.faultline.harness.simulation.kernel.Socket.IP_DROP_MEMBERSHIP;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_TCP_INFO;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_DGRAM;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_SEQPACKET;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_STREAM;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_ACCEPTCONN;
import static dev.faultline.harness.simulation.kernel.Socket.SO_DOMAIN;
import static dev.faultline.harness.simulation.kernel.Socket.SO_ERROR;
import static dev.faultline.harness.simulation.kernel.Socket.SO_LINGER;
import static dev.faultline.harness.simulation.kernel.Socket.SO_PEERCRED;
import static dev.faultline.harness.simulation.kernel.Socket.SO_PROTOCOL;
import static dev.faultline.harness.simulation.kernel.Socket.SO_RCVBUF;
import static dev.faultline.harness.simulation.kernel.Socket.SO_RCVTIMEO;
import static dev.faultline.harness.simulation.kernel.Socket.SO_SNDBUF;
import static dev.faultline.harness.simulation.kernel.Socket.SO_SNDTIMEO;
import static dev.faultline.harness.simulation.kernel.Socket.SO_TYPE;
import static dev.faultline.harness.simulation.kernel.Socket.SO_ZEROCOPY;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_CA_NAME_MAX;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_CLOSE;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_CONGESTION;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_ESTABLISHED;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_FASTOPEN_CONNECT;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_INFO;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_REPAIR;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_ULP;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.net.NetlinkSocket;
import dev.faultline.harness.linux.net.UnixSocket;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.IgnoredSocketOptions;
import dev.faultline.harness.simulation.kernel.NetworkSocket;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import dev.faultline.harness.simulation.kernel.UdpSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Handles getsockopt(2) and setsockopt(2). See also {@link IgnoredSocketOptions}. */
final class SocketOptions implements SyscallHandler {

  private static final int MAX_VALUE_BYTES = 256;

  @Override
  public long handle(Call call) throws BadAddressException {
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null) {
      return -Errno.EBADF;
    }
    int level = (int) call.argument(1);
    int name = (int) call.argument(2);
    if (file.descriptor() instanceof UnixSocket socket) {
      return call.syscall() == SystemCall.SETSOCKOPT
          ? setUnixOption(call, socket, level, name)
          : copyOptionToCaller(call, getsockopt(socket, level, name));
    }
    if (file.descriptor() instanceof NetlinkSocket) {
      return call.syscall() == SystemCall.SETSOCKOPT ? 0 : copyOptionToCaller(call, encodeInt(0));
    }
    if (!(file.descriptor() instanceof NetworkSocket socket)) {
      return -Errno.ENOTSOCK;
    }
    if (call.syscall() == SystemCall.SETSOCKOPT) {
      int length = (int) call.argument(4);
      if (length >= 0 && isUnsupported(level, name)) {
        return refuseUnsupportedOption(call, level, name);
      }
      return length < 0
          ? -Errno.EINVAL
          : setsockopt(socket, level, name, readValue(call, socket, level, name));
    }
    return level == IPPROTO_UDP
        ? refuseUnsupportedOption(call, level, name)
        : copyOptionToCaller(call, getsockopt(socket, level, name));
  }

  /** Returns the value that a program sets, and reports if that enables an ignored option. */
  private static byte[] readValue(Call call, Descriptor socket, int level, int name)
      throws BadAddressException {
    int length = (int) call.argument(4);
    byte[] value = call.read(call.argument(3), Math.clamp(length, 0, MAX_VALUE_BYTES));
    String ignored = IgnoredSocketOptions.describe(socket, level, name);
    if (ignored != null && !Arrays.equals(value, new byte[value.length])) {
      call.process().node().reportIgnored(ignored);
    }
    return value;
  }

  private static long setUnixOption(Call call, UnixSocket socket, int level, int name)
      throws BadAddressException {
    if (level != SOL_SOCKET) {
      return -Errno.EOPNOTSUPP;
    }
    ByteBuffer value = Structs.of(readValue(call, socket, level, name));
    boolean isTimeout = name == SO_RCVTIMEO || name == SO_SNDTIMEO;
    if (value.capacity() < (isTimeout ? SIZEOF_TIMEVAL : Integer.BYTES)) {
      return -Errno.EINVAL;
    }
    socket.setOption(name, isTimeout ? toMicros(value) : value.getInt());
    return 0;
  }

  private static int toMicros(ByteBuffer timeval) {
    return (int)
        Math.min(
            TimeUnit.SECONDS.toMicros(timeval.getLong()) + timeval.getLong(), Integer.MAX_VALUE);
  }

  private static long refuseUnsupportedOption(Call call, int level, int name) {
    return call.refuse("socket option " + name + " of level " + level, Errno.ENOPROTOOPT);
  }

  private static long copyOptionToCaller(Call call, byte[] value) throws BadAddressException {
    int capacity = Structs.readInt(call, call.argument(4));
    if (capacity < 0) {
      return -Errno.EINVAL;
    }
    int length = Math.min(capacity, value.length);
    call.write(call.argument(3), Arrays.copyOf(value, length));
    Structs.writeInt(call, call.argument(4), length);
    return 0;
  }

  /**
   * Returns whether an option must fail because it would change how the socket is used, such as
   * kernel TLS or UDP segmentation offload. Programs fall back to working without it.
   */
  private static boolean isUnsupported(int level, int name) {
    return switch (level) {
      case SOL_SOCKET -> name == SO_ZEROCOPY;
      case IPPROTO_TCP -> name == TCP_REPAIR || name == TCP_FASTOPEN_CONNECT || name == TCP_ULP;
      case IPPROTO_UDP -> true;
      default -> false;
    };
  }

  private static byte[] encodeInt(int value) {
    return Structs.allocate(Integer.BYTES).putInt(value).array();
  }

  private static byte[] getsockopt(UnixSocket socket, int level, int name) {
    if (level != SOL_SOCKET) {
      return encodeInt(0);
    }
    return switch (name) {
      case SO_TYPE ->
          encodeInt(
              switch (socket.kind()) {
                case STREAM -> SOCK_STREAM;
                case DGRAM -> SOCK_DGRAM;
                case SEQPACKET -> SOCK_SEQPACKET;
              });
      case SO_ERROR -> encodeInt(socket.takeError());
      case SO_ACCEPTCONN -> encodeInt(socket.isListening() ? 1 : 0);
      case SO_DOMAIN -> encodeInt(AF_UNIX);
      case SO_PEERCRED ->
          Structs.allocate(3 * Integer.BYTES)
              .putInt(socket.peerCredentials().pid())
              .putInt(socket.peerCredentials().uid())
              .putInt(socket.peerCredentials().gid())
              .array();
      case SO_SNDBUF, SO_RCVBUF -> encodeInt(UnixSocket.BUFFER_BYTES);
      case SO_RCVTIMEO, SO_SNDTIMEO ->
          TimeStructs.timeval(TimeUnit.MICROSECONDS.toNanos(socket.getOption(name)));
      default -> encodeInt(socket.getOption(name));
    };
  }

  private static byte[] getsockopt(NetworkSocket socket, int level, int name) {
    boolean isStream = socket instanceof StreamSocket;
    int value = socket.getOption(level, name);
    if (level == SOL_SOCKET) {
      return switch (name) {
        case SO_TYPE -> encodeInt(isStream ? SOCK_STREAM : SOCK_DGRAM);
        case SO_ERROR -> encodeInt(socket.takeError());
        case SO_ACCEPTCONN -> encodeInt(socket.isListening() ? 1 : 0);
        case SO_PROTOCOL -> encodeInt(isStream ? IPPROTO_TCP : IPPROTO_UDP);
        case SO_DOMAIN -> encodeInt(socket.isIpv6() ? AF_INET6 : AF_INET);
        case SO_RCVTIMEO, SO_SNDTIMEO -> TimeStructs.timeval(TimeUnit.MICROSECONDS.toNanos(value));
        case SO_SNDBUF, SO_RCVBUF -> encodeInt(2 * value);
        case SO_LINGER ->
            Structs.allocate(2 * Integer.BYTES)
                .putInt(value < 0 ? 0 : 1)
                .putInt(Math.max(value, 0))
                .array();
        default -> encodeInt(value);
      };
    }
    if (level == IPPROTO_TCP && name == TCP_INFO) {
      boolean isConnected = socket instanceof StreamSocket stream && stream.isConnected();
      return Structs.allocate(SIZEOF_TCP_INFO)
          .put((byte) (isConnected ? TCP_ESTABLISHED : TCP_CLOSE))
          .array();
    }
    if (level == IPPROTO_TCP && name == TCP_CONGESTION) {
      return Arrays.copyOf("cubic".getBytes(StandardCharsets.US_ASCII), TCP_CA_NAME_MAX);
    }
    return encodeInt(value);
  }

  /** Implements setsockopt(2) for TCP and UDP. Timeouts are stored in microseconds. */
  private static long setsockopt(NetworkSocket socket, int level, int name, byte[] data) {
    if (socket instanceof UdpSocket udpSocket) {
      boolean isIpv4 =
          level == IPPROTO_IP && (name == IP_ADD_MEMBERSHIP || name == IP_DROP_MEMBERSHIP);
      boolean isIpv6 =
          level == IPPROTO_IPV6 && (name == IPV6_ADD_MEMBERSHIP || name == IPV6_DROP_MEMBERSHIP);
      if (isIpv4 || isIpv6) {
        boolean joins = name == (isIpv4 ? IP_ADD_MEMBERSHIP : IPV6_ADD_MEMBERSHIP);
        int length = isIpv4 ? 4 : 16;
        return data.length < length
            ? -Errno.EINVAL
            : udpSocket.setMembership(
                joins, NetworkSocket.toInetAddress(Arrays.copyOf(data, length)), null);
      }
    }
    if (level == IPPROTO_TCP && name == TCP_CONGESTION) {
      return 0;
    }

    if (data.length < Integer.BYTES) {
      return level == SOL_SOCKET || data.length == 0
          ? -Errno.EINVAL
          : setsockopt(socket, level, name, encodeInt(data[0]));
    }
    ByteBuffer value = Structs.of(data);
    if (level == SOL_SOCKET) {
      switch (name) {
        case SO_LINGER -> {
          if (data.length < 2 * Integer.BYTES) {
            return -Errno.EINVAL;
          }
          socket.setOption(level, name, value.getInt() == 0 ? -1 : value.getInt());
          return 0;
        }
        case SO_RCVTIMEO, SO_SNDTIMEO -> {
          if (data.length < 2 * Long.BYTES) {
            return -Errno.EINVAL;
          }
          socket.setOption(level, name, toMicros(value));
          return 0;
        }
        default -> {}
      }
    }
    socket.setOption(level, name, value.getInt());
    return 0;
  }
}
