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
 * Where the JDK's own classes for files tell what a simulated process does with them. See {@link
 * Hooks}, whose rules hold here too.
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

  /** Notes a write from {@code count} buffers, which native memory lists. */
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

  /** Shortening a file writes over its end. */
  public static void truncating(Object file, long size) throws IOException {
    writingAt(file, size, Integer.MAX_VALUE);
  }

  /** Notes what is written at the file's own position, from another file. */
  public static void transferring(FileDescriptor to, long length) throws IOException {
    transferringTo(to, -1, length);
  }

  /** Notes what is written from another file. */
  public static void transferringTo(FileDescriptor to, long position, long length)
      throws IOException {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.writing(to, position, length);
    }
  }

  /** Notes that a new file is filled with what another one has. */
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

  /** Notes that a file has got the name {@code path}, or has lost it. */
  public static void named(Object path) {
    SimulatedProcess process = Hooks.process();
    if (process != null) {
      process.named(path.toString());
    }
  }

  /** Tells whether {@code file} is synced by now: there is no need to wait for a real disk. */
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

  /** Returns the folder for temporary files of the process that runs; null in any other. */
  public static @Nullable File temporaryFolder() {
    SimulatedProcess process = Hooks.process();
    return process == null ? null : new File(process.properties().getProperty("java.io.tmpdir"));
  }

  public static @Nullable Path temporaryFolderOr(@Nullable Path given) {
    File own = given == null ? temporaryFolder() : null;
    return own == null ? given : own.toPath();
  }

  /** Returns how large and how empty every disk is, as simulated processes see it. */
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

  /** As {@link #changing}, for methods that say by their answer that they have failed. */
  public static boolean isBarred(Object path) {
    try {
      changing(path);
      return false;
    } catch (IOException unused) {
      return true;
    }
  }

  /** See {@link #changing}; RandomAccessFile says by 1 that it only reads. */
  public static void opening(Object path, int mode) throws IOException {
    if ((mode & 1) == 0) {
      changing(path);
    }
  }

  /** See {@link #changing}; open(2) says by 0 in its lowest two bits that it only reads. */
  public static void openingWith(Object path, int flags) throws IOException {
    if ((flags & 3) != 0) {
      changing(path);
    }
  }

  /** Returns where the next write of a file of {@code size} bytes goes. */
  public static long position(FileDescriptor file, long size) {
    return Jdk.appends(file) ? size : Jdk.seek(file, -1);
  }
}
