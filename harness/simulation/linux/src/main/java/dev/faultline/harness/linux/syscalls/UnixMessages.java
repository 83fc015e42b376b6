package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_CMSG_CLOEXEC;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_CTRUNC;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_PEEK;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_TRUNC;
import static dev.faultline.harness.simulation.kernel.Socket.SCM_RIGHTS;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_CMSGHDR;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;

import dev.faultline.harness.linux.fs.OpenFile;
import dev.faultline.harness.linux.net.ControlMessage;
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
record UnixMessages(ReadWriteCalls transfers, UnixSocketNames names) {

  private static final int MAX_MESSAGE_BYTES = 1 << 18;

  long send(
      Call call,
      OpenDescriptor file,
      UnixSocket socket,
      MessageHeader header,
      List<ControlMessage> control,
      int flags)
      throws BadAddressException {
    List<OpenFile> passedFiles = retainPassedFiles(call, control);
    if (passedFiles == null) {
      return -Errno.EBADF;
    }
    try {
      return send(call, file, socket, header, flags, passedFiles);
    } finally {
      passedFiles.forEach(OpenFile::release); // A queued message holds its own references.
    }
  }

  private long send(
      Call call,
      OpenDescriptor file,
      UnixSocket socket,
      MessageHeader header,
      int flags,
      List<OpenFile> passedFiles)
      throws BadAddressException {
    if (socket.kind() == UnixSocket.Kind.STREAM && passedFiles.isEmpty()) {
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
    int result = socket.send(ByteBuffer.wrap(data), passedFiles, to);
    if (result == -Errno.EAGAIN && to != null && !ReadWriteCalls.isNonBlocking(file, flags)) {
      return call.isTimedOut()
          ? result
          : file.awaitWritable(call, to, ReadWriteCalls.timeoutNanos(file, /* isSend= */ true));
    }
    return result < 0 ? ReadWriteCalls.raiseIfBrokenPipe(call, result, flags) : result;
  }

  /**
   * Retains and returns the files that control messages pass. Returns null if a descriptor is
   * invalid.
   */
  private static @Nullable List<OpenFile> retainPassedFiles(
      Call call, List<ControlMessage> control) {
    List<Integer> fds = new ArrayList<>();
    for (ControlMessage each : control) {
      if (each.hasLevelAndType(SOL_SOCKET, SCM_RIGHTS)) {
        while (each.data().remaining() >= Integer.BYTES) {
          fds.add(each.data().getInt());
        }
      } else {
        each.reportIgnored(call);
      }
    }
    List<OpenFile> files = new ArrayList<>();
    for (int fd : fds) {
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

    if (socket.kind() == UnixSocket.Kind.STREAM
        && (!socket.hasQueuedFiles() || OpenDescriptor.transferred(call) > 0)) {
      return transfers.read(call, file, header.data(), flags);
    }
    boolean peek = (flags & MSG_PEEK) != 0;
    ByteBuffer data = ByteBuffer.allocate((int) Math.min(header.data().size(), MAX_MESSAGE_BYTES));
    UnixSocket.Received message = new UnixSocket.Received();
    int count = socket.receive(data, peek, message);
    if (count == -Errno.EAGAIN
        && !call.isTimedOut()
        && !ReadWriteCalls.isNonBlocking(file, flags)) {
      return file.await(call, POLLIN, ReadWriteCalls.timeoutNanos(file, /* isSend= */ false));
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
      deliverPassedFiles(call, header, flags, message.files, received);
    }
    return isTruncated && (flags & MSG_TRUNC) != 0 ? message.length : count;
  }

  private static void deliverPassedFiles(
      Call call,
      MessageHeader header,
      int flags,
      List<OpenFile> files,
      MessageHeader.Received received)
      throws BadAddressException {
    long room =
        header.control() == 0 ? 0 : (header.controlLength() - SIZEOF_CMSGHDR) / Integer.BYTES;
    boolean isCloseOnExec = (flags & MSG_CMSG_CLOEXEC) != 0;
    ByteBuffer fds = Structs.allocate(Integer.BYTES * files.size());
    for (OpenFile each : files.subList(0, Math.clamp(room, 0, files.size()))) {
      int fd =
          each instanceof InFlightFile sent
              ? (int) sent.install(call, isCloseOnExec)
              : FdAllocator.install(call, each, isCloseOnExec);
      if (fd < 0) {
        break;
      }
      fds.putInt(fd);
    }
    if (fds.hasRemaining()) {
      received.flags |= MSG_CTRUNC;
    }
    if (fds.position() > 0) {
      new ControlMessage(SOL_SOCKET, SCM_RIGHTS, fds.slice(0, fds.position()))
          .deliver(call, header, received);
    }
    files.forEach(OpenFile::release);
  }
}
