package dev.faultline.harness.linux;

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

  // Names of options; see sys/socket.h, netinet/in.h and netinet/tcp.h.
  private static final int KIND = 3;
  private static final int ERROR = 4;
  private static final int PEER = 17;
  private static final int RECEIVE_TIMEOUT = 20;
  private static final int SEND_TIMEOUT = 21;
  private static final int IS_LISTENING = 30;
  private static final int PROTOCOL = 38;
  private static final int FAMILY = 39;
  private static final int TCP_INFO = 11;
  private static final int TCP_CONGESTION = 13;
  private static final int JOIN = 35;
  private static final int LEAVE = 36;
  private static final int JOIN_IPV6 = 20;
  private static final int LEAVE_IPV6 = 21;

  private static final int ZERO_COPY = 60;
  private static final int REPAIR = 19;
  private static final int SENDS_AT_ONCE = 30;
  private static final int ENCRYPTION = 31;
  private static final int UDP = 17;

  private static final int INFO_BYTES = 232;
  private static final int CONNECTED = 1;
  private static final int CLOSED = 7;
  private static final int NAME_BYTES = 16;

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
    return level == UDP ? -Errno.ENOPROTOOPT : tell(call, get(socket, level, name));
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
      case NetworkSocket.SOCKET -> name == ZERO_COPY;
      case NetworkSocket.TCP -> name == REPAIR || name == SENDS_AT_ONCE || name == ENCRYPTION;
      case UDP -> true;
      default -> false;
    };
  }

  private static byte[] number(int value) {
    return Structs.room(Integer.BYTES).putInt(value).array();
  }

  private static byte[] get(UnixSocket socket, int level, int name) {
    if (level != NetworkSocket.SOCKET) {
      return number(0);
    }
    return switch (name) {
      case KIND ->
          number(
              switch (socket.kind()) {
                case STREAM -> 1;
                case DATAGRAMS -> 2;
                case PACKETS -> 5;
              });
      case ERROR -> number(socket.takeError());
      case IS_LISTENING -> number(socket.isListening() ? 1 : 0);
      case FAMILY -> number(SocketAddresses.LOCAL);
      case PEER ->
          Structs.room(3 * Integer.BYTES)
              .putInt(socket.other().process())
              .putInt(socket.other().user())
              .putInt(socket.other().group())
              .array();
      case NetworkSocket.SEND_BUFFER, NetworkSocket.RECEIVE_BUFFER -> number(UnixSocket.MOST_BYTES);
      default -> number(0);
    };
  }

  private static byte[] get(NetworkSocket socket, int level, int name) {
    boolean isStream = socket instanceof StreamSocket;
    int value = socket.get(level, name);
    if (level == NetworkSocket.SOCKET) {
      return switch (name) {
        case KIND -> number(isStream ? 1 : 2);
        case ERROR -> number(socket.takeError());
        case IS_LISTENING -> number(socket.isListening() ? 1 : 0);
        case PROTOCOL -> number(isStream ? 6 : 17);
        case FAMILY -> number(socket.isIpv6() ? SocketAddresses.IPV6 : SocketAddresses.IPV4);
        case RECEIVE_TIMEOUT, SEND_TIMEOUT ->
            TimeStructs.value(TimeUnit.MICROSECONDS.toNanos(value));
        case NetworkSocket.SEND_BUFFER, NetworkSocket.RECEIVE_BUFFER -> number(2 * value);
        case NetworkSocket.LINGER ->
            Structs.room(2 * Integer.BYTES)
                .putInt(value < 0 ? 0 : 1)
                .putInt(Math.max(value, 0))
                .array();
        default -> number(value);
      };
    }
    if (level == NetworkSocket.TCP && name == TCP_INFO) {
      boolean isConnected = socket instanceof StreamSocket stream && stream.isConnected();
      return Structs.room(INFO_BYTES).put((byte) (isConnected ? CONNECTED : CLOSED)).array();
    }
    if (level == NetworkSocket.TCP && name == TCP_CONGESTION) {
      return Arrays.copyOf("cubic".getBytes(StandardCharsets.US_ASCII), NAME_BYTES);
    }
    return number(value);
  }

  private static long set(NetworkSocket socket, int level, int name, byte[] data) {
    if (socket instanceof DatagramPort datagrams) {
      boolean isIpv4 = level == NetworkSocket.IP && (name == JOIN || name == LEAVE);
      boolean isIpv6 = level == NetworkSocket.IPV6 && (name == JOIN_IPV6 || name == LEAVE_IPV6);
      if (isIpv4 || isIpv6) {
        boolean joins = name == (isIpv4 ? JOIN : JOIN_IPV6);
        int length = isIpv4 ? 4 : 16;
        return data.length < length
            ? -Errno.EINVAL
            : datagrams.join(joins, host(Arrays.copyOf(data, length)), null);
      }
    }
    if (level == NetworkSocket.TCP && name == TCP_CONGESTION) {
      return 0;
    }
    if (isRefused(level, name)) {
      return -Errno.ENOPROTOOPT;
    }
    if (data.length < Integer.BYTES) {
      return level == NetworkSocket.SOCKET || data.length == 0
          ? -Errno.EINVAL
          : set(socket, level, name, number(data[0]));
    }
    ByteBuffer value = Structs.of(data);
    if (level == NetworkSocket.SOCKET) {
      switch (name) {
        case NetworkSocket.LINGER -> {
          if (data.length < 2 * Integer.BYTES) {
            return -Errno.EINVAL;
          }
          socket.set(level, name, value.getInt() == 0 ? -1 : value.getInt());
          return 0;
        }
        case RECEIVE_TIMEOUT, SEND_TIMEOUT -> {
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
