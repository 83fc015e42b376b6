package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * How much a process may use, as it is told: the same for each user. The kernel has limits of its
 * own, a lower one for open files.
 */
final class ResourceLimits {

  private static final int COUNT = 16;
  private static final long NONE = -1;
  private static final int BYTES = 2 * Long.BYTES;

  // sys/resource.h.
  private static final int STACK = 3;
  private static final int CORE = 4;
  private static final int PROCESSES = 6;
  private static final int FILES = 7;
  private static final int PRIORITY = 13;
  private static final int REAL_TIME_PRIORITY = 14;

  private final long[] now = new long[COUNT];
  private final long[] most = new long[COUNT];

  /** Makes those that the first process of a node has. */
  ResourceLimits() {
    Arrays.fill(now, NONE);
    Arrays.fill(most, NONE);
    now[STACK] = 8 << 20;
    now[CORE] = 0;
    set(PROCESSES, 1 << 14);
    set(FILES, 1 << 16);
    set(PRIORITY, 0);
    set(REAL_TIME_PRIORITY, 0);
  }

  /** Makes those of a child. */
  ResourceLimits(ResourceLimits parent) {
    System.arraycopy(parent.now, 0, now, 0, COUNT);
    System.arraycopy(parent.most, 0, most, 0, COUNT);
  }

  private void set(int which, long value) {
    now[which] = value;
    most[which] = value;
  }

  /** Tells a limit where {@code oldAt} is not 0, and takes a new one from {@code newAt}. */
  long answer(Call call, int which, long newAt, long oldAt) throws BadAddressException {
    if (which < 0 || which >= COUNT) {
      return -Errno.EINVAL;
    }
    ByteBuffer old = Structs.room(BYTES).putLong(now[which]).putLong(most[which]);
    if (newAt != 0) {
      ByteBuffer wanted = Structs.read(call, newAt, BYTES);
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
