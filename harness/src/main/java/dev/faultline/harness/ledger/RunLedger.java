package dev.faultline.harness.ledger;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The list of what a run has to take away again: a text file for each harness process.
 *
 * <p>Its first line is {@code owner PID START}, where START tells {@linkplain ProcessTable#start
 * when the process was started}, so that a reused pid is never taken for ours. Every other line
 * begins with the kind of what it names; see {@link OrphanSweeper.Sweeper}. The file is deleted
 * when the run has cleaned up. The owner also holds a lock on the file, because its pid means
 * nothing in another container or on another machine that shares the directory. Safe for use by
 * several threads.
 */
public final class RunLedger implements AutoCloseable {

  /** How a line begins that takes back the rest of it, an earlier line. */
  public static final String OVER = "over ";

  private static final String SUFFIX = ".ledger";

  /**
   * The ledgers that this JVM has locked. It must not open them a second time: closing any
   * descriptor of a file releases all of the process's locks on it (see fcntl(2)).
   */
  private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final String id;
  private final FileOutputStream out;
  private volatile boolean kept;

  private RunLedger(Path file, String id, FileOutputStream out) {
    this.out = out;
    this.file = file;
    this.id = id;
  }

  /**
   * Returns the directory where the ledgers of this user's runs lie: {@code FAULTLINE_STATE} or
   * {@code XDG_STATE_HOME} if set, else {@code ~/.local/state/faultline}.
   */
  public static Path directory() {
    String own = System.getenv("FAULTLINE_STATE");
    if (own != null && !own.isBlank()) {
      return Path.of(own, "ledgers");
    }
    String xdg = System.getenv("XDG_STATE_HOME");
    Path base =
        xdg != null && !xdg.isBlank()
            ? Path.of(xdg)
            : Path.of(System.getProperty("user.home"), ".local", "state");
    return base.resolve("faultline").resolve("ledgers");
  }

  public static RunLedger open(Path directory, String name) throws IOException {
    Files.createDirectories(directory);
    ProcessHandle self = ProcessHandle.current();
    String id = self.pid() + "-" + name;
    Path file = directory.resolve(id + SUFFIX);
    String start = ProcessTable.start(self.pid()).orElse("0");
    Files.write(file, new byte[0]);
    OPEN.add(file.toAbsolutePath());
    RunLedger ledger = new RunLedger(file, id, new FileOutputStream(file.toFile(), true));
    try {
      var unused = ledger.out.getChannel().tryLock();
    } catch (IOException | OverlappingFileLockException unused) {
      // Without file locks, the pid and start time identify the owner.
    }
    ledger.note("owner", Long.toString(self.pid()), start);
    return ledger;
  }

  /** Returns whether a run in this JVM is using the ledger {@code file}. */
  static boolean isOpenHere(Path file) {
    return OPEN.contains(file.toAbsolutePath());
  }

  /** Returns whether a run in another process holds the lock on the ledger {@code file}. */
  static boolean isLocked(Path file) {
    try (FileChannel channel = FileChannel.open(file)) {
      return channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true) == null;
    } catch (IOException | OverlappingFileLockException unused) {
      return false;
    }
  }

  /** Returns what tells this run apart from every other that goes on at the same time. */
  public String id() {
    return id;
  }

  /**
   * Notes something that this run has made or is about to make, as the {@link
   * OrphanSweeper.Sweeper} of its kind reads it: what can be named beforehand is noted before it is
   * made, all else right after.
   */
  public synchronized void note(String kind, String... words) throws IOException {
    append(kind + " " + String.join(" ", words));
  }

  /** Notes something for people who look at what a killed harness was doing. */
  public synchronized void remark(String what) {
    try {
      append(what);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the cleanup ledger " + file, e);
    }
  }

  /** A line break in a file name must not start a line, which a sweeper would act on. */
  private void append(String line) throws IOException {
    String escaped = line.replace("\n", "\\012").replace("\r", "\\015");
    out.write((escaped + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Restores the line breaks in a word that was read from a ledger. */
  public static String unescape(String word) {
    return word.replace("\\012", "\n").replace("\\015", "\r");
  }

  /**
   * Keeps the file beyond {@link #close}, for the sweeper of the next run: something could not be
   * taken away.
   */
  public void keep() {
    kept = true;
  }

  /** Forgets the run, since everything in the ledger is taken away. */
  @Override
  public void close() throws IOException {
    try (out) {
      if (!kept) {
        Files.deleteIfExists(file);
      }
    } finally {
      OPEN.remove(file.toAbsolutePath());
    }
  }

  static boolean isLedger(Path file) {
    return file.getFileName().toString().endsWith(SUFFIX);
  }
}
