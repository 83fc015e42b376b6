package dev.faultline.harness;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures and copies files that consist mostly of zeros. Servers preallocate their logs, and LMDB
 * maps up to terabytes that it never writes. On Linux, the holes of large files are skipped without
 * being read; see {@code SEEK_DATA} in lseek(2).
 */
public final class SparseFiles {

  private static final int BLOCK_BYTES = 4096;
  private static final int BUFFER_BYTES = 16 * BLOCK_BYTES;

  /** Reading a smaller file completely is faster than loading JNA. */
  private static final long MIN_BYTES_FOR_HOLE_DETECTION = 1L << 24;

  private static final int O_RDONLY = 0;
  private static final int O_CLOEXEC = 0x80000;
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;
  private static final int ENXIO = 6;

  private interface LibC extends Library {
    LibC INSTANCE = Native.load("c", LibC.class);

    int open(String path, int flags);

    long lseek(int fd, long offset, int whence) throws LastErrorException;

    int close(int fd);
  }

  /** The offsets from {@code start}, inclusive, to {@code end}, exclusive. */
  private record Extent(long start, long end) {}

  private SparseFiles() {}

  /** Returns the total size of the file's 4 KiB blocks that are not all zeros. */
  public static long writtenBytes(Path file) throws IOException {
    return scanNonZeroBlocks(file, null);
  }

  /**
   * Copies the contents of a file, and leaves a hole for each block of zeros.
   *
   * @throws java.nio.file.FileAlreadyExistsException if {@code to} exists
   */
  public static void copy(Path from, Path to) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(Files.createFile(to).toFile(), "rw")) {
      var _ = scanNonZeroBlocks(from, out);
      out.setLength(Files.size(from));
    }
  }

  /** Returns the offset of the hole at the end of the file, or its size if none is detected. */
  public static long endOfData(Path file) throws IOException {
    List<Extent> extents = extents(file);
    return extents.isEmpty() ? 0 : extents.getLast().end();
  }

  /** Returns the {@link #writtenBytes}, and writes those blocks to {@code copy} if it is given. */
  private static long scanNonZeroBlocks(Path file, @Nullable RandomAccessFile copy)
      throws IOException {
    byte[] zeros = new byte[BLOCK_BYTES];
    byte[] buffer = new byte[BUFFER_BYTES];
    long written = 0;
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      for (Extent extent : extents(file)) {
        in.seek(extent.start());
        for (long position = extent.start(); position < extent.end(); position += BUFFER_BYTES) {
          int count = (int) Math.min(BUFFER_BYTES, extent.end() - position);
          in.readFully(buffer, 0, count);
          for (int offset = 0; offset < count; offset += BLOCK_BYTES) {
            int length = Math.min(BLOCK_BYTES, count - offset);
            if (Arrays.equals(buffer, offset, offset + length, zeros, 0, length)) {
              continue;
            }
            written += length;
            if (copy != null) {
              copy.seek(position + offset);
              copy.write(buffer, offset, length);
            }
          }
        }
      }
    }
    return written;
  }

  /** Returns the parts of a file that may contain data: all of it, if holes cannot be detected. */
  private static List<Extent> extents(Path file) throws IOException {
    long size = Files.size(file);
    List<Extent> entireFile = List.of(new Extent(0, size));
    if (size < MIN_BYTES_FOR_HOLE_DETECTION || !Platform.isLinux() || !Platform.is64Bit()) {
      return entireFile;
    }
    int fd;
    try {
      fd = LibC.INSTANCE.open(file.toString(), O_RDONLY | O_CLOEXEC);
    } catch (LinkageError _) {
      return entireFile; // JNA cannot load its native library, as on a noexec file system.
    }
    if (fd < 0) {
      return entireFile;
    }
    List<Extent> found = new ArrayList<>();
    try {
      for (long end = 0; end < size; ) {
        long start = LibC.INSTANCE.lseek(fd, end, SEEK_DATA);
        end = LibC.INSTANCE.lseek(fd, start, SEEK_HOLE);
        found.add(new Extent(start, end));
      }
      return Collections.unmodifiableList(found);
    } catch (LastErrorException e) {
      return e.getErrorCode() == ENXIO
          ? Collections.unmodifiableList(found)
          : entireFile; // ENXIO means that no data follows.
    } finally {
      LibC.INSTANCE.close(fd);
    }
  }
}
