package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Mman.MCL_CURRENT;
import static dev.faultline.harness.linux.abi.Mman.MCL_FUTURE;
import static dev.faultline.harness.linux.abi.Mman.MCL_ONFAULT;
import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Resource.SIZEOF_RUSAGE;
import static dev.faultline.harness.linux.abi.Resource.SIZEOF_SYSINFO;
import static dev.faultline.harness.linux.abi.Resource.SYSINFO_FREERAM;
import static dev.faultline.harness.linux.abi.Resource.SYSINFO_MEM_UNIT;
import static dev.faultline.harness.linux.abi.Resource.SYSINFO_PROCS;
import static dev.faultline.harness.linux.abi.Resource.SYSINFO_TOTALRAM;
import static dev.faultline.harness.linux.abi.Resource.SYSINFO_UPTIME;
import static dev.faultline.harness.linux.abi.Resource.UTSNAME_LENGTH;
import static dev.faultline.harness.linux.abi.Stat.EXT4_SUPER_MAGIC;
import static dev.faultline.harness.linux.abi.Stat.NAME_MAX;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STATFS;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.SystemCall.MLOCKALL;
import static dev.faultline.harness.linux.abi.SystemCall.MUNLOCKALL;
import static dev.faultline.harness.linux.abi.Time.USER_HZ;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.MachineBoot;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/**
 * Handles the calls that describe the machine and its limits, and getrandom(2). The results do not
 * depend on the host.
 */
record SystemInfoCalls(LongSupplier now, LoopbackNetwork network) implements SyscallHandler {

  private static final long MEMORY_BYTES = 4L << 30;
  private static final int MAX_RANDOM_BYTES = 1 << 20;
  private static final int RESIDENT_KIB = 50_000;

  void registerIn(SyscallTable table) {
    table.register(
        this,
        UNAME,
        SYSINFO,
        STATFS,
        FSTATFS,
        GETCPU,
        GETRUSAGE,
        GETRANDOM,
        GETRLIMIT,
        SETRLIMIT,
        PRLIMIT64,
        IOPRIO_GET,
        IOPRIO_SET,
        PERSONALITY,
        MLOCKALL,
        MUNLOCKALL,
        SYNC);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    long arg0 = call.argument(0);
    long arg1 = call.argument(1);
    switch (call.syscall()) {
      case UNAME -> call.write(arg0, uname(call.process().node().hostName(network)));
      case SYSINFO -> call.write(arg0, sysinfo(call.process().node().boot()));
      case STATFS -> {
        long error = call.inject(ACCESS, arg0, 0);
        if (error < 0) {
          return error;
        }
        call.write(arg1, statfs());
      }
      case FSTATFS -> {
        if (FdInfo.of(call, arg0) == null) {
          return -Errno.EBADF;
        }
        call.write(arg1, statfs());
      }
      case GETCPU -> {
        for (long each : new long[] {arg0, arg1}) {
          if (each != 0) {
            call.write(each, new byte[Integer.BYTES]);
          }
        }
      }
      case GETRUSAGE -> {
        if (Math.abs((int) arg0) > 1) {
          return -Errno.EINVAL;
        }
        call.write(arg1, getrusage());
      }
      case GETRANDOM -> {
        return getrandom(call, arg0, arg1);
      }
      case GETRLIMIT -> {
        return call.process().limits().prlimit(call, (int) arg0, 0, arg1);
      }
      case SETRLIMIT -> {
        return call.process().limits().prlimit(call, (int) arg0, arg1, 0);
      }
      case PRLIMIT64 -> {
        return prlimit64(call, arg0, arg1);
      }
      case MLOCKALL -> { // Swapping cannot be observed in virtual time, so nothing is locked.
        int flags = (int) arg0;
        return (flags & ~MCL_ONFAULT) == 0
                || (flags & ~(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT)) != 0
            ? -Errno.EINVAL
            : 0;
      }

      default -> {
        // The remaining calls return 0 and have no effect.
      }
    }
    return 0;
  }

  /** Implements getrandom(2) with the node's seeded generator. The flags are ignored. */
  private static long getrandom(Call call, long address, long length) throws BadAddressException {
    byte[] bytes = new byte[(int) Math.min(length, MAX_RANDOM_BYTES)];
    call.process().node().random().nextBytes(bytes);
    call.write(address, bytes);
    return bytes.length;
  }

  /** Implements prlimit(2). */
  private static long prlimit64(Call call, long pid, long resource) throws BadAddressException {
    LinuxProcess target = pid == 0 ? call.process() : call.process().node().process((int) pid);
    return target == null
        ? -Errno.ESRCH
        : target.limits().prlimit(call, (int) resource, call.argument(2), call.argument(3));
  }

  /** Returns the {@code struct utsname} of uname(2). */
  private static byte[] uname(String hostName) {
    String[] names = {"Linux", hostName, "6.1.0", "#1", "x86_64", "(none)"};
    ByteBuffer utsname = Structs.allocate(names.length * UTSNAME_LENGTH);
    for (int i = 0; i < names.length; i++) {
      utsname.put(i * UTSNAME_LENGTH, names[i].getBytes(StandardCharsets.UTF_8));
    }
    return Structs.bytes(utsname);
  }

  /** Returns the {@code struct sysinfo} of sysinfo(2). */
  private static byte[] sysinfo(MachineBoot boot) {
    return Structs.allocate(SIZEOF_SYSINFO)
        .putLong(SYSINFO_UPTIME, boot.uptimeTicks() / USER_HZ)
        .putLong(SYSINFO_TOTALRAM, MEMORY_BYTES)
        .putLong(SYSINFO_FREERAM, MEMORY_BYTES / 2)
        .putShort(SYSINFO_PROCS, (short) 50)
        .putInt(SYSINFO_MEM_UNIT, 1)
        .array();
  }

  /** Returns the {@code struct statfs} of statfs(2), for a 100 GiB ext4 file system. */
  private static byte[] statfs() {
    long blocks = 25L << 20;
    return Structs.allocate(SIZEOF_STATFS)
        .putLong(EXT4_SUPER_MAGIC)
        .putLong(PAGE_SIZE)
        .putLong(blocks)
        .putLong(blocks / 5 * 4)
        .putLong(blocks / 5 * 4)
        .putLong(1 << 20)
        .putLong(1 << 20)
        .putLong(0)
        .putLong(NAME_MAX)
        .putLong(PAGE_SIZE)
        .array();
  }

  /** Returns the {@code struct rusage} of getrusage(2). */
  private byte[] getrusage() {
    return Structs.allocate(SIZEOF_RUSAGE)
        .put(TimeStructs.timeval(LinuxClock.cpuNanos(now.getAsLong())))
        .put(TimeStructs.timeval(0))
        .putLong(RESIDENT_KIB)
        .array();
  }
}
