package dev.faultline.harness.linux.net;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNIX;
import static dev.faultline.harness.simulation.kernel.Socket.MSG_CMSG_CLOEXEC;
import static dev.faultline.harness.simulation.kernel.Socket.SCM_RIGHTS;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_CMSGHDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_MSGHDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_SA_FAMILY;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_DGRAM;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;

import dev.faultline.harness.linux.fs.OpenFile;
import dev.faultline.harness.linux.task.Call;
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
  private static final int NAME_AT = SIZEOF_MSGHDR;
  private static final int NAME_BYTES = 112;
  private static final int IOVEC_AT = NAME_AT + NAME_BYTES;
  private static final int CONTROL_AT = IOVEC_AT + 2 * Long.BYTES;
  private static final int FD_AT = CONTROL_AT + SIZEOF_CMSGHDR;
  private static final int CONTROL_BYTES = SIZEOF_CMSGHDR + Long.BYTES;
  private static final int BYTES = CONTROL_AT + CONTROL_BYTES;

  private final CLibrary library;
  private final int fd;

  private InFlightFile(CLibrary library, int fd) {
    this.library = library;
    this.fd = fd;
  }

  /** Duplicates the sender's {@code fd} with pidfd_getfd(2). Returns null if that fails. */
  public static @Nullable InFlightFile of(LinuxProcess sender, int fd) {
    CLibrary library = new CLibrary();
    long process = library.call(PIDFD_OPEN, sender.hostPid(), 0, 0);
    long file = process < 0 ? process : library.call(PIDFD_GETFD, process, fd, 0);
    if (process >= 0) {
      library.call(CLOSE, process, 0, 0);
    }
    if (file < 0 && file != -Errno.EBADF) {
      sender
          .node()
          .reportUnsupported(
              "SCM_RIGHTS for regular files (pidfd_getfd failed with errno " + -file + ")");
    }
    return file < 0 ? null : new InFlightFile(library, (int) file);
  }

  /** Installs the file in the calling process. Returns the new descriptor or a negated errno. */
  public long install(Call call, boolean isCloseOnExec) throws BadAddressException {
    long at = call.scratch(BYTES);
    long socket = call.inject(SOCKET, AF_UNIX, SOCK_DGRAM, 0);
    if (socket < 0) {
      return socket;
    }
    Structs.write(call, at, message(at, NAME_BYTES));
    call.inject(BIND, socket, at + NAME_AT, SIZEOF_SA_FAMILY); // Autobind to an abstract address.
    call.inject(GETSOCKNAME, socket, at + NAME_AT, at + Long.BYTES);
    send(Structs.read(call, at, IOVEC_AT));
    long received = call.inject(RECVMSG, socket, at, isCloseOnExec ? MSG_CMSG_CLOEXEC : 0);
    call.inject(CLOSE, socket);
    return received < 0 ? received : Structs.readInt(call, at + FD_AT);
  }

  /** Builds a one-byte message that carries the file, with pointers valid at address {@code at}. */
  private ByteBuffer message(long at, int nameLength) {
    ByteBuffer message = Structs.allocate(BYTES);
    message.putLong(at + NAME_AT).putLong(nameLength);
    message.putLong(at + IOVEC_AT).putLong(1);
    message.putLong(at + CONTROL_AT).putLong(CONTROL_BYTES);
    message.putShort(NAME_AT, (short) AF_UNIX);
    message.putLong(IOVEC_AT, at + BYTES - 1).putLong(IOVEC_AT + Long.BYTES, 1);
    message.position(CONTROL_AT);
    message.putLong(SIZEOF_CMSGHDR + Integer.BYTES);
    return message.putInt(SOL_SOCKET).putInt(SCM_RIGHTS).putInt(fd);
  }

  /** Sends the file to the socket address in {@code receiver}, a buffer in the layout above. */
  private void send(ByteBuffer receiver) {
    int length = receiver.getInt(Long.BYTES);
    long socket = library.call(SOCKET, AF_UNIX, SOCK_DGRAM, 0);
    MemorySegment own = library.buffer(BYTES);
    ByteBuffer message = message(own.address(), length);
    message.put(NAME_AT, receiver, NAME_AT, length);
    own.copyFrom(MemorySegment.ofArray(Structs.bytes(message)));
    library.call(SENDMSG, socket, own.address(), 0);
    library.call(CLOSE, socket, 0, 0);
  }

  @Override
  public void close() {
    library.call(CLOSE, fd, 0, 0);
  }
}
