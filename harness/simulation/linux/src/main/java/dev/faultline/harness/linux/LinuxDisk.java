package dev.faultline.harness.linux;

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
 * The disk of a machine that runs Linux programs. Files are real ones. If power can fail, it is
 * known of all that was changed and not synced how to take it back, names of files and what was
 * written through mapped memory too.
 *
 * <p>Only what is in the machine's own folder counts.
 */
final class LinuxDisk {

  private static final long LONGEST_STALL_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * How long one in so many stalls can be: others have elected a new leader by then, and leases
   * that the old one remembers would have ended.
   */
  private static final long LONGEST_OUTAGE_NANOS = Duration.ofSeconds(15).toNanos();

  private static final int OUTAGES_ONE_IN = 4;

  /** After how many writes without a sync the power may fail at the next write, too. */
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

  /** What hears that the disk has changed: syncs that wait. */
  private final List<Runnable> faultListeners = new ArrayList<>();

  private WorldSettings world;
  private DiskState faults = DiskState.GOOD;
  private int writesSinceSync;
  private boolean hasReturnedError;

  /**
   * Makes one.
   *
   * @param directory where the machine keeps its files; it is there
   * @param tracksWrites whether the disk is told of writes, which takes time: only then it can take
   *     them back, or refuse them
   * @param onPowerLoss called when the power is about to fail by chance
   */
  LinuxDisk(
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

  /** Tells whether it has to be told of what is written. */
  boolean tracksWrites() {
    return tracksWrites;
  }

  boolean contains(Path path) {
    return path.startsWith(directory);
  }

  /** Returns what is told of files beside their contents. */
  FileMetadata metadata() {
    return metadata;
  }

  /** Returns what programs of the machine share in memory, which it keeps as long as its power. */
  SharedMemory sharedMemory() {
    return sharedMemory;
  }

  UnsyncedDirectoryEntries entries() {
    return entries;
  }

  /** Makes the disk as bad as {@code settings} say. What was written by now is durable. */
  void applySettings(WorldSettings settings) throws IOException {
    world = settings;
    for (UnsyncedFile file : files.values()) {
      file.markDurable(file.mark());
    }
    entries.markDurable(entries.mark());
    closeClean();
  }

  /** Makes the disk as bad as a plan has it, beside what goes wrong by itself. */
  void setFaults(DiskState state) {
    faults = state;
    List<Runnable> all = List.copyOf(faultListeners);
    faultListeners.clear();
    all.forEach(Runnable::run);
  }

  DiskState faults() {
    return faults;
  }

  /** Tells whether it takes nothing more; the program is refused what it is about to write. */
  boolean rejectsWrite() {
    hasReturnedError |= faults.full();
    return faults.full();
  }

  // What is changed.

  /** Returns what is known of the file that {@code path} leads to; it is in the folder. */
  UnsyncedFile file(Path path) throws IOException {
    Object inode = Files.getAttribute(path, INODE);
    UnsyncedFile known = files.get(inode);
    if (known == null) {
      known = new UnsyncedFile(path);
      files.put(inode, known);
    }
    return known;
  }

  /** Takes notice of a write that is not synced. */
  void countWrite() {
    writesSinceSync++;
    if (writesSinceSync > MAX_UNSYNCED_WRITES && world.brings(WorldFault.FLICKER, random)) {
      onPowerLoss.run();
    }
  }

  // What is synced.

  /**
   * A sync that has begun.
   *
   * @param nanos how long it takes if the plan does not make the disk slow
   * @param marks what is durable at its end, of each file
   * @param entries what is durable of names
   */
  record Sync(long nanos, Map<UnsyncedFile, Long> marks, long entries) {}

  /** Begins to sync the file or folder that {@code path} leads to; power may fail meanwhile. */
  Sync beginSync(Path path) throws IOException {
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

  /** Begins to sync all that there is. */
  Sync beginSyncAll() {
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

  /** Has {@code again} run once when the plan has changed what is wrong with the disk. */
  void addFaultListener(Runnable listener) {
    faultListeners.add(listener);
  }

  void removeFaultListener(Runnable listener) {
    faultListeners.remove(listener);
  }

  /** Ends a sync; returns false if it has failed. */
  boolean finishSync(Sync sync) throws IOException {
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

  // The end of a life.

  void onProgramStart() {
    hasReturnedError = false;
  }

  /** Tells whether it has refused anything to the program since that began. */
  boolean hasReturnedError() {
    return hasReturnedError;
  }

  /** Notes that the program has exited. Returns whether a planned power loss followed. */
  boolean onProgramExit() throws IOException {
    faultListeners.clear();
    if (faults.forgetful()) {
      losePower();
    }
    return faults.forgetful();
  }

  /**
   * Takes back what chance wants of that was not synced. Half of the planned power cuts take all of
   * it.
   */
  void losePower() throws IOException {
    sharedMemory.close();
    boolean losesAll = faults.forgetful() && random.nextBoolean();
    for (UnsyncedFile file : files.values()) {
      file.losePower(random, losesAll);
      file.close();
    }
    files.clear();
    entries.losePower(random, losesAll);
  }

  /** Lets go of all files, and of what is in memory. */
  void close() throws IOException {
    sharedMemory.close();
    for (UnsyncedFile file : files.values()) {
      file.close();
    }
    files.clear();
  }
}
