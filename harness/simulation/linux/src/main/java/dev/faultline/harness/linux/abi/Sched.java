package dev.faultline.harness.linux.abi;

/** Creation of processes, threads and namespaces. See clone(2) and {@code <linux/sched.h>}. */
public final class Sched {

  // Flags of clone(2) and unshare(2).
  public static final long CLONE_VM = 0x100;
  public static final long CLONE_FILES = 0x400;
  public static final long CLONE_PIDFD = 0x1000;
  public static final long CLONE_VFORK = 0x4000;
  public static final long CLONE_THREAD = 0x10000;
  public static final int CLONE_NEWNS = 0x20000;
  public static final long CLONE_PARENT_SETTID = 0x100000;
  public static final long CLONE_CHILD_CLEARTID = 0x200000;
  public static final long CLONE_UNTRACED = 0x800000;
  public static final long CLONE_CHILD_SETTID = 0x1000000;
  public static final int CLONE_NEWUSER = 0x10000000;

  // Member offsets of struct clone_args.
  public static final int CLONE_ARGS_FLAGS = 0;
  public static final int CLONE_ARGS_PIDFD = 8;
  public static final int CLONE_ARGS_CHILD_TID = 16;
  public static final int CLONE_ARGS_PARENT_TID = 24;

  // Scheduling policies. See sched(7).
  public static final int SCHED_OTHER = 0;
  public static final int SCHED_FIFO = 1;
  public static final int SCHED_RR = 2;
  public static final int SCHED_BATCH = 3;
  public static final int SCHED_IDLE = 5;
  public static final int SCHED_RESET_ON_FORK = 0x40000000;

  // personality(2).
  public static final int ADDR_NO_RANDOMIZE = 0x40000;

  // Flags of glibc's posix_spawn(3).
  public static final int POSIX_SPAWN_SETSIGDEF = 4;
  public static final int POSIX_SPAWN_SETSIGMASK = 8;
  public static final int POSIX_SPAWN_SETSID = 128;

  private Sched() {}
}
