package dev.faultline.harness.crash;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a directory, which it keeps when it is renamed. A change in a directory can
 * survive while the rename of that directory is lost, or the reverse, so a path would not find it.
 */
final class Directory {

  /** A name in a directory. It need not exist. */
  record Entry(Directory parent, Path name) {
    Path path() {
      return parent.path().resolve(name);
    }

    /** Returns the directory that has this name. */
    Directory directory() {
      return parent.children.computeIfAbsent(name, _ -> new Directory(this, name));
    }

    /** Removes the directory that has this name from its parent, and returns it if it is known. */
    @Nullable Directory detach() {
      return parent.children.remove(name);
    }

    /** Gives this name to {@code directory}, unless that is null. */
    void attach(@Nullable Directory directory) {
      if (directory != null) {
        directory.entry = this;
        parent.children.put(name, directory);
      }
    }
  }

  private final Map<Path, Directory> children = new HashMap<>();

  /** Its path if it is a root. */
  private final Path root;

  private @Nullable Entry entry;

  /** Creates a root. */
  Directory(Path root) {
    this(null, root);
  }

  private Directory(@Nullable Entry entry, Path root) {
    this.entry = entry;
    this.root = root;
  }

  /** Returns its current path. */
  Path path() {
    return entry == null ? root : entry.path();
  }

  /** Returns the entry of a path below this directory. */
  Entry entryOf(Path path) {
    Path relative = path().relativize(path);
    Entry found = new Entry(this, relative.getName(0));
    for (int i = 1; i < relative.getNameCount(); i++) {
      found = new Entry(found.directory(), relative.getName(i));
    }
    return found;
  }
}
