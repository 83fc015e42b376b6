package dev.faultline.harness.scenario;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.common.hash.Hashing;
import dev.faultline.harness.FileTree;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOConsumer;
import org.apache.commons.io.function.IORunnable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The builds of the failing runs below one {@code --out} directory. Safe for concurrent threads and
 * processes: changes are made under a lock, and readers verify what they have copied.
 *
 * <p>Each content, including each {@linkplain StoredBuild manifest}, is a file named after its
 * SHA-256 checksum. The checksum of the manifest identifies the build. A run refers to it in its
 * {@code origin.json}, so any copy of the run below {@code out} keeps the build alive. To avoid
 * searching for runs, the file {@code ID.run} names one of them.
 *
 * @param maxBytes the size beyond which builds are evicted: the least recently stored first, and
 *     those of the runs in {@code series-state} last
 */
public record BuildStore(Path out, long maxBytes) {
  private static final long MAX_BYTES = 2_000_000_000L;
  private static final String HINT = ".run";
  private static final String OWN_FILE = "[0-9a-f]{64}(\\.run)?";
  private static final String SERIES_STATE = "series-state";

  /** The deepest runs are those of a hunt in a campaign, at {@code NIGHT/runs/HUNT/RUN}. */
  private static final int MAX_RUN_DEPTH = 5;

  /** Returns the store of a command's {@code --out} directory. It need not exist. */
  public static BuildStore in(Path out) {
    return new BuildStore(out, MAX_BYTES);
  }

  /**
   * Returns the store for new runs in {@code runsDirectory}. The nights of a campaign share one.
   */
  public static BuildStore of(Path runsDirectory) throws IOException {
    Path real = runsDirectory.toRealPath();
    return in(
        MovedFiles.ancestors(real)
            .filter(each -> Files.exists(new CampaignDirectory(each).json()))
            .filter(each -> !MovedFiles.isWorldWritable(each))
            .findFirst()
            .map(Path::getParent)
            .orElse(real));
  }

  /** Returns the stores in and above {@code directory}. None is trusted, so anyone's will do. */
  static List<BuildStore> above(Path directory) throws IOException {
    return MovedFiles.ancestors(directory.toRealPath())
        .map(BuildStore::in)
        .filter(store -> Files.isDirectory(store.file(""), NOFOLLOW_LINKS))
        .toList();
  }

  private Path file(String name) {
    return out.resolve(RunDirectory.BUILDS).resolve(name);
  }

  /** Returns whether the store has an intact file with {@code checksum}. */
  public boolean has(String checksum) {
    return checksum.matches(OWN_FILE) && Checksums.matches(file(checksum), checksum);
  }

  StoredBuild manifest(String id) throws IOException {
    byte[] json = has(id) ? Files.readAllBytes(file(id)) : new byte[0];
    try {
      if (Hashing.sha256().hashBytes(json).toString().equals(id)) {
        return JsonMapper.shared().readValue(json, StoredBuild.class);
      }
    } catch (JacksonException _) {
      // Faultline did not write it.
    }
    throw new IOException(file(id) + " is missing or damaged");
  }

  /** Copies the file with {@code checksum} to {@code target}, and fails if it is damaged. */
  void extract(String checksum, Path target) throws IOException {
    copyVerified(file(checksum), target, checksum);
  }

  private static void copyVerified(Path source, Path target, String checksum) throws IOException {
    if (!Checksums.matches(Files.copy(source, target), checksum)) {
      Files.delete(target);
      throw new IOException(source + " has changed");
    }
  }

  /**
   * Stores the build of {@code run}.
   *
   * @param sources the files to store, by checksum
   * @param notes receives a message for each build that is evicted, which may be this one
   * @throws IOException if a source no longer has its checksum, or the build exceeds the limit
   */
  public void add(
      RunDirectory run, StoredBuild build, Map<String, Path> sources, Consumer<String> notes)
      throws IOException {
    if (sources.values().stream().mapToLong(file -> file.toFile().length()).sum() > maxBytes) {
      throw new IOException("it is larger than " + NumberText.bytes(maxBytes));
    }
    byte[] json = JsonMapper.shared().writeValueAsBytes(build);
    String id = Hashing.sha256().hashBytes(json).toString();
    locked(() -> {
      // First, so that a sweep finds the files if this process is killed.
      if (!hasRun(id)) {
        writeHint(id, run.path().toRealPath());
      }
      for (Map.Entry<String, Path> source : sources.entrySet()) {
        if (!has(source.getKey())) {
          put(
              source.getKey(),
              partial -> copyVerified(source.getValue(), partial, source.getKey()));
        }
      }
      put(id, partial -> Files.write(partial, json));
      RunOrigin.setBuild(run, id, out);
      if (hasUnusedBuild() || FileTree.sizeBytes(file("")) > maxBytes) {
        sweep(notes);
      }
    });
  }

  /**
   * Adds the builds of a shard whose runs have been copied from {@code shard} to this directory.
   */
  public void addFrom(Path shard, Consumer<String> notes) {
    try {
      for (BuildStore source : above(shard).stream().limit(1).toList()) {
        locked(() -> {
          for (String name : source.names()) {
            if (name.endsWith(HINT) ? !Files.exists(file(name)) : !has(name)) {
              put(name, partial -> Files.copy(source.file(name), partial));
            }
          }
          sweep(notes);
        });
      }
    } catch (IOException e) {
      notes.accept("the builds of " + shard + " were not kept: " + e.getMessage());
    }
  }

  /** Removes the builds to which no run refers. Runs are searched only if one may be unused. */
  public void removeUnused(Consumer<String> notes) {
    try {
      if (hasUnusedBuild()) {
        locked(() -> sweep(notes));
      }
    } catch (IOException e) {
      notes.accept("cannot remove the unused builds in " + file("") + ": " + e.getMessage());
    }
  }

  private List<String> names() {
    return FileTree.names(file("")).stream().filter(name -> name.matches(OWN_FILE)).toList();
  }

  private Stream<String> builds() {
    return names().stream().filter(name -> name.endsWith(HINT)).map(name -> name.replace(HINT, ""));
  }

  private boolean hasUnusedBuild() {
    return !builds().allMatch(this::hasRun);
  }

  private boolean hasRun(String id) {
    try {
      RunDirectory run = new RunDirectory(out.resolve(Files.readString(file(id + HINT))));
      return Files.readString(run.originJson()).contains(id);
    } catch (IOException | InvalidPathException _) {
      return false;
    }
  }

  private void writeHint(String id, Path run) throws IOException {
    put(
        id + HINT,
        partial -> Files.writeString(partial, out.toRealPath().relativize(run).toString()));
  }

  /** Keeps the builds that runs refer to, as far as they fit, and deletes all other files. */
  private void sweep(Consumer<String> notes) throws IOException {
    Path state = out.toRealPath().resolve(SERIES_STATE);
    Map<String, Path> runs = new HashMap<>();
    findRuns(out.toRealPath(), MAX_RUN_DEPTH, runs);
    findRuns(state, MAX_RUN_DEPTH, runs);
    Comparator<String> order =
        Comparator.<String, Boolean>comparing(id -> runs.getOrDefault(id, out).startsWith(state))
            .thenComparingLong(id -> file(id).toFile().lastModified());
    Set<String> kept = new HashSet<>();
    long bytes = 0;
    for (String id : runs.keySet().stream().filter(this::has).sorted(order.reversed()).toList()) {
      Path run = Objects.requireNonNull(runs.get(id));
      writeHint(id, run);
      Set<String> added = new HashSet<>(List.of(id, id + HINT));
      manifest(id).storedFiles().forEach(file -> added.add(file.checksum()));
      added.removeAll(kept);
      long addedBytes = added.stream().mapToLong(name -> file(name).toFile().length()).sum();
      if (bytes + addedBytes <= maxBytes) {
        bytes += addedBytes;
        kept.addAll(added);
      } else {
        notes.accept(
            "the build of %s was removed, because stored builds are limited to %s"
                .formatted(ShellCommand.portablePath(run), NumberText.bytes(maxBytes)));
      }
    }
    for (String name : names()) {
      if (!kept.contains(name)) {
        Files.delete(file(name));
      }
    }
  }

  /** Notes a run for each build that is referred to below {@code directory}. The last one wins. */
  private static void findRuns(Path directory, int depth, Map<String, Path> runs) {
    RunDirectory run = new RunDirectory(directory);
    if (Files.exists(run.originJson())) {
      RunOrigin.buildOf(run).ifPresent(id -> runs.put(id, directory));
    } else if (depth > 0 && !directory.endsWith(RunDirectory.BUILDS)) {
      FileTree.names(directory).stream()
          .map(directory::resolve)
          .filter(entry -> Files.isDirectory(entry, NOFOLLOW_LINKS))
          .forEach(entry -> findRuns(entry, depth - 1, runs));
    }
  }

  /** Replaces a file atomically with the one that {@code writer} creates. */
  private void put(String name, IOConsumer<Path> writer) throws IOException {
    Path partial = file("partial");
    Files.deleteIfExists(partial);
    writer.accept(partial);
    Files.move(partial, file(name), StandardCopyOption.ATOMIC_MOVE);
  }

  private void locked(IORunnable change) throws IOException {
    // A file lock excludes only other processes.
    synchronized (BuildStore.class) {
      if (Files.isSymbolicLink(Files.createDirectories(file("")))) {
        throw new IOException(file("") + " is a symbolic link");
      }
      try (FileChannel lock = FileChannel.open(file("lock"), CREATE, WRITE, NOFOLLOW_LINKS);
          var _ = lock.lock()) {
        change.run();
      }
    }
  }
}
