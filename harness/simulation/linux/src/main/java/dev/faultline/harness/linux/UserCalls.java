package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_1;
import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_2;
import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_3;
import static dev.faultline.harness.linux.abi.Capability.SIZEOF_USER_CAP_DATA_STRUCT;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Answers who a program is: always the same ordinary user, whoever has started Faultline. It cannot
 * become another one, or give files away.
 */
final class UserCalls implements SyscallHandler {

  private static final List<Integer> VERSIONS =
      List.of(LINUX_CAPABILITY_VERSION_1, LINUX_CAPABILITY_VERSION_2, LINUX_CAPABILITY_VERSION_3);

  void addTo(SyscallTable table) {
    table.put(
        this, GETUID, GETEUID, GETGID, GETEGID, GETRESUID, GETRESGID, GETGROUPS, SETUID, SETGID,
        SETREUID, SETREGID, SETRESUID, SETRESGID, SETFSUID, SETFSGID, SETGROUPS, CHOWN, LCHOWN,
        FCHOWN, FCHOWNAT, CAPGET, CAPSET);
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    return switch (call.kind()) {
      case GETRESUID, GETRESGID -> {
        for (int i = 0; i < 3; i++) {
          Structs.writeInt(call, call.argument(i), FileMetadata.USER);
        }
        yield 0;
      }
      case GETGROUPS -> {
        if (call.argument(0) != 0) {
          Structs.writeInt(call, call.argument(1), FileMetadata.USER);
        }
        yield 1;
      }
      case SETUID, SETGID -> become(call, 1);
      case SETREUID, SETREGID -> become(call, 2);
      case SETRESUID, SETRESGID -> become(call, 3);
      case SETGROUPS -> -Errno.EPERM;
      case CHOWN, LCHOWN, FCHOWN -> give(call, 1);
      case FCHOWNAT -> give(call, 2);
      case CAPGET, CAPSET -> capabilities(call);
      default -> FileMetadata.USER;
    };
  }

  /** Tells whether {@code number} is the program's own, or stands for no change. */
  private static boolean isOwn(long number) {
    return (int) number == FileMetadata.USER || (int) number == -1;
  }

  private static long become(Call call, int count) {
    for (int i = 0; i < count; i++) {
      if (!isOwn(call.argument(i))) {
        return -Errno.EPERM;
      }
    }
    return 0;
  }

  /** Has the kernel look whether the file is there, and leaves its owner as it is. */
  private static long give(Call call, int owner) {
    if (!isOwn(call.argument(owner)) || !isOwn(call.argument(owner + 1))) {
      return -Errno.EPERM;
    }
    return owner == 1
        ? call.ask(call.kind(), call.argument(0), -1, -1)
        : call.ask(call.kind(), call.argument(0), call.argument(1), -1, -1, call.argument(4));
  }

  /** It has none. */
  private static long capabilities(Call call) throws BadAddressException {
    int version = Structs.readInt(call, call.argument(0));
    long data = call.argument(1);
    if (!VERSIONS.contains(version)) {
      Structs.writeInt(call, call.argument(0), LINUX_CAPABILITY_VERSION_3);
      return data == 0 ? 0 : -Errno.EINVAL;
    }
    ByteBuffer none =
        Structs.room(
            version == LINUX_CAPABILITY_VERSION_1
                ? SIZEOF_USER_CAP_DATA_STRUCT
                : 2 * SIZEOF_USER_CAP_DATA_STRUCT);
    if (call.kind() == CAPSET) {
      return Structs.read(call, data, none.capacity()).equals(none) ? 0 : -Errno.EPERM;
    }
    if (data != 0) {
      Structs.write(call, data, none);
    }
    return 0;
  }
}
