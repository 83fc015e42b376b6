package dev.faultline.harness;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operations on directory trees. */
public final class FileTree {

  private static final int MAX_DELETE_ATTEMPTS = 10;

  private FileTree() {}

  /**
   * Returns Faultline's per-user cache directory, under {@code XDG_CACHE_HOME} or {@code ~/.cache}.
   */
  public static Path cacheDirectory() {
    String xdgCacheHome = System.getenv("XDG_CACHE_HOME");
    Path caches =
        xdgCacheHome == null || xdgCacheHome.isEmpty()
            ? homeDirectory().resolve(".cache")
            : Path.of(xdgCacheHome);
    return caches.resolve("faultline");
  }

  /** Returns the user's home directory, or {@code HOME} for an account that has none. */
  public static Path homeDirectory() {
    Path home = Path.of(System.getProperty("user.home"));
    String variable = System.getenv().getOrDefault("HOME", "");
    return Files.isDirectory(home) || variable.isEmpty() ? home : Path.of(variable);
  }

  /**
   * Deletes the contents of {@code root}, but not the directory itself, which may be a mount point.
   *
   * @throws IOException if {@code root} is a symbolic link: its target is not ours to erase
   */
  public static void deleteContents(Path root) throws IOException {
    if (Files.isSymbolicLink(root)) {
      throw new IOException(
          "refusing to erase %s, which is a symbolic link to %s; keep the data in the directory itself"
              .formatted(root, Files.readSymbolicLink(root)));
    }
    if (Files.isDirectory(root)) {
      for (Path child : MoreFiles.listFiles(root)) {
        delete(child);
      }
    }
  }

  /**
   * Recursively deletes {@code root}, if it exists. Symbolic links are not followed. Files may
   * disappear meanwhile, as those of an exiting process do.
   */
  public static void delete(Path root) throws IOException {
    for (int attempt = 1; Files.exists(root, LinkOption.NOFOLLOW_LINKS); attempt++) {
      try {
        MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
        return;
      } catch (IOException e) { // Only the suppressed exception names the file and the reason.
        IOException cause =
            e.getSuppressed().length > 0 && e.getSuppressed()[0] instanceof IOException first
                ? first
                : e;
        if (!(cause instanceof NoSuchFileException) || attempt == MAX_DELETE_ATTEMPTS) {
          throw cause;
        }
      }
    }
  }

  /**
   * Returns the total size of the regular files under {@code root}. Symbolic links are not
   * followed, and files that disappear or cannot be read are skipped.
   */
  public static long sizeBytes(Path root) throws IOException {
    long[] bytes = {0};
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            bytes[0] += attributes.isRegularFile() ? attributes.size() : 0;
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException unused) {
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException unused) {
            return FileVisitResult.CONTINUE;
          }
        });
    return bytes[0];
  }

  /** Schedules {@code root} and its current contents for deletion when this JVM exits. */
  public static void deleteOnExit(Path root) throws IOException {
    walk(root).forEach(file -> file.toFile().deleteOnExit()); // The JVM deletes in reverse order.
  }

  /** Creates {@code directory} if necessary, and writes {@code files} into it by name. */
  public static void write(Path directory, Map<String, byte[]> files) throws IOException {
    Files.createDirectories(directory);
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Files.write(directory.resolve(file.getKey()), file.getValue());
    }
  }

  /**
   * Returns {@code root} and everything in it, each directory before its contents. Follows no
   * links.
   */
  public static List<Path> walk(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.toList();
    } catch (UncheckedIOException e) { // A directory that cannot be read.
      throw e.getCause();
    }
  }

  /** Returns the sorted names in {@code directory}; none if it cannot be read. */
  public static List<String> names(Path directory) {
    return Stream.ofNullable(directory.toFile().list()).flatMap(Stream::of).sorted().toList();
  }
}
