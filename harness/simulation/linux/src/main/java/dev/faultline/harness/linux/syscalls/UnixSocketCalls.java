package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNIX;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNSPEC;
import static dev.faultline.harness.simulation.kernel.Socket.SHUT_RD;
import static dev.faultline.harness.simulation.kernel.Socket.SHUT_RDWR;
import static dev.faultline.harness.simulation.kernel.Socket.SHUT_WR;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_DGRAM;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_SEQPACKET;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_STREAM;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_TYPE_MASK;

import dev.faultline.harness.linux.net.SocketAddresses;
import dev.faultline.harness.linux.net.UnixSocket;
import dev.faultline.harness.linux.net.UnixSocketNames;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdAllocator;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import org.jspecify.annotations.Nullable;

/** Handles the calls that create, bind, connect and shut down Unix domain sockets. See unix(7). */
record UnixSocketCalls(UnixSocketNames names) implements SyscallHandler {

  private static UnixSocket.@Nullable Kind kindOf(long type) {
    return switch ((int) type & SOCK_TYPE_MASK) {
      case SOCK_STREAM -> UnixSocket.Kind.STREAM;
      case SOCK_DGRAM -> UnixSocket.Kind.DGRAM;
      case SOCK_SEQPACKET -> UnixSocket.Kind.SEQPACKET;
      default -> null;
    };
  }

  static UnixSocket.Ucred credentials(Call call) {
    return new UnixSocket.Ucred(
        call.process().pid(),
        call.credentials().user().effective(),
        call.credentials().group().effective());
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    if (call.syscall() == SOCKET || call.syscall() == SOCKETPAIR) {
      return socket(call);
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null || !(file.descriptor() instanceof UnixSocket socket)) {
      return file == null ? -Errno.EBADF : -Errno.ENOTSOCK;
    }
    return switch (call.syscall()) {
      case BIND -> bind(call, socket);
      case LISTEN -> socket.listen((int) call.argument(1), credentials(call));
      case CONNECT -> connect(call, file, socket);
      case ACCEPT, ACCEPT4 -> accept(call, file, socket);
      case SHUTDOWN -> shutdown(call, socket);
      case GETSOCKNAME -> copyAddressToCaller(call, socket.name());
      case GETPEERNAME ->
          socket.peer() == null ? -Errno.ENOTCONN : copyAddressToCaller(call, socket.peer().name());
      default -> -Errno.ENOSYS;
    };
  }

  /** Implements bind(2). */
  private long bind(Call call, UnixSocket socket) throws BadAddressException {
    byte[] name = readName(call, call.argument(1), (int) call.argument(2));
    return name == null ? -Errno.EINVAL : names.bind(call, socket, name);
  }

  /** Implements shutdown(2). */
  private static long shutdown(Call call, UnixSocket socket) {
    int how = (int) call.argument(1);
    return how < SHUT_RD || how > SHUT_RDWR
        ? -Errno.EINVAL
        : socket.shutdown(how != SHUT_WR, how != SHUT_RD);
  }

  /** Implements socket(2) and socketpair(2). */
  private static long socket(Call call) throws BadAddressException {
    UnixSocket.Kind kind = kindOf(call.argument(1));
    if (kind == null) {
      return -Errno.EPROTOTYPE;
    }
    LinuxNode owner = call.process().node();
    UnixSocket created = new UnixSocket(owner, kind);
    if (call.syscall() == SOCKET) {
      return OpenDescriptor.open(call, created, call.argument(1));
    }
    UnixSocket other = new UnixSocket(owner, kind);
    UnixSocket.pair(created, other, credentials(call));
    return OpenDescriptor.openPair(call, created, other, call.argument(1), call.argument(3));
  }

  /** Reads the name in a {@code struct sockaddr_un}. Returns null if the address is not one. */
  static byte @Nullable [] readName(Call call, long address, int length)
      throws BadAddressException {
    byte[] data = SocketAddresses.read(call, address, length);
    return data == null || SocketAddresses.family(data) != AF_UNIX
        ? null
        : SocketAddresses.path(data);
  }

  private static long copyAddressToCaller(Call call, byte[] socketPath) throws BadAddressException {
    SocketAddresses.write(
        call, SocketAddresses.ofPath(socketPath), call.argument(1), call.argument(2));
    return 0;
  }

  /** Implements connect(2). A blocking socket waits while the listener's backlog is full. */
  private long connect(Call call, OpenDescriptor file, UnixSocket socket)
      throws BadAddressException {
    byte[] data = SocketAddresses.read(call, call.argument(1), (int) call.argument(2));
    if (data != null && SocketAddresses.family(data) == AF_UNSPEC) {
      socket.disconnect();
      return 0;
    }
    byte[] name = readName(call, call.argument(1), (int) call.argument(2));
    if (name == null || name.length == 0) {
      return -Errno.EINVAL;
    }
    UnixSocket to = names.get(call, socket, name);
    if (to == null) {
      return names.lookupError(call, name);
    }
    int result = socket.connect(to, credentials(call));
    if (result != -Errno.EAGAIN || file.isNonBlocking()) {
      return result;
    }
    return call.isTimedOut()
        ? result
        : file.awaitWritable(call, to, ReadWriteCalls.timeoutNanos(file, /* isSend= */ true));
  }

  /** Implements accept(2) and accept4(2). */
  private static long accept(Call call, OpenDescriptor file, UnixSocket listener)
      throws BadAddressException {
    if (!listener.isListening()) {
      return -Errno.EINVAL;
    }
    if (!call.isRetry() && FdAllocator.isExhausted(call)) {
      return -Errno.EMFILE; // The connection stays in the queue.
    }
    UnixSocket next = listener.accept();
    if (next == null) {
      return file.isNonBlocking() || call.isTimedOut()
          ? -Errno.EAGAIN
          : file.await(call, POLLIN, ReadWriteCalls.timeoutNanos(file, /* isSend= */ false));
    }
    UnixSocket peer = next.peer();
    copyAddressToCaller(call, peer == null ? new byte[0] : peer.name());
    return OpenDescriptor.open(call, next, call.syscall() == ACCEPT4 ? call.argument(3) : 0);
  }
}
