package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A folder for the files of simulated nodes, in memory where that can be. Its name is in what nodes
 * write and in the order of their tables, and must not make two runs of one seed differ. So nodes
 * that run in this JVM know it by a file that it has open, which is called the same for every user
 * and beside other simulations. Others know its real name, which follows from the seed.
 */
final class ScratchFolder implements AutoCloseable {

  private static final Path MEMORY = Path.of("/dev/shm");

  /** In a container it has 64 MB, which five nodes that keep logs fill in seconds. */
  private static final long ENOUGH_BYTES = 1L << 30;

  /** With less than this, a node may have met with a full disk. */
  private static final long FULL_BYTES = 1L << 20;

  /** A number that no JVM has reached when it begins to simulate. */
  private static final Path NAME = JavaDisk.OPEN_FILES.resolve("500");

  /** What keeps the folder, and its name, for this JVM until it ends. */
  private static final List<FileChannel> HELD = new ArrayList<>();

  private static final String PREFIX = "faultline-";

  private static final int FIRST = 10;

  /** The numbers of folders that are known by their real names. */
  private static final int FIRST_OF_SEEDS = 100;

  private static final int SEEDS = 900;

  /**
   * How long those names are, wherever they lie: a program's memory begins after what it was
   * started with, and what it does with an odd size can depend on that.
   */
  private static final int NAME_LENGTH = 48;

  private static @Nullable Path own;
  private static @Nullable Path latest;
  private static boolean isSwept;

  /** A folder that no other JVM has, and what keeps it. */
  private record Kept(Path folder, FileChannel lock) {}

  private final Path path;

  /** What is around it if that is for this run alone. */
  private final @Nullable Kept around;

  private ScratchFolder(Path path, @Nullable Kept around) {
    this.path = path;
    this.around = around;
  }

  static synchronized ScratchFolder open() throws IOException {
    if (own == null) {
      Path place = place();
      Kept first = free(number -> place.resolve(PREFIX + number), FIRST);
      HELD.add(first.lock);
      FileTree.deleteOnExit(first.folder);
      own = named(first.folder);
    }
    latest = own;
    return new ScratchFolder(empty(own), null);
  }

  /** Opens one whose real name is the same in each run of {@code seed}, also beside others. */
  static synchronized ScratchFolder open(Seed seed) throws IOException {
    if (!isSwept) {
      sweep(place());
      isSwept = true;
    }
    Path place = place();
    int first = FIRST_OF_SEEDS + Math.floorMod(seed.value(), SEEDS);
    Kept around = free(number -> ofSeed(place, number), first);
    latest = around.folder;
    return new ScratchFolder(empty(around.folder), around);
  }

  private static Path empty(Path around) throws IOException {
    Path folder = around.resolve("run");
    FileTree.delete(folder); // A JVM that was killed has left it.
    return Files.createDirectory(folder);
  }

  /** Returns a place in memory, unless there is more room on the disk, and little there. */
  private static Path place() throws IOException {
    Path disk = Path.of(System.getProperty("java.io.tmpdir"));
    if (!Files.isWritable(MEMORY)) {
      return disk;
    }
    long room = room(MEMORY);
    return room >= ENOUGH_BYTES || room >= room(disk) ? MEMORY : disk;
  }

  private static long room(Path place) throws IOException {
    return Files.getFileStore(place).getUsableSpace();
  }

  /**
   * Looks whether the nodes have filled the place: they would get the blame for what follows.
   *
   * @throws EnvironmentException if so
   */
  static synchronized void check() throws EnvironmentException {
    try {
      if (latest != null && Files.exists(latest) && room(latest) < FULL_BYTES) {
        boolean isInMemory = latest.toRealPath().startsWith(MEMORY);
        throw new EnvironmentException(
            "the files of the simulated nodes have filled "
                + (isInMemory ? MEMORY : System.getProperty("java.io.tmpdir")),
            isInMemory
                ? "Enlarge it, for example with 'docker run --shm-size=2g'."
                : "Free some space, or make " + MEMORY + " larger than 1 GB.");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a folder in {@code place}. One zero at least tells it from those of others. */
  static Path ofSeed(Path place, int number) {
    String beginning = place.resolve(PREFIX).toString();
    String digits = Integer.toString(number);
    int zeros = Math.max(1, NAME_LENGTH - beginning.length() - digits.length());
    return Path.of(beginning + "0".repeat(zeros) + digits);
  }

  /** Returns the first folder from a number on that no other JVM has. */
  private static Kept free(IntFunction<Path> folders, int first) throws IOException {
    for (int number = first; ; number++) {
      Path folder = folders.apply(number);
      Optional<Kept> kept = keep(folder);
      if (kept.isPresent()) {
        return kept.get();
      }
    }
  }

  /** Keeps a folder from other JVMs, unless one has it. That one may remove it at any moment. */
  private static Optional<Kept> keep(Path folder) throws IOException {
    Path name = folder.resolve("lock");
    while (true) {
      if (isForeign(folder)) {
        return Optional.empty();
      }
      Files.createDirectories(folder);
      FileChannel lock;
      try {
        lock = FileChannel.open(name, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      } catch (AccessDeniedException unused) {
        return Optional.empty(); // It is another user's.
      } catch (NoSuchFileException unused) {
        continue;
      }
      if (lock.tryLock() == null) {
        lock.close();
        return Optional.empty();
      }
      if (Files.exists(name)) {
        return Optional.of(new Kept(folder, lock));
      }
      lock.close();
    }
  }

  /** Returns whether something that no simulation created has the name {@code folder}. */
  private static boolean isForeign(Path folder) throws IOException {
    if (Files.isSymbolicLink(folder)) {
      return true;
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return !entries.allMatch(entry -> entry.endsWith("lock") || entry.endsWith("run"));
    } catch (NoSuchFileException unused) {
      return false;
    } catch (AccessDeniedException | NotDirectoryException unused) {
      return true;
    }
  }

  private static boolean isOfSeed(Path folder) {
    return String.valueOf(folder.getFileName()).matches(PREFIX + "0\\d{3,}");
  }

  /** Removes what was left by JVMs that were killed. */
  static void sweep(Path place) throws IOException {
    try (DirectoryStream<Path> left = Files.newDirectoryStream(place, ScratchFolder::isOfSeed)) {
      for (Path each : left) {
        Optional<Kept> kept = keep(each);
        if (kept.isPresent()) {
          FileTree.delete(each);
          kept.get().lock.close();
        }
      }
    }
  }

  /** Opens {@code folder} until it has the number: a file gets the lowest one that is free. */
  private static Path named(Path folder) throws IOException {
    if (!JavaDisk.HAS_OPEN_FILES || Files.exists(NAME)) {
      return folder;
    }
    List<FileChannel> before = new ArrayList<>();
    FileChannel last = FileChannel.open(folder);
    while (!Files.exists(NAME)) {
      before.add(last);
      last = FileChannel.open(folder);
    }
    HELD.add(last);
    for (FileChannel channel : before) {
      channel.close();
    }
    return NAME;
  }

  Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    FileTree.delete(path);
    if (around != null) {
      FileTree.delete(around.folder);
      around.lock.close();
    }
  }
}
