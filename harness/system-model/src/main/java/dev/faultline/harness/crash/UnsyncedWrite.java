package dev.faultline.harness.crash;

import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static dev.faultline.harness.crash.DataFile.SECTOR_BYTES;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The undo record of one write or resize that has not been synced.
 *
 * @param sequence its number in the {@link Journal}
 * @param from the start of the changed range
 * @param to the end of the changed range, exclusive
 * @param oldContents the previous contents of the range. If it {@linkplain #reachesEnd reaches the
 *     end} of the file, runs of zeros are left out, because servers truncate large preallocated
 *     files.
 */
record UnsyncedWrite(
    long sequence, long from, long to, Kind kind, long fileSizeBefore, List<Extent> oldContents) {

  enum Kind {
    WRITE,
    /** A truncate(2), which is atomic. */
    RESIZE,
    /** A fallocate(2), which can be interrupted between blocks. */
    ALLOCATION
  }

  private static final int MAX_EXTENT_BYTES = 1 << 16;
  private static final byte[] ZEROS = new byte[MAX_EXTENT_BYTES];

  /** An estimate of the memory that a record takes, apart from the file's contents. */
  private static final int OVERHEAD_BYTES = 100;

  /** Consecutive bytes of a file. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record Extent(long position, byte[] bytes) {}

  /**
   * Saves a range that is about to change. Returns null if that would take more than {@code
   * maxBytes} of memory.
   */
  static @Nullable UnsyncedWrite save(
      long sequence, DataFile file, long from, long to, Kind kind, long maxBytes)
      throws IOException {
    long size = file.length();
    boolean skipsZeros = to >= size;
    long end = Math.min(to, size);
    List<Extent> oldContents = new ArrayList<>(0);
    long saved = 0;
    for (long at = from; at < end; ) {
      at = skipsZeros && end - at > MAX_EXTENT_BYTES ? file.skipHole(at) : at;
      byte[] bytes = file.readAt(at, Math.clamp(end - at, 0, MAX_EXTENT_BYTES));
      if (bytes.length == 0) {
        break;
      }
      if (!skipsZeros || !Arrays.equals(bytes, 0, bytes.length, ZEROS, 0, bytes.length)) {
        oldContents.add(new Extent(at, bytes));
        saved += bytes.length;
        if (saved > maxBytes) {
          return null;
        }
      }
      at += bytes.length;
    }
    return new UnsyncedWrite(sequence, from, to, kind, size, oldContents);
  }

  /** Returns whether the change covered the end of the file, or lay beyond it. */
  boolean reachesEnd() {
    return to >= fileSizeBefore;
  }

  boolean isResize() {
    return kind == Kind.RESIZE;
  }

  /** Returns whether the change has no data, so that the journal alone makes it durable. */
  boolean isMetadata() {
    return kind != Kind.WRITE;
  }

  /** Returns whether it is a resize that has zeroed no part of a block outside a range. */
  boolean leavesNoDataOutside(long start, long end) {
    return isMetadata()
        && (!isTruncation() || from % BLOCK_BYTES == 0 || (start <= from && from < end));
  }

  boolean changesSize() {
    return isMetadata() || to > fileSizeBefore;
  }

  /**
   * Returns whether it is an overwrite that ends in a block of zeros. Such a block is taken for a
   * hole, because the host's file system must not affect a run. The write must not have begun.
   */
  boolean mayAllocate(DataFile file) throws IOException {
    if (changesSize() || to == from) {
      return false;
    }
    byte[] block = file.readBlock((to - 1) / BLOCK_BYTES);
    return Arrays.equals(block, 0, block.length, ZEROS, 0, block.length);
  }

  boolean isTruncation() {
    return isResize() && from < fileSizeBefore;
  }

  long memoryBytes() {
    long bytes = OVERHEAD_BYTES;
    for (Extent extent : oldContents) {
      bytes += extent.bytes.length;
    }
    return bytes;
  }

  /** Undoes the change. All later changes to {@code file} must have been undone already. */
  void undo(DataFile file) throws IOException {
    restore(file, from, fileSizeBefore);
  }

  /**
   * Returns the unit in which this write reaches the disk. An overwrite can tear at any sector. A
   * file grows only by whole blocks, because its size is recorded after their data.
   */
  int atomicBytes() {
    return to <= fileSizeBefore ? SECTOR_BYTES : BLOCK_BYTES;
  }

  /**
   * Simulates a torn write: keeps a random number of the write's leading units, possibly none, and
   * undoes the rest. All later changes to {@code file} must have been undone already.
   */
  void tear(DataFile file, RandomGenerator random, int unitBytes) throws IOException {
    long written = random.nextLong(Math.max(1, end(file) / unitBytes - from / unitBytes + 1));
    if (written == 0 || isResize()) {
      undo(file);
    } else {
      keepUnits(file, written, unitBytes);
    }
  }

  /** Returns the number of unit boundaries that have a part of this write on each side. */
  long innerBoundaries(DataFile file, int unitBytes) throws IOException {
    return isResize() ? 0 : Math.max(0, (end(file) - 1) / unitBytes - from / unitBytes);
  }

  /** Like {@link #tear}, but at one of the {@link #innerBoundaries}, of which there must be one. */
  void tearInside(DataFile file, RandomGenerator random, int unitBytes) throws IOException {
    keepUnits(file, 1 + random.nextLong(innerBoundaries(file, unitBytes)), unitBytes);
  }

  /** Returns where the write has ended, which is before {@link #to} if an append was short. */
  private long end(DataFile file) throws IOException {
    return reachesEnd() ? file.length() : to;
  }

  private void keepUnits(DataFile file, long count, int unitBytes) throws IOException {
    long boundary = (from / unitBytes + count) * unitBytes;
    restore(file, boundary, Math.max(fileSizeBefore, boundary));
  }

  /** Restores the previous contents from {@code start} onwards, and sets the file's size. */
  private void restore(DataFile file, long start, long size) throws IOException {
    if (reachesEnd() && start < file.length()) {
      file.setLength(start); // Restores the zeros that were not saved.
    }
    for (Extent extent : oldContents) {
      int skipped = Math.clamp(start - extent.position, 0, extent.bytes.length);
      file.seek(extent.position + skipped);
      file.write(extent.bytes, skipped, extent.bytes.length - skipped);
    }
    file.setLength(size);
  }
}
