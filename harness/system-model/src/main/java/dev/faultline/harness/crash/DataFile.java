package dev.faultline.harness.crash;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Map;

/** The crash model's own handle on a file. It stays valid when the file is renamed or unlinked. */
public class DataFile extends RandomAccessFile {

  /** The unit that is written back and allocated: a page of the cache, and a file system block. */
  public static final int BLOCK_BYTES = 4096;

  /** The unit that a disk writes atomically. */
  static final int SECTOR_BYTES = 512;

  /** Opens an existing regular file. */
  @FunctionalInterface
  public interface Opener {
    /** Opens the file at {@code path} for reading and writing. */
    DataFile open(Path path) throws IOException;
  }

  /** The file's latest name without its directory, for reports. */
  String name = "";

  /** Whether its last name has been removed, or it has none yet. */
  boolean isDeleted;

  /** Opens the file at {@code path} for reading and writing. */
  public DataFile(Path path) throws IOException {
    super(path.toFile(), "rw");
  }

  /**
   * Returns an offset, not below {@code position}, up to which the file has only zeros. Java cannot
   * find holes, so this returns {@code position}. A subclass that can use {@code SEEK_DATA} makes
   * large sparse files cheap; see lseek(2).
   */
  protected long skipHole(long position) throws IOException {
    return position;
  }

  /** Returns the bytes of a range. The result is shorter if the file ends earlier. */
  final byte[] readAt(long position, int length) throws IOException {
    byte[] data = new byte[Math.clamp(length() - position, 0, length)];
    if (data.length > 0) {
      seek(position);
      readFully(data);
    }
    return data;
  }

  final byte[] readBlock(long blockNumber) throws IOException {
    return readAt(blockNumber * BLOCK_BYTES, BLOCK_BYTES);
  }

  final void writeBlock(long blockNumber, byte[] data) throws IOException {
    seek(blockNumber * BLOCK_BYTES);
    write(data);
  }

  /** Writes blocks, which are keyed by their numbers, and then sets the size. */
  final void writeBlocksAndResize(Map<Long, byte[]> blocks, long sizeBytes) throws IOException {
    for (Map.Entry<Long, byte[]> block : blocks.entrySet()) {
      writeBlock(block.getKey(), block.getValue());
    }
    if (length() != sizeBytes) {
      setLength(sizeBytes);
    }
  }

  /** Returns the start of the block that contains {@code position}. */
  static long alignDown(long position) {
    return position & -BLOCK_BYTES;
  }

  /** Returns the first block boundary at or after {@code position}. */
  static long alignUp(long position) {
    return alignDown(position + BLOCK_BYTES - 1);
  }
}
