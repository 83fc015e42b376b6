package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import java.nio.ByteBuffer;

/** An emulated eventfd: a 64-bit counter that is readable while it is nonzero. See eventfd(2). */
public final class EventFd extends Descriptor {

  /** The maximum value of the counter, 2^64 - 2, as an unsigned number. */
  private static final long MAX_COUNT = -2;

  private final boolean isSemaphore;
  private long count;

  /**
   * Creates an eventfd with the initial value {@code count}.
   *
   * @param isSemaphore whether a read decrements the counter by 1 instead of resetting it
   *     (EFD_SEMAPHORE)
   */
  public EventFd(DescriptorOwner owner, long count, boolean isSemaphore) {
    super(owner);
    this.count = count;
    this.isSemaphore = isSemaphore;
  }

  @Override
  protected int events() {
    return (count == 0 ? 0 : POLLIN) | (Long.compareUnsigned(count, MAX_COUNT) < 0 ? POLLOUT : 0);
  }

  /** Increments the counter and notifies watchers. */
  public void increment() {
    count++;
    changed(POLLIN);
  }

  /** Resets the counter to zero, and returns whether it was nonzero. */
  public boolean clear() {
    boolean wasNonzero = count != 0;
    count = 0;
    return wasNonzero;
  }

  @Override
  public int read(ByteBuffer to) {
    if (to.remaining() < Long.BYTES) {
      return -Errno.EINVAL;
    }
    if (count == 0) {
      return -Errno.EAGAIN;
    }
    long value = isSemaphore ? 1 : count;
    to.putLong(value);
    count -= value;
    changed(POLLOUT);
    return Long.BYTES;
  }

  @Override
  public int write(ByteBuffer from) {
    if (from.remaining() < Long.BYTES) {
      return -Errno.EINVAL;
    }
    long added = from.getLong();
    if (added == -1) {
      return -Errno.EINVAL;
    }
    if (Long.compareUnsigned(added, MAX_COUNT - count) > 0) {
      return -Errno.EAGAIN;
    }
    count += added;
    changed(POLLIN);
    return Long.BYTES;
  }

  @Override
  protected void onClose() {}
}
