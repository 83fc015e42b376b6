package dev.faultline.harness.linux;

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
 * Names of files that were changed and perhaps not synced: files that are new, have another name or
 * none any more.
 *
 * <p>A file system keeps a journal of them. So they become durable in their order, and a sync of a
 * file or folder makes durable what was done to its name, and all that was done before. That is
 * what ext4 and XFS do; the standard promises less.
 */
final class UnsyncedDirectoryEntries {

  /**
   * What takes a change back.
   *
   * @param names the files and folders whose sync makes it durable
   * @param replaced where the file is kept that had the name before
   */
  private record Change(List<Path> names, Undo undo, Optional<Path> replaced) {}

  @FunctionalInterface
  private interface Undo {
    void run() throws IOException;
  }

  /** What a folder has beside its name. */
  private static final String OWNER = "unix:uid,gid,mode";

  /** Where files are kept that have no name any more; on the same disk, and not the program's. */
  private final Path backupDirectory;

  private final List<Change> changes = new ArrayList<>();

  /** How many changes are durable, so that they are not in the list any more. */
  private long durable;

  private int backups;

  UnsyncedDirectoryEntries(Path backupDirectory) throws IOException {
    this.backupDirectory = backupDirectory;
    FileTree.delete(backupDirectory); // That of a node whose place another one takes.
  }

  /** Notes that there was no {@code path} before. */
  void created(Path path) {
    record(List.of(path), () -> FileTree.delete(path), Optional.empty());
  }

  /**
   * Notes that a name is about to be taken away, or given to another file.
   *
   * @return how to say that it was; not called if the kernel refuses
   */
  Runnable beforeRemove(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) { // It is empty, or it stays.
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

  /** Notes that {@code from} is about to be called {@code to}; as the other method. */
  Runnable beforeRename(Path from, Path to) throws IOException {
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

  /** Returns a mark for {@link #markDurable}: what a sync of {@code path} saves that begins now. */
  long mark(Path path) {
    for (int i = changes.size(); i > 0; i--) {
      if (changes.get(i - 1).names.stream()
          .anyMatch(name -> name.equals(path) || path.equals(name.getParent()))) {
        return durable + i;
      }
    }
    return durable;
  }

  /** Returns a mark for {@link #markDurable}: all that was changed by now. */
  long mark() {
    return durable + changes.size();
  }

  /** Notes that all before {@code mark} is durable. */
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

  /** Takes back the youngest changes, as many as chance wants. */
  void losePower(RandomGenerator random, boolean losesAll) throws IOException {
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
