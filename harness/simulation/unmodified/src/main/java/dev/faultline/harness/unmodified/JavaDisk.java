package dev.faultline.harness.unmodified;

import dev.faultline.harness.simulation.WorldFault;
import dev.faultline.harness.simulation.WorldSettings;
import dev.faultline.harness.simulation.programs.UnsyncedWrite;
import dev.faultline.harness.unmodified.hooks.FileHooks;
import dev.faultline.harness.unmodified.hooks.Jdk;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a simulated Java node, backed by real files. It keeps an undo log of unsynced writes.
 * In a simulated power failure, each file loses a random number of its most recent unsynced writes,
 * and one write may be torn.
 *
 * <p>Directory changes and writes through memory-mapped files are durable immediately.
 */
final class JavaDisk {

  private static final long LONGEST_STALL_NANOS = Duration.ofSeconds(2).toNanos();

  /** The directory in which Linux lists this JVM's file descriptors. See proc(5). */
  static final Path OPEN_FILES = Path.of("/proc/self/fd");

  static final boolean HAS_OPEN_FILES = Files.isDirectory(OPEN_FILES);

  private static final String NUMBER = "unix:ino";

  /** The directory in which Linux shows the flags of each file descriptor. */
  private static final Path FLAGS = Path.of("/proc/self/fdinfo");

  private static final String FLAG = "flags:";

  /** O_DSYNC, whose bit is also set in O_SYNC. See open(2). */
  private static final int SYNCHRONOUS = 0x1000;

  /** After this many writes without an fsync, power may also fail during a write. */
  private static final int MAX_UNSYNCED = 16;

  /**
   * How long a thread sleeps after it has triggered a power failure. The failure takes effect
   * within this time.
   */
  private static final long MOMENT_NANOS = Duration.ofMillis(1).toNanos();

  /**
   * The number of changes to files of one kind after which the probability of a power failure is
   * halved.
   */
  private static final double FEW = 10;

  /**
   * A file that the node has open, as shown by the /proc file system.
   *
   * @param name the file's path when it was opened
   * @param reader a separate handle for reading the file, or null if it is not a regular file on
   *     this disk
   * @param isSynchronous whether each write is durable when it returns (O_DSYNC)
   */
  private record OpenFile(
      FileDescriptor descriptor,
      String name,
      Object number,
      @Nullable RandomAccessFile reader,
      boolean isSynchronous) {

    void close() throws IOException {
      if (reader != null) {
        reader.close();
      }
    }
  }

  private final Path folder;
  private final RandomGenerator random;
  private final RandomGenerator torn;
  private final RandomGenerator blackouts;
  private final Runnable powerFails;
  private final Map<Object, List<UnsyncedWrite>> unsynced = new LinkedHashMap<>();
  private final Map<Integer, OpenFile> open = new LinkedHashMap<>();

  /**
   * The number of writes, renames and deletions per kind of file. A kind is a file name with its
   * numbers masked.
   */
  private final Map<String, Integer> changes = new LinkedHashMap<>();

  private int writesSinceSync;
  private long syncs;
  private WorldSettings world;

  /**
   * Creates a disk for the files below {@code folder}.
   *
   * @param torn decides how much of a torn write survives
   * @param blackouts decides after which file change the power fails
   * @param powerFails called on one of the node's threads to trigger a power failure
   */
  JavaDisk(
      Path folder,
      RandomGenerator random,
      RandomGenerator torn,
      RandomGenerator blackouts,
      WorldSettings world,
      Runnable powerFails) {
    this.folder = folder;
    this.random = random;
    this.torn = torn;
    this.blackouts = blackouts;
    this.world = world;
    this.powerFails = powerFails;
  }

  /** Applies the disk fault rates in {@code settings}. All earlier writes become durable. */
  void become(WorldSettings settings) {
    world = settings;
    unsynced.clear();
  }

  private boolean canForget() {
    return HAS_OPEN_FILES && world.share(WorldFault.FLICKER) + world.share(WorldFault.BLACKOUT) > 0;
  }

  /**
   * Returns the open file behind {@code descriptor}, or null if it is not a regular file on this
   * disk.
   */
  private @Nullable OpenFile open(FileDescriptor descriptor) throws IOException {
    int number = Jdk.number(descriptor);
    if (number < 0 || !HAS_OPEN_FILES) { // The file is closed, which the JDK is about to report.
      return null;
    }
    OpenFile known = open.get(number);
    if (known == null || known.descriptor != descriptor) { // The kernel reuses descriptor numbers.
      Path path = OPEN_FILES.resolve(Integer.toString(number));
      // Servers also open directories, to fsync their entries.
      boolean isMine =
          Files.readSymbolicLink(path).startsWith(folder.toRealPath()) && Files.isRegularFile(path);
      RandomAccessFile reader = isMine ? new RandomAccessFile(path.toFile(), "r") : null;
      if (known != null) {
        known.close();
      }
      known =
          new OpenFile(
              descriptor,
              Files.readSymbolicLink(path).toString(),
              Files.getAttribute(path, NUMBER),
              reader,
              isMine && isSynchronous(number));
      open.put(number, known);
    }
    return known.reader == null ? null : known;
  }

  private static boolean isSynchronous(int number) throws IOException {
    for (String line : Files.readAllLines(FLAGS.resolve(Integer.toString(number)))) {
      if (line.startsWith(FLAG)) {
        return (Integer.parseInt(line.substring(FLAG.length()).strip(), 8) & SYNCHRONOUS) != 0;
      }
    }
    return false;
  }

  /** Releases all tracked open files, after the node's process has ended. */
  void closeAll() throws IOException {
    for (OpenFile file : open.values()) {
      file.close();
    }
    open.clear();
  }

  /**
   * Records the bytes that a write is about to overwrite. A negative position means the file's
   * current position.
   */
  void writing(FileDescriptor descriptor, long position, long length) throws IOException {
    OpenFile open = canForget() ? open(descriptor) : null;
    if (open == null) {
      return;
    }
    RandomAccessFile file = Objects.requireNonNull(open.reader);
    long size = file.length();
    long from = position >= 0 ? position : FileHooks.position(descriptor, size);
    byte[] before = new byte[(int) Math.max(0, Math.min(length, size - from))];
    if (before.length > 0) {
      file.seek(from);
      file.readFully(before);
    }
    note(open.number, UnsyncedWrite.of(from, before, size));
  }

  /**
   * Records that native code is about to fill the empty file that is open as {@code descriptor}.
   */
  void filling(int descriptor) throws IOException {
    Path path = OPEN_FILES.resolve(Integer.toString(descriptor));
    if (canForget() && Files.readSymbolicLink(path).startsWith(folder.toRealPath())) {
      note(Files.getAttribute(path, NUMBER), new UnsyncedWrite(0, new byte[0], 0, true));
    }
  }

  private void note(Object file, UnsyncedWrite write) {
    unsynced.computeIfAbsent(file, unused -> new ArrayList<>()).add(write);
  }

  /**
   * Handles a completed write. If the file was opened with O_DSYNC, the whole file is synced,
   * although Linux guarantees durability only for the written range.
   *
   * <p>Power failures are normally injected during an fsync. This method also injects them after
   * many unsynced writes, so that nodes that never sync are affected too.
   */
  void written(FileDescriptor descriptor) throws IOException {
    OpenFile open = open(descriptor);
    if (open != null && open.isSynchronous) {
      sync(descriptor);
    } else if (open != null
        && ++writesSinceSync > MAX_UNSYNCED
        && world.brings(WorldFault.FLICKER, random)) {
      powerFails.run();
    }
    if (open != null) {
      changed(open.name);
    }
  }

  /**
   * Possibly injects a power failure immediately after a file was written, renamed or deleted. The
   * probability falls with the number of earlier changes to files of this kind, because servers
   * write their logs constantly, but rarely write the files that recovery depends on.
   */
  void changed(String path) {
    double share = world.share(WorldFault.BLACKOUT);
    if (share == 0) {
      return;
    }
    String kind = Path.of(path).getFileName().toString().replaceAll("\\d+", "#");
    int before = changes.merge(kind, 1, Integer::sum) - 1;
    if (blackouts.nextDouble() < share / (1 + before / FEW)) {
      powerFails.run();
      waitFor(MOMENT_NANOS);
    }
  }

  private static void waitFor(long nanos) {
    long endNanos = System.nanoTime() + nanos;
    for (long left; (left = endNanos - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
  }

  /** Returns the number of fsyncs so far. */
  long syncs() {
    return syncs;
  }

  /**
   * Simulates an fsync, including its latency. Writes made before it began are durable when it
   * returns.
   */
  void sync(FileDescriptor descriptor) throws IOException {
    syncs++;
    writesSinceSync = 0;
    long stallNanos =
        world.brings(WorldFault.STALL, random) ? random.nextLong(LONGEST_STALL_NANOS) : 0;
    long endNanos = System.nanoTime() + random.nextLong(world.syncNanos()) + 1 + stallNanos;
    List<UnsyncedWrite> writes = new ArrayList<>();
    OpenFile open = canForget() ? open(descriptor) : null;
    if (open != null) {
      writes = unsynced.getOrDefault(open.number, writes);
      if (world.brings(WorldFault.FLICKER, random)) {
        powerFails.run();
      }
    }
    int written = writes.size();
    for (long left; (left = endNanos - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
    writes.subList(0, Math.min(written, writes.size())).clear();
  }

  /**
   * Releases a dead process's locks on a file. The JVM would otherwise keep each lock until its
   * object is garbage collected.
   */
  static void releaseLocks(FileChannel file) {
    try {
      Field table = file.getClass().getDeclaredField("fileLockTable");
      table.setAccessible(true);
      Object locks = table.get(file);
      if (locks != null) {
        Method removeAll = locks.getClass().getDeclaredMethod("removeAll");
        removeAll.setAccessible(true);
        removeAll.invoke(locks);
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK locks files in another way", e);
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** Simulates a power failure by undoing a random suffix of each file's unsynced writes. */
  void loseUnsynced() throws IOException {
    for (Path file : files()) {
      List<UnsyncedWrite> writes =
          unsynced.getOrDefault(Files.getAttribute(file, NUMBER), List.of());
      if (!writes.isEmpty()) {
        int kept = random.nextBoolean() ? 0 : random.nextInt(writes.size() + 1);
        if (kept < writes.size()) {
          lose(file, writes.subList(kept, writes.size()));
        }
      }
    }
    unsynced.clear();
  }

  /** Undoes the writes, newest first. The oldest is torn, so part of it may survive. */
  private void lose(Path path, List<UnsyncedWrite> writes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      for (UnsyncedWrite write : writes.subList(1, writes.size()).reversed()) {
        write.takeBack(file);
      }
      writes.getFirst().tear(file, torn);
    }
  }
}
