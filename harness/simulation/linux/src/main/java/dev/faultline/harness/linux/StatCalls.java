package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.AT_EMPTY_PATH;
import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.AT_SYMLINK_NOFOLLOW;
import static dev.faultline.harness.linux.abi.Stat.PATH_MAX;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STATX;
import static dev.faultline.harness.linux.abi.Stat.STATX_ALL;
import static dev.faultline.harness.linux.abi.Stat.UTIME_NOW;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/** Answers what programs ask of real files beside their contents; see {@link FileMetadata}. */
final class StatCalls implements SyscallHandler {

  private final LongSupplier now;

  /** Makes them; {@code now} tells the time of the world. */
  StatCalls(LongSupplier now) {
    this.now = now;
  }

  void addTo(SyscallTable table) {
    table.put(this, STAT, LSTAT, FSTAT, NEWFSTATAT, STATX, UTIMENSAT);
  }

  /** Which file is meant: one that is open, or a path that begins at a folder. */
  private record Which(long folder, long path, long flags) {

    static Which open(long number) {
      return new Which(number, SharedPage.NOTHING, AT_EMPTY_PATH);
    }
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    long first = call.argument(0);
    long second = call.argument(1);
    return switch (call.kind()) {
      case STAT -> tell(call, new Which(AT_FDCWD, first, 0), second);
      case LSTAT -> tell(call, new Which(AT_FDCWD, first, AT_SYMLINK_NOFOLLOW), second);
      case FSTAT -> tell(call, Which.open(first), second);
      case NEWFSTATAT -> tell(call, new Which(first, second, call.argument(3)), call.argument(2));
      case STATX -> tell(call, new Which(first, second, call.argument(2)), call.argument(4));
      default -> setTimes(call, first, second);
    };
  }

  private long nowNanos(Call call) {
    return call.process().clock().wall(now.getAsLong());
  }

  private long tell(Call call, Which file, long to) throws BadAddressException {
    long room = call.room(SIZEOF_STATX + PATH_MAX);
    long path = file.path;
    if (path != SharedPage.NOTHING) {
      String named = call.readText(path);
      String inKernel = SystemInfoFiles.inKernel(call, named);
      if (!named.equals(inKernel)) {
        path = room + SIZEOF_STATX;
        call.write(path, (inKernel + '\0').getBytes(StandardCharsets.ISO_8859_1));
      }
    }
    long missing = call.ask(STATX, file.folder, path, file.flags, STATX_ALL, room);
    if (missing < 0) {
      return missing;
    }
    ByteBuffer state = Structs.read(call, room, SIZEOF_STATX);
    if (call.process().home().view().confinement() == Confinement.NAMESPACES) {
      FileMetadata.translateOwner(state);
    }
    FileMetadata states = call.process().home().disk().states();
    long nanos = nowNanos(call);
    if (states.isWritten(state)) {
      byte[] time = TimeStructs.spec(nanos);
      call.write(room, time);
      call.write(room + time.length, time);
      boolean isOpen = (file.flags & AT_EMPTY_PATH) != 0;
      call.ask(
          UTIMENSAT,
          file.folder,
          isOpen ? 0 : file.path,
          room,
          isOpen ? 0 : file.flags & AT_SYMLINK_NOFOLLOW);
    }
    states.correct(state, nanos);
    Structs.write(call, to, call.kind() == STATX ? state : FileMetadata.plain(state));
    return 0;
  }

  /** Lets the kernel set the times of a file, and notes one that could be taken for a real one. */
  private static long setTimes(Call call, long folder, long path) throws BadAddressException {
    long times = call.argument(2);
    long flags = call.argument(3);
    if (times == 0 || Structs.readLong(call, times + 3L * Long.BYTES) == UTIME_NOW) {
      return KERNEL;
    }
    long result = call.ask(UTIMENSAT, folder, path, times, flags);
    if (result == 0) {
      Which file = path == 0 ? Which.open(folder) : new Which(folder, path, flags);
      long room = call.room(SIZEOF_STATX);
      if (call.ask(STATX, file.folder, file.path, file.flags, STATX_ALL, room) == 0) {
        call.process().home().disk().states().noteGiven(Structs.read(call, room, SIZEOF_STATX));
      }
    }
    return result;
  }
}
