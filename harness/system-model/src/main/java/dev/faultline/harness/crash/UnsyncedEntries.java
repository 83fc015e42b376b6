package dev.faultline.harness.crash;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import dev.faultline.harness.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The undo log of file creations, removals and renames that are not yet durable.
 *
 * <p>It models a journaling file system. Changes become durable in order. An fsync(2) of a file or
 * of its directory commits the last change to that entry, and all earlier changes. This is how ext4
 * and XFS behave; POSIX guarantees less.
 *
 * <p>A change is announced before it is attempted, because a removed file must be backed up first.
 * {@link #resolveAttempt} then finds out from the file system whether the attempt succeeded.
 */
final class UnsyncedEntries {

  /** Beyond this many changes the oldest become durable, as when a journal fills up. */
  static final int MAX_CHANGES = 10_000;

  private static final long NO_INODE = -1;

  /** The attributes that are restored when the removal of a directory is undone. */
  private static final String OWNER_ATTRIBUTES = "unix:uid,gid,mode";

  private sealed interface Change {
    /** Returns the paths that the change affects. */
    List<Path> names();
  }

  private record Creation(List<Path> names, long inode) implements Change {}

  /**
   * The removal of a name.
   *
   * @param backup a hard link to the file, or null for a directory, which must have been empty
   * @param owner the attributes of a directory
   * @param isReplacedByRename whether this is the first half of a rename, and so atomic with the
   *     next change
   */
  private record Removal(
      List<Path> names,
      @Nullable Path backup,
      Map<String, Object> owner,
      boolean isReplacedByRename)
      implements Change {}

  /** A rename from the first name to the second, or an exchange of the two. */
  private record Rename(List<Path> names, boolean isExchange) implements Change {}

  /**
   * An announced operation. It has succeeded if {@code path} no longer refers to {@code inode}.
   *
   * @param changes what to log in that case; empty for a creation
   */
  private record Attempt(Path path, long inode, List<Change> changes) {}

  /** Holds the backups. It is on the same file system, outside the data directory. */
  private final Path backupDirectory;

  /** The directory of backups for each further mount. A hard link cannot cross mounts. */
  private final Map<Path, Path> backupDirectoriesByMount = new LinkedHashMap<>();

  private final List<Change> log = new ArrayList<>();
  private @Nullable Attempt pendingAttempt;

  /** The number of changes that have already left the log. */
  private long committedCount;

  private long lastBackupNumber;

  /** The position that would be durable if syncing a file always committed its rename. */
  private long markWithRenames;

  UnsyncedEntries(Path backupDirectory) throws IOException {
    this.backupDirectory = backupDirectory;
    FileTree.delete(backupDirectory); // A replaced node may have left one behind.
  }

  void addMount(Path root, Path backups) {
    backupDirectoriesByMount.put(root, backups);
  }

  /** Returns the root of the further mount that contains {@code path}, or null if none does. */
  @Nullable Path mountOf(Path path) {
    for (Path root : backupDirectoriesByMount.keySet()) {
      if (path.startsWith(root)) {
        return root;
      }
    }
    return null;
  }

  /** Makes all changes durable, and forgets the further mounts. */
  void removeMounts() throws IOException {
    commit(mark());
    backupDirectoriesByMount.clear();
  }

  // Changes. The previous attempt must have been resolved.

  void beforeCreate(Path path) {
    if (!exists(path)) {
      pendingAttempt = new Attempt(path, NO_INODE, List.of());
    }
  }

  void beforeRemove(Path path) throws IOException {
    if (exists(path)) {
      pendingAttempt =
          new Attempt(
              path,
              inodeAt(path),
              List.of(backUpForRemoval(path, /* isReplacedByRename= */ false)));
    }
  }

  void beforeRename(Path from, Path to, boolean isExchange) throws IOException {
    if (exists(from)) {
      Change rename = new Rename(List.of(from, to), isExchange);
      List<Change> changes =
          isExchange || !exists(to)
              ? List.of(rename)
              : List.of(backUpForRemoval(to, /* isReplacedByRename= */ true), rename);
      pendingAttempt = new Attempt(from, inodeAt(from), changes);
    }
  }

  private Removal backUpForRemoval(Path path, boolean isReplacedByRename) throws IOException {
    return Files.isDirectory(path, NOFOLLOW_LINKS)
        ? new Removal(
            List.of(path), null, Files.readAttributes(path, OWNER_ATTRIBUTES), isReplacedByRename)
        : new Removal(
            List.of(path),
            Files.createLink(nextBackupPath(path), path),
            Map.of(),
            isReplacedByRename);
  }

  private Path nextBackupPath(Path original) throws IOException {
    Path backups = backupDirectoriesByMount.getOrDefault(mountOf(original), backupDirectory);
    return Files.createDirectories(backups).resolve(Long.toString(++lastBackupNumber));
  }

  /** Logs the announced operation if it has taken place, and otherwise forgets it. */
  void resolveAttempt() throws IOException {
    Attempt last = pendingAttempt;
    if (last == null) {
      return;
    }
    pendingAttempt = null;
    long inode = inodeAt(last.path);
    if (inode == last.inode) {
      deleteBackups(last.changes);
    } else if (last.changes.isEmpty()) {
      log.add(new Creation(List.of(last.path), inode));
    } else {
      log.addAll(last.changes);
    }
    if (log.size() > MAX_CHANGES) {
      commit(committedCount + atomicPrefix(log.size() / 2));
    }
  }

  private static boolean exists(Path path) {
    return Files.exists(path, NOFOLLOW_LINKS);
  }

  private static long inodeAt(Path path) throws IOException {
    return exists(path) ? (long) Files.getAttribute(path, "unix:ino", NOFOLLOW_LINKS) : NO_INODE;
  }

  // Syncs.

  /**
   * Returns the log position that an fsync of a file or directory commits, for {@link #commit}.
   *
   * @param path its current name
   * @param inode identifies a file that has been linked under another name
   * @param coversRename whether a rename of the file itself counts, and not only its creation
   */
  long mark(Path path, long inode, boolean coversRename) {
    Path name = path;
    for (int i = log.size() - 1; i >= 0; i--) {
      Change change = log.get(i);
      boolean coversEntry = coversRename || !(change instanceof Rename);
      if ((coversEntry && change.names().contains(name))
          || changesChild(name, change)
          || (change instanceof Creation creation && creation.inode == inode)) {
        return committedCount + i + 1;
      }
      if (change instanceof Rename rename) {
        name = nameBefore(rename, name);
      }
    }
    return committedCount;
  }

  private static boolean changesChild(Path directory, Change change) {
    return change.names().stream().anyMatch(name -> directory.equals(name.getParent()));
  }

  /** Returns what {@code path} was called before one of the directories above it was renamed. */
  private static Path nameBefore(Rename rename, Path path) {
    Path from = rename.names.getFirst();
    Path to = rename.names.getLast();
    if (path.startsWith(to)) {
      return from.resolve(to.relativize(path));
    }
    return rename.isExchange && path.startsWith(from) ? to.resolve(from.relativize(path)) : path;
  }

  /** Returns the position of the end of the log, for {@link #commit}. */
  long mark() {
    return committedCount + log.size();
  }

  /** Makes the changes before position {@code mark} durable. */
  void commit(long mark) throws IOException {
    List<Change> oldest = log.subList(0, (int) Math.max(0, mark - committedCount));
    committedCount += oldest.size();
    deleteBackups(oldest);
    oldest.clear();
  }

  /** Notes that a sync would have committed up to {@code mark} if it had covered a rename. */
  void noteSyncedRename(long mark) {
    markWithRenames = Math.max(markWithRenames, mark);
  }

  private static void deleteBackups(List<Change> changes) throws IOException {
    for (Change change : changes) {
      if (change instanceof Removal removal && removal.backup != null) {
        Files.deleteIfExists(removal.backup);
      }
    }
  }

  // Power loss.

  /**
   * Undoes a random number of the newest changes, or all of them if {@code losesAll} is set.
   *
   * @return the new name in a {@linkplain #noteSyncedRename synced rename} that was undone
   */
  Optional<Path> losePower(RandomGenerator random, boolean losesAll) throws IOException {
    Optional<Path> lostName = Optional.empty();
    if (!log.isEmpty()) {
      int survivingCount = losesAll || random.nextBoolean() ? 0 : random.nextInt(log.size() + 1);
      for (Change change : log.subList(atomicPrefix(survivingCount), log.size()).reversed()) {
        if (change.names().stream().allMatch(this::hasRealParent)) {
          undo(change);
        }
      }
      if (markWithRenames > committedCount + atomicPrefix(survivingCount)) {
        lostName =
            Optional.of(log.get((int) (markWithRenames - committedCount) - 1).names().getLast());
      }
      commit(mark());
    }
    return lostName;
  }

  /** Shortens a prefix of the log so that it does not end inside a rename; see rename(2). */
  private int atomicPrefix(int length) {
    return length > 0
            && log.get(length - 1) instanceof Removal removal
            && removal.isReplacedByRename
        ? length - 1
        : length;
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

  /** Undoes the newest change, unless a change that was not reported has made that impossible. */
  private void undo(Change change) throws IOException {
    Path first = change.names().getFirst();
    Path last = change.names().getLast();
    switch (change) {
      case Creation unused -> FileTree.delete(first);
      case Removal removal -> {
        if (!exists(first)) {
          restore(removal, first);
        }
      }
      case Rename rename -> {
        if (rename.isExchange && exists(first) && exists(last)) {
          Path temporary = Files.move(first, nextBackupPath(first), ATOMIC_MOVE);
          Files.move(last, first, ATOMIC_MOVE);
          Files.move(temporary, last, ATOMIC_MOVE);
        } else if (!rename.isExchange && exists(last)) {
          FileTree.delete(first); // RENAME_WHITEOUT leaves a device there.
          Files.move(last, first, ATOMIC_MOVE);
        }
      }
    }
  }

  private static void restore(Removal removal, Path path) throws IOException {
    if (removal.backup != null) {
      Files.move(removal.backup, path, ATOMIC_MOVE);
      return;
    }
    Files.createDirectory(path);
    for (Map.Entry<String, Object> attribute : removal.owner.entrySet()) {
      Files.setAttribute(path, "unix:" + attribute.getKey(), attribute.getValue());
    }
  }

  /** Forgets all changes, and deletes the directory of backups. */
  void close() throws IOException {
    pendingAttempt = null;
    committedCount = mark();
    log.clear();
    FileTree.delete(backupDirectory);
  }
}
