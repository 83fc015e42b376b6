package dev.faultline.harness.crash;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.nemeses.CrashState;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the unsynced changes below one data directory, and undoes a part of them at a power loss.
 *
 * <p>The caller must:
 *
 * <ol>
 *   <li>Call the matching {@code before...} method immediately before each change, and make no
 *       other call until the change has been attempted. The attempt may fail.
 *   <li>Name a directory entry by its real path, with no symbolic link before the last component.
 *       Entries outside the data directory are ignored.
 *   <li>Name a regular file by any path that leads to it, such as {@code /proc/PID/fd/FD}, after it
 *       has checked that the data directory {@linkplain #contains contains} the file.
 * </ol>
 *
 * <p>This class is not thread-safe. The same calls and random numbers give the same result.
 */
public final class CrashModel implements Closeable {

  /** The position of a write that appends to a file. */
  public static final long END_OF_FILE = Long.MIN_VALUE;

  /** Each dirty file takes a file descriptor. Beyond this many, the oldest becomes durable. */
  static final int MAX_DIRTY_FILES = 4096;

  private static final int MAX_CLEAN_FILES = 8;
  private static final long NAMES = -1;

  private static final String MODE_ATTRIBUTE = "unix:mode";
  private static final int OWNER_READ_WRITE = 0600;

  /** A sync in progress. It has no effect until it completes or fails. */
  public static final class Sync {

    /** A sync that covers nothing. */
    public static final Sync NONE = new Sync(List.of());

    private final List<Part> parts;

    private Sync(List<Part> parts) {
      this.parts = parts;
    }

    /** Returns the inode numbers of the files whose data is lost if this sync fails. */
    public Set<Long> inodes() {
      Set<Long> inodes = new LinkedHashSet<>();
      for (Part part : parts) {
        if (part instanceof WholeFile file) {
          inodes.add(file.inode);
        } else if (part instanceof FileRange range) {
          inodes.add(range.inode);
        }
      }
      return inodes;
    }

    /** Returns a sync that covers both this one and {@code other}. */
    public Sync and(Sync other) {
      List<Part> both = new ArrayList<>(parts);
      both.addAll(other.parts);
      return new Sync(both);
    }
  }

  /** Observes the changes that are announced to a model. */
  public interface Listener {

    /**
     * Called before a change.
     *
     * @param call {@code write}, {@code resize}, {@code create} or {@code remove}
     * @param file the path that the caller gave
     * @param offset the start of a write, or the new size of a resized file
     */
    void beforeChange(String call, Path file, long offset, long length) throws IOException;

    /** Called before a file or directory is renamed. */
    default void beforeRename(Path from, Path to) throws IOException {}
  }

  /**
   * Something that a sync makes durable. A {@code mark} is the undo log position up to which it
   * does so.
   */
  private sealed interface Part {}

  /** All changes to names up to {@code mark}. */
  private record Entries(long mark) implements Part {}

  /** The names of one file or directory; see {@link UnsyncedEntries#sync}. */
  private record Names(long inode, @Nullable Directory directory, boolean isDataOnly, long mark)
      implements Part {}

  private record WholeFile(long inode, UnsyncedFile file, long mark) implements Part {}

  private record FileRange(long inode, long from, long to) implements Part {}

  private final Path directory;

  private final DataFile.Opener opener;
  private final UnsyncedEntries entries;
  private final Journal journal;
  private final CrashRules rules;
  private Listener listener = (call, file, offset, length) -> {};

  /** The files that are dirty or mapped, by inode number, oldest first. */
  private final Map<Long, UnsyncedFile> files = new LinkedHashMap<>();

  /** The files that were synced last, by inode number. They stay open for their next write. */
  private final Map<Long, DataFile> cleanFiles = new LinkedHashMap<>();

  /** The inode numbers of the files that each writer has changed; {@link #NAMES} for entries. */
  private final SetMultimap<Object, Long> changesByWriter = LinkedHashMultimap.create();

  private @Nullable Object writer;

  /** Why changes have become durable that no program has synced. */
  private final Set<String> keptWrites = new LinkedHashSet<>();

  /**
   * Creates a model in which the current contents of {@code directory} are durable. Until their
   * removal is durable, files are kept in a sibling directory whose name ends in {@code .attic}.
   */
  public CrashModel(Path directory, CrashRules rules, DataFile.Opener opener) throws IOException {
    this.directory = directory.toRealPath();
    this.rules = rules;
    this.opener = opener;
    this.journal = new Journal();
    this.entries =
        new UnsyncedEntries(
            this.directory,
            this.directory.resolveSibling(this.directory.getFileName() + ".attic"),
            journal);
  }

  /** Replaces the observer of changes. Initially there is none. */
  public void setListener(Listener observer) {
    listener = observer;
  }

  /** Attributes the next changes to {@code next}, for {@link #syncChangesOf}; null to nobody. */
  public void setWriter(@Nullable Object next) {
    writer = next;
  }

  private void attribute(long inode) {
    if (writer != null) {
      changesByWriter.put(writer, inode);
    }
  }

  /** Returns the real path of the data directory. */
  public Path directory() {
    return directory;
  }

  /**
   * Makes another directory count as a part of the data directory. The two share one journal, and
   * their inode numbers must be distinct.
   *
   * @param root a path that no program can redirect; it may lead through a link in {@code /proc}
   * @param backups where removed files are kept: on the same mount, and hidden from programs. The
   *     caller deletes it.
   */
  public void addMount(Path root, Path backups) {
    entries.addMount(root, backups);
  }

  /** Undoes all calls of {@link #addMount}. Like umount(2), this makes all changes durable. */
  public void removeMounts() throws IOException {
    forgetAll();
    entries.removeMounts();
  }

  /** Returns whether a real path is the data directory or a further mount, or lies below one. */
  public boolean contains(Path path) {
    return path.startsWith(directory) || entries.mountOf(path) != null;
  }

  /** Returns the inode number of the file that {@code path} leads to. */
  public static long inode(Path path) throws IOException {
    return (long) Files.getAttribute(path, "unix:ino");
  }

  // Changes to the contents of files.

  /**
   * Announces a write, or another change that can be torn, such as punching a hole.
   *
   * @param position the file offset, or {@link #END_OF_FILE}
   */
  public void beforeWrite(Path file, long position, long length) throws IOException {
    beforeWrite(file, inode(file), position, length);
  }

  /** Like {@link #beforeWrite(Path, long, long)}, for a caller that knows the inode number. */
  public void beforeWrite(Path file, long inode, long position, long length) throws IOException {
    UnsyncedFile log = undoLogOf(file, inode);
    long offset = position == END_OF_FILE ? log.size() : position;
    listener.beforeChange("write", file, offset, length);
    log.beforeWrite(offset, length);
  }

  /** Announces a truncate(2), which can also extend the file, or an open(2) with O_TRUNC. */
  public void beforeResize(Path file, long size) throws IOException {
    listener.beforeChange("resize", file, size, 0);
    undoLogOf(file).beforeResize(size, UnsyncedWrite.Kind.RESIZE);
  }

  /** Announces a fallocate(2) that extends the file to at least {@code size} bytes. */
  public void beforeAllocate(Path file, long size) throws IOException {
    UnsyncedFile log = undoLogOf(file);
    log.beforeResize(Math.max(size, log.size()), UnsyncedWrite.Kind.ALLOCATION);
  }

  /** Announces that a range of the file becomes writable through a shared memory mapping. */
  public void beforeMap(Path file, long position, long length) throws IOException {
    undoLogOf(file).beforeMap(position, length);
  }

  /**
   * Cuts the latest write to a file short at a random page boundary, as SIGKILL can: Linux checks
   * for it before it copies each page. Does nothing if that write has been synced.
   */
  public void interruptWrite(Path file, RandomGenerator random) throws IOException {
    undoLogOf(file).interruptWrite(random);
  }

  /**
   * Returns whether the latest write to a file is unsynced, and crosses a boundary at which a power
   * loss, or else SIGKILL, can tear it.
   */
  public boolean canTearWrite(Path file, boolean losesPower) throws IOException {
    UnsyncedFile log = files.get(inode(file));
    return log != null && log.canTearWrite(losesPower);
  }

  /**
   * Keeps only a part of the latest write to a file, for which {@link #canTearWrite} must be true.
   *
   * @param losesPower whether to leave that to {@link #losePower}, which must follow
   */
  public void tearWrite(Path file, boolean losesPower, RandomGenerator random) throws IOException {
    undoLogOf(file).tearWrite(losesPower, random);
  }

  private UnsyncedFile undoLogOf(Path path) throws IOException {
    return undoLogOf(path, inode(path));
  }

  private UnsyncedFile undoLogOf(Path path, long inode) throws IOException {
    resolvePendingChange();
    attribute(inode);
    UnsyncedFile known = files.get(inode);
    if (known == null) {
      if (files.size() >= MAX_DIRTY_FILES) {
        keptWrites.add("more than " + MAX_DIRTY_FILES + " files were unsynced");
        forget(files.keySet().iterator().next());
      }
      DataFile clean = cleanFiles.remove(inode);
      known = new UnsyncedFile(clean == null ? openAndName(path) : clean, journal);
      files.put(inode, known);
    }
    return known;
  }

  private DataFile openAndName(Path path) throws IOException {
    Path target = Files.isSymbolicLink(path) ? Files.readSymbolicLink(path) : path;
    boolean isDeleted = (int) Files.getAttribute(path, "unix:nlink") == 0;
    DataFile file = open(path);
    file.name = String.valueOf(target.getFileName()).replace(" (deleted)", "");
    file.isDeleted = isDeleted;
    return file;
  }

  /** Opens a file even if its mode forbids that: its creator can still write to it. */
  private DataFile open(Path path) throws IOException {
    try {
      return opener.open(path);
    } catch (FileNotFoundException e) {
      int mode = (int) Files.getAttribute(path, MODE_ATTRIBUTE);
      if ((mode & OWNER_READ_WRITE) == OWNER_READ_WRITE) {
        throw e;
      }
      Files.setAttribute(path, MODE_ATTRIBUTE, mode | OWNER_READ_WRITE);
      try {
        return opener.open(path);
      } finally {
        Files.setAttribute(path, MODE_ATTRIBUTE, mode);
      }
    }
  }

  /** Treats the current contents of a file as durable, and closes the model's handle on it. */
  public void forget(long inode) throws IOException {
    UnsyncedFile dirty = files.remove(inode);
    DataFile file = dirty == null ? cleanFiles.remove(inode) : dirty.file();
    if (file != null) {
      file.close();
    }
  }

  /** Closes the model's handles on files without unsynced changes. */
  public void closeCleanFiles() throws IOException {
    for (long inode : List.copyOf(cleanFiles.keySet())) {
      forget(inode);
    }
  }

  // Changes to directories.

  /** Announces the creation of a file, directory or link. */
  public void beforeCreate(Path entry) throws IOException {
    resolvePendingChange();
    if (isBelowDataDirectory(entry)) {
      listener.beforeChange("create", entry, 0, 0);
      attribute(NAMES);
      entries.beforeCreate(entry);
    }
  }

  /** Announces an unlink(2) or rmdir(2). */
  public void beforeRemove(Path entry) throws IOException {
    resolvePendingChange();
    if (isBelowDataDirectory(entry)) {
      listener.beforeChange("remove", entry, 0, 0);
      attribute(NAMES);
      closeCleanFiles(); // A handle would keep the space of a removed file in use.
      entries.beforeRemove(entry);
    }
  }

  /** Announces a rename(2), which may replace {@code to}. */
  public void beforeRename(Path from, Path to) throws IOException {
    beforeRename(from, to, /* isExchange= */ false);
  }

  /** Announces a renameat2(2) with RENAME_EXCHANGE. */
  public void beforeExchange(Path first, Path second) throws IOException {
    beforeRename(first, second, /* isExchange= */ true);
  }

  private void beforeRename(Path from, Path to, boolean isExchange) throws IOException {
    resolvePendingChange();
    if (isBelowDataDirectory(from) && isBelowDataDirectory(to)) {
      listener.beforeRename(from, to);
      attribute(NAMES);
      closeCleanFiles();
      entries.beforeRename(from, to, isExchange);
    } else if (isBelowDataDirectory(from) || isBelowDataDirectory(to)) {
      keptWrites.add("a file was moved to or from another disk");
      entries.commit(journal.mark()); // It cannot be undone, so neither can anything before it.
    }
  }

  private boolean isBelowDataDirectory(Path path) {
    return contains(path) && !path.equals(directory) && path.equals(path.normalize());
  }

  /**
   * Records the outcome of the announced change to a directory. Every other method does this first.
   * Call it directly to release the backup link, which programs can see, of a failed removal.
   */
  public void resolvePendingChange() throws IOException {
    NameChange change = entries.resolveAttempt();
    if (change == null) {
      return;
    }
    NameChange.Backup backup = change.backup;
    UnsyncedFile removed = backup == null ? null : files.get(backup.target().inode());
    if (removed != null && backup != null && backup.link() != null) {
      removed.file().isDeleted = (int) Files.getAttribute(backup.link(), "unix:nlink") == 1;
    }
    long inode = change.targets.getFirst().inode();
    UnsyncedFile dirty = files.get(inode);
    DataFile named = dirty == null ? cleanFiles.get(inode) : dirty.file();
    if (named != null && change.kind != NameChange.Kind.REMOVE) {
      named.name = change.entries.getLast().name().toString();
      named.isDeleted = false;
    }
    if (dirty != null && change.isRename() && backup != null) {
      dirty.noteReplacement(change.sequence);
    }
    if (entries.trim()) {
      keptWrites.add("too many creations, renames or removals were unsynced");
    }
  }

  // Syncs.

  /**
   * Begins a sync of a file or directory. It covers the writes so far, and the changes to the
   * file's names or to the directory's entries.
   *
   * @param name the current real path of the file or directory
   * @param isDataOnly whether it is an fdatasync(2) rather than an fsync(2)
   */
  public Sync beginSync(Path name, long inode, boolean isDataOnly) throws IOException {
    Sync sync = beginEntrySync(name, inode, isDataOnly);
    UnsyncedFile file = contains(name) ? files.get(inode) : null;
    return file == null
        ? sync
        : sync.and(new Sync(List.of(new WholeFile(inode, file, journal.mark()))));
  }

  /**
   * Like {@link #beginSync}, but of the file's data it covers only the blocks of one range. This is
   * what msync(2) and a write with O_DSYNC or O_SYNC do.
   */
  public Sync beginRangeSync(Path name, long inode, long position, long length, boolean isDataOnly)
      throws IOException {
    Part range = new FileRange(inode, position, UnsyncedFile.end(position, length));
    return contains(name)
        ? beginEntrySync(name, inode, isDataOnly).and(new Sync(List.of(range)))
        : Sync.NONE;
  }

  /** Like {@code beginSync}, but covers only changes to directory entries, and no file data. */
  private Sync beginEntrySync(Path name, long inode, boolean isDataOnly) throws IOException {
    resolvePendingChange();
    if (!contains(name)) {
      return Sync.NONE;
    }
    journal.beginSync();
    boolean isDirectory =
        !files.containsKey(inode) && !cleanFiles.containsKey(inode) && Files.isDirectory(name);
    Directory synced = isDirectory ? entries.directoryAt(name) : null;
    return new Sync(List.of(new Names(inode, synced, isDataOnly && !isDirectory, journal.mark())));
  }

  /** Begins a sync of all files and directories, as sync(2) does. */
  public Sync beginSyncAll() throws IOException {
    resolvePendingChange();
    List<Part> parts = new ArrayList<>(List.of(new Entries(journal.mark())));
    files.forEach((inode, file) -> parts.add(new WholeFile(inode, file, journal.mark())));
    return new Sync(parts);
  }

  /** Makes all changes so far durable, except for data whose sync has failed. */
  public void syncAll() throws IOException {
    complete(beginSyncAll());
  }

  /** Makes the files that {@code process} has changed durable, with all names so far. */
  public void syncChangesOf(Object process) throws IOException {
    Set<Long> inodes = changesByWriter.removeAll(process);
    if (!inodes.isEmpty()) {
      List<Part> parts = new ArrayList<>(beginSyncAll().parts);
      parts.removeIf(part -> part instanceof WholeFile file && !inodes.contains(file.inode));
      complete(new Sync(parts));
    }
  }

  /** Like {@link #syncAll}, if it is unknown whether a program has asked for that. */
  public void keepAll(String reason) throws IOException {
    if (!exposure().isEmpty()) {
      keptWrites.add(reason);
    }
    syncAll();
  }

  /**
   * Returns why the latest power loss could not undo some changes that no program had synced. Each
   * reason is a clause.
   */
  public List<String> takeKeptWrites() {
    List<String> reasons = List.copyOf(keptWrites);
    keptWrites.clear();
    return reasons;
  }

  /**
   * Treats the current state of all files as durable, even after a failed sync or with a mapping.
   * Files can then be changed without the model's knowledge. No program may be using them.
   */
  public void forgetAll() throws IOException {
    syncAll();
    closeFiles();
  }

  /** Makes the changes that {@code sync} covers durable. */
  public void complete(Sync sync) throws IOException {
    finishSync(sync, /* succeeds= */ true);
  }

  /**
   * Fails {@code sync} with an I/O error. The data that it covers stays readable, but a power loss
   * drops it even after later syncs, unless it is written again.
   */
  public void fail(Sync sync) throws IOException {
    finishSync(sync, /* succeeds= */ false);
  }

  private void finishSync(Sync sync, boolean succeeds) throws IOException {
    resolvePendingChange();
    for (Part part : sync.parts) {
      switch (part) {
        case Entries(long mark) -> entries.commit(succeeds ? mark : 0);
        case Names names -> {
          if (succeeds) {
            noteDirectorySync(names);
            entries.sync(names.inode, names.directory, names.isDataOnly, names.mark);
          }
        }
        case WholeFile(long inode, UnsyncedFile file, long mark) -> {
          boolean isDirty = file.equals(files.get(inode)); // Another sync may have closed it.
          if (isDirty && succeeds) {
            file.commitSize(mark, 0, Long.MAX_VALUE);
            file.sync(mark);
          } else if (isDirty) {
            file.failSync();
          }
        }
        case FileRange(long inode, long from, long to) -> {
          UnsyncedFile file = files.get(inode);
          if (file != null && succeeds) {
            file.commitSize(journal.mark(), from, to);
            file.syncRange(from, to);
          } else if (file != null) {
            file.failSync(from, to);
          }
        }
      }
    }
    for (var all = files.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, UnsyncedFile> each = all.next();
      if (each.getValue().isClean()) {
        cleanFiles.put(each.getKey(), each.getValue().file());
        all.remove();
      }
    }
    while (cleanFiles.size() > MAX_CLEAN_FILES) {
      forget(cleanFiles.keySet().iterator().next());
    }
  }

  private void noteDirectorySync(Names sync) {
    Directory directory = sync.directory;
    if (directory == null) {
      return;
    }
    for (NameChange change : entries.log()) {
      UnsyncedFile file = files.get(change.targets.getFirst().inode());
      if (file != null && change.isIn(directory)) {
        file.noteDirectorySync(sync.mark);
      }
    }
  }

  // Power loss.

  /**
   * Returns the states that a power loss could leave now, other than the current one. Each has the
   * number of the oldest change that it loses, by which a caller can tell how long that lasts.
   */
  public Map<CrashState, Long> exposure() throws IOException {
    resolvePendingChange();
    Map<CrashState, Long> states = new EnumMap<>(CrashState.class);
    long ext4Mark = journal.committedMark(FileSystemType.EXT4);
    states.putAll(entries.exposure());
    UnsyncedFile latest = null;
    for (UnsyncedFile file : files.values()) {
      if (!file.file().isDeleted) {
        states.merge(CrashState.OLD_DATA, file.oldestWrite(), Math::min);
        states.merge(CrashState.ZEROS, file.oldestAppend(), Math::min);
        long resize = file.newestResize();
        CrashState state = resize < ext4Mark ? CrashState.BTRFS_NAMES : CrashState.OLD_NAMES;
        states.merge(state, resize < 0 ? UnsyncedFile.NONE : resize, Math::min);
        latest = file.hasLatestChange() ? file : latest;
      }
    }
    states.values().removeIf(oldest -> oldest == UnsyncedFile.NONE);
    if (latest != null) {
      long last = journal.mark() - 1;
      long oldest = states.getOrDefault(CrashState.OLD_DATA, last);
      if (oldest < last) {
        states.put(CrashState.LAST_WRITE, oldest);
      }
      UnsyncedWrite write = latest.log().getLast();
      if (write.from() / write.atomicBytes() < (write.to() - 1) / write.atomicBytes()) {
        states.put(CrashState.TORN_WRITE, last);
      }
    }
    return states;
  }

  /**
   * Undoes a random part of the unsynced changes, or all of them if {@code losesAll} is set. What
   * remains is durable. No program may be using the files.
   *
   * @return what was lost
   */
  public List<DiskLoss> losePower(RandomGenerator random, boolean losesAll) throws IOException {
    resolvePendingChange();
    PowerLoss loss = new PowerLoss(journal, entries.log(), files, random);
    for (UnsyncedFile file : files.values()) {
      if (file.tearsAtPowerLoss()) {
        loss.tear(file);
        return apply(loss);
      }
    }
    loss.chooseAtRandom(rules, losesAll);
    return apply(loss);
  }

  /** Like {@link #losePower(RandomGenerator, boolean)}, but leaves the given state. */
  public List<DiskLoss> losePower(RandomGenerator random, CrashState state) throws IOException {
    resolvePendingChange();
    PowerLoss loss = new PowerLoss(journal, entries.log(), files, random);
    loss.choose(state, rules);
    return apply(loss);
  }

  private List<DiskLoss> apply(PowerLoss loss) throws IOException {
    if (files.values().stream().anyMatch(UnsyncedFile::hasExceededLimit)) {
      keptWrites.add("a file had more than 64 MiB of unsynced changes");
    }
    List<DiskLoss> losses;
    try {
      losses = loss.applyToFiles();
    } finally {
      closeFiles();
    }
    entries.losePower(loss.names());
    return losses;
  }

  private void closeFiles() throws IOException {
    closeCleanFiles();
    for (long inode : List.copyOf(files.keySet())) {
      forget(inode);
    }
  }

  /** Keeps all changes, closes all files, and deletes the backups of removed files. */
  @Override
  public void close() throws IOException {
    closeFiles();
    entries.close();
  }
}
