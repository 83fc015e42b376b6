package dev.faultline.harness.linux.abi;

/** Memory mappings. See mmap(2) and memfd_create(2). */
public final class Mman {

  // The page size of x86-64, in bytes.
  public static final int PAGE_SIZE = 4096;

  // Protections.
  public static final int PROT_READ = 1;
  public static final int PROT_WRITE = 2;
  public static final int PROT_EXEC = 4;

  // Flags of mmap(2).
  public static final int MAP_SHARED = 1;
  public static final int MAP_PRIVATE = 2;
  public static final int MAP_FIXED = 0x10;
  public static final int MAP_ANONYMOUS = 0x20;

  // Flags of msync(2).
  public static final int MS_ASYNC = 1;
  public static final int MS_SYNC = 4;

  // memfd_create(2).
  public static final int MFD_CLOEXEC = 1;

  // Flags of mlockall(2).
  public static final int MCL_CURRENT = 1;
  public static final int MCL_FUTURE = 2;
  public static final int MCL_ONFAULT = 4;

  private Mman() {}
}
