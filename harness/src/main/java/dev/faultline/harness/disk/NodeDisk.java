package dev.faultline.harness.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The disk on which a node keeps its data. One that can be made to fail is mounted beside the
 * directory in which the data really are, and stays there for all lives of the node. Used by the
 * node's own thread.
 */
public final class NodeDisk {

  /** Where a disk is mounted: the name of the directory of its data, and this. */
  public static final String SUFFIX = ".disk";

  private static final long STOPS_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long LOOK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Path place;
  private final @Nullable DiskFiles files;

  private NodeDisk(Path place, @Nullable DiskFiles files) {
    this.place = place;
    this.files = files;
  }

  /** Returns the machine's own disk, which cannot be made to fail. */
  public static NodeDisk ofTheMachine(Path data) {
    return new NodeDisk(data.toAbsolutePath(), null);
  }

  /**
   * Mounts a disk that can be made to fail, and keeps what is written to it in {@code data}.
   *
   * @param random says what a power cut leaves of what was not synced
   */
  public static NodeDisk mount(Path data, RunLedger ledger, RandomGenerator random)
      throws IOException {
    DiskSweeper.note(ledger, placeFor(data));
    return mount(data, random);
  }

  /** The table of mounts knows no links. */
  private static Path placeFor(Path data) throws IOException {
    Files.createDirectories(data);
    return Files.createDirectories(data.resolveSibling(data.getFileName() + SUFFIX)).toRealPath();
  }

  /** Mounts one where somebody else sees to it that it is not left behind. */
  static NodeDisk mount(Path data, RandomGenerator random) throws IOException {
    Path place = placeFor(data);
    FuseMount mount = FuseMount.over(place);
    DiskFiles files = new DiskFiles(data, random);
    Thread.ofPlatform()
        .daemon()
        .name("disk-" + data.getFileName())
        .start(new FuseServer(mount, files));
    return new NodeDisk(place, files);
  }

  /** Returns where the node is to keep its data, wherever it goes itself. */
  public Path place() {
    return place;
  }

  public boolean canFail() {
    return files != null;
  }

  private DiskFiles files() {
    if (files == null) {
      throw new UnsupportedOperationException("this disk does not support fault injection");
    }
    return files;
  }

  /**
   * The node begins a new life. Returns what tells any thread whether the disk is to blame for its
   * end: whether it has refused something to the node in that life.
   */
  public BooleanSupplier nodeBegins() {
    return files == null ? () -> false : files.beginLife();
  }

  /** The node is down: a forgetful disk loses what was not synced. */
  public void nodeIsGone() throws IOException {
    if (files != null) {
      files.nodeIsGone();
    }
  }

  /**
   * Puts the disk into {@code state}. A node to which it refused something a moment ago may be
   * about to stop because of that: then this waits until it has, or goes on after all.
   */
  public void become(DiskState state, BooleanSupplier nodeRuns) throws IOException {
    files().become(state);
    if (!nodeRuns.getAsBoolean()) {
      nodeIsGone();
    }
    while (!state.refuses()
        && nodeRuns.getAsBoolean()
        && files().hasRefusedWithin(STOPS_WITHIN_NANOS)) {
      LockSupport.parkNanos(LOOK_EVERY_NANOS);
    }
  }

  /**
   * Finds out how the disk is by writing to it. Only while the node is down can it be seen to lose
   * what was not synced.
   */
  public DiskState tryOut(boolean nodeRuns) throws IOException {
    Path probe = place.resolve(DiskFiles.PROBE);
    long begunNanos = System.nanoTime();
    try (FileChannel file = FileChannel.open(probe, CREATE, TRUNCATE_EXISTING, WRITE)) {
      file.write(ByteBuffer.allocate(1), 0);
      file.force(false);
      file.write(ByteBuffer.allocate(1), 1);
    } catch (IOException e) {
      boolean full = ErrorNumber.of(e) == ErrorNumber.NO_SPACE;
      return new DiskState(Duration.ZERO, full, !full, false);
    }
    Duration taken = Duration.ofNanos(System.nanoTime() - begunNanos);
    if (!nodeRuns) {
      nodeIsGone();
    }
    return new DiskState(taken, false, false, Files.size(probe) == 1);
  }

  /** Takes the disk away; the data stay. */
  public void close() throws IOException {
    if (files != null) {
      DiskSweeper.takeAway(place);
      files.deleteProbe();
    }
  }
}
