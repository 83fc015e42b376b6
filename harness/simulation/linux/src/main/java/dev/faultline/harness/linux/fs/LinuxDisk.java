package dev.faultline.harness.linux.fs;

import dev.faultline.harness.simulation.WorldFault;
import dev.faultline.harness.simulation.WorldSettings;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The disk model of one machine: sync latency, injected faults and power loss.
 *
 * <p>Files are real. If the run can lose power, the disk keeps an undo log of all unsynced changes,
 * including directory entries and writes through memory mappings. Only files in the machine's data
 * directory are covered.
 */
public final class LinuxDisk {

  private static final long LONGEST_STALL_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * The limit for one in {@link #OUTAGES_ONE_IN} stalls. It is long enough for the other nodes to
   * elect a new leader, and for the old leader's leases to expire.
   */
  private static final long LONGEST_OUTAGE_NANOS = Duration.ofSeconds(15).toNanos();

  private static final int OUTAGES_ONE_IN = 4;

  /** After this many writes without a sync, each further write can trigger a power loss. */
  private static final int MAX_UNSYNCED_WRITES = 16;

  private static final String INODE = "unix:ino";

  private final Path directory;
  private final RandomGenerator random;
  private final Runnable onPowerLoss;
  private final boolean tracksWrites;
  private final Map<Object, UnsyncedFile> files = new LinkedHashMap<>();
  private final UnsyncedDirectoryEntries entries;
  private final FileMetadata metadata;
  private final SharedMemory sharedMemory = new SharedMemory();

  /** Wakes blocked syncs when the injected faults change. */
  private final List<Runnable> faultListeners = new ArrayList<>();

  private WorldSettings world;
  private DiskState faults = DiskState.GOOD;
  private int writesSinceSync;
  private boolean hasReturnedError;

  /**
   * Creates a disk without faults.
   *
   * @param directory the machine's data directory, which must exist
   * @param tracksWrites whether writes are intercepted, which is slower but necessary to undo or
   *     reject them
   * @param onPowerLoss called to request a randomly chosen power loss
   */
  public LinuxDisk(
      Path directory,
      RandomGenerator random,
      WorldSettings world,
      boolean tracksWrites,
      Runnable onPowerLoss)
      throws IOException {
    this.directory = directory.toRealPath();
    this.random = random;
    this.world = world;
    this.tracksWrites = tracksWrites;
    this.onPowerLoss = onPowerLoss;
    this.metadata = new FileMetadata(this.directory);
    this.entries =
        new UnsyncedDirectoryEntries(
            this.directory.resolveSibling(directory.getFileName() + ".attic"));
  }

  /** Returns whether writes must be reported to this disk before they happen. */
  public boolean tracksWrites() {
    return tracksWrites;
  }

  public boolean contains(Path path) {
    return path.startsWith(directory);
  }

  /** Returns the deterministic metadata of the machine's files. */
  public FileMetadata metadata() {
    return metadata;
  }

  /** Returns the machine's System V shared memory, which lasts until a power loss. */
  public SharedMemory sharedMemory() {
    return sharedMemory;
  }

  public UnsyncedDirectoryEntries entries() {
    return entries;
  }

  /** Sets the sync latency and the rates of random faults, and makes all earlier writes durable. */
  public void applySettings(WorldSettings settings) throws IOException {
    world = settings;
    for (UnsyncedFile file : files.values()) {
      file.markDurable(file.mark());
    }
    entries.markDurable(entries.mark());
    closeClean();
  }

  /** Sets the faults that the fault plan injects, in addition to the random ones. */
  public void setFaults(DiskState state) {
    faults = state;
    List<Runnable> all = List.copyOf(faultListeners);
    faultListeners.clear();
    all.forEach(Runnable::run);
  }

  public DiskState faults() {
    return faults;
  }

  /** Returns whether the disk is full. If so, the caller must fail the write with ENOSPC. */
  public boolean rejectsWrite() {
    hasReturnedError |= faults.full();
    return faults.full();
  }

  // Writes.

  /**
   * Returns the undo log of the file at {@code path} in the data directory, creating it if needed.
   */
  public UnsyncedFile file(Path path) throws IOException {
    Object inode = Files.getAttribute(path, INODE);
    UnsyncedFile known = files.get(inode);
    if (known == null) {
      known = new UnsyncedFile(path);
      files.put(inode, known);
    }
    return known;
  }

  /** Counts an unsynced write, which may trigger a random power loss. */
  public void countWrite() {
    writesSinceSync++;
    if (writesSinceSync > MAX_UNSYNCED_WRITES && world.brings(WorldFault.FLICKER, random)) {
      onPowerLoss.run();
    }
  }

  // Syncs.

  /**
   * A sync in progress. It covers only the changes made before it began.
   *
   * @param nanos its latency, not counting an injected slow-disk fault
   * @param marks for each file, the position in its undo log up to which it becomes durable
   * @param entries the same position in the log of directory entries
   */
  public record Sync(long nanos, Map<UnsyncedFile, Long> marks, long entries) {}

  /**
   * Begins an fsync(2) of a file or directory, which may trigger a random power loss. It also
   * covers directory entries, as {@link UnsyncedDirectoryEntries} describes.
   */
  public Sync beginSync(Path path) throws IOException {
    Map<UnsyncedFile, Long> marks = new LinkedHashMap<>();
    if (!tracksWrites) {
      return beginSync(marks, 0);
    }
    UnsyncedFile file =
        Files.isRegularFile(path) ? files.get(Files.getAttribute(path, INODE)) : null;
    if (file != null) {
      marks.put(file, file.mark());
    }
    Path name = Files.isSymbolicLink(path) ? Files.readSymbolicLink(path) : path;
    return beginSync(marks, entries.mark(name));
  }

  /** Begins a sync of all files and directory entries, as sync(2) does. */
  public Sync beginSyncAll() {
    Map<UnsyncedFile, Long> marks = new LinkedHashMap<>();
    files.values().forEach(file -> marks.put(file, file.mark()));
    return beginSync(marks, entries.mark());
  }

  private Sync beginSync(Map<UnsyncedFile, Long> marks, long entriesMark) {
    writesSinceSync = 0;
    long stallNanos = world.brings(WorldFault.STALL, random) ? stallNanos() : 0;
    if (tracksWrites && world.brings(WorldFault.FLICKER, random)) {
      onPowerLoss.run();
    }
    return new Sync(random.nextLong(world.syncNanos()) + 1 + stallNanos, marks, entriesMark);
  }

  private long stallNanos() {
    return random.nextLong(
        random.nextInt(OUTAGES_ONE_IN) == 0 ? LONGEST_OUTAGE_NANOS : LONGEST_STALL_NANOS);
  }

  /** Runs {@code listener} once, at the next call of {@link #setFaults}. */
  public void addFaultListener(Runnable listener) {
    faultListeners.add(listener);
  }

  public void removeFaultListener(Runnable listener) {
    faultListeners.remove(listener);
  }

  /** Makes the changes that a sync covers durable. Returns false if an injected fault fails it. */
  public boolean finishSync(Sync sync) throws IOException {
    if (faults.failing()) {
      hasReturnedError = true;
      for (UnsyncedFile file : sync.marks.keySet()) {
        file.onSyncFailure();
      }
      return false;
    }
    for (Map.Entry<UnsyncedFile, Long> each : sync.marks.entrySet()) {
      each.getKey().markDurable(each.getValue());
    }
    entries.markDurable(sync.entries);
    closeClean();
    return true;
  }

  private void closeClean() throws IOException {
    for (UnsyncedFile file : List.copyOf(files.values())) {
      if (file.isClean()) {
        file.close();
        files.values().remove(file);
      }
    }
  }

  // Program exit and power loss.

  public void onProgramStart() {
    hasReturnedError = false;
  }

  /** Returns whether a write or a sync has failed since the program started. */
  public boolean hasReturnedError() {
    return hasReturnedError;
  }

  /** Applies a power loss if the fault plan asks for one after an exit. Returns whether it did. */
  public boolean onProgramExit() throws IOException {
    faultListeners.clear();
    if (faults.forgetful()) {
      losePower();
    }
    return faults.forgetful();
  }

  /**
   * Undoes a random part of the unsynced changes, and discards shared memory. Half of the planned
   * power losses undo all unsynced changes.
   */
  public void losePower() throws IOException {
    sharedMemory.close();
    boolean losesAll = faults.forgetful() && random.nextBoolean();
    for (UnsyncedFile file : files.values()) {
      file.losePower(random, losesAll);
      file.close();
    }
    files.clear();
    entries.losePower(random, losesAll);
  }

  /** Closes the tracked files and releases the shared memory. */
  public void close() throws IOException {
    sharedMemory.close();
    for (UnsyncedFile file : files.values()) {
      file.close();
    }
    files.clear();
  }
}
