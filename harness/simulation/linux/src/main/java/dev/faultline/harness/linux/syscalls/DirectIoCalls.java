package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.F_SETFL;
import static dev.faultline.harness.linux.abi.Fcntl.O_DIRECT;
import static dev.faultline.harness.linux.abi.SystemCall.FCNTL;
import static dev.faultline.harness.linux.abi.SystemCall.OPEN;
import static dev.faultline.harness.linux.abi.SystemCall.OPENAT;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.ExecSetup;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.IoVector;
import dev.faultline.harness.simulation.kernel.Errno;

/**
 * Enforces the alignment that O_DIRECT requires on a real disk; see open(2). The data directory is
 * normally on tmpfs, which accepts any. Reads and writes of files stop for this check only once a
 * process has asked for O_DIRECT.
 */
final class DirectIoCalls implements SyscallHandler {

  /** The smallest logical block size of any disk. */
  private static final int SECTOR_BYTES = 512;

  void registerIn(SyscallTable table) {
    table.registerFallback(this, OPEN, OPENAT, FCNTL);
    table.registerFallback(this, FileTransfer.READS.toArray(SystemCall[]::new));
    table.registerFallback(this, FileTransfer.WRITES.toArray(SystemCall[]::new));
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    return switch (call.syscall()) {
      case OPEN -> detectDirectIo(call, call.argument(1));
      case OPENAT -> detectDirectIo(call, call.argument(2));
      case FCNTL -> detectDirectIo(call, (int) call.argument(1) == F_SETFL ? call.argument(2) : 0);
      default -> call.process().node().disk().hasDirectIo() ? checkAlignment(call) : PASS_THROUGH;
    };
  }

  /** Enables alignment checks if {@code flags} has O_DIRECT. Always returns PASS_THROUGH. */
  private static long detectDirectIo(Call call, long flags) {
    if ((flags & O_DIRECT) != 0) {
      call.process().node().disk().noteDirectIo();
      ExecSetup.traceRealFds(call);
    }
    return PASS_THROUGH;
  }

  /** Returns -EINVAL for a misaligned O_DIRECT transfer, and otherwise PASS_THROUGH. */
  private static long checkAlignment(Call call) throws BadAddressException {
    FileTransfer transfer = FileTransfer.of(call);
    return transfer == null || isAligned(transfer, FileTransfer.READS.contains(call.syscall()))
        ? PASS_THROUGH
        : -Errno.EINVAL;
  }

  /** Returns whether a transfer is aligned as far as its file's flags require. */
  static boolean isAligned(FileTransfer transfer, boolean isRead) {
    if (!transfer.file().hasFlag(O_DIRECT) || transfer.length() == 0) {
      return true;
    }
    if (isRead && transfer.position() >= transfer.file().sizeBytes()) {
      return true; // The end of a file need not be aligned.
    }
    long bits = transfer.position();
    for (IoVector.Part part : transfer.buffers().parts()) {
      bits |= part.length() == 0 ? 0 : part.address() | part.length();
    }
    return bits % SECTOR_BYTES == 0;
  }
}
