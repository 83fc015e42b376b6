package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Sched.CLONE_ARGS_CHILD_TID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_ARGS_FLAGS;
import static dev.faultline.harness.linux.abi.Sched.CLONE_ARGS_PARENT_TID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_CHILD_CLEARTID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_CHILD_SETTID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_FILES;
import static dev.faultline.harness.linux.abi.Sched.CLONE_PARENT_SETTID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_THREAD;
import static dev.faultline.harness.linux.abi.Sched.CLONE_UNTRACED;
import static dev.faultline.harness.linux.abi.Sched.CLONE_VFORK;
import static dev.faultline.harness.linux.abi.Sched.CLONE_VM;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * What a thread has asked for that makes another thread, or a process.
 *
 * @param flags those of clone(2)
 * @param parentTidAddress where the number of the new thread is written, for who makes it
 * @param childTidAddress where it is written for the new one, or 0 when that ends
 */
record CloneArgs(long flags, long parentTidAddress, long childTidAddress) {

  /** The beginning of struct clone_args: flags, pidfd, child_tid, parent_tid. */
  private static final int MEMBERS_READ = 4;

  /** Reads the call that {@code thread} has made. */
  static CloneArgs of(LinuxThread thread) throws BadAddressException {
    return switch (thread.syscall()) {
      case FORK -> new CloneArgs(0, 0, 0);
      case VFORK -> new CloneArgs(CLONE_VM | CLONE_VFORK, 0, 0);
      case CLONE -> new CloneArgs(thread.argument(0), thread.argument(2), thread.argument(3));
      case CLONE3 -> {
        ByteBuffer data =
            ByteBuffer.wrap(thread.read(thread.argument(0), MEMBERS_READ * Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        yield new CloneArgs(
            data.getLong(CLONE_ARGS_FLAGS),
            data.getLong(CLONE_ARGS_PARENT_TID),
            data.getLong(CLONE_ARGS_CHILD_TID));
      }
      default ->
          throw new IllegalStateException(
              thread.syscall() + " does not create a thread or a process");
    };
  }

  private boolean has(long flag) {
    return (flags & flag) != 0;
  }

  boolean isUntraced() {
    return has(CLONE_UNTRACED);
  }

  boolean isThread() {
    return has(CLONE_THREAD);
  }

  boolean sharesFdTable() {
    return has(CLONE_FILES);
  }

  boolean sharesMemory() {
    return has(CLONE_VM);
  }

  /** Tells whether the one that asks waits until the new process runs another program, or ends. */
  boolean isVfork() {
    return has(CLONE_VFORK);
  }

  boolean setsParentTid() {
    return has(CLONE_PARENT_SETTID);
  }

  boolean setsChildTid() {
    return has(CLONE_CHILD_SETTID);
  }

  boolean clearsChildTid() {
    return has(CLONE_CHILD_CLEARTID);
  }
}
