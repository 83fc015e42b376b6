package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Signal.SIGPIPE;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_DONTWAIT;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_ERRQUEUE;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_NOSIGNAL;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_OOB;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_PEEK;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_WAITALL;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_RCVTIMEO;
import static dev.faultline.harness.simulation.kernel.Socket.SO_SNDTIMEO;

import dev.faultline.harness.linux.net.UnixSocket;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SignalFd;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.IoVector;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.NetworkSocket;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import dev.faultline.harness.simulation.kernel.UdpSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Copies data between a program's memory and its emulated files, blocking as needed. The {@code
 * flags} parameters take the MSG_* flags of recv(2) and send(2).
 */
final class ReadWriteCalls {

  /** The most bytes copied in one step. Larger transfers take several steps. */
  private static final int CHUNK_BYTES = 1 << 18;

  /** Shared by all reads, which is safe because only one thread runs at a time. */
  private final ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES).order(ByteOrder.LITTLE_ENDIAN);

  /** Returns whether O_NONBLOCK or MSG_DONTWAIT applies. */
  static boolean isNonBlocking(OpenDescriptor file, int flags) {
    return file.isNonBlocking() || (flags & MSG_DONTWAIT) != 0;
  }

  /** Returns a socket's SO_SNDTIMEO or SO_RCVTIMEO, or 0 for no timeout. */
  static long timeoutNanos(OpenDescriptor file, boolean isSend) {
    int option = isSend ? SO_SNDTIMEO : SO_RCVTIMEO;
    return switch (file.descriptor()) {
      case NetworkSocket socket -> 1_000L * socket.getOption(SOL_SOCKET, option);
      case UnixSocket socket -> 1_000L * socket.getOption(option);
      default -> 0;
    };
  }

  /**
   * Implements read(2) and recv(2). Blocks until there is some data, or all of it with MSG_WAITALL.
   */
  long read(Call call, OpenDescriptor file, IoVector to, int flags) throws BadAddressException {
    if ((flags & MSG_OOB) != 0) {
      return -Errno.EINVAL;
    }
    if ((flags & MSG_ERRQUEUE) != 0) {
      return -Errno.EAGAIN;
    }
    Descriptor from = file.descriptor();
    boolean isStream = !(from instanceof UdpSocket);
    long size = to.size();
    if (size == 0 && from instanceof StreamSocket) {
      return 0;
    }
    boolean waitsForAll = isStream && (flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL;
    long transferred = OpenDescriptor.transferred(call);
    while (true) {
      buffer.clear().limit((int) Math.min(size - transferred, CHUNK_BYTES));
      int count =
          from instanceof SignalFd signals
              ? signals.read((LinuxThread) call, buffer)
              : (flags & MSG_PEEK) != 0 ? from.peek(buffer) : from.read(buffer);
      boolean mayWait =
          (transferred == 0 || waitsForAll) && !call.isTimedOut() && !isNonBlocking(file, flags);
      if (count == -Errno.EAGAIN && mayWait) {
        file.setTransferred(call, transferred);
        return file.await(call, POLLIN, timeoutNanos(file, /* isSend= */ false));
      }
      if (count <= 0) {
        return transferred > 0 ? transferred : count;
      }
      if (from instanceof NetworkSocket) {
        call.process().node().countNetworkRead();
      }
      to.scatter(call, transferred, buffer.array(), count);
      transferred += count;
      if (transferred == size || !(waitsForAll || (isStream && count == CHUNK_BYTES))) {
        return transferred;
      }
    }
  }

  /**
   * Implements write(2) and send(2). A blocking call writes everything, a non-blocking one what
   * fits.
   */
  long write(Call call, OpenDescriptor file, IoVector from, int flags) throws BadAddressException {
    long size = from.size();
    long transferred = OpenDescriptor.transferred(call);
    do {
      byte[] data = from.gather(call, transferred, CHUNK_BYTES);
      int count = file.descriptor().write(ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN));
      if (count == -Errno.EAGAIN && !call.isTimedOut() && !isNonBlocking(file, flags)) {
        file.setTransferred(call, transferred);
        return file.await(call, POLLOUT, timeoutNanos(file, /* isSend= */ true));
      }
      if (count < 0) {
        return transferred > 0 ? transferred : raiseIfBrokenPipe(call, count, flags);
      }
      transferred += count;
      if (count < data.length && isNonBlocking(file, flags)) {
        return transferred;
      }
    } while (transferred < size);
    return transferred;
  }

  /** Raises SIGPIPE for an EPIPE error unless MSG_NOSIGNAL is set. Returns {@code error}. */
  static long raiseIfBrokenPipe(Call call, int error, int flags) {
    if (error == -Errno.EPIPE && (flags & MSG_NOSIGNAL) == 0) {
      call.raise(SIGPIPE);
    }
    return error;
  }
}
