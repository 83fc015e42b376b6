package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.AT_EMPTY_PATH;
import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.AT_SYMLINK_NOFOLLOW;
import static dev.faultline.harness.linux.abi.Stat.PATH_MAX;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STATX;
import static dev.faultline.harness.linux.abi.Stat.STATX_ALL;
import static dev.faultline.harness.linux.abi.Stat.STX_DEV_MAJOR;
import static dev.faultline.harness.linux.abi.Stat.STX_GID;
import static dev.faultline.harness.linux.abi.Stat.STX_MNT_ID;
import static dev.faultline.harness.linux.abi.Stat.STX_MODE;
import static dev.faultline.harness.linux.abi.Stat.STX_SIZE;
import static dev.faultline.harness.linux.abi.Stat.STX_UID;
import static dev.faultline.harness.linux.abi.Stat.S_IFDIR;
import static dev.faultline.harness.linux.abi.Stat.S_IFMT;
import static dev.faultline.harness.linux.abi.Stat.S_IFREG;
import static dev.faultline.harness.linux.abi.Stat.UTIME_NOW;
import static dev.faultline.harness.linux.abi.Stat.UTIME_OMIT;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.DirectoryAliases;
import dev.faultline.harness.linux.fs.FileMetadata;
import dev.faultline.harness.linux.fs.MachineFiles;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.OwnerTracker;
import dev.faultline.harness.linux.task.PathArgument;
import dev.faultline.harness.linux.task.ProcPath;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** Handles the stat(2) family and utimensat(2) for real files. See {@link FileMetadata}. */
final class StatCalls implements SyscallHandler {

  /** Matches what follows {@code /proc/PID}, unless it can be a link to another file. */
  private static final Pattern PROCESS_FILE = Pattern.compile("(/(?!cwd|exe|root)\\w*)?");

  private final LongSupplier now;
  private final SystemInfoFiles systemFiles;
  private final Map<LinuxNode, Long> shmMountIds = new WeakHashMap<>();

  /** Creates the handler. {@code now} supplies the simulation time. */
  StatCalls(LongSupplier now, SystemInfoFiles systemFiles) {
    this.systemFiles = systemFiles;
    this.now = now;
  }

  void registerIn(SyscallTable table) {
    table.register(this, STAT, LSTAT, FSTAT, NEWFSTATAT, STATX, UTIMENSAT);
  }

  /** A file as the *at calls name it: a directory descriptor, a path's address and AT_* flags. */
  private record Target(long dirfd, long path, long flags) {

    static Target ofFd(long fd) {
      return new Target(fd, SharedPage.EMPTY_STRING, AT_EMPTY_PATH);
    }
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    long arg0 = call.argument(0);
    long arg1 = call.argument(1);
    return switch (call.syscall()) {
      case STAT -> stat(call, new Target(AT_FDCWD, arg0, 0), arg1);
      case LSTAT -> stat(call, new Target(AT_FDCWD, arg0, AT_SYMLINK_NOFOLLOW), arg1);
      case FSTAT -> stat(call, Target.ofFd(arg0), arg1);
      case NEWFSTATAT -> stat(call, new Target(arg0, arg1, call.argument(3)), call.argument(2));
      case STATX -> stat(call, new Target(arg0, arg1, call.argument(2)), call.argument(4));
      default -> utimensat(call, arg0, arg1);
    };
  }

  private long nodeRealtimeNanos(Call call) {
    return call.process().clock().realtime(now.getAsLong());
  }

  /** Implements stat(2), lstat(2), fstat(2), fstatat(2) and statx(2) with an injected statx. */
  private long stat(Call call, Target file, long statAddress) throws BadAddressException {
    long scratch = call.scratch(SIZEOF_STATX + PATH_MAX);
    long path = file.path;
    DirectoryAliases aliases = call.process().node().view().aliases();
    String text = path == SharedPage.EMPTY_STRING ? "" : call.readString(path);
    Path name =
        text.isEmpty() && aliases.isEmpty()
            ? null
            : PathArgument.absolute(call, (int) file.dirfd, text);
    if (name != null && !text.isEmpty()) {
      if (MachineFiles.isHidden(name.normalize())) {
        return -Errno.ENOENT;
      }
      Path target = aliases.targetOf(name.normalize());
      if (target != null) {
        path = scratch + SIZEOF_STATX;
        call.write(path, (target + "\0").getBytes(UTF_8));
      }
    }
    if (path != SharedPage.EMPTY_STRING) {
      ProcPath proc = ProcPath.of(call, (int) file.dirfd, text);
      if (proc != null && proc.hasVirtualIds()) {
        path = proc.copyTo(call, scratch + SIZEOF_STATX);
      }
    }
    long error = call.inject(STATX, file.dirfd, path, file.flags, STATX_ALL, scratch);
    if (error < 0) {
      return error;
    }
    ByteBuffer statx = Structs.read(call, scratch, SIZEOF_STATX);
    if (call.process().node().view().confinement() == Confinement.NAMESPACES) {
      FileMetadata.translateOwner(statx);
    }
    if (name != null
        && aliases.covers(name)
        && (name.startsWith(aliases.root()) || call.process().node().view().isHostFile(name))) {
      FileMetadata.markAsProjectFile(statx);
    }
    FileMetadata metadata = call.process().node().disk().metadata();
    long nanos = nodeRealtimeNanos(call);
    if (metadata.hasHostMtime(statx)) {
      byte[] time = TimeStructs.timespec(nanos);
      call.write(scratch, time);
      call.write(scratch + time.length, time);
      boolean isByFd = (file.flags & AT_EMPTY_PATH) != 0;
      call.inject(
          UTIMENSAT,
          file.dirfd,
          isByFd ? 0 : file.path,
          scratch,
          isByFd ? 0 : file.flags & AT_SYMLINK_NOFOLLOW);
    }
    long mountId = statx.getLong(STX_MNT_ID);
    boolean isSharedMemory = isPrivateShmDirectory(call, statx);
    metadata.virtualize(statx, nanos);
    OwnerTracker owners = call.process().node().owners();
    if (owners != null) {
      owners.virtualize(call, statx);
      describeProcess(call, (int) file.dirfd, text, statx);
      isSharedMemory = mountId == shmMountId(call);
    }
    if (isSharedMemory) {
      // On the host, /dev/shm shares a file system with the node's data. It must appear as another
      // device: MariaDB takes that device for persistent memory, and never syncs a redo log there.
      statx.putInt(STX_DEV_MAJOR, 0);
    }
    String emulated =
        name != null && name.startsWith("/etc")
            ? systemFiles.systemFile(call, name.toString())
            : null;
    if (emulated != null && (statx.getShort(STX_MODE) & S_IFMT) == S_IFREG) {
      statx.putLong(STX_SIZE, emulated.length());
    }
    Structs.write(call, statAddress, call.syscall() == STATX ? statx : FileMetadata.toStat(statx));
    return 0;
  }

  /** Gives {@code /proc/PID} and its files the owner and the start time of the process. */
  private static void describeProcess(Call call, int dirfd, String path, ByteBuffer statx) {
    if (path.isEmpty() && (statx.getShort(STX_MODE) & S_IFMT) == S_IFREG) {
      return; // Keeps fstat(2) of data files fast.
    }
    ProcPath proc =
        ProcPath.of(call, dirfd, path.isEmpty() ? ProcPath.directory(call, dirfd) : path);
    LinuxProcess process =
        proc == null || !PROCESS_FILE.matcher(proc.subpath()).matches() ? null : proc.process();
    if (process != null) {
      statx.putInt(STX_UID, process.credentials().user().effective());
      statx.putInt(STX_GID, process.credentials().group().effective());
      FileMetadata.setTimes(statx, process.startTime().realtimeNanos());
    }
  }

  /**
   * Returns whether the file is the {@code /dev/shm} of a program of the host. Under Landlock, that
   * is not a mount.
   */
  private static boolean isPrivateShmDirectory(Call call, ByteBuffer statx) {
    return (statx.getShort(STX_MODE) & S_IFMT) == S_IFDIR
        && FileMetadata.describes(statx, call.process().node().view().directories().sharedMemory());
  }

  /** Returns the kernel's id of the mount at a container's {@code /dev/shm}. */
  private long shmMountId(Call call) throws BadAddressException {
    Long id = shmMountIds.get(call.process().node());
    if (id == null) {
      long statx = call.scratch(SIZEOF_STATX + PATH_MAX);
      call.write(statx + SIZEOF_STATX, "/dev/shm\0".getBytes(UTF_8));
      long error = call.inject(STATX, AT_FDCWD, statx + SIZEOF_STATX, 0, STATX_ALL, statx);
      id = error < 0 ? error : Structs.readLong(call, statx + STX_MNT_ID);
      shmMountIds.put(call.process().node(), id);
    }
    return id;
  }

  /**
   * Implements utimensat(2). An explicit mtime is recorded so that it is not mistaken for host
   * time.
   */
  private static long utimensat(Call call, long dirfd, long path) throws BadAddressException {
    long times = call.argument(2);
    long flags = call.argument(3);
    if (times == 0 || Structs.readLong(call, times + 3L * Long.BYTES) == UTIME_NOW) {
      return PASS_THROUGH;
    }
    long result = call.inject(UTIMENSAT, dirfd, path, times, flags);
    if (result == 0) {
      Target file = path == 0 ? Target.ofFd(dirfd) : new Target(dirfd, path, flags);
      long scratch = call.scratch(SIZEOF_STATX);
      if (call.inject(STATX, file.dirfd, file.path, file.flags, STATX_ALL, scratch) == 0) {
        FileMetadata metadata = call.process().node().disk().metadata();
        ByteBuffer statx = Structs.read(call, scratch, SIZEOF_STATX);
        if (Structs.readLong(call, times + 3L * Long.BYTES) != UTIME_OMIT) {
          metadata.recordExplicitMtime(statx);
        }
        long atimeNanos = Structs.readLong(call, times + Long.BYTES);
        if (atimeNanos != UTIME_OMIT) {
          metadata.recordAtime(statx, atimeNanos != UTIME_NOW);
        }
      }
    }
    return result;
  }
}
