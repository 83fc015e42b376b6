package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STATX;
import static dev.faultline.harness.linux.abi.Stat.STATX_BASIC_STATS;
import static dev.faultline.harness.linux.abi.Stat.STX_BLKSIZE;
import static dev.faultline.harness.linux.abi.Stat.STX_GID;
import static dev.faultline.harness.linux.abi.Stat.STX_INO;
import static dev.faultline.harness.linux.abi.Stat.STX_MASK;
import static dev.faultline.harness.linux.abi.Stat.STX_MODE;
import static dev.faultline.harness.linux.abi.Stat.STX_NLINK;
import static dev.faultline.harness.linux.abi.Stat.STX_UID;
import static dev.faultline.harness.linux.abi.Stat.S_IFCHR;
import static dev.faultline.harness.linux.abi.Stat.S_IFIFO;
import static dev.faultline.harness.linux.abi.Stat.S_IFLNK;
import static dev.faultline.harness.linux.abi.Stat.S_IFSOCK;
import static dev.faultline.harness.linux.abi.Stat.S_IRWXU;

import dev.faultline.harness.linux.fs.FileMetadata;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.PidFd;
import dev.faultline.harness.linux.task.SignalFd;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Epoll;
import dev.faultline.harness.simulation.kernel.EventFd;
import dev.faultline.harness.simulation.kernel.PipeEnd;
import java.nio.ByteBuffer;

/** The metadata of emulated files. Programs such as diff(1) tell pipes apart by inode number. */
final class EmulatedInodes {

  private EmulatedInodes() {}

  /** Completes a call of the stat(2) family. Sizes and timestamps are 0. */
  static long stat(Call call, Descriptor file) throws BadAddressException {
    int mode =
        switch (file) {
          case DevRandom _ -> S_IFCHR | 0666;
          case PipeEnd _ -> S_IFIFO | 0600;
          default -> FdCalls.isSocket(file) ? S_IFSOCK | 0777 : 0600;
        };
    return writeStatStruct(call, file, mode);
  }

  /** Like {@link #stat}, for the file's link in {@code /proc/PID/fd}. */
  static long statLink(Call call, Descriptor file) throws BadAddressException {
    return writeStatStruct(call, file, S_IFLNK | S_IRWXU);
  }

  /** Returns the contents of the file's link in {@code /proc/PID/fd}. */
  static String linkTarget(Call call, Descriptor file) {
    return switch (file) {
      case DevRandom _ -> "/dev/urandom";
      case PipeEnd _ -> "pipe:[" + inodeNumber(call, file) + "]";
      case Epoll _ -> "anon_inode:[eventpoll]";
      case EventFd _ -> "anon_inode:[eventfd]";
      case TimerFd _ -> "anon_inode:[timerfd]";
      case SignalFd _ -> "anon_inode:[signalfd]";
      case PidFd _ -> "anon_inode:[pidfd]";
      case Inotify _ -> "anon_inode:inotify";
      default -> "socket:[" + inodeNumber(call, file) + "]";
    };
  }

  private static long inodeNumber(Call call, Descriptor file) {
    return call.process().node().inodeNumber(file instanceof PipeEnd end ? end.pipe() : file);
  }

  private static long writeStatStruct(Call call, Descriptor file, int mode)
      throws BadAddressException {
    ByteBuffer statx =
        Structs.allocate(SIZEOF_STATX)
            .putInt(STX_MASK, STATX_BASIC_STATS)
            .putInt(STX_BLKSIZE, PAGE_SIZE)
            .putInt(STX_NLINK, 1)
            .putInt(STX_UID, call.credentials().user().effective())
            .putInt(STX_GID, call.credentials().group().effective())
            .putShort(STX_MODE, (short) mode)
            .putLong(STX_INO, inodeNumber(call, file));
    switch (call.syscall()) {
      case STATX -> Structs.write(call, call.argument(4), statx);
      case NEWFSTATAT -> Structs.write(call, call.argument(2), FileMetadata.toStat(statx));
      default -> Structs.write(call, call.argument(1), FileMetadata.toStat(statx));
    }
    return 0;
  }
}
