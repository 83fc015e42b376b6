package dev.faultline.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.function.Uncheck;

/**
 * A temporary directory into which a stored build is restored. It mirrors the file system: the copy
 * of {@code /project/server} is {@code ROOT/project/server}. Such a path can be recognized from its
 * text alone, so it needs no context to reach another process, or to be translated back.
 */
public record RestoredFiles(Path root) {
  /** Matches an absolute path in an argument or a variable, without a final wildcard. */
  public static final Pattern PATH = Pattern.compile("(?<![^\\s=:,])/[^\\s=:,*]*[^\\s=:,*/]");

  private static final String PREFIX = "faultline-restored-";
  private static final Pattern ROOT = Pattern.compile("/(?:[^\\s=:,']*/)?" + PREFIX + "\\d+");

  /** Creates an empty directory, which is deleted when this JVM exits. */
  public static RestoredFiles create() throws IOException {
    Path root = Files.createTempDirectory(PREFIX).toRealPath();
    // Nodes may add files, and other hooks may still be stopping them. The JVM deletes after those.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> Uncheck.run(() -> FileTree.deleteOnExit(root))));
    return new RestoredFiles(root);
  }

  /** Returns the directory that a path in {@code text} leads into, if there is one. */
  public static Optional<RestoredFiles> namedIn(String text) {
    return ROOT.matcher(text)
        .results()
        .findFirst()
        .map(at -> new RestoredFiles(Path.of(at.group())));
  }

  /** Replaces the paths of copies in {@code text} with those of the project's files. */
  public static String originalPaths(String text) {
    return ROOT.matcher(text).replaceAll("");
  }

  /** Returns the place of the copy of {@code file}, which is always within the root. */
  public Path pathOf(Path file) {
    return Path.of(root.toString(), file.toAbsolutePath().normalize().toString());
  }

  /** Returns the copy of a file or directory; empty if it is no part of the build. */
  public Optional<Path> find(Path file) {
    File copy = pathOf(file).toFile();
    return copy.exists() && Path.of(Uncheck.get(copy::getCanonicalPath)).startsWith(root)
        ? Optional.of(copy.toPath())
        : Optional.empty();
  }

  /** Replaces the absolute paths in {@code text} with those of their copies. */
  public String redirect(String text) {
    return PATH.matcher(text)
        .replaceAll(found -> {
          // A directory such as /data or /tmp is mirrored only because the build is below it.
          Optional<Path> copy =
              Optional.of(Path.of(found.group()))
                  .filter(path -> path.getNameCount() > 1)
                  .flatMap(this::find);
          return Matcher.quoteReplacement(copy.map(Path::toString).orElse(found.group()));
        });
  }
}
