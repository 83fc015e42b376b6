package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Resource.RLIMIT_AS;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_CORE;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_CPU;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_DATA;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_FSIZE;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_NICE;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_NOFILE;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_NPROC;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_RTPRIO;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_STACK;
import static dev.faultline.harness.linux.abi.Resource.RLIM_INFINITY;
import static dev.faultline.harness.linux.abi.Resource.RLIM_NLIMITS;
import static dev.faultline.harness.linux.abi.Resource.SIZEOF_RLIMIT;

import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The resource limits that a process sees, which are the same on every host. Only RLIMIT_NOFILE is
 * enforced, by the {@link FdAllocator}. See getrlimit(2).
 */
public final class ResourceLimits {

  private final long[] softLimits = new long[RLIM_NLIMITS];
  private final long[] hardLimits = new long[RLIM_NLIMITS];

  /** Creates the limits of a node's main process. */
  ResourceLimits() {
    Arrays.fill(softLimits, RLIM_INFINITY);
    Arrays.fill(hardLimits, RLIM_INFINITY);
    softLimits[RLIMIT_STACK] = 8 << 20;
    softLimits[RLIMIT_CORE] = 0;
    setSoftAndHard(RLIMIT_NPROC, 1 << 14);
    setSoftAndHard(RLIMIT_NOFILE, 1 << 16);
    setSoftAndHard(RLIMIT_NICE, 0);
    setSoftAndHard(RLIMIT_RTPRIO, 0);
  }

  /** Copies the parent's limits for a child. */
  ResourceLimits(ResourceLimits parent) {
    System.arraycopy(parent.softLimits, 0, softLimits, 0, RLIM_NLIMITS);
    System.arraycopy(parent.hardLimits, 0, hardLimits, 0, RLIM_NLIMITS);
  }

  private void setSoftAndHard(int resource, long value) {
    softLimits[resource] = value;
    hardLimits[resource] = value;
  }

  /** Returns the soft RLIMIT_NOFILE. */
  long maxOpenFiles() {
    return softLimits[RLIMIT_NOFILE];
  }

  /** Implements prlimit(2), getrlimit(2) and setrlimit(2). Either address may be 0. */
  public long prlimit(Call call, int resource, long newAddress, long oldAddress)
      throws BadAddressException {
    if (resource < 0 || resource >= RLIM_NLIMITS) {
      return -Errno.EINVAL;
    }
    ByteBuffer old =
        Structs.allocate(SIZEOF_RLIMIT).putLong(softLimits[resource]).putLong(hardLimits[resource]);
    if (newAddress != 0) {
      ByteBuffer requested = Structs.read(call, newAddress, SIZEOF_RLIMIT);
      long soft = requested.getLong();
      long hard = requested.getLong();
      if (Long.compareUnsigned(soft, hard) > 0) {
        return -Errno.EINVAL;
      }
      if (Long.compareUnsigned(hard, hardLimits[resource]) > 0) {
        return -Errno.EPERM;
      }
      if (soft != softLimits[resource]) {
        reportIfIgnored(call, resource);
      }
      softLimits[resource] = soft;
      hardLimits[resource] = hard;
    }
    if (oldAddress != 0) {
      Structs.write(call, oldAddress, old);
    }
    return 0;
  }

  private static void reportIfIgnored(Call call, int resource) {
    String name =
        switch (resource) {
          case RLIMIT_CPU -> "RLIMIT_CPU";
          case RLIMIT_FSIZE -> "RLIMIT_FSIZE";
          case RLIMIT_DATA -> "RLIMIT_DATA";
          case RLIMIT_STACK -> "RLIMIT_STACK";
          case RLIMIT_NPROC -> "RLIMIT_NPROC";
          case RLIMIT_AS -> "RLIMIT_AS";
          default -> null;
        };
    if (name != null) {
      call.process().node().reportIgnored(name);
    }
  }
}
