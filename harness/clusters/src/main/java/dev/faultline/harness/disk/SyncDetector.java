package dev.faultline.harness.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.faultline.harness.Plugins;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects sync(2) and syncfs(2) on a node's disk. Linux does not pass them on to an ordinary FUSE
 * server, but it does write back dirty pages. A {@link PageDirtier} therefore keeps one page of a
 * hidden <em>canary</em> file dirty, and its writeback makes all changes to the disk durable.
 *
 * <p>Until the page is dirty again, another sync would go unnoticed, so changes in that time count
 * as durable too. The kernel also writes back files that have been dirty for 30 s. To prevent that,
 * the canary is replaced every few seconds. Any other writeback looks like a sync, and is taken for
 * one. That can hide a lost write, but never causes one.
 *
 * <p>The monitor of the {@link DiskFiles} guards the mutable state.
 */
final class SyncDetector {

  /** The name of a canary is this prefix and its generation. */
  private static final String NAME_PREFIX = ".faultline-canary-";

  /** The FUSE node id of generation 0. Those of real files count up from 1. */
  private static final long FIRST_NODE_ID = 1L << 62;

  private static final Duration CANARY_LIFETIME = Duration.ofSeconds(5);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private final DiskFiles files;
  private final Path mountPoint;
  private final long startNanos = System.nanoTime();
  private volatile @Nullable Process dirtier;
  private long generation;
  private long writebacks;
  private boolean isDirty;
  private boolean isClosed;
  private @Nullable IOException failure;

  SyncDetector(DiskFiles files, Path mountPoint) {
    this.files = files;
    this.mountPoint = mountPoint;
  }

  /** Returns the FUSE node id of the canary {@code name}; empty if that is no canary's name. */
  static OptionalLong nodeIdOf(String name) {
    return name.startsWith(NAME_PREFIX)
        ? OptionalLong.of(FIRST_NODE_ID + Long.parseLong(name.substring(NAME_PREFIX.length())))
        : OptionalLong.empty();
  }

  static boolean isCanary(long nodeId) {
    return nodeId >= FIRST_NODE_ID;
  }

  /** Dirties the first canary, and keeps doing so in the background. The mount must be served. */
  void start() throws IOException {
    allowDirtyPages();
    dirtyCanary();
    Thread.ofPlatform().daemon().name("canary-" + mountPoint.getFileName()).start(this::keepDirty);
  }

  /** Linux 6.1 allows an idle FUSE mount no dirty pages, and writes them back every 5 s. */
  private void allowDirtyPages() {
    try {
      long device = (long) Files.getAttribute(mountPoint, "unix:dev");
      long minor = (device & 0xff) | (device >> 12 & 0xffffff00L); // See makedev(3).
      Files.writeString(Path.of("/sys/class/bdi/0:" + minor, "min_ratio"), "1", WRITE);
    } catch (IOException _) {
      // Only root may. The run then reports what such a writeback has kept.
    }
  }

  private void keepDirty() {
    try {
      while (awaitWork()) {
        dirtyCanary();
      }
    } catch (IOException | InterruptedException e) {
      synchronized (files) {
        failure = new IOException("syncs of " + mountPoint + " cannot be detected: " + e, e);
        files.notifyAll();
      }
    }
  }

  /** Waits until the canary is clean or old. Returns false if the detector is closed. */
  private boolean awaitWork() throws InterruptedException {
    synchronized (files) {
      while (isDirty && !isClosed && generationNow() == generation) {
        files.wait(CANARY_LIFETIME.toMillis());
      }
      return !isClosed;
    }
  }

  private long generationNow() {
    return (System.nanoTime() - startNanos) / CANARY_LIFETIME.toNanos();
  }

  /**
   * Must not hold the monitor while the helper works, because its page faults are FUSE requests.
   */
  private void dirtyCanary() throws IOException {
    long next = generationNow();
    long writebacksBefore;
    synchronized (files) {
      writebacksBefore = writebacks;
    }
    // Ctrl-C also reaches the helper, while the run still has faults to heal.
    if (!request(dirtier, NAME_PREFIX + next) && !request(startDirtier(), NAME_PREFIX + next)) {
      throw new IOException("a helper JVM cannot map a file in " + mountPoint);
    }
    synchronized (files) {
      generation = next;
      if (!isDirty && !isClosed) {
        files.syncAll();
      }
      isDirty = writebacks == writebacksBefore;
      files.notifyAll();
    }
  }

  private static boolean request(@Nullable Process helper, String name) {
    if (helper == null) {
      return false;
    }
    try {
      BufferedWriter in = helper.outputWriter(UTF_8);
      in.write(name + "\n");
      in.flush();
      BufferedReader out = helper.inputReader(UTF_8);
      return out.lines().anyMatch(name::equals);
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }

  private @Nullable Process startDirtier() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xint",
                "-Xmx16m",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-cp",
                Plugins.codeSourceOf(PageDirtier.class).toString(),
                PageDirtier.class.getName(),
                mountPoint.toString())
            .redirectErrorStream(true);
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .forEach(builder.environment()::remove);
    synchronized (files) {
      dirtier = isClosed ? null : builder.start();
      return dirtier;
    }
  }

  /** Handles the writeback of a canary. The caller must hold the monitor. */
  void onWriteback(long nodeId) throws IOException {
    // A sync that began before the current canary was dirty writes back only the previous one.
    if (nodeId - FIRST_NODE_ID < generation - 1 || isClosed) {
      return;
    }
    writebacks++;
    isDirty = false;
    files.notifyAll();
    files.syncAll();
  }

  /**
   * Waits until the canary is dirty, and so until everything is durable that a sync may have
   * covered. Must precede a power loss.
   */
  void applyPendingSync() throws IOException {
    // Requests are served in order, so this one waits for any writeback that is still queued.
    var _ = Files.exists(mountPoint.resolve(DiskFiles.PROBE_FILE_NAME));
    synchronized (files) {
      while (!isDirty && !isClosed && failure == null) {
        try {
          files.wait();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException();
        }
      }
      if (failure != null) {
        throw failure;
      }
    }
  }

  /** Stops the helper, whose mappings would keep the file system in use. */
  void close() {
    synchronized (files) {
      isClosed = true;
      files.notifyAll();
    }
    Process helper = dirtier;
    if (helper != null) {
      var _ =
          helper
              .destroyForcibly()
              .onExit()
              .completeOnTimeout(helper, EXIT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
              .join();
    }
  }
}
