package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Stat.MAXSYMLINKS;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Resolves paths in a tree whose parts are at different places on the host. See path_resolution(7).
 */
final class ContainerPaths {
  private static final Path ROOT = Path.of("/");

  private ContainerPaths() {}

  /**
   * Returns an absolute path without symbolic links, or null if they form a loop. Components need
   * not exist.
   *
   * @param toHost locates a path whose parents are no symbolic links
   */
  static @Nullable Path resolve(Path path, boolean followLast, UnaryOperator<Path> toHost) {
    return followLinks(path, followLast, each -> FileSystemView.linkTarget(toHost.apply(each)));
  }

  /**
   * Like {@link #resolve}, with a function that returns a link's target, or null for other files.
   */
  static @Nullable Path followLinks(
      Path path, boolean followLast, Function<Path, @Nullable Path> linkTarget) {
    Deque<Path> names = new ArrayDeque<>();
    path.forEach(names::add);
    Path current = ROOT;
    for (int links = 0; !names.isEmpty(); ) {
      Path next = current.resolve(names.pop()).normalize();
      Path target = followLast || !names.isEmpty() ? linkTarget.apply(next) : null;
      if (target == null) {
        current = next;
      } else if (++links > MAXSYMLINKS) {
        return null;
      } else {
        for (int i = target.getNameCount() - 1; i >= 0; i--) {
          names.push(target.getName(i));
        }
        current = target.isAbsolute() ? ROOT : current;
      }
    }
    return current;
  }
}
