package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.O_ACCMODE;
import static dev.faultline.harness.linux.abi.Fcntl.O_DIRECTORY;
import static dev.faultline.harness.linux.abi.Fcntl.O_EXCL;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.SystemCall.ACCESS;
import static dev.faultline.harness.linux.abi.SystemCall.CREAT;
import static dev.faultline.harness.linux.abi.SystemCall.FACCESSAT;
import static dev.faultline.harness.linux.abi.SystemCall.FACCESSAT2;
import static dev.faultline.harness.linux.abi.SystemCall.LSTAT;
import static dev.faultline.harness.linux.abi.SystemCall.NEWFSTATAT;
import static dev.faultline.harness.linux.abi.SystemCall.OPEN;
import static dev.faultline.harness.linux.abi.SystemCall.OPENAT;
import static dev.faultline.harness.linux.abi.SystemCall.READLINK;
import static dev.faultline.harness.linux.abi.SystemCall.READLINKAT;
import static dev.faultline.harness.linux.abi.SystemCall.STAT;
import static dev.faultline.harness.linux.abi.SystemCall.STATX;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdLinks;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.PipeEnd;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Handles the calls whose path leads to an emulated file. See {@link FdLinks}. */
final class FdLinkCalls implements SyscallHandler {

  /** Must be called last, so that no other handler takes these paths for real files. */
  void registerIn(SyscallTable table) {
    table.registerFirst(this, OPEN, OPENAT, CREAT, STAT, LSTAT, NEWFSTATAT, STATX);
    table.registerUnscheduled(this, ACCESS, FACCESSAT, FACCESSAT2, READLINK, READLINKAT);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    OpenDescriptor found = FdLinks.find(call);
    if (found == null) {
      return PASS_THROUGH;
    }
    Descriptor file = found.descriptor();
    return switch (call.syscall()) {
      case OPEN -> open(call, file, call.argument(1));
      case OPENAT -> open(call, file, call.argument(2));
      case CREAT -> open(call, file, O_WRONLY);
      case READLINK -> readlink(call, file, call.argument(1), (int) call.argument(2));
      case READLINKAT -> readlink(call, file, call.argument(2), (int) call.argument(3));
      case ACCESS, FACCESSAT, FACCESSAT2 -> 0;
      default ->
          FdLinks.followsLink(call)
              ? EmulatedInodes.stat(call, file)
              : EmulatedInodes.statLink(call, file);
    };
  }

  /** Opens another end of a pipe. As on Linux, sockets and anonymous inodes cannot be reopened. */
  private static long open(Call call, Descriptor file, long flags) throws BadAddressException {
    if ((flags & O_DIRECTORY) != 0) {
      return -Errno.ENOTDIR;
    }
    if (!FdLinks.followsLink(call)) {
      return (flags & O_EXCL) != 0 ? -Errno.EEXIST : -Errno.ELOOP;
    }
    long access = flags & O_ACCMODE;
    return switch (file) {
      case PipeEnd end ->
          OpenDescriptor.open(call, end.reopen(access != O_WRONLY, access != O_RDONLY), flags);
      case DevRandom _ -> OpenDescriptor.open(call, new DevRandom(call.process().node()), flags);
      default -> -Errno.ENXIO;
    };
  }

  private static long readlink(Call call, Descriptor file, long address, int capacity)
      throws BadAddressException {
    if (capacity <= 0) {
      return -Errno.EINVAL;
    }
    byte[] target = EmulatedInodes.linkTarget(call, file).getBytes(StandardCharsets.US_ASCII);
    int length = Math.min(target.length, capacity);
    call.write(address, Arrays.copyOf(target, length));
    return length;
  }
}
