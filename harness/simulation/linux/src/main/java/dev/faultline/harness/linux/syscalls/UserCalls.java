package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_1;
import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_2;
import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_3;
import static dev.faultline.harness.linux.abi.Capability.SIZEOF_USER_CAP_DATA_STRUCT;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.fs.FileMetadata;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Handles the calls for user ids, group ids and capabilities. Programs always see the same
 * unprivileged user, whoever started Faultline, and can change neither their ids nor a file's
 * owner.
 */
final class UserCalls implements SyscallHandler {

  private static final List<Integer> CAPABILITY_VERSIONS =
      List.of(LINUX_CAPABILITY_VERSION_1, LINUX_CAPABILITY_VERSION_2, LINUX_CAPABILITY_VERSION_3);

  void registerIn(SyscallTable table) {
    table.register(
        this, GETUID, GETEUID, GETGID, GETEGID, GETRESUID, GETRESGID, GETGROUPS, SETUID, SETGID,
        SETREUID, SETREGID, SETRESUID, SETRESGID, SETFSUID, SETFSGID, SETGROUPS, CHOWN, LCHOWN,
        FCHOWN, FCHOWNAT, CAPGET, CAPSET);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    return switch (call.syscall()) {
      case GETRESUID, GETRESGID -> getresuid(call);
      case GETGROUPS -> getgroups(call);
      case SETUID, SETGID -> setIds(call, 1);
      case SETREUID, SETREGID -> setIds(call, 2);
      case SETRESUID, SETRESGID -> setIds(call, 3);
      case SETGROUPS -> -Errno.EPERM;
      case CHOWN, LCHOWN, FCHOWN -> chown(call, 1);
      case FCHOWNAT -> chown(call, 2);
      case CAPGET, CAPSET -> capabilities(call);
      default -> FileMetadata.UID;
    };
  }

  /** Implements getresuid(2) and getresgid(2). */
  private static long getresuid(Call call) throws BadAddressException {
    for (int i = 0; i < 3; i++) {
      Structs.writeInt(call, call.argument(i), FileMetadata.UID);
    }
    return 0;
  }

  /** Implements getgroups(2). The user belongs to exactly one group. */
  private static long getgroups(Call call) throws BadAddressException {
    if (call.argument(0) != 0) {
      Structs.writeInt(call, call.argument(1), FileMetadata.UID);
    }
    return 1;
  }

  /** Returns whether {@code id} is the program's own id, or -1 for no change. */
  private static boolean isUnchanged(long id) {
    return (int) id == FileMetadata.UID || (int) id == -1;
  }

  /** Implements setuid(2) and its relatives, which take {@code count} ids. Any change fails. */
  private static long setIds(Call call, int count) {
    for (int i = 0; i < count; i++) {
      if (!isUnchanged(call.argument(i))) {
        return -Errno.EPERM;
      }
    }
    return 0;
  }

  /** Implements the chown(2) family. The kernel checks the file, but its owner never changes. */
  private static long chown(Call call, int ownerIndex) {
    if (!isUnchanged(call.argument(ownerIndex)) || !isUnchanged(call.argument(ownerIndex + 1))) {
      return -Errno.EPERM;
    }
    return ownerIndex == 1
        ? call.inject(call.syscall(), call.argument(0), -1, -1)
        : call.inject(call.syscall(), call.argument(0), call.argument(1), -1, -1, call.argument(4));
  }

  /** Implements capget(2) and capset(2) for a process without capabilities. */
  private static long capabilities(Call call) throws BadAddressException {
    int version = Structs.readInt(call, call.argument(0));
    long data = call.argument(1);
    if (!CAPABILITY_VERSIONS.contains(version)) {
      Structs.writeInt(call, call.argument(0), LINUX_CAPABILITY_VERSION_3);
      return data == 0 ? 0 : -Errno.EINVAL;
    }
    ByteBuffer noCapabilities =
        Structs.allocate(
            version == LINUX_CAPABILITY_VERSION_1
                ? SIZEOF_USER_CAP_DATA_STRUCT
                : 2 * SIZEOF_USER_CAP_DATA_STRUCT);
    if (call.syscall() == CAPSET) {
      return Structs.read(call, data, noCapabilities.capacity()).equals(noCapabilities)
          ? 0
          : -Errno.EPERM;
    }
    if (data != 0) {
      Structs.write(call, data, noCapabilities);
    }
    return 0;
  }
}
