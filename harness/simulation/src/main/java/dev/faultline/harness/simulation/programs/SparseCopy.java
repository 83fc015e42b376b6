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
public final class SparseCopy {

  private static final String MODE = "unix:mode";
  private static final int SETGID_AND_STICKY = 03000;

  private SparseCopy() {}

  /**
   * Copies directories, regular files and symbolic links, which are not followed. Sockets and FIFOs
   * are left out. The copies keep their permissions, but the owner can always change them. A file
   * that already exists in {@code to} is kept.
   */
  public static void copyTree(Path from, Path to) throws IOException {
    if (Files.isSymbolicLink(to)) {
      return; // A container's link could lead anywhere on the host.
    }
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
    int special =
        source.isDirectory() ? (int) Files.getAttribute(from, MODE) & SETGID_AND_STICKY : 0;
    if (special != 0) {
      Files.setAttribute(to, MODE, (int) Files.getAttribute(to, MODE) | special);
    }
    Files.setLastModifiedTime(to, source.lastModifiedTime());
  }
}
