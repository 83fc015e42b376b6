package dev.faultline.harness.unmodified.hooks;

import dev.faultline.harness.unmodified.hooks.Hooks.SimulatedProcess;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Hooks through which the JDK's file classes report the file operations of a simulated process. The
 * rules in {@link Hooks} apply here too.
 */
public final class FileHooks {

  private static final long DISK_SPACE_BYTES = 1L << 37;

  /** The text of ENOSPC; see errno(3). */
  public static final String NO_SPACE = "No space left on device";

  // Flags of open(2).
  private static final int O_ACCMODE = 3;
  private static final int O_CREAT = 0x40;
  private static final int O_TRUNC = 0x200;

  /** FileChannelImpl's number for {@code MapMode.READ_WRITE}. */
  private static final int MAP_RW = 1;

  /**
   * The disk of a simulated process. Its methods run on the thread that performs the operation.
   * Those that come before an operation throw an exception if the disk is full.
   */
  public interface Disk {

    /** Called before a write. A negative position means the file's current position. */
    void beforeWrite(FileDescriptor file, long position, long length) throws IOException;

    /** Called before a file is truncated or extended. */
    void beforeResize(FileDescriptor file, long size) throws IOException;

    /** Called before native code fills the new file that is open as {@code file}. */
    void beforeCopy(int file) throws IOException;

    /** Called before a range of a file is mapped for writing. */
    void beforeMap(FileDescriptor file, long position, long length) throws IOException;

    /** Called after a write or a resize has succeeded. */
    void afterWrite(FileDescriptor file) throws IOException;

    /** Called before a file is opened for writing. */
    void beforeOpen(String path, boolean creates, boolean truncates) throws IOException;

    /** Called before a file, directory or link is created. */
    void beforeCreate(String path) throws IOException;

    /** Called before a file or directory is removed. */
    void beforeRemove(String path) throws IOException;

    /** Called before a file or directory is renamed. */
    void beforeRename(String from, String to) throws IOException;

    /** Called after a file was renamed to {@code path}, or {@code path} was deleted. */
    void afterChange(String path);

    /** Simulates an fsync(2) of a file or directory. */
    void sync(FileDescriptor file, boolean isDataOnly) throws IOException;

    /** Simulates an msync(2) with MS_SYNC. */
    void syncMemory(long address, long length) throws IOException;
  }

  /** Whether a simulated thread is asking the JDK for a path of the host. */
  private static boolean isResolvingOnHost;

  private FileHooks() {}

  /** Called for each operation on a path. */
  public static void chargeCall() {
    Hooks.SimulationRuntime simulation = Hooks.runtimeIfSimulated();
    if (simulation != null) {
      simulation.chargeFileCall();
    }
  }

  /** Returns the result of {@code Path.toRealPath} for a simulated process, or else null. */
  public static @Nullable Path realPath(Path path, LinkOption[] options) throws IOException {
    SimulatedProcess process = Hooks.process();
    return process == null || isResolvingOnHost
        ? null
        : Path.of(process.visiblePath(realPathOnHost(path, options).toString()));
  }

  /** Like {@link #realPath}, for {@code File.getCanonicalPath}. */
  public static @Nullable String canonicalPath(String path) throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process == null || isResolvingOnHost) {
      return null;
    }
    isResolvingOnHost = true;
    try {
      return process.visiblePath(new File(path).getCanonicalPath());
    } finally {
      isResolvingOnHost = false;
    }
  }

  /** Returns the real path on the host, also on a simulated thread. */
  public static Path realPathOnHost(Path path, LinkOption... options) throws IOException {
    isResolvingOnHost = true;
    try {
      return path.toRealPath(options);
    } finally {
      isResolvingOnHost = false;
    }
  }

  private static @Nullable Disk currentProcessDisk() {
    SimulatedProcess process = Hooks.process();
    return process == null ? null : process.observingDisk();
  }

  public static void beforeWrite(Object file, int length) throws IOException {
    beforeWriteAt(file, -1, length);
  }

  public static void beforeWriteByte(Object file) throws IOException {
    beforeWrite(file, 1);
  }

  public static void beforeWriteArray(Object file, byte[] data) throws IOException {
    beforeWrite(file, data.length);
  }

  private static FileDescriptor descriptor(Object file) throws IOException {
    if (file instanceof FileOutputStream out) {
      return out.getFD();
    }
    return file instanceof RandomAccessFile random ? random.getFD() : (FileDescriptor) file;
  }

  public static void beforeWriteAt(Object file, long position, int length) throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.beforeWrite(descriptor(file), position, length);
    }
  }

  /**
   * Reports a gathering write of the {@code count} iovec structures at {@code address}. See
   * writev(2).
   */
  public static void beforeWritev(FileDescriptor file, long address, int count) throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      long sum = 0;
      for (int i = 0; i < count; i++) {
        sum += Jdk.getLong(address + 16L * i + 8);
      }
      disk.beforeWrite(file, -1, sum);
    }
  }

  /** Reports that a file is about to be truncated or extended. */
  public static void beforeResize(Object file, long size) throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.beforeResize(descriptor(file), size);
    }
  }

  /** Reports a transfer from another file to the current position of {@code to}. */
  public static void beforeTransfer(FileDescriptor to, long length) throws IOException {
    beforeTransferAt(to, -1, length);
  }

  /** Reports a transfer from another file to the given position of {@code to}. */
  public static void beforeTransferAt(FileDescriptor to, long position, long length)
      throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.beforeWrite(to, position, length);
    }
  }

  /** Reports that a new file is being filled with a copy of another file. */
  public static void beforeCopy(int file) throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.beforeCopy(file);
    }
  }

  /** Reports a {@code FileChannel.map} if it can change the file. */
  public static void beforeMap(FileDescriptor file, int mode, long position, long length)
      throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null && mode == MAP_RW) {
      disk.beforeMap(file, position, length);
    }
  }

  public static void afterWrite(Object file) throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.afterWrite(descriptor(file));
    }
  }

  /** Reports that the directory entry {@code path} has been added or removed. */
  public static void afterEntryChange(Object path) {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.afterChange(path.toString());
    }
  }

  /** Reports the creation of a directory entry, and throws unless it is allowed. */
  public static void beforeCreate(Object path) throws IOException {
    checkEntryChange(path);
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.beforeCreate(path.toString());
    }
  }

  /** Like {@link #beforeCreate}, but returns true instead of throwing, for {@code File.mkdir}. */
  public static boolean isCreationDenied(Object path) {
    try {
      beforeCreate(path);
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  /** Reports the removal of a directory entry. */
  public static void beforeRemove(Object path) throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.beforeRemove(path.toString());
    }
  }

  /** Like {@link #beforeRemove}, for unlinkat(2). */
  public static void beforeRemoveAt(int directory, byte[] name) throws IOException {
    beforeRemove(resolveAt(directory, name));
  }

  /** Reports a rename. */
  public static void beforeRename(Object from, Object to) throws IOException {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.beforeRename(from.toString(), to.toString());
    }
  }

  /** Like {@link #beforeRename}, for renameat(2). */
  public static void beforeRenameAt(int fromDirectory, byte[] from, int toDirectory, byte[] to)
      throws IOException {
    beforeRename(resolveAt(fromDirectory, from), resolveAt(toDirectory, to));
  }

  /**
   * Simulates an fsync. Returns true if the simulator has handled it, so that the real fsync can be
   * skipped.
   */
  public static boolean fsync(FileDescriptor file) throws IOException {
    return force(file, /* includesMetadata= */ true);
  }

  /** Like {@link #fsync}, for {@code FileChannel.force}. */
  public static boolean force(FileDescriptor file, boolean includesMetadata) throws IOException {
    if (Hooks.process() == null || !file.valid()) {
      return false;
    }
    Disk disk = currentProcessDisk();
    if (disk != null) {
      disk.sync(file, !includesMetadata);
    }
    return true;
  }

  /** Like {@link #fsync}, for {@code MappedByteBuffer.force} and {@code MemorySegment.force}. */
  public static boolean msync(long address, long index, long length) {
    Disk disk = currentProcessDisk();
    if (disk != null) {
      try {
        disk.syncMemory(address + index, length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return disk != null;
  }

  public static void beforeLock(FileChannel file) {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.onFileLock(file);
    }
  }

  /**
   * Returns the temporary directory of the current simulated process, or null outside the
   * simulation.
   */
  public static @Nullable File temporaryFolder() {
    SimulatedProcess process = Hooks.process();
    return process == null ? null : new File(process.properties().getProperty("java.io.tmpdir"));
  }

  /** Returns {@code given} or, if it is null, the simulated process's temporary directory. */
  public static @Nullable Path temporaryFolderOr(@Nullable Path given) {
    File processFolder = given == null ? temporaryFolder() : null;
    return processFolder == null ? given : processFolder.toPath();
  }

  /**
   * Returns the total and the free space, in bytes, that every disk reports to simulated processes.
   */
  public static long diskSpace() {
    return DISK_SPACE_BYTES;
  }

  /** Throws in a simulated process, which cannot create a WatchService. */
  public static void refuseWatch() throws IOException {
    Hooks.refuse("a WatchService");
  }

  /** Throws in a simulated process, which cannot open an AsynchronousFileChannel. */
  public static void refuseAsynchronous() throws IOException {
    Hooks.refuse("an AsynchronousFileChannel");
  }

  /** Throws if the current simulated process may not write to {@code path}. Follows links. */
  public static void checkChange(Object path) throws IOException {
    checkWritable(path, /* followsLink= */ true);
  }

  /** Like {@link #checkChange}, for a change of the directory entry and not of a link's target. */
  public static void checkEntryChange(Object path) throws IOException {
    checkWritable(path, /* followsLink= */ false);
  }

  /** Like {@link #checkEntryChange}, for a name that is relative to a file descriptor. */
  public static void checkEntryChangeAt(int directory, byte[] name) throws IOException {
    checkEntryChange(resolveAt(directory, name));
  }

  /** Like {@link #checkChange}, for the file that is open as {@code descriptor}. */
  public static void checkOpenFileChange(int descriptor) throws IOException {
    checkChange("/proc/self/fd/".concat(Integer.toString(descriptor)));
  }

  /** Like {@link #beforeOpen}, for openat(2). */
  public static void beforeOpenAt(int directory, byte[] name, int flags) throws IOException {
    beforeOpen(resolveAt(directory, name), flags);
  }

  private static String resolveAt(int directoryFd, byte[] name) {
    String path = new String(name, StandardCharsets.UTF_8);
    return directoryFd < 0 || path.startsWith("/")
        ? path
        : String.join("/", "/proc/self/fd", Integer.toString(directoryFd), path);
  }

  private static void checkWritable(Object path, boolean followsLink) throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.checkWritable(path.toString(), followsLink);
    }
  }

  /** Like {@link #isChangeDenied}, for a change of the directory entry. */
  public static boolean isEntryChangeDenied(Object path) {
    try {
      checkEntryChange(path);
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  /**
   * Like {@link #checkChange}, but returns true if the change is forbidden, for JDK methods that
   * report failure by their return value.
   */
  public static boolean isChangeDenied(Object path) {
    try {
      checkChange(path);
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  /** Checks and reports the opening of a RandomAccessFile. Bit 0 of the mode means read-only. */
  public static void beforeOpenRandomAccess(Object path, int mode) throws IOException {
    if ((mode & 1) == 0) {
      beforeOpenOutput(path, /* keepsContents= */ true);
    }
  }

  /** Checks and reports the opening of a FileOutputStream. */
  public static void beforeOpenOutput(Object path, boolean keepsContents) throws IOException {
    checkChange(path);
    Disk disk = currentProcessDisk();
    if (disk != null) {
      try {
        disk.beforeOpen(path.toString(), /* creates= */ true, !keepsContents);
      } catch (FileSystemException e) { // These classes report all errors of open(2) in this way.
        throw new FileNotFoundException(String.format("%s (%s)", path, e.getReason()));
      }
    }
  }

  /** Checks and reports an open(2), unless its access mode is O_RDONLY. */
  public static void beforeOpen(Object path, int flags) throws IOException {
    if ((flags & O_ACCMODE) != 0) {
      checkChange(path);
      Disk disk = currentProcessDisk();
      if (disk != null) {
        disk.beforeOpen(path.toString(), (flags & O_CREAT) != 0, (flags & O_TRUNC) != 0);
      }
    }
  }
}
