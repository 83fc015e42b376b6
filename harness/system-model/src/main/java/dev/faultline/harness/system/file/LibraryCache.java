package dev.faultline.harness.system.file;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.BoundedCache;
import dev.faultline.harness.FileTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Copies of Maven libraries, which are renewed when a jar in the local repository changes. A remote
 * snapshot changes without such a trace, so each instance resolves snapshots once. Thread-safe.
 *
 * <p>A directory never changes, because other processes may be using it. The file {@code
 * NAME.index} names the current one, followed by a {@link #stamp} for each jar's origin.
 */
final class LibraryCache {

  private static final String BUILD_INFIX = "_build_";
  private static final long MAX_CACHE_BYTES = 2L << 30;

  /** Matches all but the indexes, the lock file and temporary directories. */
  private static final Pattern ENTRY_NAME =
      Pattern.compile("(?!\\.(lock|staging|fetching-\\d+)$).*(?<!\\.index)");

  interface Resolver {
    /** Copies the libraries to the new directory {@code jars}, and returns their origins. */
    List<Path> copyTo(Path jars) throws IOException;
  }

  private final Set<Path> resolved = new HashSet<>();

  /** Returns the directory in {@code cache} with the current jars of the libraries {@code name}. */
  synchronized Path get(Path cache, String name, Resolver resolver) throws IOException {
    Path index = cache.resolve(name + ".index");
    BoundedCache entries = new BoundedCache(cache, MAX_CACHE_BYTES, ENTRY_NAME);
    Optional<Path> current = readIfCurrent(index).filter(entries::tryUse).map(cache::resolve);
    if (current.isPresent()) {
      return current.get();
    }
    Path work = Files.createTempDirectory(Files.createDirectories(cache), ".fetching-");
    try {
      Path jars = work.resolve("jars");
      List<String> lines = new ArrayList<>();
      resolver.copyTo(jars).forEach(origin -> lines.add(stamp(origin)));
      String checksum = checksum(jars);
      // A simulated program can see the path, so releases have the same one on every machine.
      Path target = cache.resolve(name);
      if (hasSnapshot(lines) || (entries.tryUse(name) && !checksum(target).equals(checksum))) {
        target = cache.resolve(name + BUILD_INFIX + checksum);
      }
      entries.addIfAbsent(String.valueOf(target.getFileName()), jars);
      lines.addFirst(String.valueOf(target.getFileName()));
      Files.move(Files.write(work.resolve("index"), lines), index, StandardCopyOption.ATOMIC_MOVE);
      resolved.add(index);

      return target;
    } finally {
      FileTree.deleteOnExit(work);
    }
  }

  private Optional<String> readIfCurrent(Path index) throws IOException {
    List<String> lines = Files.exists(index) ? Files.readAllLines(index) : List.of();
    if (lines.isEmpty() || (hasSnapshot(lines) && !resolved.contains(index))) {
      return Optional.empty();
    }
    for (String line : lines.subList(1, lines.size())) {
      Path origin = Path.of(line.substring(line.indexOf(' ') + 1));
      if (Files.exists(origin) && !stamp(origin).equals(line)) {
        return Optional.empty();
      }
    }
    return Optional.of(lines.getFirst());
  }

  private static boolean hasSnapshot(List<String> stamps) {
    return stamps.stream().anyMatch(line -> line.contains("-SNAPSHOT" + File.separator));
  }

  /**
   * The directory's time reveals an installation that preserved the jar's size and time. It is left
   * out for snapshots, where merely resolving them changes it.
   */
  private static String stamp(Path jar) {
    File file = jar.toFile();
    long directoryMillis =
        hasSnapshot(List.of(jar.toString())) ? 0 : jar.resolveSibling("").toFile().lastModified();
    return file.length() + "," + file.lastModified() + "," + directoryMillis + " " + jar;
  }

  private static String checksum(Path directory) throws IOException {
    Hasher all = Hashing.sha256().newHasher();
    for (Path jar : MoreFiles.listFiles(directory).stream().sorted().toList()) {
      all.putBytes(MoreFiles.asByteSource(jar).hash(Hashing.sha256()).asBytes());
    }
    return all.hash().toString().substring(0, 16);
  }
}
