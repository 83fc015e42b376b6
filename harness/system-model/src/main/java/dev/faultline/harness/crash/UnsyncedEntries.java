package dev.faultline.harness.crash;

import static dev.faultline.checkers.faults.FileSystemType.BTRFS;
import static dev.faultline.checkers.faults.FileSystemType.EXT4;
import static dev.faultline.checkers.faults.FileSystemType.POSIX;
import static dev.faultline.checkers.faults.FileSystemType.XFS;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.collect.Iterables;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.crash.NameChange.Backup;
import dev.faultline.harness.crash.NameChange.Kind;
import dev.faultline.harness.crash.NameChange.Target;
import dev.faultline.nemeses.CrashState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The undo log of file creations, removals and renames that some file system could still lose.
 *
 * <p>A change is announced before it is attempted, because a removed file must be backed up first.
 * {@link #resolveAttempt} then finds out from the file system whether the attempt succeeded.
 */
final class UnsyncedEntries {

  /** Beyond this many changes the oldest become durable, as when a journal fills up. */
  static final int MAX_CHANGES = 1000;

  /** The same happens if the removed files take more space than this. */
  static final long MAX_BACKUP_BYTES = 256 << 20;

  private static final long NO_INODE = -1;

  /** The attributes that are restored when the removal of a directory is undone. */
  private static final String OWNER_ATTRIBUTES = "unix:uid,gid,mode";

  /** An announced operation. It has succeeded if its first path has another target than before. */
  private record Attempt(
      Kind kind, List<Path> paths, List<Target> targets, @Nullable Backup backup) {}

  /**
   * A directory tree within which files can be renamed.
   *
   * @param backups a hidden directory on the same mount, since a hard link cannot cross mounts
   */
  private record Mount(Directory root, Path backups) {}

  private final Mount dataDirectory;
  private final Map<Path, Mount> furtherMounts = new LinkedHashMap<>();
  private final Journal journal;
  private final List<NameChange> log = new ArrayList<>();
  private @Nullable Attempt pendingAttempt;
  private long lastBackupNumber;
  private long backupBytes;
  private final Map<CrashState, Long> exposure = new EnumMap<>(CrashState.class);
  private List<Long> exposureVersion = List.of();

  UnsyncedEntries(Path directory, Path backupDirectory, Journal journal) throws IOException {
    this.dataDirectory = new Mount(new Directory(directory), backupDirectory);
    this.journal = journal;
    FileTree.delete(backupDirectory); // A replaced node may have left one behind.
  }

  /** Returns the changes, the oldest first. The caller must not modify the list. */
  List<NameChange> log() {
    return log;
  }

  void addMount(Path root, Path backups) {
    furtherMounts.put(root, new Mount(new Directory(root), backups));
  }

  /** Returns the root of the further mount that contains {@code path}, or null if none does. */
  @Nullable Path mountOf(Path path) {
    return Iterables.find(furtherMounts.keySet(), path::startsWith, null);
  }

  private Mount mount(Path path) {
    return furtherMounts.getOrDefault(mountOf(path), dataDirectory);
  }

  /** Makes all changes durable, and forgets the further mounts. */
  void removeMounts() throws IOException {
    commit(journal.mark());
    furtherMounts.clear();
  }

  /** Returns the directory at a path on the disk. */
  Directory directoryAt(Path path) {
    Directory root = mount(path).root;
    return path.equals(root.path()) ? root : root.entryOf(path).directory();
  }

  private Directory.Entry entryOf(Path path) {
    return mount(path).root.entryOf(path);
  }

  // Changes. The previous attempt must have been resolved.

  void beforeCreate(Path path) {
    if (!exists(path)) {
      pendingAttempt = new Attempt(Kind.CREATE, List.of(path), List.of(), null);
    }
  }

  void beforeRemove(Path path) throws IOException {
    if (exists(path)) {
      Backup backup = backUp(path);
      pendingAttempt = new Attempt(Kind.REMOVE, List.of(path), List.of(backup.target()), backup);
    }
  }

  void beforeRename(Path from, Path to, boolean isExchange) throws IOException {
    if (exists(from) && (!isExchange || exists(to))) {
      Target source = Target.at(entryOf(from));
      pendingAttempt =
          new Attempt(
              isExchange ? Kind.EXCHANGE : Kind.RENAME,
              List.of(from, to),
              isExchange ? List.of(source, Target.at(entryOf(to))) : List.of(source),
              isExchange || !exists(to) ? null : backUp(to));
    }
  }

  private Backup backUp(Path path) throws IOException {
    Target target = Target.at(entryOf(path));
    if (target.directory() != null) {
      return new Backup(target, null, 0, Files.readAttributes(path, OWNER_ATTRIBUTES));
    }
    long size = (long) Files.getAttribute(path, "size", NOFOLLOW_LINKS);
    return new Backup(target, Files.createLink(nextBackupPath(path), path), size, Map.of());
  }

  private Path nextBackupPath(Path original) throws IOException {
    return Files.createDirectories(mount(original).backups)
        .resolve(Long.toString(++lastBackupNumber));
  }

  /** Logs and returns the announced operation if it has taken place, and otherwise forgets it. */
  @Nullable NameChange resolveAttempt() throws IOException {
    Attempt last = pendingAttempt;
    if (last == null) {
      return null;
    }
    pendingAttempt = null;
    Path path = last.paths.getFirst();
    if (inodeAt(path) == (last.targets.isEmpty() ? NO_INODE : last.targets.getFirst().inode())) {
      deleteBackup(last.backup);
      return null;
    }
    List<Directory.Entry> entries = last.paths.stream().map(this::entryOf).toList();
    if (last.kind != Kind.CREATE) {
      moveDirectories(entries, last.kind);
    }
    NameChange change =
        new NameChange(
            last.kind == Kind.CREATE && isLink(path) ? Kind.LINK : last.kind,
            last.paths,
            entries,
            last.kind == Kind.CREATE ? List.of(Target.at(entries.getFirst())) : last.targets,
            last.backup,
            journal.append());
    log.add(change);
    backupBytes += last.backup == null ? 0 : last.backup.sizeBytes();
    return change;
  }

  /** Returns whether a file with a new name existed before, perhaps only through O_TMPFILE. */
  private static boolean isLink(Path path) throws IOException {
    return Files.isRegularFile(path, NOFOLLOW_LINKS)
        && (Files.size(path) > 0 || (int) Files.getAttribute(path, "unix:nlink") > 1);
  }

  private static void moveDirectories(List<Directory.Entry> entries, Kind kind) {
    Directory first = entries.getFirst().detach();
    Directory last = entries.getLast().detach();
    entries.getLast().attach(kind == Kind.REMOVE ? null : first);
    entries.getFirst().attach(kind == Kind.EXCHANGE ? last : null);
  }

  /** Makes the oldest changes durable while the log exceeds its limits. Returns whether it did. */
  boolean trim() throws IOException {
    int size = log.size();
    while (log.size() > MAX_CHANGES || backupBytes > MAX_BACKUP_BYTES) {
      commit(log.get((log.size() - 1) / 2).sequence + 1);
    }
    return log.size() < size;
  }

  private static boolean exists(Path path) {
    return Files.exists(path, NOFOLLOW_LINKS);
  }

  private static long inodeAt(Path path) throws IOException {
    return exists(path) ? (long) Files.getAttribute(path, "unix:ino", NOFOLLOW_LINKS) : NO_INODE;
  }

  // Syncs.

  /**
   * Completes a sync of a file or directory that began at {@code mark}.
   *
   * @param directory null for a file
   * @param isDataOnly whether it was an fdatasync(2). On ext4 that does not cover a rename or link.
   */
  void sync(long inode, @Nullable Directory directory, boolean isDataOnly, long mark)
      throws IOException {
    if (directory != null) {
      journal.commit(EXT4, mark);
    }
    if (log.isEmpty()) {
      return;
    }
    Predicate<NameChange> isOwn = change -> change.sequence < mark && change.affects(inode);
    Predicate<NameChange> isInside =
        change -> change.sequence < mark && directory != null && change.isIn(directory);
    for (NameChange change : log) {
      if (isOwn.test(change) || isInside.test(change)) {
        change.hasDurableTarget |= movesInto(change, directory);
        journal.commit(XFS, change.sequence + 1);
        if (!isDataOnly || change.kind == Kind.CREATE) {
          journal.commit(EXT4, change.sequence + 1);
        }
      }
    }
    Predicate<NameChange> staysInside = isInside.and(change -> !movesInto(change, directory));
    for (NameChange change : log) {
      if (isOwn.test(change) && !change.syncedOn.contains(POSIX)) {
        change.syncedOn.remove(BTRFS); // The log has only the file's latest names.
      }
    }
    Set<NameChange> logged = finalNames(inode, mark);
    for (NameChange change : log) {
      if (directory != null && staysInside.test(change)) {
        logged.addAll(
            change.movesOutOf(directory) && !change.syncedOn.contains(BTRFS)
                ? finalNames(change.targets.getFirst().inode(), mark)
                : Set.of(change));
      }
    }
    markSynced(BTRFS, logged::contains);

    logParents(
        isOwn.or(
            change -> directory != null && change.sequence < mark && change.movesOutOf(directory)),
        mark);
    markSynced(POSIX, isOwn.and(NameChange::addsName).or(staysInside));
    dropDurable();
  }

  /**
   * If a file has gained or lost a name, btrfs logs its old and new directories along with it, and
   * with them all new directories above and below. See {@code btrfs_log_all_parents}.
   *
   * @param isSynced selects the changes of the files that a sync logs
   */
  private void logParents(Predicate<NameChange> isSynced, long mark) {
    Map<Directory, Long> logged = new HashMap<>();
    for (NameChange change : log.reversed()) {
      long cause =
          change.kind == Kind.CREATE
              ? logged.getOrDefault(change.targets.getFirst().directory(), -1L)
              : isSynced.test(change) ? change.sequence : -1;
      change.entries.forEach(entry -> logged.merge(entry.parent(), cause, Math::max));
    }
    for (NameChange change : log) {
      if (change.sequence < mark) {
        for (Directory.Entry entry : change.entries) {
          change.loggedWith = Math.max(change.loggedWith, logged.getOrDefault(entry.parent(), -1L));
        }
        Directory created = change.targets.getFirst().directory();
        if (change.kind == Kind.CREATE && created != null) {
          logged.merge(created, change.loggedWith, Math::max);
        }
      }
    }
  }

  /** Returns the changes to a file's names, except those that a later rename has superseded. */
  private Set<NameChange> finalNames(long inode, long mark) {
    Set<NameChange> selected = new HashSet<>();
    Set<Directory.Entry> left = new HashSet<>();
    for (NameChange change : log.reversed()) {
      if (change.sequence < mark && change.affects(inode)) {
        if (change.removes(inode) || !left.remove(change.entries.getLast())) {
          selected.add(change);
        }
        if (change.kind == Kind.RENAME && !change.removes(inode)) {
          left.add(change.entries.getFirst());
        }
      }
    }
    return selected;
  }

  /** A durable change stays while it shares a name or a file with an earlier, uncertain one. */
  private void dropDurable() throws IOException {
    Set<Object> uncertain = new HashSet<>();
    Set<NameChange> durable = new HashSet<>();
    for (NameChange change : log) {
      if (Stream.of(FileSystemType.values()).allMatch(type -> change.isDurableOn(type, journal))
          && Collections.disjoint(uncertain, change.subjects)) {
        durable.add(change);
      } else {
        uncertain.addAll(change.subjects);
      }
    }
    drop(durable::contains);
  }

  private static boolean movesInto(NameChange change, @Nullable Directory directory) {
    return directory != null && change.movesInto(directory);
  }

  private void markSynced(FileSystemType type, Predicate<NameChange> isCovered) {
    KeptChanges covered = new KeptChanges(log, isCovered);
    log.stream().filter(covered::contains).forEach(change -> change.syncedOn.add(type));
  }

  /** Makes the changes before {@code mark} durable on all file systems. */
  void commit(long mark) throws IOException {
    journal.commit(mark);
    drop(change -> change.sequence < mark);
  }

  private void drop(Predicate<NameChange> isDurable) throws IOException {
    for (NameChange change : log) {
      if (change.backup != null && isDurable.test(change)) {
        deleteBackup(change.backup);
        backupBytes -= change.backup.sizeBytes();
      }
    }
    log.removeIf(isDurable);
  }

  private static void deleteBackup(@Nullable Backup backup) throws IOException {
    if (backup != null && backup.link() != null) {
      Files.deleteIfExists(backup.link());
    }
  }

  // Power loss.

  /** Returns the number of the oldest change that each state of the names would visibly lose. */
  Map<CrashState, Long> exposure() {
    if (log.isEmpty()) {
      return Map.of();
    }
    // Most syncs change nothing here.
    long checksum = 0;
    for (NameChange change : log) {
      checksum =
          31 * checksum + change.syncedOn.size() + (change.isDurableOn(EXT4, journal) ? 4 : 0);
    }
    List<Long> version = List.of((long) log.size(), log.getLast().sequence, checksum);
    if (!version.equals(exposureVersion)) {
      exposureVersion = version;
      exposure.clear();
      addExposure(CrashState.OLD_NAMES, EXT4, change -> true);
      addExposure(CrashState.BTRFS_NAMES, BTRFS, change -> change.isDurableOn(EXT4, journal));
      addExposure(CrashState.POSIX_NAMES, POSIX, change -> change.syncedOn.contains(BTRFS));
    }
    return Collections.unmodifiableMap(exposure);
  }

  private void addExposure(CrashState state, FileSystemType type, Predicate<NameChange> isSpecial) {
    Predicate<NameChange> isDurable = change -> change.isDurableOn(type, journal);
    if (log.stream().noneMatch(isSpecial.and(isDurable.negate()))) {
      return;
    }
    // This runs after every call, and the changes before the first loss have no effect on it.
    new NameOutcome(log.stream().dropWhile(isDurable).toList(), isDurable)
        .visibleLosses().stream()
            .filter(isSpecial)
            .findFirst()
            .ifPresent(change -> exposure.put(state, change.sequence));
  }

  /** Leaves the names of {@code outcome}, and makes them durable. */
  void losePower(NameOutcome outcome) throws IOException {
    new NameRollback(log, outcome, this::hasRealParent).apply();
    commit(journal.mark());
  }

  /**
   * Returns whether a logged path still leads through directories only. A change that was not
   * reported, such as one by a custom fault, can put a symbolic link in its way. Undoing through
   * that link would delete or overwrite a file outside the data directory.
   */
  private boolean hasRealParent(Path path) {
    Path mount = mountOf(path);
    for (Path each = path.getParent();
        each != null && !each.equals(mount);
        each = each.getParent()) {
      if (!Files.isDirectory(each, NOFOLLOW_LINKS)) {
        return false;
      }
    }
    return true;
  }

  /** Forgets all changes, and deletes the directory of backups. */
  void close() throws IOException {
    pendingAttempt = null;
    log.clear();
    backupBytes = 0;
    FileTree.delete(dataDirectory.backups);
  }
}
