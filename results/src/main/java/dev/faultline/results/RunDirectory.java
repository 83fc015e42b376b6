package dev.faultline.results;

import java.io.IOException;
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
import java.util.Locale;

/**
 * The directory of one run: {@code <base>/<time>-<name>/}, with the time in UTC.
 *
 * <p>{@code <base>/latest} points at the newest that has something to show: a relative symbolic
 * link, replaced in one step, or a text file with the directory's name where the file system knows
 * no such links. Immutable and safe for use by several threads and processes.
 */
public record RunDirectory(Path path) {

  /** The name of the pointer to the newest run. */
  public static final String LATEST = "latest";

  private static final String HISTORY = "history.ndjson";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** What the JVM writes the names of files in. */
  private static final Charset FILE_NAMES =
      Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);

  /** A file system takes 255 bytes for a name, and the time is part of it. */
  private static final int MOST_BYTES = 200;

  /**
   * Creates the directory of a run that started at {@code started}. It is never one that existed
   * before: of two runs that start in the same second, the second gets {@code -2} at its end.
   *
   * <p>It leaves {@code latest} as it is: a run that never begins has nothing to look at. {@link
   * #makeLatest} is for one that does.
   *
   * @param name the scenario's name; what a path cannot hold is replaced by {@code -}
   * @throws IOException if it cannot be created
   */
  public static RunDirectory prepare(Path base, String name, Instant started) throws IOException {
    Path directory = unused(base, name, started);
    Files.createDirectory(directory.resolve("logs"));
    return new RunDirectory(directory);
  }

  /**
   * Creates a directory as {@link #prepare} does, for something else that was begun at {@code
   * started}, such as a comparison of runs. {@code latest} points at it.
   *
   * @throws IOException if it cannot be created
   */
  public static Path createUnused(Path base, String name, Instant started) throws IOException {
    Path directory = unused(base, name, started);
    new RunDirectory(directory).makeLatest();
    return directory;
  }

  private static Path unused(Path base, String name, Instant started) throws IOException {
    Files.createDirectories(base);
    String stem = TIME.format(started) + "-" + plain(name);
    for (int attempt = 1; ; attempt++) {
      Path candidate = base.resolve(attempt == 1 ? stem : stem + "-" + attempt);
      try {
        Files.createDirectory(candidate);
        return candidate;
      } catch (FileAlreadyExistsException unused) {
        // Another run has taken this name; the next one is tried.
      }
    }
  }

  /**
   * Opens the directory of a run that was recorded before, or that a pointer such as {@code latest}
   * points at. It needs a history; a run that was killed has left nothing else.
   *
   * @throws StoredResultsException if there is none; the message says what is missing and what to
   *     do
   */
  public static RunDirectory open(Path path) {
    Path directory = follow(path);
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

  /** Returns {@code scenario.yaml}, the scenario as it was resolved. */
  public Path scenarioYaml() {
    return path.resolve("scenario.yaml");
  }

  public Path planJson() {
    return path.resolve("plan.json");
  }

  public Path historyNdjson() {
    return path.resolve(HISTORY);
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

  /** Returns the file that tells what led to a finding, step by step; {@code shrink} writes it. */
  public Path story() {
    return path.resolve("story.txt");
  }

  public Path reportHtml() {
    return path.resolve("report.html");
  }

  public Path cycles() {
    return path.resolve("cycles");
  }

  public Path logs() {
    return path.resolve("logs");
  }

  public Path logs(String node) {
    return logs().resolve(plain(node));
  }

  /** Letters of any script stay, unless this file system or locale knows none of them. */
  private static String plain(String name) {
    String plain = name.replaceAll("[^\\p{L}\\p{M}\\p{N}._-]+", "-");
    if (!FILE_NAMES.newEncoder().canEncode(plain)) {
      plain = plain.replaceAll("[^A-Za-z0-9._-]+", "-");
    }
    while (plain.getBytes(StandardCharsets.UTF_8).length > MOST_BYTES) {
      plain = plain.substring(0, plain.offsetByCodePoints(plain.length(), -1));
    }
    plain = plain.replaceAll("^[.-]+|[.-]+$", "");
    return plain.isEmpty() ? "run" : plain;
  }

  /**
   * Returns what a pointer such as {@code latest} points at; any other path as it is. What is
   * written of a run must name its own directory: the pointer will point at another.
   */
  public static Path follow(Path pointer) {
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
   * Makes {@code latest}, beside this directory, point at it. A file of the user's that has this
   * name is left alone.
   *
   * @throws IOException if that cannot be written
   */
  public void makeLatest() throws IOException {
    Path directoryName = path.getFileName();
    Path base = path.resolveSibling("");
    Path place = base.resolve(LATEST);
    if (Files.exists(place, LinkOption.NOFOLLOW_LINKS) && !isPointer(place)) {
      return;
    }
    // Made under a name of its own and moved into place, so that a reader never finds it missing.
    Path fresh = base.resolve("." + LATEST + "-" + directoryName);
    Files.deleteIfExists(fresh);
    try {
      Files.createSymbolicLink(fresh, directoryName);
    } catch (UnsupportedOperationException | FileSystemException unused) {
      Files.writeString(fresh, directoryName + "\n", StandardCharsets.UTF_8);
    }
    try {
      Files.move(fresh, place, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (AtomicMoveNotSupportedException unused) {
      Files.move(fresh, place, StandardCopyOption.REPLACE_EXISTING);
    } catch (NoSuchFileException unused) {
      // Someone cleaned up in between; the pointer is a convenience and not worth a run.
    }
  }

  /** Returns whether {@link #makeLatest} wrote {@code file}, judging by the name that it holds. */
  private static boolean isPointer(Path file) throws IOException {
    String target = "";
    if (Files.isSymbolicLink(file)) {
      target = Files.readSymbolicLink(file).toString();
    } else if (Files.isRegularFile(file) && Files.size(file) <= 2 * MOST_BYTES) {
      target = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    }
    return target.matches("\\d{4}-\\d\\d-\\d\\dT[\\d-]+Z-[^/\\n]+");
  }
}
