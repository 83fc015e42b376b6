package dev.faultline.harness.simulation.programs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * An undo record for a write that has not been synced to disk.
 *
 * @param before the overwritten bytes, without any trailing zeros at the end of the file
 * @param isToEnd whether the overwritten range extended to the end of the file
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record UnsyncedWrite(long position, byte[] before, long sizeBefore, boolean isToEnd) {

  private static final int BLOCK_BYTES = 4096;

  /**
   * Creates the undo record for a write at {@code position}.
   *
   * @param replaced the bytes that are about to be overwritten
   * @param size the size of the file before the write
   */
  public static UnsyncedWrite of(long position, byte[] replaced, long size) {
    boolean isToEnd = position + replaced.length >= size;
    int kept = replaced.length;
    while (isToEnd && kept > 0 && replaced[kept - 1] == 0) { // Kafka truncates megabytes of zeros.
      kept--;
    }
    byte[] before = kept == replaced.length ? replaced : Arrays.copyOf(replaced, kept);
    return new UnsyncedWrite(position, before, size, isToEnd);
  }

  /** Undoes the write. All later writes to {@code file} must have been undone already. */
  public void takeBack(RandomAccessFile file) throws IOException {
    if (isToEnd) {
      file.setLength(position);
    }
    file.seek(position);
    file.write(before);
    file.setLength(sizeBefore);
  }

  /**
   * Simulates a torn write: keeps a random number of the write's leading blocks, possibly none, and
   * undoes the rest. A disk writes only one block atomically.
   */
  public void tear(RandomAccessFile file, RandomGenerator random) throws IOException {
    long end = isToEnd ? file.length() : position + before.length;
    long firstBlock = position / BLOCK_BYTES;
    long written = random.nextLong(Math.max(1, end / BLOCK_BYTES - firstBlock + 1));
    if (written == 0) {
      takeBack(file);
      return;
    }
    int left = (int) ((firstBlock + written) * BLOCK_BYTES - position);
    byte[] rest = Arrays.copyOfRange(before, Math.min(left, before.length), before.length);
    new UnsyncedWrite(position + left, rest, Math.max(sizeBefore, position + left), isToEnd)
        .takeBack(file);
  }
}
