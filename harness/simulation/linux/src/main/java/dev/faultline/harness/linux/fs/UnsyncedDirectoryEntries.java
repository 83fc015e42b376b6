package dev.faultline.harness.linux.fs;

import dev.faultline.harness.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The undo log of file creations, removals and renames that are not yet durable.
 *
 * <p>It models a journaling file system. Changes become durable in order. An fsync(2) of a file or
 * of its directory commits the last change to that entry, and all earlier changes. This is how ext4
 * and XFS behave; POSIX guarantees less.
 */
public final class UnsyncedDirectoryEntries {

  /**
   * One change and the action that undoes it.
   *
   * @param names the affected paths; an fsync of any of them or of its parent commits the change
   * @param replaced the backup link to the file that the change removed or replaced, if any
   */
  private record Change(List<Path> names, Undo undo, Optional<Path> replaced) {}

  @FunctionalInterface
  private interface Undo {
    void run() throws IOException;
  }

  /** The attributes that are restored when the removal of a directory is undone. */
  private static final String OWNER = "unix:uid,gid,mode";

  /**
   * Holds hard links to removed files. It is on the same file system, outside the data directory.
   */
  private final Path backupDirectory;

  private final List<Change> changes = new ArrayList<>();

  /** The number of changes that have already left the log. */
  private long durable;

  private int backups;

  UnsyncedDirectoryEntries(Path backupDirectory) throws IOException {
    this.backupDirectory = backupDirectory;
    FileTree.delete(backupDirectory); // A replaced node may have left one behind.
  }

  /** Records the creation of {@code path}. */
  public void created(Path path) {
    record(List.of(path), () -> FileTree.delete(path), Optional.empty());
  }

  /**
   * Prepares to undo the removal or replacement of {@code path}.
   *
   * @return the action that records the change, to be run only if the system call succeeds
   */
  public Runnable beforeRemove(Path path) throws IOException {
    // Only an empty directory can be removed.
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      Map<String, Object> owner = Files.readAttributes(path, OWNER);
      return () -> record(List.of(path), () -> createDirectory(path, owner), Optional.empty());
    }
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return () -> {};
    }
    Path old = backUp(path);
    return () ->
        record(
            List.of(path),
            () -> Files.move(old, path, StandardCopyOption.REPLACE_EXISTING),
            Optional.of(old));
  }

  private static void createDirectory(Path path, Map<String, Object> owner) throws IOException {
    Files.createDirectory(path);
    for (Map.Entry<String, Object> each : owner.entrySet()) {
      Files.setAttribute(path, "unix:" + each.getKey(), each.getValue());
    }
  }

  private Path backUp(Path path) throws IOException {
    Files.createDirectories(backupDirectory);
    return Files.createLink(backupDirectory.resolve(Integer.toString(++backups)), path);
  }

  /** Like {@link #beforeRemove}, for a rename that may replace {@code to}. */
  public Runnable beforeRename(Path from, Path to) throws IOException {
    Runnable removed = beforeRemove(to);
    return () -> {
      removed.run();
      record(
          List.of(from, to),
          () -> Files.move(to, from, StandardCopyOption.REPLACE_EXISTING),
          Optional.empty());
    };
  }

  private void record(List<Path> names, Undo undo, Optional<Path> replaced) {
    changes.add(new Change(names, undo, replaced));
  }

  /** Returns the log position that an fsync of {@code path} commits, for {@link #markDurable}. */
  long mark(Path path) {
    for (int i = changes.size(); i > 0; i--) {
      if (changes.get(i - 1).names.stream()
          .anyMatch(name -> name.equals(path) || path.equals(name.getParent()))) {
        return durable + i;
      }
    }
    return durable;
  }

  /** Returns the position of the end of the log, for {@link #markDurable}. */
  long mark() {
    return durable + changes.size();
  }

  /** Commits the changes before position {@code mark}, and deletes their backups. */
  void markDurable(long mark) throws IOException {
    List<Change> oldest = changes.subList(0, (int) Math.max(0, mark - durable));
    durable += oldest.size();
    for (Change change : oldest) {
      if (change.replaced.isPresent()) {
        Files.deleteIfExists(change.replaced.get());
      }
    }
    oldest.clear();
  }

  /**
   * Returns whether a recorded path still leads through directories only. A change that is not
   * recorded, such as RENAME_EXCHANGE, can put a symbolic link in its way. Undoing through that
   * link would delete or overwrite a file outside the data directory.
   */
  private static boolean hasRealParent(Path path) {
    Path parent = path.resolveSibling("");
    try {
      return parent.toRealPath().equals(parent);
    } catch (IOException _) {
      return false;
    }
  }

  /** Undoes a random number of the newest changes, or all of them if {@code losesAll} is set. */
  public void losePower(RandomGenerator random, boolean losesAll) throws IOException {
    if (!changes.isEmpty()) {
      int left = losesAll || random.nextBoolean() ? 0 : random.nextInt(changes.size() + 1);
      for (Change change : changes.subList(left, changes.size()).reversed()) {
        if (change.names.stream().allMatch(UnsyncedDirectoryEntries::hasRealParent)) {
          change.undo.run();
        }
      }
      markDurable(durable + left);
      durable += changes.size();
      changes.clear();
    }
  }
}
