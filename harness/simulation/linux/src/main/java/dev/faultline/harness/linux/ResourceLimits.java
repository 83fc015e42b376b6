package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Resource.RLIMIT_CORE;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_NICE;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_NOFILE;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_NPROC;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_RTPRIO;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_STACK;
import static dev.faultline.harness.linux.abi.Resource.RLIM_INFINITY;
import static dev.faultline.harness.linux.abi.Resource.RLIM_NLIMITS;
import static dev.faultline.harness.linux.abi.Resource.SIZEOF_RLIMIT;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * How much a process may use, as it is told: the same for each user. The kernel has limits of its
 * own, a lower one for open files.
 */
final class ResourceLimits {

  private final long[] now = new long[RLIM_NLIMITS];
  private final long[] most = new long[RLIM_NLIMITS];

  /** Makes those that the first process of a node has. */
  ResourceLimits() {
    Arrays.fill(now, RLIM_INFINITY);
    Arrays.fill(most, RLIM_INFINITY);
    now[RLIMIT_STACK] = 8 << 20;
    now[RLIMIT_CORE] = 0;
    set(RLIMIT_NPROC, 1 << 14);
    set(RLIMIT_NOFILE, 1 << 16);
    set(RLIMIT_NICE, 0);
    set(RLIMIT_RTPRIO, 0);
  }

  /** Makes those of a child. */
  ResourceLimits(ResourceLimits parent) {
    System.arraycopy(parent.now, 0, now, 0, RLIM_NLIMITS);
    System.arraycopy(parent.most, 0, most, 0, RLIM_NLIMITS);
  }

  private void set(int which, long value) {
    now[which] = value;
    most[which] = value;
  }

  /** Tells a limit where {@code oldAt} is not 0, and takes a new one from {@code newAt}. */
  long answer(Call call, int which, long newAt, long oldAt) throws BadAddressException {
    if (which < 0 || which >= RLIM_NLIMITS) {
      return -Errno.EINVAL;
    }
    ByteBuffer old = Structs.room(SIZEOF_RLIMIT).putLong(now[which]).putLong(most[which]);
    if (newAt != 0) {
      ByteBuffer wanted = Structs.read(call, newAt, SIZEOF_RLIMIT);
      long soft = wanted.getLong();
      long hard = wanted.getLong();
      if (Long.compareUnsigned(soft, hard) > 0) {
        return -Errno.EINVAL;
      }
      if (Long.compareUnsigned(hard, most[which]) > 0) {
        return -Errno.EPERM;
      }
      now[which] = soft;
      most[which] = hard;
    }
    if (oldAt != 0) {
      Structs.write(call, oldAt, old);
    }
    return 0;
  }
}
