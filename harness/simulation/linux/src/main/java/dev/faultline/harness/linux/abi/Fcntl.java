package dev.faultline.harness.linux.abi;

/**
 * Constants for opening, controlling and locking files. See open(2), fcntl(2) and {@code
 * <fcntl.h>}.
 */
public final class Fcntl {

  // Flags of open(2).
  public static final int O_RDONLY = 0;
  public static final int O_WRONLY = 1;
  public static final int O_RDWR = 2;
  public static final int O_ACCMODE = 3;
  public static final int O_CREAT = 0x40;
  public static final int O_EXCL = 0x80;
  public static final int O_TRUNC = 0x200;
  public static final int O_APPEND = 0x400;
  public static final int O_NONBLOCK = 0x800;
  public static final int O_DSYNC = 0x1000;
  public static final int O_SYNC = 0x101000;
  public static final int O_DIRECT = 0x4000;
  public static final int O_DIRECTORY = 0x10000;
  public static final int O_NOFOLLOW = 0x20000;
  public static final int O_CLOEXEC = 0x80000;
  public static final int O_PATH = 0x200000;

  // Directory descriptor and flags of openat(2) and the other *at calls.
  public static final int AT_FDCWD = -100;
  public static final int AT_SYMLINK_NOFOLLOW = 0x100;
  public static final int AT_REMOVEDIR = 0x200;
  public static final int AT_EACCESS = 0x200;
  public static final int AT_SYMLINK_FOLLOW = 0x400;
  public static final int AT_EMPTY_PATH = 0x1000;
  public static final int AT_RECURSIVE = 0x8000;

  // Commands of fcntl(2).
  public static final int F_DUPFD = 0;
  public static final int F_GETFD = 1;
  public static final int F_SETFD = 2;
  public static final int F_GETFL = 3;
  public static final int F_SETFL = 4;
  public static final int F_GETLK = 5;
  public static final int F_SETLKW = 7;
  public static final int F_SETOWN = 8;
  public static final int F_GETOWN = 9;
  public static final int F_SETSIG = 10;
  public static final int F_GETSIG = 11;
  public static final int F_SETOWN_EX = 15;
  public static final int F_GETOWN_EX = 16;
  public static final int F_OFD_GETLK = 36;
  public static final int F_OFD_SETLKW = 38;
  public static final int F_DUPFD_CLOEXEC = 1030;
  public static final int F_SETPIPE_SZ = 1031;
  public static final int F_GETPIPE_SZ = 1032;

  // The descriptor flag of F_GETFD and F_SETFD.
  public static final int FD_CLOEXEC = 1;

  // Member offsets of struct flock.
  public static final int L_PID = 24;

  // lseek(2).
  public static final int SEEK_SET = 0;
  public static final int SEEK_CUR = 1;
  public static final int SEEK_DATA = 3;

  // pidfd_open(2), since Linux 6.9.
  public static final int PIDFD_THREAD = O_EXCL;

  // flock(2).
  public static final int LOCK_NB = 4;

  // close_range(2).
  public static final int CLOSE_RANGE_CLOEXEC = 4;

  // fallocate(2).
  public static final int FALLOC_FL_KEEP_SIZE = 1;
  public static final int FALLOC_FL_PUNCH_HOLE = 2;
  public static final int FALLOC_FL_ZERO_RANGE = 0x10;

  // renameat2(2).
  public static final int RENAME_EXCHANGE = 2;

  // splice(2).
  public static final int SPLICE_F_NONBLOCK = 2;

  // The status flag for signal-driven I/O.
  public static final int O_ASYNC = 0x2000;

  // Types of the owner in struct f_owner_ex.
  public static final int F_OWNER_PID = 1;
  public static final int F_OWNER_PGRP = 2;

  // inotify_add_watch(2).
  public static final int IN_DONT_FOLLOW = 0x2000000;

  private Fcntl() {}
}
