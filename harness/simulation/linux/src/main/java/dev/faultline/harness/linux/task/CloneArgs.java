package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Sched.CLONE_ARGS_CHILD_TID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_ARGS_FLAGS;
import static dev.faultline.harness.linux.abi.Sched.CLONE_ARGS_PARENT_TID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_ARGS_PIDFD;
import static dev.faultline.harness.linux.abi.Sched.CLONE_CHILD_CLEARTID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_CHILD_SETTID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_FILES;
import static dev.faultline.harness.linux.abi.Sched.CLONE_PARENT_SETTID;
import static dev.faultline.harness.linux.abi.Sched.CLONE_PIDFD;
import static dev.faultline.harness.linux.abi.Sched.CLONE_THREAD;
import static dev.faultline.harness.linux.abi.Sched.CLONE_UNTRACED;
import static dev.faultline.harness.linux.abi.Sched.CLONE_VFORK;
import static dev.faultline.harness.linux.abi.Sched.CLONE_VM;

import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import java.nio.ByteBuffer;

/**
 * The decoded arguments of a fork(2), vfork(2), clone(2) or clone3(2) call.
 *
 * @param flags the CLONE_* flags
 * @param parentTidAddress where CLONE_PARENT_SETTID stores the new thread's id
 * @param childTidAddress where CLONE_CHILD_SETTID stores it, and what CLONE_CHILD_CLEARTID clears
 * @param pidfdAddress where CLONE_PIDFD stores a descriptor for the child
 */
public record CloneArgs(
    long flags, long parentTidAddress, long childTidAddress, long pidfdAddress) {

  /** The number of leading members of struct clone_args: flags, pidfd, child_tid, parent_tid. */
  private static final int MEMBERS_READ = 4;

  /** Decodes the call that {@code thread} is stopped in. */
  public static CloneArgs of(LinuxThread thread) throws BadAddressException {
    return switch (thread.syscall()) {
      case FORK -> new CloneArgs(0, 0, 0, 0);
      case VFORK -> new CloneArgs(CLONE_VM | CLONE_VFORK, 0, 0, 0);
      case CLONE ->
          new CloneArgs(
              thread.argument(0), thread.argument(2), thread.argument(3), thread.argument(2));
      case CLONE3 -> {
        ByteBuffer data = Structs.of(thread.read(thread.argument(0), MEMBERS_READ * Long.BYTES));
        yield new CloneArgs(
            data.getLong(CLONE_ARGS_FLAGS),
            data.getLong(CLONE_ARGS_PARENT_TID),
            data.getLong(CLONE_ARGS_CHILD_TID),
            data.getLong(CLONE_ARGS_PIDFD));
      }
      default ->
          throw new IllegalStateException(
              thread.syscall() + " does not create a thread or a process");
    };
  }

  private boolean has(long flag) {
    return (flags & flag) != 0;
  }

  public boolean isUntraced() {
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

  /** Returns whether the caller is suspended until the child calls execve(2) or exits. */
  boolean isVfork() {
    return has(CLONE_VFORK);
  }

  boolean opensPidfd() {
    return has(CLONE_PIDFD);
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
