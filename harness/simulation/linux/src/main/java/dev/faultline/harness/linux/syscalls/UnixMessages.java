package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_CMSG_CLOEXEC;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_CTRUNC;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_PEEK;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_TRUNC;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_WAITALL;
import static dev.faultline.harness.simulation.kernel.Socket.SCM_RIGHTS;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_CMSGHDR;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;

import dev.faultline.harness.linux.fs.OpenFile;
import dev.faultline.harness.linux.net.InFlightFile;
import dev.faultline.harness.linux.net.MessageHeader;
import dev.faultline.harness.linux.net.SocketAddresses;
import dev.faultline.harness.linux.net.UnixSocket;
import dev.faultline.harness.linux.net.UnixSocketNames;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdAllocator;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends and receives messages on Unix sockets, including descriptors passed with SCM_RIGHTS. */
final class UnixMessages {

  private static final int MAX_MESSAGE_BYTES = 1 << 18;

  private final ReadWriteCalls transfers;
  private final UnixSocketNames names;

  UnixMessages(ReadWriteCalls transfers, UnixSocketNames names) {
    this.transfers = transfers;
    this.names = names;
  }

  long send(Call call, OpenDescriptor file, UnixSocket socket, MessageHeader header, int flags)
      throws BadAddressException {
    List<OpenFile> files = retainPassedFiles(call, header);
    if (files == null) {
      return -Errno.EBADF;
    }
    try {
      return send(call, file, socket, header, flags, files);
    } finally {
      files.forEach(OpenFile::release); // A queued message holds its own references.
    }
  }

  private long send(
      Call call,
      OpenDescriptor file,
      UnixSocket socket,
      MessageHeader header,
      int flags,
      List<OpenFile> files)
      throws BadAddressException {
    if (socket.kind() == UnixSocket.Kind.STREAM && files.isEmpty()) {
      return transfers.write(call, file, header.data(), flags);
    }
    UnixSocket to = socket.peer();
    if (header.name() != 0 && header.nameLength() != 0 && !socket.isConnectionOriented()) {
      byte[] name = UnixSocketCalls.readName(call, header.name(), header.nameLength());
      to = name == null || name.length == 0 ? null : names.get(call, socket, name);
      if (to == null) {
        return name == null || name.length == 0 ? -Errno.EINVAL : names.lookupError(call, name);
      }
    }
    byte[] data = header.data().gather(call, 0, MAX_MESSAGE_BYTES);
    int result = socket.send(ByteBuffer.wrap(data), files, to);
    if (result == -Errno.EAGAIN && to != null && !ReadWriteCalls.isNonBlocking(file, flags)) {
      return file.awaitWritable(call, to);
    }
    return result < 0 ? ReadWriteCalls.raiseIfBrokenPipe(call, result, flags) : result;
  }

  /**
   * Retains and returns the files in the first control message. Returns null if a descriptor is
   * invalid.
   */
  private static @Nullable List<OpenFile> retainPassedFiles(Call call, MessageHeader header)
      throws BadAddressException {
    List<OpenFile> files = new ArrayList<>();
    if (header.control() == 0 || header.controlLength() < SIZEOF_CMSGHDR) {
      return files;
    }
    ByteBuffer control = Structs.read(call, header.control(), (int) header.controlLength());
    int length = (int) Math.min(control.getLong(), control.capacity());
    if (control.getInt() != SOL_SOCKET || control.getInt() != SCM_RIGHTS) {
      return files;
    }
    while (control.position() + Integer.BYTES <= length) {
      int fd = control.getInt();
      OpenFile emulated = call.process().fds().get(fd);
      OpenFile file = emulated == null ? InFlightFile.of(call.process(), fd) : emulated;
      if (file == null) {
        files.forEach(OpenFile::release);
        return null;
      }
      file.retain();
      files.add(file);
    }
    return files;
  }

  long receive(
      Call call,
      OpenDescriptor file,
      UnixSocket socket,
      MessageHeader header,
      int flags,
      MessageHeader.Received received)
      throws BadAddressException {
    boolean waitsForAll = (flags & MSG_WAITALL) != 0;
    if (socket.kind() == UnixSocket.Kind.STREAM && (header.control() == 0 || waitsForAll)) {
      return transfers.read(call, file, header.data(), flags);
    }
    boolean peek = (flags & MSG_PEEK) != 0;
    ByteBuffer data = ByteBuffer.allocate((int) Math.min(header.data().size(), MAX_MESSAGE_BYTES));
    UnixSocket.Received message = new UnixSocket.Received();
    int count = socket.receive(data, peek, message);
    if (count == -Errno.EAGAIN
        && !call.isTimedOut()
        && !ReadWriteCalls.isNonBlocking(file, flags)) {
      return file.await(call, POLLIN, 0);
    }
    if (count < 0) {
      return count;
    }
    header.data().scatter(call, 0, data.array(), count);
    boolean isTruncated = socket.kind() != UnixSocket.Kind.STREAM && count < message.length;
    received.flags = isTruncated ? MSG_TRUNC : 0;
    received.sender =
        socket.isConnectionOriented() || message.sender.length == 0
            ? new byte[0]
            : SocketAddresses.ofPath(message.sender);
    if (!peek && !message.files.isEmpty()) {
      installFds(call, header, flags, message.files, received);
    }
    return isTruncated && (flags & MSG_TRUNC) != 0 ? message.length : count;
  }

  private static void installFds(
      Call call,
      MessageHeader header,
      int flags,
      List<OpenFile> files,
      MessageHeader.Received received)
      throws BadAddressException {
    long length = SIZEOF_CMSGHDR + (long) Integer.BYTES * files.size();
    if (header.control() == 0 || header.controlLength() < length) {
      received.flags |= MSG_CTRUNC;
    } else {
      ByteBuffer control =
          Structs.allocate((int) length).putLong(length).putInt(SOL_SOCKET).putInt(SCM_RIGHTS);
      for (OpenFile each : files) {
        boolean isCloseOnExec = (flags & MSG_CMSG_CLOEXEC) != 0;
        control.putInt(
            each instanceof InFlightFile sent
                ? (int) sent.install(call, isCloseOnExec)
                : FdAllocator.install(call, each, isCloseOnExec));
      }
      Structs.write(call, header.control(), control);
      received.controlLength = Math.ceilDiv(length, Long.BYTES) * Long.BYTES;
    }
    files.forEach(OpenFile::release);
  }
}
