package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A temporary directory for the files of simulated nodes, in memory if possible.
 *
 * <p>Its path appears in the data that nodes write and affects the order of their hash tables, so
 * it must be the same in all runs with one seed. Java nodes therefore access it through a fixed
 * file descriptor in {@code /proc/self/fd}, a path that is independent of the user and of
 * concurrent simulations. Other nodes use its real path, which is derived from the seed.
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

  // A sweep locks only the first byte of a lock file, so that others can distinguish it from a
  // simulation.
  private static final long SWEEP_LOCK_BYTES = 1;
  private static final long SIMULATION_LOCK_BYTES = Long.MAX_VALUE;

  private static final int MAX_SWEEP_WAIT_MILLIS = 5_000;

  private static final int FIRST_FOLDER_NUMBER = 10;

  /** The lowest number of a directory whose name is derived from a seed. */
  private static final int FIRST_SEED_FOLDER_NUMBER = 100;

  private static final int SEED_FOLDER_COUNT = 900;

  /** Each slot has its own range of numbers, so that it never occupies the path of a stored run. */
  private static final int FOLDERS_PER_SLOT = 10_000;

  /**
   * The fixed length of seed-derived paths, regardless of their parent directory. The size of a
   * program's arguments affects its memory layout, which can affect its behaviour.
   */
  private static final int PATH_LENGTH = 48;

  private static @Nullable Path javaNodesFolder;
  private static @Nullable Path parentForJavaNodes;

  /** The parent of the most recently opened directory. Unlike that, it is never deleted. */
  private static @Nullable Path latestParent;

  private static boolean hasDeletedLeftovers;

  /** A directory that this JVM holds exclusively, and its lock. */
  private record LockedFolder(Path folder, FileChannel lock) {}

  private final Path path;

  /** The enclosing locked directory if it belongs to this run alone, or else null. */
  private final @Nullable LockedFolder parent;

  private boolean isClosed;

  /** Whether {@code retain} is deferring the deletion of the directory. */
  private boolean isRetained;

  private ScratchFolder(Path path, @Nullable LockedFolder parent) {
    this.path = path;
    this.parent = parent;
  }

  /** Opens the directory for Java nodes, which reach it through the fixed path. */
  public static synchronized ScratchFolder open() throws IOException {
    if (javaNodesFolder == null) {
      Path parent = parentDirectory();
      LockedFolder first =
          lockFirstFree(number -> parent.resolve(FOLDER_NAME_PREFIX + number), FIRST_FOLDER_NUMBER);
      HELD_CHANNELS.add(first.lock);
      FileTree.deleteOnExit(first.folder);
      javaNodesFolder = atFixedPath(first.folder);
      parentForJavaNodes = parent;
    }
    latestParent = parentForJavaNodes;
    return new ScratchFolder(createEmptyRunFolder(javaNodesFolder), null);
  }

  /**
   * Opens a directory whose real path is derived from {@code seed}, so that it is the same in every
   * run, even alongside other simulations.
   */
  static ScratchFolder open(Seed seed, int slot) throws IOException {
    return open(parentDirectory(), seed, slot);
  }

  /** Opens the directory of {@code seed} in {@code base}, one of the {@link #possibleParents}. */
  static synchronized ScratchFolder open(Path base, Seed seed, int slot) throws IOException {
    if (!hasDeletedLeftovers) {
      sweepAbandoned();
      hasDeletedLeftovers = true;
    }
    int first = numberOf(seed, slot);
    LockedFolder parent = lockFirstFree(number -> seedFolder(base, number), first);
    latestParent = base;
    return new ScratchFolder(createEmptyRunFolder(parent.folder).toRealPath(), parent);
  }

  static int numberOf(Seed seed, int slot) {
    return slot * FOLDERS_PER_SLOT
        + FIRST_SEED_FOLDER_NUMBER
        + Math.floorMod(seed.value(), SEED_FOLDER_COUNT);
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

  /** Opens a directory that can outlive a run, because it does not occupy the path of a seed. */
  public static ScratchFolder openForManyRuns() throws IOException {
    return openForManyRuns(parentDirectory());
  }

  /** Opens such a directory in {@code base}, one of the {@link #possibleParents}. */
  public static synchronized ScratchFolder openForManyRuns(Path base) throws IOException {
    LockedFolder parent =
        lockFirstFree(
            number -> seedFolder(base, number), FIRST_SEED_FOLDER_NUMBER + 2 * SEED_FOLDER_COUNT);
    return new ScratchFolder(createEmptyRunFolder(parent.folder).toRealPath(), parent);
  }

  /** Keeps a directory from {@link #openForManyRuns} until the JVM exits. Do not close it then. */
  public void deleteOnExit() throws IOException {
    FileTree.deleteOnExit(Objects.requireNonNull(parent).folder);
  }

  private static Path createEmptyRunFolder(Path parent) throws IOException {
    Path folder = parent.resolve(RUN_FOLDER);
    FileTree.delete(folder); // A killed JVM may have left it behind.
    return Files.createDirectory(folder);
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
   * Returns the padded path of a seed-derived directory in {@code parent}. At least one leading
   * zero distinguishes it from other scratch directories.
   */
  static Path seedFolder(Path parent, int number) {
    String prefix = parent.resolve(FOLDER_NAME_PREFIX).toString();
    String digits = Integer.toString(number);
    int zeros = Math.max(1, PATH_LENGTH - prefix.length() - digits.length());
    return Path.of(prefix + "0".repeat(zeros) + digits);
  }

  /** Locks and returns the first available directory, trying numbers from {@code first} upwards. */
  private static LockedFolder lockFirstFree(IntFunction<Path> folderForNumber, int first)
      throws IOException {
    for (int number = first; ; number++) {
      Path folder = folderForNumber.apply(number);
      Optional<LockedFolder> locked = tryLock(folder, SIMULATION_LOCK_BYTES);
      if (locked.isPresent()) {
        return locked.get();
      }
    }
  }

  /**
   * Tries to lock a directory, and returns empty if it is unavailable. Another JVM that holds it
   * may delete it at any time. A simulation waits for another JVM's sweep, because a different path
   * could change its run.
   */
  private static Optional<LockedFolder> tryLock(Path folder, long lockBytes) throws IOException {
    Path lockFile = folder.resolve(LOCK_FILE);
    int remainingWaitMillis = lockBytes == SWEEP_LOCK_BYTES ? 0 : MAX_SWEEP_WAIT_MILLIS;
    while (!LOCKED_FOLDERS.contains(folder) && !isForeign(folder)) {
      try {
        Files.createDirectories(folder);
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
        Object originalKey = fileKey(lockFile);
        FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.WRITE);
        try {
          if (lock.tryLock(0, lockBytes, false) == null) {
            if (remainingWaitMillis == 0 || isHeldBySimulation(lock)) {
              return Optional.empty();
            }
            remainingWaitMillis--;
            LockSupport.parkNanos(1_000_000);
            continue;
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
      } catch (AccessDeniedException unused) {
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

  private static boolean isHeldBySimulation(FileChannel lock) throws IOException {
    try (FileLock probe = lock.tryLock(SWEEP_LOCK_BYTES, 1, false)) {
      return probe == null;
    }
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
    } catch (NoSuchFileException unused) {
      return false;
    } catch (AccessDeniedException | NotDirectoryException unused) {
      return true;
    }
  }

  private static boolean isSeedFolder(Path folder) {
    return String.valueOf(folder.getFileName()).matches(FOLDER_NAME_PREFIX + "0\\d{3,}");
  }

  /** Deletes the seed-derived directories that killed JVMs have left behind. */
  static synchronized void sweep(Path parent) throws IOException {
    try (DirectoryStream<Path> leftovers =
        Files.newDirectoryStream(parent, ScratchFolder::isSeedFolder)) {
      for (Path each : leftovers) {
        Optional<LockedFolder> locked = tryLock(each, SWEEP_LOCK_BYTES);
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
    if (isRetained) {
      return;
    }
    if (parent == null) {
      FileTree.delete(path);
    } else if (parent.lock.isOpen()) { // After that, the path may belong to another simulation.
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
