package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Uio.UIO_MAXIOV;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_DONTWAIT;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_ERRQUEUE;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_OOB;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_PEEK;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_TRUNC;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_MMSGHDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_MSGHDR;

import dev.faultline.harness.linux.net.ControlMessage;
import dev.faultline.harness.linux.net.MessageHeader;
import dev.faultline.harness.linux.net.NetlinkSocket;
import dev.faultline.harness.linux.net.SocketAddresses;
import dev.faultline.harness.linux.net.UdpControlMessages;
import dev.faultline.harness.linux.net.UnixSocket;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.UdpSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;

/** Handles the send(2) and recv(2) families of calls on all kinds of sockets. */
record MessageCalls(ReadWriteCalls transfers, UnixMessages unixMessages) implements SyscallHandler {

  @Override
  public long handle(Call call) throws BadAddressException {
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null) {
      return -Errno.EBADF;
    }
    if (!FdCalls.isSocket(file.descriptor())) {
      return -Errno.ENOTSOCK;
    }
    long address = call.argument(1);
    return switch (call.syscall()) {
      case SENDTO ->
          send(
              call,
              file,
              MessageHeader.of(address, call.argument(2), call.argument(4), (int) call.argument(5)),
              (int) call.argument(3));
      case SENDMSG -> sendmsg(call, file, address);
      case SENDMMSG -> transferMultiple(call, file, /* isSend= */ true);
      case RECVFROM -> recvfrom(call, file, address);
      case RECVMSG -> recvmsg(call, file, address, (int) call.argument(2));
      case RECVMMSG -> transferMultiple(call, file, /* isSend= */ false);
      default -> -Errno.ENOSYS;
    };
  }

  /** Implements sendmsg(2). */
  private long sendmsg(Call call, OpenDescriptor file, long address) throws BadAddressException {
    MessageHeader header = MessageHeader.read(call, address);
    return header == null ? -Errno.EMSGSIZE : send(call, file, header, (int) call.argument(2));
  }

  /** Implements recvfrom(2). */
  private long recvfrom(Call call, OpenDescriptor file, long buffer) throws BadAddressException {
    MessageHeader.Received received = new MessageHeader.Received();
    MessageHeader header = MessageHeader.of(buffer, call.argument(2), 0, 0);
    long result = receive(call, file, header, (int) call.argument(3), received);
    if (result >= 0) {
      SocketAddresses.write(call, received.sender, call.argument(4), call.argument(5));
    }
    return result;
  }

  // Sending.

  private long send(Call call, OpenDescriptor file, MessageHeader header, int flags)
      throws BadAddressException {
    List<ControlMessage> control = ControlMessage.readAll(call, header);
    if (control == null) {
      return -Errno.EINVAL;
    }
    if ((flags & MSG_OOB) != 0) {
      call.process().node().reportIgnored("MSG_OOB");
    }
    if (file.descriptor() instanceof UnixSocket socket) {
      return unixMessages.send(call, file, socket, header, control, flags);
    }
    if (!(file.descriptor() instanceof UdpSocket udpSocket)) {
      return transfers.write(call, file, header.data(), flags);
    }
    InetSocketAddress to = null;
    if (header.name() != 0 && header.nameLength() != 0) {
      byte[] name = SocketAddresses.read(call, header.name(), header.nameLength());
      to = name == null ? null : SocketAddresses.toInetAddress(name);
      if (to == null) {
        return -Errno.EINVAL;
      }
    }
    UdpSocket.IpFields fields = UdpControlMessages.apply(call, control, udpSocket.ipFields());
    if (fields == null) {
      return -Errno.EINVAL;
    }
    long size = header.data().size();
    return size > 1 << 16
        ? -Errno.EMSGSIZE
        : udpSocket.send(ByteBuffer.wrap(header.data().gather(call, 0, (int) size)), to, fields);
  }

  // Receiving.

  private long receive(
      Call call,
      OpenDescriptor file,
      MessageHeader header,
      int flags,
      MessageHeader.Received received)
      throws BadAddressException {
    if ((flags & MSG_ERRQUEUE) != 0) {
      return -Errno.EAGAIN;
    }
    if (file.descriptor() instanceof UnixSocket socket) {
      return unixMessages.receive(call, file, socket, header, flags, received);
    }
    if (file.descriptor() instanceof NetlinkSocket socket) {
      byte[] next = socket.next((flags & MSG_PEEK) != 0);
      return next == null
          ? awaitReadableOrEagain(call, file, flags)
          : copyOut(call, header, flags, next, NetlinkSocket.kernelAddress(), received);
    }
    if (!(file.descriptor() instanceof UdpSocket udpSocket)) {
      return transfers.read(call, file, header.data(), flags);
    }
    int error = udpSocket.takeError();
    if (error != 0) {
      return -error;
    }
    UdpSocket.Datagram next = udpSocket.next((flags & MSG_PEEK) != 0);
    if (next == null) {
      return awaitReadableOrEagain(call, file, flags);
    }
    for (ControlMessage each : UdpControlMessages.of(udpSocket, next)) {
      each.deliver(call, header, received);
    }
    byte[] sender = SocketAddresses.of(next.from(), udpSocket.isIpv6());
    return copyOut(call, header, flags, next.data(), sender, received);
  }

  private static long awaitReadableOrEagain(Call call, OpenDescriptor file, int flags) {
    return call.isTimedOut() || ReadWriteCalls.isNonBlocking(file, flags)
        ? -Errno.EAGAIN
        : file.await(call, POLLIN, ReadWriteCalls.timeoutNanos(file, /* isSend= */ false));
  }

  /**
   * Copies a datagram to the caller, truncating it to fit. Returns the bytes copied, or the full
   * length if the caller passed MSG_TRUNC.
   */
  private static long copyOut(
      Call call,
      MessageHeader header,
      int flags,
      byte[] data,
      byte[] sender,
      MessageHeader.Received received)
      throws BadAddressException {
    int count = (int) Math.min(data.length, header.data().size());
    header.data().scatter(call, 0, data, count);
    received.sender = sender;
    received.flags |= count < data.length ? MSG_TRUNC : 0;
    return (flags & MSG_TRUNC) != 0 ? data.length : count;
  }

  /** Implements recvmsg(2) for the {@code struct msghdr} at {@code address}. */
  private long recvmsg(Call call, OpenDescriptor file, long address, int flags)
      throws BadAddressException {
    MessageHeader header = MessageHeader.read(call, address);
    if (header == null) {
      return -Errno.EMSGSIZE;
    }
    MessageHeader.Received received = new MessageHeader.Received();
    long result = receive(call, file, header, flags, received);
    if (result >= 0) {
      header.writeBack(call, address, received);
    }
    return result;
  }

  /** Implements sendmmsg(2) and recvmmsg(2). Only the first message may block. */
  private long transferMultiple(Call call, OpenDescriptor file, boolean isSend)
      throws BadAddressException {
    int flags = (int) call.argument(3);
    int count = (int) Math.min(call.argument(2), UIO_MAXIOV);
    for (int i = 0; i < count; i++) {
      long address = call.argument(1) + (long) SIZEOF_MMSGHDR * i;
      int messageFlags = i == 0 ? flags : flags | MSG_DONTWAIT;
      MessageHeader header = MessageHeader.read(call, address);
      long result =
          header == null
              ? -Errno.EMSGSIZE
              : isSend
                  ? send(call, file, header, messageFlags)
                  : recvmsg(call, file, address, messageFlags);
      if (result < 0) {
        return i == 0 ? result : i;
      }
      Structs.writeInt(call, address + SIZEOF_MSGHDR, (int) result);
    }
    return count;
  }
}
