package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Capability.CAP_LAST_CAP;
import static dev.faultline.harness.linux.abi.Capability.CAP_SETGID;
import static dev.faultline.harness.linux.abi.Capability.CAP_SETUID;
import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_1;
import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_2;
import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_3;
import static dev.faultline.harness.linux.abi.Capability.NGROUPS_MAX;
import static dev.faultline.harness.linux.abi.Capability.PR_GET_CHILD_SUBREAPER;
import static dev.faultline.harness.linux.abi.Capability.PR_SET_CHILD_SUBREAPER;
import static dev.faultline.harness.linux.abi.Capability.SIZEOF_USER_CAP_DATA_STRUCT;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.fs.FileMetadata;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.IdSet;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.OwnerTracker;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.task.ThreadCapabilities;
import dev.faultline.harness.linux.task.ThreadCredentials;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Handles the calls for user ids, group ids and capabilities. See {@link ThreadCredentials}. */
final class UserCalls implements SyscallHandler {
  private static final List<Integer> CAPABILITY_VERSIONS =
      List.of(LINUX_CAPABILITY_VERSION_1, LINUX_CAPABILITY_VERSION_2, LINUX_CAPABILITY_VERSION_3);

  void registerIn(SyscallTable table) {
    table.register(
        this, GETUID, GETEUID, GETGID, GETEGID, GETRESUID, GETRESGID, GETGROUPS, SETUID, SETGID,
        SETREUID, SETREGID, SETRESUID, SETRESGID, SETFSUID, SETFSGID, SETGROUPS, CHOWN, LCHOWN,
        FCHOWN, FCHOWNAT, CAPGET, CAPSET);
    table.registerUnscheduled(UserCalls::prctl, PRCTL);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    ThreadCredentials caller = call.credentials();
    return switch (call.syscall()) {
      case GETUID -> Integer.toUnsignedLong(caller.user().real());
      case GETEUID -> Integer.toUnsignedLong(caller.user().effective());
      case GETGID -> Integer.toUnsignedLong(caller.group().real());
      case GETEGID -> Integer.toUnsignedLong(caller.group().effective());
      case GETRESUID -> getresuid(call, caller.user());
      case GETRESGID -> getresuid(call, caller.group());
      case GETGROUPS -> getgroups(call);
      case SETUID, SETREUID, SETRESUID, SETFSUID ->
          setIds(call, caller.user(), CAP_SETUID, caller::setUser);
      case SETGID, SETREGID, SETRESGID, SETFSGID ->
          setIds(call, caller.group(), CAP_SETGID, caller::setGroup);
      case SETGROUPS -> setgroups(call);
      case CHOWN, LCHOWN, FCHOWN -> chown(call, 1);
      case FCHOWNAT -> chown(call, 2);
      default -> capgetOrCapset(call);
    };
  }

  /** Implements getresuid(2) and getresgid(2). */
  private static long getresuid(Call call, IdSet ids) throws BadAddressException {
    Structs.writeInt(call, call.argument(0), ids.real());
    Structs.writeInt(call, call.argument(1), ids.effective());
    Structs.writeInt(call, call.argument(2), ids.saved());
    return 0;
  }

  /** Implements getgroups(2). */
  private static long getgroups(Call call) throws BadAddressException {
    List<Integer> groups = call.credentials().supplementaryGroups();
    int capacity = (int) call.argument(0);
    if (capacity != 0 && capacity < groups.size()) {
      return -Errno.EINVAL;
    }
    for (int i = 0; i < Math.min(capacity, groups.size()); i++) {
      Structs.writeInt(call, call.argument(1) + (long) i * Integer.BYTES, groups.get(i));
    }
    return groups.size();
  }

  /** Implements setgroups(2). */
  private static long setgroups(Call call) throws BadAddressException {
    int count = (int) call.argument(0);
    if (!call.credentials().capabilities().has(CAP_SETGID)) {
      return -Errno.EPERM;
    }
    if (count < 0 || count > NGROUPS_MAX) {
      return -Errno.EINVAL;
    }
    List<Integer> groups = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      groups.add(Structs.readInt(call, call.argument(1) + i * Integer.BYTES));
    }
    call.credentials().setSupplementaryGroups(groups);
    return 0;
  }

  /**
   * Implements setuid(2), setreuid(2), setresuid(2), setfsuid(2) and their counterparts for groups.
   */
  private static long setIds(Call call, IdSet ids, int capability, Consumer<IdSet> setter) {
    boolean isPrivileged = call.credentials().capabilities().has(capability);
    int first = (int) call.argument(0);
    int second = (int) call.argument(1);
    if (first == IdSet.UNCHANGED && (call.syscall() == SETUID || call.syscall() == SETGID)) {
      return -Errno.EINVAL;
    }
    IdSet next =
        switch (call.syscall()) {
          case SETUID, SETGID -> ids.setuid(first, isPrivileged);
          case SETREUID, SETREGID -> ids.setreuid(first, second, isPrivileged);
          case SETRESUID, SETRESGID ->
              ids.setresuid(first, second, (int) call.argument(2), isPrivileged);
          default -> ids.setfsuid(first, isPrivileged);
        };
    if (next != null) {
      setter.accept(next);
    }
    if (call.syscall() == SETFSUID || call.syscall() == SETFSGID) {
      return Integer.toUnsignedLong(ids.fileSystem());
    }
    return next == null ? -Errno.EPERM : 0;
  }

  /**
   * Implements the chown(2) family. The kernel checks the file, but its real owner never changes.
   */
  private static long chown(Call call, int ownerIndex) throws BadAddressException {
    long[] arguments = call.arguments();
    int uid = (int) arguments[ownerIndex];
    int gid = (int) arguments[ownerIndex + 1];
    OwnerTracker owners = call.process().node().owners();
    int self = FileMetadata.UID;
    if (owners == null && (IdSet.orElse(uid, self) != self || IdSet.orElse(gid, self) != self)) {
      return -Errno.EPERM;
    }
    arguments[ownerIndex] = IdSet.UNCHANGED;
    arguments[ownerIndex + 1] = IdSet.UNCHANGED;
    return owners == null
        ? call.inject(call.syscall(), arguments)
        : owners.chown(call, uid, gid, arguments);
  }

  /** Implements capget(2) and capset(2). */
  private static long capgetOrCapset(Call call) throws BadAddressException {
    int version = Structs.readInt(call, call.argument(0));
    boolean isProbe = call.syscall() == CAPGET && call.argument(1) == 0;
    if (!CAPABILITY_VERSIONS.contains(version)) {
      Structs.writeInt(call, call.argument(0), LINUX_CAPABILITY_VERSION_3);
      return isProbe ? 0 : -Errno.EINVAL;
    }
    if (isProbe) {
      return 0;
    }
    int words = version == LINUX_CAPABILITY_VERSION_1 ? 1 : 2;
    int tid = Structs.readInt(call, call.argument(0) + Integer.BYTES);
    Call target = tid == 0 ? call : call.process().node().thread(tid);
    if (call.syscall() == CAPSET) {
      return call.equals(target) ? capset(call, words) : -Errno.EPERM;
    }
    return target == null ? -Errno.ESRCH : capget(call, target.credentials().capabilities(), words);
  }

  private static long capget(Call call, ThreadCapabilities capabilities, int words)
      throws BadAddressException {
    ByteBuffer data = Structs.allocate(words * SIZEOF_USER_CAP_DATA_STRUCT);
    for (int word = 0; word < words; word++) {
      for (long set : capabilities.capget()) {
        data.putInt((int) (set >>> (word * Integer.SIZE)));
      }
    }
    Structs.write(call, call.argument(1), data);
    return 0;
  }

  private static long capset(Call call, int words) throws BadAddressException {
    ByteBuffer data = Structs.read(call, call.argument(1), words * SIZEOF_USER_CAP_DATA_STRUCT);
    long known = (2L << CAP_LAST_CAP) - 1;
    long[] sets = new long[3];
    for (int word = 0; word < words; word++) {
      for (int i = 0; i < sets.length; i++) {
        sets[i] |= (Integer.toUnsignedLong(data.getInt()) << (word * Integer.SIZE)) & known;
      }
    }
    return call.credentials().capabilities().capset(sets[0], sets[1], sets[2]);
  }

  /** Implements prctl(2), which stops only in a container. */
  private static long prctl(Call call) throws BadAddressException {
    LinuxProcess process = call.process();
    int operation = (int) call.argument(0);
    return switch (operation) {
      case PR_SET_CHILD_SUBREAPER -> {
        process.setSubreaper(call.argument(1) != 0);
        yield process.isInit() ? 0 : PASS_THROUGH; // For the kernel, process 1 must remain one.
      }
      case PR_GET_CHILD_SUBREAPER -> {
        Structs.writeInt(call, call.argument(1), process.isSubreaper() ? 1 : 0);
        yield 0;
      }
      default ->
          call.credentials().capabilities().prctl(operation, call.argument(1), call.argument(2));
    };
  }
}
