package dev.faultline.harness.crash;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.checkers.faults.FileSystemType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The undo record of one atomic change to directory entries. */
final class NameChange {

  enum Kind {
    CREATE,
    LINK,
    REMOVE,
    RENAME,
    EXCHANGE
  }

  /**
   * The file or directory that a name refers to.
   *
   * @param directory null for a file
   */
  record Target(long inode, @Nullable Directory directory) {
    static Target at(Directory.Entry entry) throws IOException {
      Map<String, Object> status =
          Files.readAttributes(entry.path(), "unix:ino,isDirectory", NOFOLLOW_LINKS);
      return new Target(
          (long) status.getOrDefault("ino", 0L),
          Boolean.TRUE.equals(status.get("isDirectory")) ? entry.directory() : null);
    }
  }

  /**
   * What is needed to bring a removed or replaced name back.
   *
   * @param link a hard link to the file, or null for a directory, which must have been empty
   * @param owner the attributes of a directory
   */
  record Backup(Target target, @Nullable Path link, long sizeBytes, Map<String, Object> owner) {}

  /** Stands for all entries of a directory, which must be gone before it is removed. */
  private record Contents(Directory directory) {}

  final Kind kind;

  /** The paths at the time of the change. A rename goes from the first to the last. */
  final List<Path> paths;

  final List<Directory.Entry> entries;

  /** What the first entry referred to, and in an exchange also the second. */
  final List<Target> targets;

  final @Nullable Backup backup;
  final long sequence;

  /** Which of btrfs and POSIX guarantee it. For the others, see {@link Journal}. */
  final Set<FileSystemType> syncedOn = EnumSet.noneOf(FileSystemType.class);

  /** Whether {@link #movesInto} a directory that has been synced. The new name is then durable. */
  boolean hasDurableTarget;

  /**
   * btrfs has logged it along with another change, unless it had committed the one with this number
   * before. -1 if there is none.
   */
  long loggedWith = -1;

  /** The entries and the targets that it involves. */
  final List<Object> subjects = new ArrayList<>();

  /** What a later change may depend on. */
  final List<Object> provides = new ArrayList<>();

  final List<Object> requires = new ArrayList<>();

  NameChange(
      Kind kind,
      List<Path> paths,
      List<Directory.Entry> entries,
      List<Target> targets,
      @Nullable Backup backup,
      long sequence) {
    this.kind = kind;
    this.paths = paths;
    this.entries = entries;
    this.targets = targets;
    this.backup = backup;
    this.sequence = sequence;
    subjects.addAll(entries);
    subjects.addAll(targets);
    if (backup != null) {
      subjects.add(backup.target);
    }
    for (Target target : targets) {
      if (target.directory != null) {
        provides.add(target.inode);
      }
      if (target.directory != null && isRename()) {
        provides.add(Kind.RENAME); // Undoing only one of two could put a directory into itself.
      }
    }
    if (backup != null && backup.target.directory != null) {
      provides.add(backup.target.inode);
    }
    requires.addAll(provides);
    for (Directory.Entry entry : entries) {
      provides.add(new Contents(entry.parent()));
      requires.add(entry.parent());
    }
    if (kind == Kind.CREATE && targets.getFirst().directory != null) {
      provides.add(targets.getFirst().directory);
    }
    if (backup != null && backup.target.directory != null) {
      requires.add(new Contents(backup.target.directory));
    }
  }

  boolean isRename() {
    return kind == Kind.RENAME || kind == Kind.EXCHANGE;
  }

  boolean addsName() {
    return kind == Kind.CREATE || kind == Kind.LINK;
  }

  /** Returns whether it gives a name to a file or directory, or takes one from it. */
  boolean affects(long inode) {
    return targets.getFirst().inode == inode || targets.getLast().inode == inode || removes(inode);
  }

  boolean removes(long inode) {
    return backup != null && backup.target.inode == inode;
  }

  boolean isIn(Directory directory) {
    return entries.getFirst().parent() == directory || entries.getLast().parent() == directory;
  }

  /** Returns whether it moves a file from another directory. btrfs can then keep both names. */
  boolean movesInto(Directory directory) {
    return movesFileBetweenDirectories() && entries.getLast().parent() == directory;
  }

  boolean movesOutOf(Directory directory) {
    return movesFileBetweenDirectories() && entries.getFirst().parent() == directory;
  }

  private boolean movesFileBetweenDirectories() {
    return kind == Kind.RENAME
        && targets.getFirst().directory == null
        && entries.getFirst().parent() != entries.getLast().parent();
  }

  /** Returns whether a power loss on this file system must keep it. */
  boolean isDurableOn(FileSystemType type, Journal journal) {
    return sequence < journal.committedMark(type) || syncedOn.contains(type);
  }

  /** Returns what the entry at {@code index} referred to before the change; null if nothing. */
  @Nullable Target before(int index) {
    return switch (kind) {
      case CREATE, LINK -> null;
      case REMOVE, EXCHANGE -> targets.get(index);
      case RENAME -> index == 0 ? targets.getFirst() : backup == null ? null : backup.target;
    };
  }

  /** Returns what the entry at {@code index} refers to after the change; null if nothing. */
  @Nullable Target after(int index) {
    return switch (kind) {
      case CREATE, LINK -> targets.getFirst();
      case REMOVE -> null;
      case RENAME -> index == 0 ? null : targets.getFirst();
      case EXCHANGE -> targets.get(1 - index);
    };
  }
}
