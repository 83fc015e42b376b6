package dev.faultline.harness.unmodified.hooks;

import dev.faultline.harness.unmodified.hooks.Hooks.SimulatedProcess;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Hooks through which the JDK's file classes report the file operations of a simulated process. The
 * rules in {@link Hooks} apply here too.
 */
public final class FileHooks {

  private static final long ROOM_BYTES = 1L << 37;

  private FileHooks() {}

  public static void writing(Object file, int length) throws IOException {
    writingAt(file, -1, length);
  }

  public static void writingOne(Object file) throws IOException {
    writing(file, 1);
  }

  public static void writingAll(Object file, byte[] data) throws IOException {
    writing(file, data.length);
  }

  private static FileDescriptor descriptor(Object file) throws IOException {
    if (file instanceof FileOutputStream out) {
      return out.getFD();
    }
    return file instanceof RandomAccessFile random ? random.getFD() : (FileDescriptor) file;
  }

  public static void writingAt(Object file, long position, int length) throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.writing(descriptor(file), position, length);
    }
  }

  /**
   * Reports a gathering write of the {@code count} iovec structures at {@code address}. See
   * writev(2).
   */
  public static void gathering(FileDescriptor file, long address, int count) throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      long sum = 0;
      for (int i = 0; i < count; i++) {
        sum += Jdk.word(address + 16L * i + 8);
      }
      process.writing(file, -1, sum);
    }
  }

  /** Reports a truncation, which is treated as overwriting everything from {@code size} onwards. */
  public static void truncating(Object file, long size) throws IOException {
    writingAt(file, size, Integer.MAX_VALUE);
  }

  /** Reports a transfer from another file to the current position of {@code to}. */
  public static void transferring(FileDescriptor to, long length) throws IOException {
    transferringTo(to, -1, length);
  }

  /** Reports a transfer from another file to the given position of {@code to}. */
  public static void transferringTo(FileDescriptor to, long position, long length)
      throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.writing(to, position, length);
    }
  }

  /** Reports that a new file is being filled with a copy of another file. */
  public static void filling(int file) throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.filling(file);
    }
  }

  public static void written(Object file) throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.written(descriptor(file));
    }
  }

  /** Reports that the directory entry {@code path} has been added or removed. */
  public static void named(Object path) {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.named(path.toString());
    }
  }

  /**
   * Simulates an fsync. Returns true if the simulator has handled it, so that the real fsync can be
   * skipped.
   */
  public static boolean syncing(FileDescriptor file) throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process == null || !file.valid()) {
      return false;
    }
    process.syncing(file);
    return true;
  }

  public static void locking(FileChannel file) {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.locking(file);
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

  public static @Nullable Path temporaryFolderOr(@Nullable Path given) {
    File own = given == null ? temporaryFolder() : null;
    return own == null ? given : own.toPath();
  }

  /**
   * Returns the total and the free space, in bytes, that every disk reports to simulated processes.
   */
  public static long room() {
    return ROOM_BYTES;
  }

  public static void refuseWatch() throws IOException {
    Hooks.refuse("a WatchService");
  }

  public static void refuseAsynchronous() throws IOException {
    Hooks.refuse("an AsynchronousFileChannel");
  }

  public static void changing(Object path) throws IOException {
    check(path, /* followsLink= */ true);
  }

  /** Like {@link #changing}, for a change of the directory entry and not of a link's target. */
  public static void changingEntry(Object path) throws IOException {
    check(path, /* followsLink= */ false);
  }

  /** Like {@link #changingEntry}, for a name that is relative to a file descriptor. */
  public static void changingEntryAt(int directory, byte[] name) throws IOException {
    changingEntry(at(directory, name));
  }

  /** Like {@link #changing}, for the file that is open as {@code descriptor}. */
  public static void changingOpenFile(int descriptor) throws IOException {
    changing("/proc/self/fd/".concat(Integer.toString(descriptor)));
  }

  /** Like {@link #openingWith}, for openat(2). */
  public static void openingAt(int directory, byte[] name, int flags) throws IOException {
    openingWith(at(directory, name), flags);
  }

  private static String at(int directory, byte[] name) {
    String path = new String(name, StandardCharsets.UTF_8);
    return directory < 0 || path.startsWith("/")
        ? path
        : String.join("/", "/proc/self/fd", Integer.toString(directory), path);
  }

  private static void check(Object path, boolean followsLink) throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.changing(path.toString(), followsLink);
    }
  }

  /** Like {@link #isBarred}, for a change of the directory entry. */
  public static boolean isEntryBarred(Object path) {
    try {
      changingEntry(path);
      return false;
    } catch (IOException unused) {
      return true;
    }
  }

  /**
   * Like {@link #changing}, but returns true if the change is forbidden, for JDK methods that
   * report failure by their return value.
   */
  public static boolean isBarred(Object path) {
    try {
      changing(path);
      return false;
    } catch (IOException unused) {
      return true;
    }
  }

  /**
   * Calls {@link #changing} unless a RandomAccessFile is opened read-only, which is bit 0 of {@code
   * mode}.
   */
  public static void opening(Object path, int mode) throws IOException {
    if ((mode & 1) == 0) {
      changing(path);
    }
  }

  /** Calls {@link #changing} unless the access mode in {@code flags} is O_RDONLY. See open(2). */
  public static void openingWith(Object path, int flags) throws IOException {
    if ((flags & 3) != 0) {
      changing(path);
    }
  }

  /**
   * Returns the position of the next write to a file of {@code size} bytes, allowing for append
   * mode.
   */
  public static long position(FileDescriptor file, long size) {
    return Jdk.appends(file) ? size : Jdk.seek(file, -1);
  }
}
