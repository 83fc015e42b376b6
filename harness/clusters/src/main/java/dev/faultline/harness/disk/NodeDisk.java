package dev.faultline.harness.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The disk that holds a node's data. If it supports fault injection, it is a FUSE mount next to the
 * backing data directory, and stays mounted across restarts of the node. Used from the node's own
 * thread.
 */
public final class NodeDisk {

  /** Suffix that is appended to the name of the data directory to form the mount point. */
  public static final String MOUNT_POINT_SUFFIX = ".disk";

  private static final long EXIT_AFTER_ERROR_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The data directory as the node sees it: the mount point, if the disk has one. */
  private final Path nodePath;

  private final @Nullable DiskFiles files;
  private final @Nullable SyncDetector syncs;
  private Consumer<List<DiskLoss>> lossListener = losses -> {};
  private Consumer<String> keptListener = reason -> {};

  private NodeDisk(Path nodePath, @Nullable DiskFiles files, @Nullable SyncDetector syncs) {
    this.nodePath = nodePath;
    this.files = files;
    this.syncs = syncs;
  }

  /** Returns a disk that is a plain directory on the host, without fault injection. */
  public static NodeDisk plainDirectory(Path data) {
    return new NodeDisk(data.toAbsolutePath(), null, null);
  }

  /**
   * Mounts a disk that supports fault injection and is backed by {@code data}, and records the
   * mount in the ledger.
   *
   * @param random determines which unsynced writes survive a power loss
   */
  public static NodeDisk mount(Path data, RunLedger ledger, RandomGenerator random)
      throws IOException {
    DiskSweeper.register(ledger, createMountPoint(data));
    return mount(data, random);
  }

  /**
   * Creates the mount point and returns its real path, since the mount table has symbolic links
   * resolved.
   */
  private static Path createMountPoint(Path data) throws IOException {
    Files.createDirectories(data);
    return Files.createDirectories(data.resolveSibling(data.getFileName() + MOUNT_POINT_SUFFIX))
        .toRealPath();
  }

  /**
   * Mounts a disk without recording it in a ledger. The caller is responsible for unmounting it.
   */
  static NodeDisk mount(Path data, RandomGenerator random) throws IOException {
    Path mountPoint = createMountPoint(data);
    DiskFiles files = new DiskFiles(data, random);
    SyncDetector syncs = new SyncDetector(files, mountPoint);
    FuseMount mount = FuseMount.mountAt(mountPoint);
    Thread.ofPlatform()
        .daemon()
        .name("disk-" + data.getFileName())
        .start(new FuseServer(mount, files, syncs));
    NodeDisk disk = new NodeDisk(mountPoint, files, syncs);
    try {
      syncs.start();
    } catch (IOException e) {
      disk.close();
      throw e;
    }
    return disk;
  }

  /** Returns the absolute path of the directory in which the node must store its data. */
  public Path dataDirectory() {
    return nodePath;
  }

  /** Sets the listeners that are told what each power loss has lost, and why it has kept more. */
  void setListeners(Consumer<List<DiskLoss>> lost, Consumer<String> kept) {
    lossListener = lost;
    keptListener = kept;
  }

  public boolean supportsFaults() {
    return files != null;
  }

  private DiskFiles requireFaultInjectableFiles() {
    if (files == null) {
      throw new UnsupportedOperationException("this disk does not support fault injection");
    }
    return files;
  }

  /**
   * Starts a new incarnation of the node. The returned supplier, which any thread may call, reports
   * whether that incarnation has received an injected disk error, which would explain its exit.
   */
  public BooleanSupplier beginIncarnation() throws IOException {
    return files == null ? () -> false : files.beginIncarnation();
  }

  /**
   * Notifies the disk that the node is down. If the disk is set to lose unsynced writes, it
   * discards them now.
   */
  public void onNodeKilled() throws IOException {
    if (files != null && syncs != null && files.state().losesUnsyncedWrites()) {
      syncs.applyPendingSync();
      List<DiskLoss> losses = files.losePower();
      files.takeKeptWrites().forEach(keptListener);
      if (!losses.isEmpty()) {
        lossListener.accept(losses);
      }
    }
  }

  /** Lets {@code corruption} back up the node's files. */
  public void backUp(Corruption corruption) throws IOException {
    corruption.backUp(files == null ? nodePath : files.directory());
  }

  /** Damages one of the node's files, durably. The node must be down. */
  public Optional<Damage> corrupt(Corruption corruption) throws IOException {
    return files == null ? corruption.apply(nodePath) : files.corrupt(corruption);
  }

  /** Deletes all of the node's files, durably. The node must be down. */
  public void erase() throws IOException {
    FileTree.deleteContents(nodePath);
    if (files != null) {
      files.onErased();
    }
  }

  /**
   * Sets the disk's fault state. A node that has just received an injected error may be about to
   * exit because of it. If the new state injects no errors, this therefore blocks until the node
   * has exited or has survived the error by three seconds.
   */
  public void setState(DiskState state, BooleanSupplier isNodeRunning) throws IOException {
    requireFaultInjectableFiles().setState(state);
    if (!isNodeRunning.getAsBoolean()) {
      onNodeKilled();
    }
    while (!state.returnsErrors()
        && isNodeRunning.getAsBoolean()
        && requireFaultInjectableFiles().hasReturnedErrorWithin(EXIT_AFTER_ERROR_TIMEOUT_NANOS)) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /**
   * Probes the disk by writing and syncing a file, and returns the observed state. The loss of
   * unsynced writes can be observed only while the node is down.
   */
  public DiskState probe(boolean isNodeRunning) throws IOException {
    Path probe = nodePath.resolve(DiskFiles.PROBE_FILE_NAME);
    long startedNanos = System.nanoTime();
    try (FileChannel file = FileChannel.open(probe, CREATE, TRUNCATE_EXISTING, WRITE)) {
      file.write(ByteBuffer.allocate(1), 0);
      file.force(false);
      file.write(ByteBuffer.allocate(1), 1);
    } catch (IOException e) {
      boolean full = ErrorNumber.of(e) == ErrorNumber.ENOSPC;
      return new DiskState(Duration.ZERO, full, !full, false);
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startedNanos);
    if (!isNodeRunning) {
      onNodeKilled();
    }
    return new DiskState(elapsed, false, false, Files.size(probe) == 1);
  }

  /** Unmounts the disk, keeping its data. */
  public void close() throws IOException {
    if (files != null && syncs != null) {
      syncs.close();
      DiskSweeper.unmountAndDelete(nodePath);
      files.close();
    }
  }
}
