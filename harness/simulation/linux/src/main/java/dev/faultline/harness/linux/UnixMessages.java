package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends and receives what goes through local sockets, with files that are handed over. */
final class UnixMessages {

  /** What stands before a list of files: its length, and what it is. */
  static final int CONTROL_BYTES = 16;

  static final int OF_SOCKET = 1;
  static final int FILES = 1;

  /** Flags of a message. */
  private static final int CONTROL_TRUNCATED = 8;

  private static final int CLOSED_AT_EXEC = 0x40000000;
  private static final int MOST_BYTES = 1 << 18;

  private final ReadWriteCalls transfers;
  private final UnixSocketNames names;

  UnixMessages(ReadWriteCalls transfers, UnixSocketNames names) {
    this.transfers = transfers;
    this.names = names;
  }

  long send(Call call, OpenDescriptor file, UnixSocket socket, MessageHeader header, int flags)
      throws BadAddressException {
    List<OpenFile> files = files(call, header);
    if (files == null) {
      return -Errno.EBADF;
    }
    try {
      return send(call, file, socket, header, flags, files);
    } finally {
      files.forEach(OpenFile::release); // A message that is under way has them, too.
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
    if (header.name() != 0 && header.nameLength() != 0 && !socket.isConnection()) {
      byte[] name = UnixSocketCalls.name(call, header.name(), header.nameLength());
      to = name == null || name.length == 0 ? null : names.get(call, socket, name);
      if (to == null) {
        return name == null || name.length == 0 ? -Errno.EINVAL : names.missing(call, name);
      }
    }
    byte[] data = header.data().gather(call, 0, MOST_BYTES);
    int answer = socket.send(ByteBuffer.wrap(data), files, to);
    if (answer == -Errno.EAGAIN && to != null && !ReadWriteCalls.isAtOnce(file, flags)) {
      return file.awaitOther(call, to);
    }
    return answer < 0 ? ReadWriteCalls.failed(call, answer, flags) : answer;
  }

  /** Holds the files that a message hands over, and returns them; null if one of them is none. */
  private static @Nullable List<OpenFile> files(Call call, MessageHeader header)
      throws BadAddressException {
    List<OpenFile> files = new ArrayList<>();
    if (header.control() == 0 || header.controlLength() < CONTROL_BYTES) {
      return files;
    }
    ByteBuffer control = Structs.read(call, header.control(), (int) header.controlLength());
    int length = (int) Math.min(control.getLong(), control.capacity());
    if (control.getInt() != OF_SOCKET || control.getInt() != FILES) {
      return files;
    }
    while (control.position() + Integer.BYTES <= length) {
      int number = control.getInt();
      OpenFile madeUp = call.process().files().get(number);
      OpenFile file = madeUp == null ? InFlightFile.of(call.process(), number) : madeUp;
      if (file == null) {
        files.forEach(OpenFile::release);
        return null;
      }
      file.hold();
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
    boolean isForAll = (flags & ReadWriteCalls.WAIT_FOR_ALL) != 0;
    if (socket.kind() == UnixSocket.Kind.STREAM && (header.control() == 0 || isForAll)) {
      return transfers.read(call, file, header.data(), flags);
    }
    boolean leaves = (flags & ReadWriteCalls.PEEK) != 0;
    ByteBuffer data = ByteBuffer.allocate((int) Math.min(header.data().size(), MOST_BYTES));
    UnixSocket.Received what = new UnixSocket.Received();
    int count = socket.receive(data, leaves, what);
    if (count == -Errno.EAGAIN && !call.isLate() && !ReadWriteCalls.isAtOnce(file, flags)) {
      return file.await(call, Descriptor.IN, 0);
    }
    if (count < 0) {
      return count;
    }
    header.data().scatter(call, 0, data.array(), count);
    boolean isCut = socket.kind() != UnixSocket.Kind.STREAM && count < what.length;
    received.flags = isCut ? ReadWriteCalls.TRUNCATED : 0;
    received.sender =
        socket.isConnection() || what.sender.length == 0
            ? new byte[0]
            : SocketAddresses.ofPath(what.sender);
    if (!leaves && !what.files.isEmpty()) {
      handOver(call, header, flags, what.files, received);
    }
    return isCut && (flags & ReadWriteCalls.TRUNCATED) != 0 ? what.length : count;
  }

  private static void handOver(
      Call call,
      MessageHeader header,
      int flags,
      List<OpenFile> files,
      MessageHeader.Received received)
      throws BadAddressException {
    long length = CONTROL_BYTES + (long) Integer.BYTES * files.size();
    if (header.control() == 0 || header.controlLength() < length) {
      received.flags |= CONTROL_TRUNCATED;
    } else {
      ByteBuffer control =
          Structs.room((int) length).putLong(length).putInt(OF_SOCKET).putInt(FILES);
      for (OpenFile each : files) {
        boolean isClosedAtExec = (flags & CLOSED_AT_EXEC) != 0;
        control.putInt(
            each instanceof InFlightFile sent
                ? (int) sent.arrive(call, isClosedAtExec)
                : call.process().files().add(each, isClosedAtExec, FdTable.FIRST));
      }
      Structs.write(call, header.control(), control);
      received.controlLength = Math.ceilDiv(length, Long.BYTES) * Long.BYTES;
    }
    files.forEach(OpenFile::release);
  }
}
