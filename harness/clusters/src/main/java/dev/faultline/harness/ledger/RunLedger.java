package dev.faultline.harness.ledger;

import dev.faultline.harness.FileTree;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A text file that lists the resources that a run must clean up, so that another process can do so
 * after a crash.
 *
 * <p>The first line is {@code owner PID START}, where START is the {@linkplain
 * ProcessTable#startTime start time of the process}, which guards against pid reuse. Every other
 * line begins with the kind of its resource; see {@link OrphanSweeper.Sweeper}. The file is deleted
 * when the run has cleaned up. The owner also holds a lock on the file, because its pid means
 * nothing in another container or on another machine that shares the directory. Thread-safe.
 */
public final class RunLedger implements AutoCloseable {

  /** Prefix of a line that cancels an earlier line, which it repeats after the prefix. */
  public static final String REMOVED_PREFIX = "over ";

  private static final String SUFFIX = ".ledger";

  /**
   * The ledgers that this JVM has locked. It must not open them a second time: closing any
   * descriptor of a file releases all of the process's locks on it (see fcntl(2)).
   */
  private static final Set<Path> OPEN_LEDGERS = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final String id;
  private final FileOutputStream out;
  private volatile boolean keepsFileOnClose;

  private RunLedger(Path file, String id, FileOutputStream out) {
    this.out = out;
    this.file = file;
    this.id = id;
  }

  /**
   * Returns the directory of this user's ledgers. It is below {@code FAULTLINE_STATE} or {@code
   * XDG_STATE_HOME} if set, or else below {@code ~/.local/state/faultline}.
   */
  public static Path directory() {
    String configured = System.getenv("FAULTLINE_STATE");
    if (configured != null && !configured.isBlank()) {
      return Path.of(configured, "ledgers");
    }
    String xdg = System.getenv("XDG_STATE_HOME");
    Path base =
        xdg != null && !xdg.isBlank()
            ? Path.of(xdg)
            : FileTree.homeDirectory().resolve(".local/state");
    return base.resolve("faultline").resolve("ledgers");
  }

  public static RunLedger open(Path directory, String runName) throws IOException {
    Files.createDirectories(directory);
    ProcessHandle self = ProcessHandle.current();
    String id = self.pid() + "-" + runName;
    // Concurrent runs with different output directories can have the same name.
    for (int copy = 2; !OPEN_LEDGERS.add(directory.resolve(id + SUFFIX).toAbsolutePath()); copy++) {
      id = self.pid() + "-" + copy + "-" + runName;
    }
    Path file = directory.resolve(id + SUFFIX);
    String start = ProcessTable.startTime(self.pid()).orElse("0");
    Files.write(file, new byte[0]);

    RunLedger ledger = new RunLedger(file, id, new FileOutputStream(file.toFile(), true));
    try {
      var _ = ledger.out.getChannel().tryLock();
    } catch (IOException | OverlappingFileLockException _) {
      // Without file locks, the pid and start time identify the owner.
    }
    ledger.register("owner", Long.toString(self.pid()), start);
    return ledger;
  }

  /** Returns whether a run in this JVM is using the ledger {@code file}. */
  static boolean isOpenInThisJvm(Path file) {
    return OPEN_LEDGERS.contains(file.toAbsolutePath());
  }

  /** Returns an id that is unique among concurrent runs. */
  public String id() {
    return id;
  }

  /**
   * Records a resource in the format that the {@link OrphanSweeper.Sweeper} for {@code kind} reads.
   * Call this before creating the resource if its name is known in advance, and otherwise
   * immediately afterwards.
   */
  public synchronized void register(String kind, String... fields) throws IOException {
    append(kind + " " + String.join(" ", fields));
  }

  /** Appends a free-form line for people who investigate what a killed harness was doing. */
  public synchronized void addComment(String text) {
    try {
      append(text);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the cleanup ledger " + file, e);
    }
  }

  /**
   * Appends a line. Line breaks are escaped, so that one in a file name cannot start a new line
   * that a sweeper would act on.
   */
  private void append(String line) throws IOException {
    String escaped = line.replace("\n", "\\012").replace("\r", "\\015");
    out.write((escaped + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Restores the line breaks in a word that was read from a ledger. */
  public static String unescape(String field) {
    return field.replace("\\012", "\n").replace("\\015", "\r");
  }

  /**
   * Prevents {@link #close} from deleting the file, so that the next run's sweeper retries a failed
   * cleanup.
   */
  public void retain() {
    keepsFileOnClose = true;
  }

  /** Closes the ledger and deletes its file, unless {@code retain} was called. */
  @Override
  public void close() throws IOException {
    try (out) {
      if (!keepsFileOnClose) {
        Files.deleteIfExists(file);
      }
    } finally {
      OPEN_LEDGERS.remove(file.toAbsolutePath());
    }
  }

  static boolean isLedger(Path file) {
    return file.getFileName().toString().endsWith(SUFFIX);
  }
}
