package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.FLISTXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.FREMOVEXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.FSETXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.LLISTXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.LREMOVEXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.LSETXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.REMOVEXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.SETXATTR;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;

/**
 * Handles the calls that change or list extended attributes. The host's file system stores them,
 * and a power loss does not undo them. See xattr(7).
 */
final class XattrCalls implements SyscallHandler {

  void registerIn(SyscallTable table) {
    table.register(this, SETXATTR, LSETXATTR, FSETXATTR, REMOVEXATTR, LREMOVEXATTR, FREMOVEXATTR);
    table.register(_ -> PASS_THROUGH, LLISTXATTR, FLISTXATTR);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    long result = call.inject(call.syscall(), call.arguments());
    // tmpfs has user attributes only since Linux 6.6.
    return result == -Errno.EOPNOTSUPP && call.readString(call.argument(1)).startsWith("user.")
        ? call.refuse("extended attributes on this host's file system", Errno.EOPNOTSUPP)
        : result;
  }
}
