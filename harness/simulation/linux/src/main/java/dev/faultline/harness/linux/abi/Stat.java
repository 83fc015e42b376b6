package dev.faultline.harness.linux.abi;

/** File metadata and directory entries. See stat(2), statx(2), statfs(2) and getdents(2). */
public final class Stat {

  // File types and permissions. See inode(7).
  public static final int S_IFMT = 0170000;
  public static final int S_IFSOCK = 0140000;
  public static final int S_IFLNK = 0120000;
  public static final int S_IFREG = 0100000;
  public static final int S_IFBLK = 060000;
  public static final int S_IFDIR = 040000;
  public static final int S_IFCHR = 020000;
  public static final int S_IFIFO = 010000;
  public static final int ALLPERMS = 07777;
  public static final int S_ISUID = 04000;
  public static final int S_ISGID = 02000;
  public static final int S_IRWXU = 0700;
  public static final int S_IRUSR = 0400;

  // Size and member offsets of struct stat.
  public static final int SIZEOF_STAT = 144;
  public static final int ST_DEV = 0;
  public static final int ST_INO = 8;
  public static final int ST_MODE = 24;
  public static final int ST_SIZE = 48;

  // Masks of statx(2).
  public static final int STATX_BASIC_STATS = 0x7ff;
  public static final int STATX_ALL = 0xfff;

  // Size and member offsets of struct statx.
  public static final int SIZEOF_STATX = 256;
  public static final int STX_MASK = 0;
  public static final int STX_BLKSIZE = 4;
  public static final int STX_NLINK = 16;
  public static final int STX_UID = 20;
  public static final int STX_GID = 24;
  public static final int STX_MODE = 28;
  public static final int STX_INO = 32;
  public static final int STX_SIZE = 40;
  public static final int STX_BLOCKS = 48;
  public static final int STX_ATIME = 64;
  public static final int STX_BTIME = 80;
  public static final int STX_CTIME = 96;
  public static final int STX_MTIME = 112;
  public static final int STX_RDEV_MAJOR = 128;
  public static final int STX_DEV_MAJOR = 136;
  public static final int STX_DEV_MINOR = 140;
  public static final int STX_MNT_ID = 144;

  // utimensat(2).
  public static final int UTIME_NOW = 0x3fffffff;
  public static final int UTIME_OMIT = 0x3ffffffe;

  // Size of struct statfs.
  public static final int SIZEOF_STATFS = 120;

  // A file system type of statfs(2).
  public static final int EXT4_SUPER_MAGIC = 0xef53;

  // Member offsets of struct linux_dirent64.
  public static final int D_RECLEN = 16;
  public static final int D_TYPE = 18;
  public static final int D_NAME = 19;

  // Values of d_type.
  public static final byte DT_DIR = 4;
  public static final byte DT_LNK = 10;

  // Limits of path resolution. See path_resolution(7).
  public static final int PATH_MAX = 4096;
  public static final int NAME_MAX = 255;
  public static final int MAXSYMLINKS = 40;

  private Stat() {}
}
