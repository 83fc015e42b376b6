package dev.faultline.harness.scenario;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.RestoredFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/**
 * The manifest of a build in a {@link BuildStore}. All paths are absolute, as the run saw them.
 *
 * <p>A build is restored as an overlay on the project: its files are copies, and everything around
 * them is a symbolic link to the present file. Programs thus still find what was not stored, such
 * as installed packages, data and secrets.
 *
 * @param listings the entries of the directories of {@code files}. Later ones are hidden, because a
 *     new jar or test command would become part of the build
 * @param mounts the directories that containers mount. Links to the host do not work there, so the
 *     present files are copied
 */
public record StoredBuild(
    List<Entry> files, SortedMap<String, List<String>> listings, List<String> mounts) {

  /** The builds that this process has restored, by identifier and project. */
  private static final Map<String, RestoredFiles> RESTORED = new HashMap<>();

  /**
   * A file of the build.
   *
   * @param realPath the path without symbolic links, from which a program finds its libraries
   * @param checksum empty if the content is not stored, so that the present file must be used
   * @param modifiedMillis its modification time, with which Python validates compiled modules
   */
  public record Entry(
      String path, String realPath, String checksum, boolean executable, long modifiedMillis) {}

  Stream<Entry> storedFiles() {
    return files.stream().filter(file -> !file.checksum.isEmpty());
  }

  /**
   * Restores the build of {@code run} if the project has changed. Returns empty if it has not, or
   * the build is missing or damaged.
   */
  static synchronized Optional<RestoredFiles> restore(RunDirectory run) throws IOException {
    Optional<String> id = RunOrigin.buildOf(run);
    if (id.isEmpty()) {
      return Optional.empty();
    }
    MovedFiles moved = new MovedFiles(run);
    Function<String, Path> present = path -> moved.expectedPath(Path.of(path));
    String key = id.get() + present.apply("");
    for (BuildStore store : BuildStore.above(run.path())) {
      try {
        StoredBuild build = store.manifest(id.get());
        if (build
            .storedFiles()
            .allMatch(file -> Checksums.matches(present.apply(file.path), file.checksum))) {
          return Optional.empty();
        }
        if (!RESTORED.containsKey(key)) {
          RESTORED.put(key, build.restore(store, present));
        }
        return Optional.of(RESTORED.get(key));
      } catch (IOException _) {
        // Another store may have it. Otherwise, ReplayCheck names the programs that differ.
      }
    }
    return Optional.empty();
  }

  /** Returns whether the build of {@code run} was stored, but is now missing or damaged. */
  public static boolean isLost(RunDirectory run) throws IOException {
    Optional<String> id = RunOrigin.buildOf(run);
    for (BuildStore store : BuildStore.above(run.path())) {
      if (id.filter(store::has).isPresent()
          && store.manifest(id.get()).storedFiles().allMatch(file -> store.has(file.checksum))) {
        return false;
      }
    }
    return id.isPresent();
  }

  /** Creates all directories before any link, so that no write can leave the temporary root. */
  private RestoredFiles restore(BuildStore store, Function<String, Path> present)
      throws IOException {
    RestoredFiles restored = RestoredFiles.create();
    Function<String, Path> copyOf = present.andThen(restored::pathOf);
    for (Entry file : files) {
      Path copy = copyOf.apply(file.realPath);
      PathUtils.createParentDirectories(copy);
      PathUtils.createParentDirectories(copyOf.apply(file.path));
      if (!Files.exists(copy) && !file.checksum.isEmpty()) {
        store.extract(file.checksum, copy);
        var _ = copy.toFile().setExecutable(file.executable, /* ownerOnly= */ false);
        Files.setLastModifiedTime(copy, FileTime.fromMillis(file.modifiedMillis));
      } else if (!Files.exists(copy) && Files.isRegularFile(present.apply(file.path))) {
        Files.copy(present.apply(file.path), copy);
      }
    }
    List<Path> directories =
        FileTree.walk(restored.root()).stream().filter(Files::isDirectory).toList();
    for (Entry file : files) {
      Path link = copyOf.apply(file.path);
      if (!file.path.equals(file.realPath) && Files.notExists(link, LinkOption.NOFOLLOW_LINKS)) {
        Files.createSymbolicLink(
            link, link.resolveSibling("").relativize(copyOf.apply(file.realPath)));
      }
    }
    Map<Path, List<String>> recorded = new HashMap<>();
    listings.forEach((directory, names) -> recorded.put(present.apply(directory), names));
    for (Path mirror : directories) {
      Path directory = Path.of("/").resolve(restored.root().relativize(mirror));
      boolean isMounted = mounts.stream().map(present).anyMatch(directory::startsWith);
      for (String name :
          Objects.requireNonNullElseGet(recorded.get(directory), () -> FileTree.names(directory))) {
        Path entry = directory.resolve(name);
        Path copy = mirror.resolve(name);
        if (!mirror.equals(copy.getParent()) || Files.exists(copy, LinkOption.NOFOLLOW_LINKS)) {
          continue;
        }
        if (!isMounted) {
          Files.createSymbolicLink(copy, entry);
        } else if (Files.exists(entry)) {
          new RunDirectory(entry).copyTo(copy); // Any file or tree, without following links.
        }
      }
    }
    return restored;
  }
}
