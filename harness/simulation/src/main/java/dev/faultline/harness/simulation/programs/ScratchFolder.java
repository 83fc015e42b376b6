package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A temporary directory for the files of simulated nodes, in memory if possible.
 *
 * <p>Its path appears in the data that nodes write and affects the order of their hash tables, so
 * it must be the same in all runs with one seed. Its real path depends on the other simulations on
 * the machine, so programs see it elsewhere: see {@link #forLinux} and {@link #forJava}.
 */
public final class ScratchFolder implements AutoCloseable {

  private static final Path DEV_SHM = Path.of("/dev/shm");

  /**
   * The free space at which /dev/shm is always used. In a container it has 64 MB, which five nodes'
   * logs fill in seconds.
   */
  private static final long PREFERRED_FREE_BYTES = 1L << 30;

  /** With less free space than this, a node may have encountered a full disk. */
  private static final long MIN_FREE_BYTES = 1L << 20;

  /**
   * The fixed path. Its descriptor number is higher than any that a JVM has used when simulation
   * begins.
   */
  private static final Path FIXED_PATH = Path.of("/proc/self/fd/500");

  /** The channels that hold the directory's lock and its fixed descriptor until this JVM exits. */
  private static final List<FileChannel> HELD_CHANNELS = new ArrayList<>();

  /**
   * The directories that this JVM has locked. File locks do not exclude its other threads, and
   * closing any channel of a lock file would release the lock.
   */
  private static final List<Path> LOCKED_FOLDERS = new ArrayList<>();

  private static final String FOLDER_NAME_PREFIX = "faultline-";

  // The entries of a locked directory.
  private static final String LOCK_FILE = "lock";
  private static final String RUN_FOLDER = "run";

  /** The path at which code in this JVM sees the directory. */
  static final Path JAVA_PATH = FIXED_PATH.resolve(RUN_FOLDER);

  // The ranges of the numbers in the directories' names. Those that programs see never exist on the
  // host.
  private static final int FIRST_SEED_NUMBER = 100;
  private static final int SEED_NUMBER_COUNT = 900;
  private static final int NUMBER_WITHOUT_SEED = 1_900;
  private static final int FIRST_HOST_NUMBER = 10_000;

  /**
   * The fixed length of the directories' paths, regardless of their parent. Without mounts, a
   * program is started by its path on the host, whose length affects its memory layout.
   */
  private static final int PATH_LENGTH = 48;

  /** The directory that {@link #FIXED_PATH} leads to, once Java code has needed it. */
  private static @Nullable Path javaFolder;

  /** The parent of the most recently opened directory. Unlike that, it is never deleted. */
  private static @Nullable Path latestParent;

  private static boolean hasDeletedLeftovers;

  /** A directory that this JVM holds exclusively, and its lock. */
  private record LockedFolder(Path folder, FileChannel lock) {}

  private final LockedFolder parent;
  private final Path path;
  private final int visibleNumber;

  private boolean isClosed;

  /** Whether {@code retain} is deferring the deletion of the directory. */
  private boolean isRetained;

  private ScratchFolder(LockedFolder parent, int visibleNumber) throws IOException {
    this.parent = parent;
    this.path = Files.createDirectory(vacantRunFolder(parent.folder)).toRealPath();
    this.visibleNumber = visibleNumber;
  }

  /** Opens the directory of a run with {@code seed}. */
  public static ScratchFolder open(Seed seed) throws IOException {
    return open(parentDirectory(), seed);
  }

  /** Opens the directory of a run in {@code base}, one of the {@link #possibleParents}. */
  static synchronized ScratchFolder open(Path base, Seed seed) throws IOException {
    if (!hasDeletedLeftovers) {
      sweepAbandoned();
      hasDeletedLeftovers = true;
    }
    latestParent = base;
    return new ScratchFolder(
        lockFirstFree(base), FIRST_SEED_NUMBER + Math.floorMod(seed.value(), SEED_NUMBER_COUNT));
  }

  /** Returns where Linux programs see the directory: at a path that only the seed determines. */
  public ScratchPaths forLinux() {
    Path host = path.resolveSibling("");
    return Files.isDirectory(DEV_SHM, LinkOption.NOFOLLOW_LINKS)
        ? new ScratchPaths(host, numberedFolder(DEV_SHM, visibleNumber))
        : ScratchPaths.unchanged(host);
  }

  /**
   * Returns where Java code in this JVM sees the directory: below a fixed file descriptor. That
   * path leads to the directory for which this method was called last.
   */
  ScratchPaths forJava() throws IOException {
    synchronized (ScratchFolder.class) {
      if (javaFolder == null) {
        LockedFolder locked = lockFirstFree(parentDirectory());
        HELD_CHANNELS.add(locked.lock);
        FileTree.deleteOnExit(locked.folder);
        javaFolder = atFixedPath(locked.folder);
      }
      return new ScratchPaths(path, Files.createSymbolicLink(vacantRunFolder(javaFolder), path));
    }
  }

  /** Deletes the files of Linux programs whose simulating JVM was killed. */
  public static void sweepAbandoned() throws IOException {
    for (Path parent : possibleParents()) {
      sweep(parent);
    }
  }

  /**
   * Returns the usual parent directory, followed by those that can replace it if its file system is
   * unsuitable. These have ample space, because a disk that is full only briefly goes unnoticed.
   */
  public static List<Path> possibleParents() throws IOException {
    Set<Path> parents = new LinkedHashSet<>(List.of(parentDirectory()));
    for (Path other : List.of(Path.of(System.getProperty("java.io.tmpdir")), Path.of("/var/tmp"))) {
      if (Files.isReadable(other)
          && Files.isWritable(other)
          && other.toFile().getUsableSpace() >= PREFERRED_FREE_BYTES) {
        parents.add(other);
      }
    }
    return List.copyOf(parents);
  }

  /** Opens a directory for files that are the same for all seeds. */
  public static ScratchFolder openForManyRuns() throws IOException {
    return openForManyRuns(parentDirectory());
  }

  /** Opens such a directory in {@code base}, one of the {@link #possibleParents}. */
  public static synchronized ScratchFolder openForManyRuns(Path base) throws IOException {
    return new ScratchFolder(lockFirstFree(base), NUMBER_WITHOUT_SEED);
  }

  /** Keeps a directory from {@link #openForManyRuns} until the JVM exits. Do not close it then. */
  public void deleteOnExit() throws IOException {
    FileTree.deleteOnExit(parent.folder);
  }

  private static Path vacantRunFolder(Path parent) throws IOException {
    Path folder = parent.resolve(RUN_FOLDER);
    FileTree.delete(folder); // A killed JVM may have left it behind.
    return folder;
  }

  /**
   * Returns /dev/shm, unless it is not writable, or has little space and the system's temporary
   * directory has more.
   */
  private static Path parentDirectory() throws IOException {
    Path disk = Path.of(System.getProperty("java.io.tmpdir"));
    if (!Files.isWritable(DEV_SHM)) {
      return disk;
    }
    long freeInMemory = freeBytes(DEV_SHM);
    return freeInMemory >= PREFERRED_FREE_BYTES || freeInMemory >= freeBytes(disk) ? DEV_SHM : disk;
  }

  private static long freeBytes(Path parent) throws IOException {
    return Files.getFileStore(parent).getUsableSpace();
  }

  /**
   * Checks that the nodes have not filled the file system, since the resulting failures would be
   * blamed on them.
   *
   * @throws EnvironmentException if the file system is full
   */
  static synchronized void checkFreeSpace() throws EnvironmentException {
    try {
      if (latestParent != null && freeBytes(latestParent) < MIN_FREE_BYTES) {
        boolean isInMemory = latestParent.equals(DEV_SHM);
        throw new EnvironmentException(
            "the files of the simulated nodes have filled " + latestParent,
            isInMemory
                ? "Enlarge it, for example with 'docker run --shm-size=2g'."
                : "Free some space, or make " + DEV_SHM + " larger than 1 GB.");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the padded path of a directory in {@code parent}. At least one leading zero
   * distinguishes it from other scratch directories.
   */
  static Path numberedFolder(Path parent, int number) {
    String prefix = parent.resolve(FOLDER_NAME_PREFIX).toString();
    String digits = Integer.toString(number);
    int zeros = Math.max(1, PATH_LENGTH - prefix.length() - digits.length());
    return Path.of(prefix + "0".repeat(zeros) + digits);
  }

  /** Locks and returns the first available directory in {@code base}. */
  private static LockedFolder lockFirstFree(Path base) throws IOException {
    for (int number = FIRST_HOST_NUMBER; ; number++) {
      Optional<LockedFolder> locked = tryLock(numberedFolder(base, number));
      if (locked.isPresent()) {
        return locked.get();
      }
    }
  }

  /**
   * Tries to lock a directory, and returns empty if it is unavailable. Another JVM that holds it
   * may delete it at any time.
   */
  private static Optional<LockedFolder> tryLock(Path folder) throws IOException {
    Path lockFile = folder.resolve(LOCK_FILE);
    while (!LOCKED_FOLDERS.contains(folder) && !isForeign(folder)) {
      try {
        Files.createDirectories(folder);
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
        Object originalKey = fileKey(lockFile);
        FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.WRITE);
        try {
          if (lock.tryLock() == null) {
            return Optional.empty();
          }
          // Otherwise the previous holder deleted the file before it released the lock.
          if (Objects.equals(originalKey, fileKey(lockFile))) {
            LOCKED_FOLDERS.add(folder);
            return Optional.of(new LockedFolder(folder, lock));
          }
        } finally {
          if (!LOCKED_FOLDERS.contains(folder)) {
            lock.close();
          }
        }
      } catch (AccessDeniedException _) {
        return Optional.empty(); // It belongs to another user.
      } catch (NoSuchFileException | FileAlreadyExistsException e) {
        if (!Files.isDirectory(folder.resolveSibling(""))) {
          throw e;
        }
        // Another JVM has just deleted the directory, so try again.
      }
    }
    return Optional.empty();
  }

  private static @Nullable Object fileKey(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  /** Returns whether something that no simulation created has the name {@code folder}. */
  private static boolean isForeign(Path folder) throws IOException {
    if (Files.isSymbolicLink(folder)) {
      return true;
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return !entries.allMatch(entry -> entry.endsWith(LOCK_FILE) || entry.endsWith(RUN_FOLDER));
    } catch (NoSuchFileException _) {
      return false;
    } catch (AccessDeniedException | NotDirectoryException _) {
      return true;
    }
  }

  private static boolean isScratchFolder(Path folder) {
    return String.valueOf(folder.getFileName()).matches(FOLDER_NAME_PREFIX + "0\\d{3,}");
  }

  /** Deletes the directories that killed JVMs have left behind. */
  static synchronized void sweep(Path parent) throws IOException {
    try (DirectoryStream<Path> leftovers =
        Files.newDirectoryStream(parent, ScratchFolder::isScratchFolder)) {
      for (Path each : leftovers) {
        Optional<LockedFolder> locked = tryLock(each);
        if (locked.isPresent()) {
          release(locked.get());
        }
      }
    }
  }

  /**
   * Opens {@code folder} repeatedly until it gets the fixed descriptor number, and returns that
   * path. This works because open(2) returns the lowest free number.
   */
  private static Path atFixedPath(Path folder) throws IOException {
    if (!Files.isDirectory(FIXED_PATH.resolveSibling("")) || Files.exists(FIXED_PATH)) {
      return folder;
    }
    List<FileChannel> lowerChannels = new ArrayList<>();
    FileChannel last = FileChannel.open(folder);
    while (!Files.exists(FIXED_PATH)) {
      lowerChannels.add(last);
      last = FileChannel.open(folder);
    }
    HELD_CHANNELS.add(last);
    for (FileChannel channel : lowerChannels) {
      channel.close();
    }
    return FIXED_PATH;
  }

  public Path path() {
    return path;
  }

  /** Defers the effect of {@link #close} until the result is closed as well. */
  Closeable retain() {
    isRetained = true;
    return () -> {
      isRetained = false;
      if (isClosed) {
        close();
      }
    };
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    // Once released, the path may belong to another simulation.
    if (!isRetained && parent.lock.isOpen()) {
      release(parent);
    }
  }

  /** Deletes a locked directory, and releases its lock. */
  private static synchronized void release(LockedFolder locked) throws IOException {
    try {
      FileTree.delete(locked.folder.resolve(RUN_FOLDER));
      Files.deleteIfExists(
          locked.folder.resolve(LOCK_FILE)); // Another JVM may now take the directory.
      Files.deleteIfExists(locked.folder);
    } catch (DirectoryNotEmptyException e) {
      if (!locked.folder.toString().equals(e.getFile())) {
        throw e;
      }
    } finally {
      LOCKED_FOLDERS.remove(locked.folder);
      locked.lock.close();
    }
  }
}
