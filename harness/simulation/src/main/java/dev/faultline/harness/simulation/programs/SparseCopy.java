package dev.faultline.harness.simulation.programs;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/** Copies a node's directory without filling in its preallocated files. */
final class SparseCopy {

  private static final int BLOCK_BYTES = 1 << 16;

  private SparseCopy() {}

  /**
   * Copies directories, regular files and symbolic links, which are not followed. Sockets and FIFOs
   * are left out. The copies keep their permissions, but the owner can always change them. A file
   * that already exists in {@code to} is kept.
   */
  static void tree(Path from, Path to) throws IOException {
    PosixFileAttributes source =
        Files.readAttributes(from, PosixFileAttributes.class, NOFOLLOW_LINKS);
    Set<PosixFilePermission> permissions =
        EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    permissions.addAll(source.permissions());
    if (source.isDirectory()) {
      Files.createDirectories(to);
      for (Path entry : MoreFiles.listFiles(from)) {
        tree(entry, to.resolve(entry.getFileName()));
      }
    } else if (Files.exists(to, NOFOLLOW_LINKS)) {
      return;
    } else if (source.isRegularFile()) {
      file(from, to);
    } else {
      if (source.isSymbolicLink()) {
        Files.createSymbolicLink(to, Files.readSymbolicLink(from));
      }
      return;
    }
    Files.setPosixFilePermissions(to, permissions);
    Files.setLastModifiedTime(to, source.lastModifiedTime());
  }

  private static void file(Path from, Path to) throws IOException {
    byte[] zeros = new byte[BLOCK_BYTES];
    byte[] block = new byte[BLOCK_BYTES];
    try (InputStream in = Files.newInputStream(from);
        RandomAccessFile out = new RandomAccessFile(Files.createFile(to).toFile(), "rw")) {
      long position = 0;
      for (int count; (count = in.readNBytes(block, 0, BLOCK_BYTES)) > 0; position += count) {
        if (!Arrays.equals(block, 0, count, zeros, 0, count)) {
          out.seek(position);
          out.write(block, 0, count);
        }
      }
      out.setLength(position);
    }
  }
}
