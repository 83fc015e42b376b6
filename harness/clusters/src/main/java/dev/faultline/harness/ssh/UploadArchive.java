package dev.faultline.harness.ssh;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * A tar archive for the run directory on a host.
 *
 * <p>Symbolic links are stored as links and never followed. Owners, set-user-ID bits and write
 * permission for other users are not stored, because root may extract the archive on a host where
 * the local user ids belong to other people.
 */
final class UploadArchive {

  private static final int PERMISSION_MASK = 0b111_101_101;

  /** The local source of each entry, by the entry's name. */
  private final Map<String, Path> files = new LinkedHashMap<>();

  private final Map<String, String> symlinkTargetsByName = new LinkedHashMap<>();
  private final List<String> directories = new ArrayList<>();
  private final List<Path> outsideTargets = new ArrayList<>();
  private long sizeBytes;

  /** Adds an empty directory that all users can enter. */
  void addDirectory(String name) {
    directories.add(name);
  }

  /**
   * Adds a file, or a directory with its contents. Only {@code source} itself may be reached
   * through a symbolic link.
   *
   * @param includes tests the real path of each file and directory below {@code source}
   * @return the size of the added files in bytes
   */
  long add(String name, Path source, Predicate<Path> includes) throws IOException {
    Path root = source.toRealPath();
    long before = sizeBytes;
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes unused) {
            if (!directory.equals(root) && !includes.test(directory)) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            files.put(nameOf(directory), directory);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (!file.equals(root) && !includes.test(file)) {
              return FileVisitResult.CONTINUE;
            }
            if (attributes.isSymbolicLink()) {
              symlinkTargetsByName.put(nameOf(file), targetOf(file, root));
            } else if (attributes.isRegularFile()) {
              if (!Files.isReadable(file)) {
                throw new AccessDeniedException(file.toString());
              }
              files.put(nameOf(file), file);
              sizeBytes += attributes.size();
            }
            return FileVisitResult.CONTINUE;
          }

          private String nameOf(Path file) {
            return file.equals(root) ? name : name + "/" + root.relativize(file);
          }
        });
    return sizeBytes - before;
  }

  /**
   * Returns the target to store for {@code link}. A target inside {@code root} becomes relative, so
   * that it points to the uploaded copy. Any other becomes absolute, so that it points to the
   * host's own file of that name.
   */
  private String targetOf(Path link, Path root) throws IOException {
    Path parent = Optional.ofNullable(link.getParent()).orElse(root);
    Path target = parent.resolve(Files.readSymbolicLink(link)).normalize();
    if (Files.exists(link) && link.toRealPath().startsWith(root)) {
      target = link.toRealPath();
    }
    if (!target.startsWith(root)) {
      outsideTargets.add(target);
      return target.toString();
    }
    return target.equals(parent) ? "." : parent.relativize(target).toString();
  }

  /** Returns the total size of the files in bytes. */
  long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the local files and directories in the archive. */
  Collection<Path> sources() {
    return files.values();
  }

  /** Returns the targets of links that point outside what was added. */
  List<Path> outsideTargets() {
    return outsideTargets;
  }

  /** Writes the archive to {@code file}. */
  void writeTo(Path file) throws IOException {
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(
            new BufferedOutputStream(Files.newOutputStream(file)), "UTF-8")) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
      for (String directory : directories) {
        tar.putArchiveEntry(rootOwnedEntry(directory + "/", TarConstants.LF_DIR, PERMISSION_MASK));
        tar.closeArchiveEntry();
      }
      for (Map.Entry<String, Path> each : files.entrySet()) {
        writeEntry(tar, each.getKey(), each.getValue());
      }
      for (Map.Entry<String, String> link : symlinkTargetsByName.entrySet()) {
        TarArchiveEntry entry =
            rootOwnedEntry(link.getKey(), TarConstants.LF_SYMLINK, PERMISSION_MASK);
        entry.setLinkName(link.getValue());
        tar.putArchiveEntry(entry);
        tar.closeArchiveEntry();
      }
    }
  }

  private static void writeEntry(TarArchiveOutputStream tar, String entryName, Path source)
      throws IOException {
    String permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(source));
    int mode = Integer.parseInt(permissions.replaceAll("[rwx]", "1").replace('-', '0'), 2);
    if (Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)) {
      // The owner needs write permission to delete the directory's contents after the run.
      tar.putArchiveEntry(
          rootOwnedEntry(entryName + "/", TarConstants.LF_DIR, mode | 0b111_000_000));
    } else {
      TarArchiveEntry entry = rootOwnedEntry(entryName, TarConstants.LF_NORMAL, mode);
      entry.setSize(Files.size(source));
      entry.setModTime(Files.getLastModifiedTime(source));
      tar.putArchiveEntry(entry);
      Files.copy(source, tar);
    }
    tar.closeArchiveEntry();
  }

  private static TarArchiveEntry rootOwnedEntry(String name, byte typeFlag, int mode) {
    TarArchiveEntry entry = new TarArchiveEntry(name, typeFlag);
    entry.setMode(mode & PERMISSION_MASK);
    entry.setIds(0, 0);
    entry.setNames("", "");
    return entry;
  }
}
