package dev.faultline.harness.linux.abi;

/**
 * System V semaphores. See semget(2), semop(2) and semctl(2). Keys and commands are in {@link Shm}.
 */
public final class Sem {

  // Flags of semop(2).
  public static final int IPC_NOWAIT = 04000;
  public static final int SEM_UNDO = 0x1000;

  // Commands of semctl(2).
  public static final int IPC_SET = 1;
  public static final int GETPID = 11;
  public static final int GETVAL = 12;
  public static final int GETALL = 13;
  public static final int GETNCNT = 14;
  public static final int GETZCNT = 15;
  public static final int SETVAL = 16;
  public static final int SETALL = 17;

  // The most semaphores in a set, the most operations in a call, and the largest value.
  public static final int SEMMSL = 32_000;
  public static final int SEMOPM = 500;
  public static final int SEMVMX = 32_767;

  // Size of struct sembuf.
  public static final int SIZEOF_SEMBUF = 6;

  // Size and member offsets of struct semid_ds.
  public static final int SIZEOF_SEMID_DS = 104;
  public static final int SEM_PERM_MODE = 20;
  public static final int SEM_OTIME = 48;

  public static final int SEM_NSEMS = 80;

  private Sem() {}
}
