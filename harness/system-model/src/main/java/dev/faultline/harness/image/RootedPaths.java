package dev.faultline.harness.image;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.net.UrlEscapers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;

/** Resolves paths as the kernel would after {@code chroot}. See path_resolution(7). */
public final class RootedPaths {
  private static final int MAX_SYMBOLIC_LINKS = 40;
  private static final Splitter NAMES = Splitter.on('/').omitEmptyStrings();

  private RootedPaths() {}

  /**
   * Returns the host's path of {@code path}, which need not exist. The result is within {@code
   * root}, and has no symbolic link below it. The tree must not change meanwhile.
   *
   * @throws IOException if the links form a loop
   */
  public static Path resolve(Path root, String path) throws IOException {
    Deque<Path> remaining = new ArrayDeque<>(ImmutableList.copyOf(parse(path)));
    Path current = root;
    int links = 0;
    while (!remaining.isEmpty()) {
      Path name = remaining.removeFirst();
      if (name.toString().equals("..")) {
        current = current.equals(root) ? root : current.resolveSibling("");
      } else if (!name.toString().equals(".")) {
        Path next = current.resolve(name);
        if (!Files.isSymbolicLink(next)) {
          current = next;
        } else if (++links > MAX_SYMBOLIC_LINKS) {
          throw new FileSystemException(path, null, "too many levels of symbolic links");
        } else {
          Path target = readLink(next);
          ImmutableList.copyOf(target).reverse().forEach(remaining::addFirst);
          current = target.isAbsolute() ? root : current;
        }
      }
    }
    return current;
  }

  /**
   * Returns a link's target without the redundant slashes that the JDK keeps. They would hide a
   * {@code ../}, or make {@code lstat} follow the next link.
   */
  public static Path readLink(Path link) throws IOException {
    Path target = Files.readSymbolicLink(link);
    String text = target.toString();
    return text.endsWith("/") || text.contains("//") ? parse(text) : target;
  }

  /**
   * Returns the path whose bytes are {@code path} in UTF-8. Unlike {@code Path.of}, this also works
   * in the C locale, which is common in CI. Many images have a certificate with an accented name.
   */
  public static Path parse(String path) {
    if (CharMatcher.ascii().matchesAllOf(path)) {
      return Path.of(path);
    }
    String escaped =
        NAMES
            .splitToStream(path)
            .map(UrlEscapers.urlPathSegmentEscaper()::escape)
            .collect(Collectors.joining("/"));
    Path absolute = Path.of(URI.create("file:///" + escaped));
    return path.startsWith("/") ? absolute : absolute.subpath(0, absolute.getNameCount());
  }
}
