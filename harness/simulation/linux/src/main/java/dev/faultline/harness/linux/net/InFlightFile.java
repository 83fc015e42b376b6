package dev.faultline.harness.linux.net;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNIX;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_CMSG_CLOEXEC;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_CTRUNC;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_FLAGS;
import static dev.faultline.harness.simulation.kernel.Socket.SCM_RIGHTS;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_CMSGHDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_MSGHDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_SA_FAMILY;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_DGRAM;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;

import dev.faultline.harness.linux.fs.OpenFile;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdAllocator;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A real file that is being passed over an emulated Unix socket with SCM_RIGHTS. This JVM keeps a
 * duplicate open while it is in flight, and delivers it through a real Unix socket. See unix(7).
 */
public final class InFlightFile extends OpenFile {

  // The layout of one buffer that holds a struct msghdr and everything that it points to.
  private static final int NAME_OFFSET = SIZEOF_MSGHDR;
  private static final int NAME_BYTES = 112;
  private static final int IOVEC_OFFSET = NAME_OFFSET + NAME_BYTES;
  private static final int CONTROL_OFFSET = IOVEC_OFFSET + 2 * Long.BYTES;
  private static final int FD_OFFSET = CONTROL_OFFSET + SIZEOF_CMSGHDR;
  private static final int CONTROL_BYTES = SIZEOF_CMSGHDR + Long.BYTES;
  private static final int TOTAL_BYTES = CONTROL_OFFSET + CONTROL_BYTES;

  private final CLibrary libc;
  private final int fd;

  private InFlightFile(CLibrary libc, int fd) {
    this.libc = libc;
    this.fd = fd;
  }

  /** Duplicates the sender's {@code fd} with pidfd_getfd(2). Returns null if that fails. */
  public static @Nullable InFlightFile of(LinuxProcess sender, int fd) {
    CLibrary libc = new CLibrary();
    long process = libc.call(PIDFD_OPEN, sender.hostPid(), 0, 0);
    long file = process < 0 ? process : libc.call(PIDFD_GETFD, process, fd, 0);
    if (process >= 0) {
      libc.call(CLOSE, process, 0, 0);
    }
    if (file < 0 && file != -Errno.EBADF) {
      sender
          .node()
          .reportUnsupported(
              "SCM_RIGHTS for regular files (pidfd_getfd failed with errno " + -file + ")");
    }
    return file < 0 ? null : new InFlightFile(libc, (int) file);
  }

  /** Installs the file in the calling process. Returns the new descriptor or a negated errno. */
  public long install(Call call, boolean isCloseOnExec) throws BadAddressException {
    FdAllocator.makeRoomForRealFile(call, 0);
    long base = call.scratch(TOTAL_BYTES);
    long socket = call.inject(SOCKET, AF_UNIX, SOCK_DGRAM, 0);
    if (socket < 0) {
      return socket;
    }
    Structs.write(call, base, message(base, NAME_BYTES));
    call.inject(
        BIND, socket, base + NAME_OFFSET, SIZEOF_SA_FAMILY); // Autobind to an abstract address.
    call.inject(GETSOCKNAME, socket, base + NAME_OFFSET, base + Long.BYTES);
    send(Structs.read(call, base, IOVEC_OFFSET));
    long received = call.inject(RECVMSG, socket, base, isCloseOnExec ? MSG_CMSG_CLOEXEC : 0);
    call.inject(CLOSE, socket);
    if (received < 0) {
      return received;
    }
    boolean isDropped = (Structs.readInt(call, base + MSG_FLAGS) & MSG_CTRUNC) != 0;
    return isDropped ? -Errno.EMFILE : Structs.readInt(call, base + FD_OFFSET);
  }

  /**
   * Builds a one-byte message that carries the file, with pointers valid at address {@code base}.
   */
  private ByteBuffer message(long base, int nameLength) {
    ByteBuffer message = Structs.allocate(TOTAL_BYTES);
    message.putLong(base + NAME_OFFSET).putLong(nameLength);
    message.putLong(base + IOVEC_OFFSET).putLong(1);
    message.putLong(base + CONTROL_OFFSET).putLong(CONTROL_BYTES);
    message.putShort(NAME_OFFSET, (short) AF_UNIX);
    message.putLong(IOVEC_OFFSET, base + TOTAL_BYTES - 1).putLong(IOVEC_OFFSET + Long.BYTES, 1);
    message.position(CONTROL_OFFSET);
    message.putLong(SIZEOF_CMSGHDR + Integer.BYTES);
    return message.putInt(SOL_SOCKET).putInt(SCM_RIGHTS).putInt(fd);
  }

  /** Sends the file to the socket address in {@code receiver}, a buffer in the layout above. */
  private void send(ByteBuffer receiver) {
    int length = receiver.getInt(Long.BYTES);
    long socket = libc.call(SOCKET, AF_UNIX, SOCK_DGRAM, 0);
    MemorySegment localBuffer = libc.buffer(TOTAL_BYTES);
    ByteBuffer message = message(localBuffer.address(), length);
    message.put(NAME_OFFSET, receiver, NAME_OFFSET, length);
    localBuffer.copyFrom(MemorySegment.ofArray(Structs.bytes(message)));
    libc.call(SENDMSG, socket, localBuffer.address(), 0);
    libc.call(CLOSE, socket, 0, 0);
  }

  @Override
  public void close() {
    libc.call(CLOSE, fd, 0, 0);
  }
}
