package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Socket.AF_INET;
import static dev.faultline.harness.linux.abi.Socket.AF_INET6;
import static dev.faultline.harness.linux.abi.Socket.AF_UNIX;
import static dev.faultline.harness.linux.abi.Socket.IPPROTO_IP;
import static dev.faultline.harness.linux.abi.Socket.IPPROTO_IPV6;
import static dev.faultline.harness.linux.abi.Socket.IPPROTO_TCP;
import static dev.faultline.harness.linux.abi.Socket.IPPROTO_UDP;
import static dev.faultline.harness.linux.abi.Socket.IPV6_ADD_MEMBERSHIP;
import static dev.faultline.harness.linux.abi.Socket.IPV6_DROP_MEMBERSHIP;
import static dev.faultline.harness.linux.abi.Socket.IP_ADD_MEMBERSHIP;
import static dev.faultline.harness.linux.abi.Socket.IP_DROP_MEMBERSHIP;
import static dev.faultline.harness.linux.abi.Socket.SIZEOF_TCP_INFO;
import static dev.faultline.harness.linux.abi.Socket.SOCK_DGRAM;
import static dev.faultline.harness.linux.abi.Socket.SOCK_SEQPACKET;
import static dev.faultline.harness.linux.abi.Socket.SOCK_STREAM;
import static dev.faultline.harness.linux.abi.Socket.SOL_SOCKET;
import static dev.faultline.harness.linux.abi.Socket.SO_ACCEPTCONN;
import static dev.faultline.harness.linux.abi.Socket.SO_DOMAIN;
import static dev.faultline.harness.linux.abi.Socket.SO_ERROR;
import static dev.faultline.harness.linux.abi.Socket.SO_LINGER;
import static dev.faultline.harness.linux.abi.Socket.SO_PEERCRED;
import static dev.faultline.harness.linux.abi.Socket.SO_PROTOCOL;
import static dev.faultline.harness.linux.abi.Socket.SO_RCVBUF;
import static dev.faultline.harness.linux.abi.Socket.SO_RCVTIMEO;
import static dev.faultline.harness.linux.abi.Socket.SO_SNDBUF;
import static dev.faultline.harness.linux.abi.Socket.SO_SNDTIMEO;
import static dev.faultline.harness.linux.abi.Socket.SO_TYPE;
import static dev.faultline.harness.linux.abi.Socket.SO_ZEROCOPY;
import static dev.faultline.harness.linux.abi.Socket.TCP_CA_NAME_MAX;
import static dev.faultline.harness.linux.abi.Socket.TCP_CLOSE;
import static dev.faultline.harness.linux.abi.Socket.TCP_CONGESTION;
import static dev.faultline.harness.linux.abi.Socket.TCP_ESTABLISHED;
import static dev.faultline.harness.linux.abi.Socket.TCP_FASTOPEN_CONNECT;
import static dev.faultline.harness.linux.abi.Socket.TCP_INFO;
import static dev.faultline.harness.linux.abi.Socket.TCP_REPAIR;
import static dev.faultline.harness.linux.abi.Socket.TCP_ULP;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.unmodified.descriptors.DatagramPort;
import dev.faultline.harness.unmodified.descriptors.Errno;
import dev.faultline.harness.unmodified.descriptors.NetworkSocket;
import dev.faultline.harness.unmodified.descriptors.StreamSocket;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Answers what programs ask of sockets and tell them, most of which changes nothing. */
final class SocketOptions implements SyscallHandler {

  @Override
  public long answer(Call call) throws BadAddressException {
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null) {
      return -Errno.EBADF;
    }
    int level = (int) call.argument(1);
    int name = (int) call.argument(2);
    if (file.what() instanceof UnixSocket socket) {
      return call.kind() == SystemCall.SETSOCKOPT ? 0 : tell(call, get(socket, level, name));
    }
    if (file.what() instanceof NetlinkSocket) {
      return call.kind() == SystemCall.SETSOCKOPT ? 0 : tell(call, number(0));
    }
    if (!(file.what() instanceof NetworkSocket socket)) {
      return -Errno.ENOTSOCK;
    }
    if (call.kind() == SystemCall.SETSOCKOPT) {
      int length = (int) call.argument(4);
      return length < 0
          ? -Errno.EINVAL
          : set(socket, level, name, call.read(call.argument(3), Math.min(length, 256)));
    }
    return level == IPPROTO_UDP ? -Errno.ENOPROTOOPT : tell(call, get(socket, level, name));
  }

  private static long tell(Call call, byte[] value) throws BadAddressException {
    int room = Structs.readInt(call, call.argument(4));
    if (room < 0) {
      return -Errno.EINVAL;
    }
    int length = Math.min(room, value.length);
    call.write(call.argument(3), Arrays.copyOf(value, length));
    Structs.writeInt(call, call.argument(4), length);
    return 0;
  }

  /**
   * Tells of what changes how a program has to use a socket, such as letting the kernel encrypt or
   * cut to pieces what is sent: it goes on without.
   */
  private static boolean isRefused(int level, int name) {
    return switch (level) {
      case SOL_SOCKET -> name == SO_ZEROCOPY;
      case IPPROTO_TCP -> name == TCP_REPAIR || name == TCP_FASTOPEN_CONNECT || name == TCP_ULP;
      case IPPROTO_UDP -> true;
      default -> false;
    };
  }

  private static byte[] number(int value) {
    return Structs.room(Integer.BYTES).putInt(value).array();
  }

  private static byte[] get(UnixSocket socket, int level, int name) {
    if (level != SOL_SOCKET) {
      return number(0);
    }
    return switch (name) {
      case SO_TYPE ->
          number(
              switch (socket.kind()) {
                case STREAM -> SOCK_STREAM;
                case DATAGRAMS -> SOCK_DGRAM;
                case PACKETS -> SOCK_SEQPACKET;
              });
      case SO_ERROR -> number(socket.takeError());
      case SO_ACCEPTCONN -> number(socket.isListening() ? 1 : 0);
      case SO_DOMAIN -> number(AF_UNIX);
      case SO_PEERCRED ->
          Structs.room(3 * Integer.BYTES)
              .putInt(socket.other().process())
              .putInt(socket.other().user())
              .putInt(socket.other().group())
              .array();
      case SO_SNDBUF, SO_RCVBUF -> number(UnixSocket.MOST_BYTES);
      default -> number(0);
    };
  }

  private static byte[] get(NetworkSocket socket, int level, int name) {
    boolean isStream = socket instanceof StreamSocket;
    int value = socket.get(level, name);
    if (level == SOL_SOCKET) {
      return switch (name) {
        case SO_TYPE -> number(isStream ? SOCK_STREAM : SOCK_DGRAM);
        case SO_ERROR -> number(socket.takeError());
        case SO_ACCEPTCONN -> number(socket.isListening() ? 1 : 0);
        case SO_PROTOCOL -> number(isStream ? IPPROTO_TCP : IPPROTO_UDP);
        case SO_DOMAIN -> number(socket.isIpv6() ? AF_INET6 : AF_INET);
        case SO_RCVTIMEO, SO_SNDTIMEO -> TimeStructs.value(TimeUnit.MICROSECONDS.toNanos(value));
        case SO_SNDBUF, SO_RCVBUF -> number(2 * value);
        case SO_LINGER ->
            Structs.room(2 * Integer.BYTES)
                .putInt(value < 0 ? 0 : 1)
                .putInt(Math.max(value, 0))
                .array();
        default -> number(value);
      };
    }
    if (level == IPPROTO_TCP && name == TCP_INFO) {
      boolean isConnected = socket instanceof StreamSocket stream && stream.isConnected();
      return Structs.room(SIZEOF_TCP_INFO)
          .put((byte) (isConnected ? TCP_ESTABLISHED : TCP_CLOSE))
          .array();
    }
    if (level == IPPROTO_TCP && name == TCP_CONGESTION) {
      return Arrays.copyOf("cubic".getBytes(StandardCharsets.US_ASCII), TCP_CA_NAME_MAX);
    }
    return number(value);
  }

  private static long set(NetworkSocket socket, int level, int name, byte[] data) {
    if (socket instanceof DatagramPort datagrams) {
      boolean isIpv4 =
          level == IPPROTO_IP && (name == IP_ADD_MEMBERSHIP || name == IP_DROP_MEMBERSHIP);
      boolean isIpv6 =
          level == IPPROTO_IPV6 && (name == IPV6_ADD_MEMBERSHIP || name == IPV6_DROP_MEMBERSHIP);
      if (isIpv4 || isIpv6) {
        boolean joins = name == (isIpv4 ? IP_ADD_MEMBERSHIP : IPV6_ADD_MEMBERSHIP);
        int length = isIpv4 ? 4 : 16;
        return data.length < length
            ? -Errno.EINVAL
            : datagrams.join(joins, host(Arrays.copyOf(data, length)), null);
      }
    }
    if (level == IPPROTO_TCP && name == TCP_CONGESTION) {
      return 0;
    }
    if (isRefused(level, name)) {
      return -Errno.ENOPROTOOPT;
    }
    if (data.length < Integer.BYTES) {
      return level == SOL_SOCKET || data.length == 0
          ? -Errno.EINVAL
          : set(socket, level, name, number(data[0]));
    }
    ByteBuffer value = Structs.of(data);
    if (level == SOL_SOCKET) {
      switch (name) {
        case SO_LINGER -> {
          if (data.length < 2 * Integer.BYTES) {
            return -Errno.EINVAL;
          }
          socket.set(level, name, value.getInt() == 0 ? -1 : value.getInt());
          return 0;
        }
        case SO_RCVTIMEO, SO_SNDTIMEO -> {
          if (data.length < 2 * Long.BYTES) {
            return -Errno.EINVAL;
          }
          long micros = TimeUnit.SECONDS.toMicros(value.getLong()) + value.getLong();
          socket.set(level, name, (int) Math.min(micros, Integer.MAX_VALUE));
          return 0;
        }
        default -> {}
      }
    }
    socket.set(level, name, value.getInt());
    return 0;
  }

  private static InetAddress host(byte[] address) {
    try {
      return InetAddress.getByAddress(address);
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }
}
