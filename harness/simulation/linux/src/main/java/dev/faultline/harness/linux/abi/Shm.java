package dev.faultline.harness.linux.abi;

/** System V shared memory. See shmget(2), shmop(2) and shmctl(2). */
public final class Shm {

  // Key and flags of shmget(2).
  public static final int IPC_PRIVATE = 0;
  public static final int IPC_CREAT = 01000;
  public static final int IPC_EXCL = 02000;

  // shmat(2).
  public static final int SHM_RDONLY = 010000;

  // Commands of shmctl(2).
  public static final int IPC_RMID = 0;
  public static final int IPC_STAT = 2;

  // The mode bit of a segment that is marked for removal.
  public static final int SHM_DEST = 01000;

  // Size and member offsets of struct shmid_ds.
  public static final int SIZEOF_SHMID_DS = 112;
  public static final int SHM_PERM_MODE = 20;
  public static final int SHM_SEGSZ = 48;
  public static final int SHM_ATIME = 56;
  public static final int SHM_NATTCH = 88;

  private Shm() {}
}
