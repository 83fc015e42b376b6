package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Socket.AF_UNIX;
import static dev.faultline.harness.linux.abi.Socket.MSG_CMSG_CLOEXEC;
import static dev.faultline.harness.linux.abi.Socket.SCM_RIGHTS;
import static dev.faultline.harness.linux.abi.Socket.SIZEOF_CMSGHDR;
import static dev.faultline.harness.linux.abi.Socket.SIZEOF_MSGHDR;
import static dev.faultline.harness.linux.abi.Socket.SIZEOF_SA_FAMILY;
import static dev.faultline.harness.linux.abi.Socket.SOCK_DGRAM;
import static dev.faultline.harness.linux.abi.Socket.SOL_SOCKET;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A file of the disk that is on its way from one process to another through a local socket. This
 * JVM has it open meanwhile, and hands it over by a socket of the kernel's.
 */
final class InFlightFile extends OpenFile {

  // A message for the kernel: struct msghdr, and what that points to.
  private static final int NAME_AT = SIZEOF_MSGHDR;
  private static final int NAME_BYTES = 112;
  private static final int PART_AT = NAME_AT + NAME_BYTES;
  private static final int CONTROL_AT = PART_AT + 2 * Long.BYTES;
  private static final int FILE_AT = CONTROL_AT + SIZEOF_CMSGHDR;
  private static final int CONTROL_BYTES = SIZEOF_CMSGHDR + Long.BYTES;
  private static final int BYTES = CONTROL_AT + CONTROL_BYTES;

  private final CLibrary library;
  private final int number;

  private InFlightFile(CLibrary library, int number) {
    this.library = library;
    this.number = number;
  }

  /** Takes the file that {@code number} stands for in a process; null if there is none. */
  static @Nullable InFlightFile of(LinuxProcess sender, int number) {
    CLibrary library = new CLibrary();
    long process = library.call(PIDFD_OPEN, sender.kernelNumber(), 0, 0);
    long file = process < 0 ? process : library.call(PIDFD_GETFD, process, number, 0);
    if (process >= 0) {
      library.call(CLOSE, process, 0, 0);
    }
    if (file < 0 && file != -Errno.EBADF) {
      sender
          .home()
          .lacks("SCM_RIGHTS for regular files (pidfd_getfd failed with errno " + -file + ")");
    }
    return file < 0 ? null : new InFlightFile(library, (int) file);
  }

  /** Opens it for the process of {@code call}; returns its number there, or a negative error. */
  long arrive(Call call, boolean isClosedAtExec) throws BadAddressException {
    long at = call.room(BYTES);
    long socket = call.ask(SOCKET, AF_UNIX, SOCK_DGRAM, 0);
    if (socket < 0) {
      return socket;
    }
    Structs.write(call, at, message(at, NAME_BYTES));
    call.ask(BIND, socket, at + NAME_AT, SIZEOF_SA_FAMILY); // The kernel makes a name up.
    call.ask(GETSOCKNAME, socket, at + NAME_AT, at + Long.BYTES);
    send(Structs.read(call, at, PART_AT));
    long received = call.ask(RECVMSG, socket, at, isClosedAtExec ? MSG_CMSG_CLOEXEC : 0);
    call.ask(CLOSE, socket);
    return received < 0 ? received : Structs.readInt(call, at + FILE_AT);
  }

  /** Returns a message of one byte, which is at {@code at} in the memory of who sends it. */
  private ByteBuffer message(long at, int nameLength) {
    ByteBuffer message = Structs.room(BYTES);
    message.putLong(at + NAME_AT).putLong(nameLength);
    message.putLong(at + PART_AT).putLong(1);
    message.putLong(at + CONTROL_AT).putLong(CONTROL_BYTES);
    message.putShort(NAME_AT, (short) AF_UNIX);
    message.putLong(PART_AT, at + BYTES - 1).putLong(PART_AT + Long.BYTES, 1);
    message.position(CONTROL_AT);
    message.putLong(SIZEOF_CMSGHDR + Integer.BYTES);
    return message.putInt(SOL_SOCKET).putInt(SCM_RIGHTS).putInt(number);
  }

  /** Sends it to the socket whose name stands in {@code there}, the beginning of a message. */
  private void send(ByteBuffer there) {
    int length = there.getInt(Long.BYTES);
    long socket = library.call(SOCKET, AF_UNIX, SOCK_DGRAM, 0);
    MemorySegment own = library.buffer(BYTES);
    ByteBuffer message = message(own.address(), length);
    message.put(NAME_AT, there, NAME_AT, length);
    own.copyFrom(MemorySegment.ofArray(Structs.bytes(message)));
    library.call(SENDMSG, socket, own.address(), 0);
    library.call(CLOSE, socket, 0, 0);
  }

  @Override
  void close() {
    library.call(CLOSE, number, 0, 0);
  }
}
