package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Poll.POLLIN;
import static dev.faultline.harness.linux.abi.Socket.AF_UNIX;
import static dev.faultline.harness.linux.abi.Socket.AF_UNSPEC;
import static dev.faultline.harness.linux.abi.Socket.SHUT_RD;
import static dev.faultline.harness.linux.abi.Socket.SHUT_RDWR;
import static dev.faultline.harness.linux.abi.Socket.SHUT_WR;
import static dev.faultline.harness.linux.abi.Socket.SOCK_DGRAM;
import static dev.faultline.harness.linux.abi.Socket.SOCK_SEQPACKET;
import static dev.faultline.harness.linux.abi.Socket.SOCK_STREAM;
import static dev.faultline.harness.linux.abi.Socket.SOCK_TYPE_MASK;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Answers the calls by which local sockets are made, connected and asked. */
final class UnixSocketCalls implements SyscallHandler {

  private final UnixSocketNames names;

  UnixSocketCalls(UnixSocketNames names) {
    this.names = names;
  }

  private static UnixSocket.@Nullable Kind kind(long type) {
    return switch ((int) type & SOCK_TYPE_MASK) {
      case SOCK_STREAM -> UnixSocket.Kind.STREAM;
      case SOCK_DGRAM -> UnixSocket.Kind.DATAGRAMS;
      case SOCK_SEQPACKET -> UnixSocket.Kind.PACKETS;
      default -> null;
    };
  }

  static UnixSocket.Identity identity(Call call) {
    return new UnixSocket.Identity(call.process().number(), FileMetadata.USER, FileMetadata.USER);
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    if (call.kind() == SOCKET || call.kind() == SOCKETPAIR) {
      return make(call);
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null || !(file.what() instanceof UnixSocket socket)) {
      return file == null ? -Errno.EBADF : -Errno.ENOTSOCK;
    }
    return switch (call.kind()) {
      case BIND -> {
        byte[] name = name(call, call.argument(1), (int) call.argument(2));
        yield name == null ? -Errno.EINVAL : names.bind(call, socket, name);
      }
      case LISTEN -> socket.listen((int) call.argument(1), identity(call));
      case CONNECT -> connect(call, file, socket);
      case ACCEPT, ACCEPT4 -> accept(call, file, socket);
      case SHUTDOWN -> {
        int how = (int) call.argument(1);
        yield how < SHUT_RD || how > SHUT_RDWR
            ? -Errno.EINVAL
            : socket.shutdown(how != SHUT_WR, how != SHUT_RD);
      }
      case GETSOCKNAME -> tell(call, socket.name());
      case GETPEERNAME ->
          socket.peer() == null ? -Errno.ENOTCONN : tell(call, socket.peer().name());
      default -> -Errno.ENOSYS;
    };
  }

  private static long make(Call call) throws BadAddressException {
    UnixSocket.Kind kind = kind(call.argument(1));
    if (kind == null) {
      return -Errno.EPROTOTYPE;
    }
    LinuxNode owner = call.process().home();
    UnixSocket made = new UnixSocket(owner, kind);
    if (call.kind() == SOCKET) {
      return OpenDescriptor.open(call, made, call.argument(1));
    }
    UnixSocket other = new UnixSocket(owner, kind);
    UnixSocket.join(made, other, identity(call));
    ByteBuffer numbers = Structs.room(2 * Integer.BYTES);
    numbers.putInt(OpenDescriptor.open(call, made, call.argument(1)));
    numbers.putInt(OpenDescriptor.open(call, other, call.argument(1)));
    Structs.write(call, call.argument(3), numbers);
    return 0;
  }

  /** Reads the name of a local socket; null if it is none. */
  static byte @Nullable [] name(Call call, long address, int length) throws BadAddressException {
    byte[] data = SocketAddresses.read(call, address, length);
    return data == null || SocketAddresses.family(data) != AF_UNIX
        ? null
        : SocketAddresses.path(data);
  }

  private static long tell(Call call, byte[] name) throws BadAddressException {
    SocketAddresses.write(call, SocketAddresses.ofPath(name), call.argument(1), call.argument(2));
    return 0;
  }

  private long connect(Call call, OpenDescriptor file, UnixSocket socket)
      throws BadAddressException {
    byte[] data = SocketAddresses.read(call, call.argument(1), (int) call.argument(2));
    if (data != null && SocketAddresses.family(data) == AF_UNSPEC) {
      socket.disconnect();
      return 0;
    }
    byte[] name = name(call, call.argument(1), (int) call.argument(2));
    if (name == null || name.length == 0) {
      return -Errno.EINVAL;
    }
    UnixSocket to = names.get(call, socket, name);
    if (to == null) {
      return names.missing(call, name);
    }
    int answer = socket.connect(to, identity(call));
    if (answer != -Errno.EAGAIN || file.isNonBlocking()) {
      return answer;
    }
    return file.awaitOther(call, to);
  }

  private static long accept(Call call, OpenDescriptor file, UnixSocket listener)
      throws BadAddressException {
    if (!listener.isListening()) {
      return -Errno.EINVAL;
    }
    UnixSocket next = listener.accept();
    if (next == null) {
      return file.isNonBlocking() || call.isLate() ? -Errno.EAGAIN : file.await(call, POLLIN, 0);
    }
    UnixSocket peer = next.peer();
    tell(call, peer == null ? new byte[0] : peer.name());
    return OpenDescriptor.open(call, next, call.kind() == ACCEPT4 ? call.argument(3) : 0);
  }
}
