package dev.faultline.harness.linux;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * What a thread has asked for that makes another thread, or a process.
 *
 * @param flags those of clone(2)
 * @param parentNumberAt where the number of the new thread is written, for who makes it
 * @param childNumberAt where it is written for the new one, or 0 when that ends
 */
record CloneArgs(long flags, long parentNumberAt, long childNumberAt) {

  // linux/sched.h.
  private static final long VM = 0x100;
  private static final long FILES = 0x400;
  private static final long VFORK = 0x4000;
  private static final long THREAD = 0x10000;
  private static final long PARENT_SETTID = 0x100000;
  private static final long CHILD_CLEARTID = 0x200000;
  private static final long CLONE_UNTRACED = 0x800000;
  private static final long CHILD_SETTID = 0x1000000;

  /** The beginning of struct clone_args: flags, pidfd, child_tid, parent_tid. */
  private static final int ARGUMENTS = 4;

  /** Reads the call that {@code thread} has made. */
  static CloneArgs of(LinuxThread thread) throws BadAddressException {
    return switch (thread.kind()) {
      case FORK -> new CloneArgs(0, 0, 0);
      case VFORK -> new CloneArgs(VM | VFORK, 0, 0);
      case CLONE -> new CloneArgs(thread.argument(0), thread.argument(2), thread.argument(3));
      case CLONE3 -> {
        ByteBuffer data =
            ByteBuffer.wrap(thread.read(thread.argument(0), ARGUMENTS * Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        yield new CloneArgs(data.getLong(0), data.getLong(24), data.getLong(16));
      }
      default ->
          throw new IllegalStateException(thread.kind() + " does not create a thread or a process");
    };
  }

  private boolean has(long flag) {
    return (flags & flag) != 0;
  }

  boolean isUntraced() {
    return has(CLONE_UNTRACED);
  }

  boolean isThread() {
    return has(THREAD);
  }

  boolean hasSameFiles() {
    return has(FILES);
  }

  boolean hasSameMemory() {
    return has(VM);
  }

  /** Tells whether the one that asks waits until the new process runs another program, or ends. */
  boolean isAwaited() {
    return has(VFORK);
  }

  boolean isToldToParent() {
    return has(PARENT_SETTID);
  }

  boolean isToldToChild() {
    return has(CHILD_SETTID);
  }

  boolean isClearedAtEnd() {
    return has(CHILD_CLEARTID);
  }
}
