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
  private static final int MOST_UNSYNCED = 16;

  private static final String NUMBER = "unix:ino";

  private final Path folder;
  private final RandomGenerator random;
  private final Runnable powerFails;
  private final boolean isWatched;
  private final Map<Object, UnsyncedFile> files = new LinkedHashMap<>();
  private final UnsyncedDirectoryEntries names;
  private final FileMetadata states;
  private final SharedMemory memory = new SharedMemory();

  /** What hears that the disk has changed: syncs that wait. */
  private final List<Runnable> waiting = new ArrayList<>();

  private WorldSettings world;
  private DiskState planned = DiskState.GOOD;
  private int writesSinceSync;
  private boolean hasRefused;

  /**
   * Makes one.
   *
   * @param folder where the machine keeps its files; it is there
   * @param isWatched whether the disk is told of writes, which takes time: only then it can take
   *     them back, or refuse them
   * @param powerFails called when the power is about to fail by chance
   */
  LinuxDisk(
      Path folder,
      RandomGenerator random,
      WorldSettings world,
      boolean isWatched,
      Runnable powerFails)
      throws IOException {
    this.folder = folder.toRealPath();
    this.random = random;
    this.world = world;
    this.isWatched = isWatched;
    this.powerFails = powerFails;
    this.states = new FileMetadata(this.folder);
    this.names =
        new UnsyncedDirectoryEntries(this.folder.resolveSibling(folder.getFileName() + ".attic"));
  }

  /** Tells whether it has to be told of what is written. */
  boolean isWatched() {
    return isWatched;
  }

  boolean isMine(Path path) {
    return path.startsWith(folder);
  }

  /** Returns what is told of files beside their contents. */
  FileMetadata states() {
    return states;
  }

  /** Returns what programs of the machine share in memory, which it keeps as long as its power. */
  SharedMemory memory() {
    return memory;
  }

  UnsyncedDirectoryEntries names() {
    return names;
  }

  /** Makes the disk as bad as {@code settings} say. What was written by now is durable. */
  void become(WorldSettings settings) throws IOException {
    world = settings;
    for (UnsyncedFile file : files.values()) {
      file.synced(file.mark());
    }
    names.synced(names.mark());
    closeClean();
  }

  /** Makes the disk as bad as a plan has it, beside what goes wrong by itself. */
  void become(DiskState state) {
    planned = state;
    List<Runnable> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(Runnable::run);
  }

  DiskState planned() {
    return planned;
  }

  /** Tells whether it takes nothing more; the program is refused what it is about to write. */
  boolean refusesToWrite() {
    hasRefused |= planned.full();
    return planned.full();
  }

  // What is changed.

  /** Returns what is known of the file that {@code path} leads to; it is in the folder. */
  UnsyncedFile file(Path path) throws IOException {
    Object number = Files.getAttribute(path, NUMBER);
    UnsyncedFile known = files.get(number);
    if (known == null) {
      known = new UnsyncedFile(path);
      files.put(number, known);
    }
    return known;
  }

  /** Takes notice of a write that is not synced. */
  void written() {
    writesSinceSync++;
    if (writesSinceSync > MOST_UNSYNCED && world.brings(WorldFault.FLICKER, random)) {
      powerFails.run();
    }
  }

  // What is synced.

  /**
   * A sync that has begun.
   *
   * @param nanos how long it takes if the plan does not make the disk slow
   * @param marks what is durable at its end, of each file
   * @param names what is durable of names
   */
  record Sync(long nanos, Map<UnsyncedFile, Long> marks, long names) {}

  /** Begins to sync the file or folder that {@code path} leads to; power may fail meanwhile. */
  Sync sync(Path path) throws IOException {
    Map<UnsyncedFile, Long> marks = new LinkedHashMap<>();
    if (!isWatched) {
      return sync(marks, 0);
    }
    UnsyncedFile file =
        Files.isRegularFile(path) ? files.get(Files.getAttribute(path, NUMBER)) : null;
    if (file != null) {
      marks.put(file, file.mark());
    }
    Path name = Files.isSymbolicLink(path) ? Files.readSymbolicLink(path) : path;
    return sync(marks, names.mark(name));
  }

  /** Begins to sync all that there is. */
  Sync syncAll() {
    Map<UnsyncedFile, Long> marks = new LinkedHashMap<>();
    files.values().forEach(file -> marks.put(file, file.mark()));
    return sync(marks, names.mark());
  }

  private Sync sync(Map<UnsyncedFile, Long> marks, long ofNames) {
    writesSinceSync = 0;
    long stallNanos = world.brings(WorldFault.STALL, random) ? stallNanos() : 0;
    if (isWatched && world.brings(WorldFault.FLICKER, random)) {
      powerFails.run();
    }
    return new Sync(random.nextLong(world.syncNanos()) + 1 + stallNanos, marks, ofNames);
  }

  private long stallNanos() {
    return random.nextLong(
        random.nextInt(OUTAGES_ONE_IN) == 0 ? LONGEST_OUTAGE_NANOS : LONGEST_STALL_NANOS);
  }

  /** Has {@code again} run once when the plan has changed what is wrong with the disk. */
  void whenPlanned(Runnable again) {
    waiting.add(again);
  }

  void stopWaiting(Runnable again) {
    waiting.remove(again);
  }

  /** Ends a sync; returns false if it has failed. */
  boolean end(Sync sync) throws IOException {
    if (planned.failing()) {
      hasRefused = true;
      for (UnsyncedFile file : sync.marks.keySet()) {
        file.failed();
      }
      return false;
    }
    for (Map.Entry<UnsyncedFile, Long> each : sync.marks.entrySet()) {
      each.getKey().synced(each.getValue());
    }
    names.synced(sync.names);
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

  void programBegins() {
    hasRefused = false;
  }

  /** Tells whether it has refused anything to the program since that began. */
  boolean hasRefused() {
    return hasRefused;
  }

  /** Notes that the program has exited. Returns whether a planned power loss followed. */
  boolean programHasEnded() throws IOException {
    waiting.clear();
    if (planned.forgetful()) {
      losePower();
    }
    return planned.forgetful();
  }

  /**
   * Takes back what chance wants of that was not synced. Half of the planned power cuts take all of
   * it.
   */
  void losePower() throws IOException {
    memory.close();
    boolean losesAll = planned.forgetful() && random.nextBoolean();
    for (UnsyncedFile file : files.values()) {
      file.losePower(random, losesAll);
      file.close();
    }
    files.clear();
    names.losePower(random, losesAll);
  }

  /** Lets go of all files, and of what is in memory. */
  void close() throws IOException {
    memory.close();
    for (UnsyncedFile file : files.values()) {
      file.close();
    }
    files.clear();
  }
}
