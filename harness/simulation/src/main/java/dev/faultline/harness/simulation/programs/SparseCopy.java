package dev.faultline.harness.simulation.programs;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.SparseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/** Copies a node's directory without filling in its preallocated files. */
final class SparseCopy {

  private SparseCopy() {}

  /**
   * Copies directories, regular files and symbolic links, which are not followed. Sockets and FIFOs
   * are left out. The copies keep their permissions, but the owner can always change them. A file
   * that already exists in {@code to} is kept.
   */
  static void copyTree(Path from, Path to) throws IOException {
    PosixFileAttributes source =
        Files.readAttributes(from, PosixFileAttributes.class, NOFOLLOW_LINKS);
    Set<PosixFilePermission> permissions =
        EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    permissions.addAll(source.permissions());
    if (source.isDirectory()) {
      Files.createDirectories(to);
      for (Path entry : MoreFiles.listFiles(from)) {
        copyTree(entry, to.resolve(entry.getFileName()));
      }
    } else if (Files.exists(to, NOFOLLOW_LINKS)) {
      return;
    } else if (source.isRegularFile()) {
      SparseFiles.copy(from, to);
    } else {
      if (source.isSymbolicLink()) {
        Files.createSymbolicLink(to, Files.readSymbolicLink(from));
      }
      return;
    }
    Files.setPosixFilePermissions(to, permissions);
    Files.setLastModifiedTime(to, source.lastModifiedTime());
  }
}
