package dev.faultline.harness.crash;

import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static dev.faultline.harness.crash.DataFile.alignDown;
import static dev.faultline.harness.crash.DataFile.alignUp;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.io.IOException;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The parts of a file that have had a shared, writable memory mapping. Stores to memory cannot be
 * observed, so this keeps a snapshot of those parts as of their last sync, and compares it with the
 * file at a power loss. Unmapping changes nothing: it does not sync; see munmap(2).
 */
final class MappedPages {

  private static final byte[] ZEROS = new byte[BLOCK_BYTES];

  /** How much of the file is read at once. A multiple of the block size. */
  private static final int READ_BYTES = 1 << 16;

  private final DataFile file;

  /** The mapped offsets, in whole blocks. They can extend beyond the end of the file. */
  private final RangeSet<Long> ranges = TreeRangeSet.create();

  /** The snapshot, by block number. Blocks of zeros are left out. */
  private final NavigableMap<Long, byte[]> snapshot = new TreeMap<>();

  /**
   * Where the snapshot ends. Data that write(2) has appended since is left to the undo log, because
   * a file grows only by data that has reached the disk.
   */
  private long snapshotEnd;

  MappedPages(DataFile file) {
    this.file = file;
  }

  boolean isBlockMapped(long blockNumber) {
    return ranges.contains(blockNumber * BLOCK_BYTES);
  }

  /** Adds a mapped range. Parts that were mapped before keep their older snapshot. */
  void add(long from, long to) throws IOException {
    extendTo(file.length());
    RangeSet<Long> added = TreeRangeSet.create();
    added.add(Range.closedOpen(alignDown(from), alignUp(to)));
    added.removeAll(ranges);
    ranges.addAll(added);
    for (Range<Long> range : added.asRanges()) {
      takeSnapshot(range.lowerEndpoint(), range.upperEndpoint());
    }
  }

  /** Extends the snapshot to {@code size}, which the file has or is about to be resized to. */
  void extendTo(long size) throws IOException {
    if (size > snapshotEnd) {
      takeSnapshot(snapshotEnd, size);
      snapshotEnd = size;
    }
  }

  /** Makes the current contents of a range durable. */
  void sync(long from, long to) throws IOException {
    extendTo(file.length());
    takeSnapshot(from, to);
  }

  /** Makes the current contents and size of the file durable. */
  void syncAll() throws IOException {
    snapshot.clear();
    snapshotEnd = 0;
    extendTo(file.length());
  }

  /** Discards the snapshot's data from {@code size} onwards, once a truncation is durable. */
  void truncate(long size) {
    snapshot.tailMap(size / BLOCK_BYTES, false).clear();
    byte[] last = snapshot.get(size / BLOCK_BYTES);
    if (last != null) {
      Arrays.fill(last, (int) (size % BLOCK_BYTES), BLOCK_BYTES, (byte) 0);
    }
  }

  /** Replaces the snapshot from offset {@code from} to the end of the block at {@code to}. */
  private void takeSnapshot(long from, long to) throws IOException {
    long first = from / BLOCK_BYTES;
    byte[] older = snapshot.getOrDefault(first, ZEROS);
    Range<Long> blocks = Range.closedOpen(alignDown(from), alignUp(to));
    for (Range<Long> range : ranges.subRangeSet(blocks).asRanges()) {
      long end = range.upperEndpoint();
      snapshot.subMap(range.lowerEndpoint() / BLOCK_BYTES, end / BLOCK_BYTES).clear();
      end = Math.min(end, file.length());
      for (long at = range.lowerEndpoint(); at < end; at += READ_BYTES) {
        at = alignDown(Math.min(file.skipHole(at), end));
        addNonZeroBlocksToSnapshot(
            at / BLOCK_BYTES, file.readAt(at, Math.clamp(end - at, 0, READ_BYTES)));
      }
    }
    if (from % BLOCK_BYTES != 0 && isBlockMapped(first)) {
      byte[] merged = snapshot.computeIfAbsent(first, _ -> new byte[BLOCK_BYTES]);
      System.arraycopy(older, 0, merged, 0, (int) (from % BLOCK_BYTES));
    }
  }

  private void addNonZeroBlocksToSnapshot(long firstBlock, byte[] data) {
    for (int from = 0; from < data.length; from += BLOCK_BYTES) {
      int length = Math.min(BLOCK_BYTES, data.length - from);
      if (!Arrays.equals(data, from, from + length, ZEROS, 0, length)) {
        snapshot.put(
            firstBlock + from / BLOCK_BYTES, Arrays.copyOfRange(data, from, from + BLOCK_BYTES));
      }
    }
  }

  /**
   * Reverts each modified page independently, with a probability of one half or always. The kernel
   * writes mapped pages back in no particular order. Returns whether any page was reverted.
   */
  boolean losePower(RandomGenerator random, boolean losesAll) throws IOException {
    boolean hasReverted = false;
    long size = file.length();
    for (Range<Long> range : ranges.subRangeSet(Range.closedOpen(0L, snapshotEnd)).asRanges()) {
      long holeEnd = -1;
      for (long at = range.lowerEndpoint(); at < range.upperEndpoint(); at += BLOCK_BYTES) {
        int tracked = (int) Math.min(BLOCK_BYTES, range.upperEndpoint() - at);
        int length = Math.clamp(size - at, 0, tracked);
        holeEnd = holeEnd < at ? file.skipHole(at) : holeEnd;
        byte[] current = holeEnd < at + length ? file.readAt(at, length) : ZEROS;
        byte[] synced = snapshot.getOrDefault(at / BLOCK_BYTES, ZEROS);
        if (!Arrays.equals(current, 0, length, synced, 0, tracked)
            && (losesAll || random.nextBoolean())) {
          file.seek(at);
          file.write(synced, 0, length);
          hasReverted = true;
        }
      }
    }
    return hasReverted;
  }
}
