package dev.faultline.results;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The directory of one run: {@code <base>/<time>-<name>/}, with the time in UTC.
 *
 * <p>{@code <base>/latest} points to the newest run that has started. It is a relative symbolic
 * link that is replaced atomically or, on file systems without symbolic links, a text file that
 * contains the directory's name. Immutable and safe for use by several threads and processes.
 */
public record RunDirectory(Path path) {

  /** The name of the pointer to the newest run. */
  public static final String LATEST = "latest";

  /**
   * The name of the directory next to runs that holds their builds. It is hidden, so that wildcards
   * and most uploads skip it.
   */
  public static final String BUILDS = ".faultline-builds";

  private static final String HISTORY = "history.ndjson";
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The charset in which the JVM encodes file names. */
  private static final Charset FILE_NAME_CHARSET =
      Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);

  /**
   * The maximum length of a name. File systems allow 255 bytes, which must include the timestamp.
   */
  private static final int MAX_NAME_BYTES = 200;

  /**
   * Creates the directory of a run that started at {@code started}. An existing directory is never
   * reused: if two runs start in the same second, the second gets the suffix {@code -2}.
   *
   * <p>This does not update {@code latest}, because the run may never start. Call {@link
   * #makeLatest} once it has.
   *
   * @param name the scenario's name; characters that are unsafe in a path are replaced by {@code -}
   * @throws IOException if the directory cannot be created
   */
  public static RunDirectory prepare(Path base, String name, Instant started) throws IOException {
    Path directory = createUnique(base, name, started);
    Files.createDirectory(directory.resolve("logs"));
    return new RunDirectory(directory);
  }

  /**
   * Creates a uniquely named directory, like {@link #prepare}, for something other than a run, such
   * as a comparison. Points {@code latest} to it.
   *
   * @throws IOException if the directory cannot be created
   */
  public static Path createUniqueAsLatest(Path base, String name, Instant started)
      throws IOException {
    Path directory = createUnique(base, name, started);
    new RunDirectory(directory).makeLatest();
    return directory;
  }

  private static Path createUnique(Path base, String name, Instant started) throws IOException {
    Files.createDirectories(base);
    String stem = TIME_FORMAT.format(started) + "-" + sanitize(name);
    for (int attempt = 1; ; attempt++) {
      Path candidate = base.resolve(attempt == 1 ? stem : stem + "-" + attempt);
      try {
        Files.createDirectory(candidate);
        return candidate;
      } catch (FileAlreadyExistsException _) {
        // Another run has taken this name; try the next.
      }
    }
  }

  /**
   * Opens the directory of a recorded run, following a pointer such as {@code latest}. Only the
   * history is required, because a killed run may have left nothing else.
   *
   * @throws StoredResultsException if there is no such run; the message says what is missing and
   *     what to do
   */
  public static RunDirectory open(Path path) {
    Path directory = resolvePointer(path);
    if (!Files.exists(directory)) {
      throw new StoredResultsException(
          directory + " does not exist. Runs are stored in results/runs unless --out was given.");
    }
    if (!Files.isDirectory(directory)) {
      throw new StoredResultsException(directory + " is a file; give the run's directory.");
    }
    if (!Files.isRegularFile(directory.resolve(HISTORY))) {
      Path latest = directory.resolve(LATEST);
      String hint =
          Files.exists(latest) ? " It holds runs: give one of them, or " + latest + "." : "";
      throw new StoredResultsException(
          directory + " is not a run's directory: it has no " + HISTORY + "." + hint);
    }
    return new RunDirectory(directory);
  }

  public Path runJson() {
    return path.resolve("run.json");
  }

  /** Returns the path of {@code scenario.yaml}, which holds the resolved scenario. */
  public Path scenarioYaml() {
    return path.resolve("scenario.yaml");
  }

  public Path planJson() {
    return path.resolve("plan.json");
  }

  /** Returns the path of the list of call sites, which runs of simulated programs have. */
  public Path sites() {
    return path.resolve("sites.txt");
  }

  /** Returns the path of the list of random thread stalls, if a simulated run had any. */
  public Path stalls() {
    return path.resolve("stalls.json");
  }

  /** Returns the path of the checksums of the programs that ran. */
  public Path checksums() {
    return path.resolve("checksums.txt");
  }

  /** Returns the path of the record of where the run was made. */
  public Path originJson() {
    return path.resolve("origin.json");
  }

  /** Returns the path of the file that records a simulated run's host inputs. */
  public Path hostJson() {
    return path.resolve("host.json");
  }

  public Path historyNdjson() {
    return path.resolve(HISTORY);
  }

  /** Returns the path of the facts about the run that its history does not contain. */
  public Path executionJson() {
    return path.resolve("execution.json");
  }

  public Path resultsJson() {
    return path.resolve("results.json");
  }

  public Path junitXml() {
    return path.resolve("junit.xml");
  }

  public Path summaryMarkdown() {
    return path.resolve("summary.md");
  }

  /** Returns the path of the step-by-step trace of a finding, which {@code shrink} writes. */
  public Path story() {
    return path.resolve("story.txt");
  }

  public Path reportHtml() {
    return path.resolve("report.html");
  }

  /** Returns the directory of the diagrams of dependency cycles between transactions. */
  public Path cycles() {
    return path.resolve("cycles");
  }

  public Path logs() {
    return path.resolve("logs");
  }

  public Path logs(String node) {
    return logs().resolve(sanitize(node));
  }

  /**
   * Sanitizes a file name. Non-ASCII letters are kept if the file name charset can encode all of
   * them.
   */
  private static String sanitize(String name) {
    String sanitized = name.replaceAll("[^\\p{L}\\p{M}\\p{N}._-]+", "-");
    if (!FILE_NAME_CHARSET.newEncoder().canEncode(sanitized)) {
      sanitized = sanitized.replaceAll("[^A-Za-z0-9._-]+", "-");
    }
    while (sanitized.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
      sanitized = sanitized.substring(0, sanitized.offsetByCodePoints(sanitized.length(), -1));
    }
    sanitized = sanitized.replaceAll("^[.-]+|[.-]+$", "");
    return sanitized.isEmpty() ? "run" : sanitized;
  }

  /**
   * Resolves a pointer such as {@code latest}, and returns any other path unchanged. Output about a
   * run must name its own directory, because the pointer will later point elsewhere.
   */
  public static Path resolvePointer(Path pointer) {
    try {
      if (Files.isSymbolicLink(pointer)) {
        return pointer.resolveSibling(Files.readSymbolicLink(pointer));
      }
      if (!Files.isRegularFile(pointer) || !pointer.endsWith(LATEST)) {
        return pointer;
      }
      String name = Files.readString(pointer).strip();
      return name.isEmpty() || name.contains("\n") ? pointer : pointer.resolveSibling(name);
    } catch (IOException e) {
      throw new StoredResultsException(pointer + " cannot be read: " + e.getMessage());
    }
  }

  /**
   * Points {@code latest}, in the parent directory, to this directory. Does nothing if a file with
   * that name exists that Faultline did not create.
   *
   * @throws IOException if the pointer cannot be written
   */
  public void makeLatest() throws IOException {
    Path directoryName = path.getFileName();
    Path base = path.resolveSibling("");
    Path pointer = base.resolve(LATEST);
    if (Files.isDirectory(pointer, LinkOption.NOFOLLOW_LINKS)) {
      deleteIfCopyOfSibling(pointer);
    }
    if (!OutputFile.isReplaceable(pointer, OutputKind.POINTER)) {
      return;
    }
    // Create it under a temporary name and rename it, so that readers never find it missing.
    Path temporary = base.resolve("." + LATEST + "-" + directoryName);
    Files.deleteIfExists(temporary);
    try {
      Files.createSymbolicLink(temporary, directoryName);
    } catch (UnsupportedOperationException | FileSystemException _) {
      Files.writeString(temporary, directoryName + "\n", StandardCharsets.UTF_8);
    }
    try {
      Files.move(
          temporary, pointer, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (AtomicMoveNotSupportedException _) {
      Files.move(temporary, pointer, StandardCopyOption.REPLACE_EXISTING);
    } catch (NoSuchFileException _) {
      // It was deleted concurrently. The pointer is only a convenience, so the run continues.
    }
  }

  /** A cache or an archive that follows links restores the pointer as a copy of its target. */
  private static void deleteIfCopyOfSibling(Path pointer) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(pointer)) {
      files = all.sorted(Comparator.reverseOrder()).toList();
    }
    try (Stream<Path> siblings = Files.list(pointer.toAbsolutePath().resolveSibling(""))) {
      if (siblings.anyMatch(
          sibling ->
              OutputKind.POINTER.signature.matcher(String.valueOf(sibling.getFileName())).find()
                  && files.stream()
                      .allMatch(file -> isCopy(file, sibling.resolve(pointer.relativize(file)))))) {
        for (Path file : files) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private static boolean isCopy(Path file, Path original) {
    try {
      return Files.isDirectory(file)
          ? Files.isDirectory(original)
          : Files.mismatch(file, original) < 0;
    } catch (IOException _) {
      return false;
    }
  }

  /** Copies the files that {@code target} does not have yet. Symbolic links are not followed. */
  public void copyTo(Path target) throws IOException {
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.toList()) { // Directories precede their contents.
        Path copy = target.resolve(path.relativize(file).toString());
        if (!Files.exists(copy, LinkOption.NOFOLLOW_LINKS)) {
          Files.copy(file, copy, LinkOption.NOFOLLOW_LINKS);
        }
      }
    } catch (UncheckedIOException e) { // A directory that cannot be read.
      throw e.getCause();
    }
  }
}
