package dev.faultline.harness.crash;

import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static dev.faultline.harness.crash.DataFile.alignDown;
import static dev.faultline.harness.crash.DataFile.alignUp;

import com.google.common.math.LongMath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The undo log of one file: the old contents of each range that was written but not yet synced.
 *
 * <p>Data whose fsync(2) failed is not made durable by the next fsync either. Linux marks such
 * pages clean, and writes them back only after they are modified again.
 */
final class UnsyncedFile {

  /**
   * The memory limit of the log. Beyond it the oldest writes become durable, as the kernel writes
   * back dirty pages when there are too many.
   */
  static final long MAX_LOG_BYTES = 64 << 20;

  /** Larger than any file, and small enough to be rounded up to a block without overflow. */
  private static final long MAX_OFFSET = 1L << 62;

  /**
   * A block that was synced on its own, while older writes to the file were not.
   *
   * @param mark the number of the first change that {@code bytes} does not include
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record SyncedBlock(long mark, byte[] bytes) {}

  private final DataFile file;
  private final List<UnsyncedWrite> log = new ArrayList<>();
  private long logBytes;
  private long nextSequence;

  /**
   * By block number. Undoing an older write can damage these blocks, so they are then rewritten.
   */
  private final NavigableMap<Long, SyncedBlock> syncedBlocks = new TreeMap<>();

  /** The on-disk contents of each block whose sync failed, by block number. */
  private final NavigableMap<Long, byte[]> failedBlocks = new TreeMap<>();

  /** The on-disk size after a failed sync, or null if no sync has failed since the last success. */
  private @Nullable Long failedSize;

  private @Nullable MappedPages mappedPages;

  /** Whether the coming power loss tears the latest write, and keeps all earlier ones. */
  private boolean tearsAtPowerLoss;

  UnsyncedFile(DataFile file) {
    this.file = file;
  }

  /** Returns the end of a range, even if a program has passed an absurd length. */
  static long end(long position, long length) {
    return Math.min(LongMath.saturatedAdd(position, length), MAX_OFFSET);
  }

  // Changes.

  /** Saves the range that a write is about to change. Ignores a range that the kernel rejects. */
  void beforeWrite(long position, long length) throws IOException {
    if (position >= 0 && position < MAX_OFFSET && length >= 0) {
      save(position, end(position, length), /* isResize= */ false);
    }
  }

  /**
   * Saves the range that changes when the file is truncated or extended to {@code size} bytes.
   *
   * @param isAtomic false if a power loss can leave a size between the old and the new one
   */
  void beforeResize(long size, boolean isAtomic) throws IOException {
    if (size >= 0 && size < MAX_OFFSET) {
      save(Math.min(size, file.length()), Math.max(size, file.length()), isAtomic);
      if (mappedPages != null) {
        mappedPages.extendTo(size);
      }
    }
  }

  long size() throws IOException {
    return file.length();
  }

  /**
   * Adds the current contents of a range to the undo log. Beyond the memory limit, changes become
   * durable instead.
   */
  private void save(long from, long to, boolean isResize) throws IOException {
    // The change dirties whole blocks, so the next sync writes those again that failed before.
    Map<Long, byte[]> dirtied = failedBlocks.subMap(from / BLOCK_BYTES, alignUp(to) / BLOCK_BYTES);
    for (Map.Entry<Long, byte[]> block : dirtied.entrySet()) {
      long start = block.getKey() * BLOCK_BYTES;
      List<UnsyncedWrite.Extent> older = List.of(new UnsyncedWrite.Extent(start, block.getValue()));
      appendToUndoLog(
          new UnsyncedWrite(nextSequence, start, start + BLOCK_BYTES, false, size(), older));
    }
    dirtied.clear();
    UnsyncedWrite write = UnsyncedWrite.save(nextSequence, file, from, to, isResize, MAX_LOG_BYTES);
    if (write != null) {
      appendToUndoLog(write);
    } else {
      commitBefore(nextSequence);
      if (isResize && mappedPages != null) {
        mappedPages.truncate(from);
      }
    }
    while (!log.isEmpty() && logBytes + (long) syncedBlocks.size() * BLOCK_BYTES > MAX_LOG_BYTES) {
      commitBefore(log.get(log.size() / 2).sequence() + 1);
    }
  }

  private void appendToUndoLog(UnsyncedWrite write) {
    log.add(write);
    logBytes += write.memoryBytes();
    nextSequence++;
  }

  /** Notes that a range is about to get a shared, writable memory mapping. */
  void beforeMap(long position, long length) throws IOException {
    if (position >= 0 && position < MAX_OFFSET && length > 0) {
      mappedPages = mappedPages == null ? new MappedPages(file) : mappedPages;
      mappedPages.add(position, end(position, length));
    }
  }

  /** Undoes a random number of the last pages of the latest write. */
  void interruptWrite(RandomGenerator random) throws IOException {
    if (!log.isEmpty()) {
      log.getLast().tear(file, random, BLOCK_BYTES);
    }
  }

  /** See {@link CrashModel#canTearWrite}. */
  boolean canTearWrite(boolean losesPower) throws IOException {
    return !log.isEmpty()
        && log.getLast()
                .innerBoundaries(file, losesPower ? log.getLast().atomicBytes() : BLOCK_BYTES)
            > 0;
  }

  /** See {@link CrashModel#tearWrite}. */
  void tearWrite(boolean losesPower, RandomGenerator random) throws IOException {
    if (losesPower) {
      tearsAtPowerLoss = true;
    } else {
      log.getLast().tearInside(file, random, BLOCK_BYTES);
    }
  }

  // Syncs.

  /** Returns the position of the end of the log, for {@link #sync}. */
  long mark() {
    return nextSequence;
  }

  /** Commits the changes before position {@code mark}, and the current contents of all mappings. */
  void sync(long mark) throws IOException {
    commitBefore(mark);
    failedSize = null;
    if (mappedPages != null) {
      mappedPages.syncAll();
      failedBlocks
          .keySet()
          .removeIf(mappedPages::isBlockMapped); // A store may have dirtied them again.
    }
  }

  /**
   * Commits the current contents of the blocks in a range. Like fdatasync(2), it also commits the
   * metadata that is needed to read them: all resizes, and the size up to the end of the range.
   */
  void syncRange(long from, long to) throws IOException {
    long start = alignDown(from);
    long end = alignUp(to);
    for (int i = log.size() - 1; i >= 0; i--) {
      if (log.get(i).isResize()) {
        commitBefore(log.get(i).sequence() + 1);
        break;
      }
    }
    if (areAllUnsyncedWritesWithin(start, end)) {
      commitBefore(nextSequence);
    } else {
      saveSyncedBlocks(start, end);
    }
    failedSize = null;
    if (mappedPages != null) {
      mappedPages.sync(start, end);
      failedBlocks
          .subMap(start / BLOCK_BYTES, end / BLOCK_BYTES)
          .keySet()
          .removeIf(mappedPages::isBlockMapped);
    }
  }

  /** Moves the changed blocks of a range out of the undo log, into {@link #syncedBlocks}. */
  private void saveSyncedBlocks(long start, long end) throws IOException {
    Set<Long> blocks =
        new TreeSet<>(syncedBlocks.subMap(start / BLOCK_BYTES, end / BLOCK_BYTES).keySet());
    long limit = Math.min(end, size());
    for (UnsyncedWrite write : log) {
      long last = Math.min(limit, write.to());
      for (long at = Math.max(start, alignDown(write.from())); at < last; at += BLOCK_BYTES) {
        blocks.add(at / BLOCK_BYTES);
      }
    }
    for (long block : blocks) {
      syncedBlocks.put(block, new SyncedBlock(nextSequence, file.readBlock(block)));
    }
    log.removeIf(write -> isWithin(write, start, end));
    logBytes = log.stream().mapToLong(UnsyncedWrite::memoryBytes).sum();
  }

  private boolean areAllUnsyncedWritesWithin(long start, long end) {
    return log.stream().allMatch(write -> isWithin(write, start, end));
  }

  private static boolean isWithin(UnsyncedWrite write, long start, long end) {
    return write.from() >= start && write.to() <= end;
  }

  /** Makes the changes before log position {@code mark} durable, by dropping their undo records. */
  private void commitBefore(long mark) {
    int count = 0;
    for (; count < log.size() && log.get(count).sequence() < mark; count++) {
      UnsyncedWrite write = log.get(count);
      logBytes -= write.memoryBytes();
      if (mappedPages != null && write.isTruncation()) {
        mappedPages.truncate(write.from());
      }
    }
    log.subList(0, count).clear();
    long oldest = log.isEmpty() ? nextSequence : log.getFirst().sequence();
    syncedBlocks.values().removeIf(block -> block.mark <= oldest);
  }

  /** Handles a failed sync of a range. If other parts of the file are dirty too, all stay dirty. */
  void failSync(long from, long to) throws IOException {
    if (areAllUnsyncedWritesWithin(alignDown(from), alignUp(to))) {
      failSync();
    }
  }

  /**
   * Handles a failed sync. Reads still return the new data, but a power loss restores the old
   * contents of the affected blocks, even after later syncs.
   */
  void failSync() throws IOException {
    long size = size();
    Map<Long, byte[]> cached = new TreeMap<>();
    for (UnsyncedWrite write : log) {
      long end = write.reachesEnd() ? Math.max(size, write.fileSizeBefore()) : write.to();
      if (end - write.from() > 2 * MAX_LOG_BYTES) {
        return; // Too large to copy. The changes stay dirty.
      }
      for (long block = write.from() / BLOCK_BYTES; block * BLOCK_BYTES < end; block++) {
        if (!cached.containsKey(block)) {
          cached.put(block, file.readBlock(block));
        }
      }
    }
    if (log.isEmpty()) {
      return;
    }
    for (long block : syncedBlocks.keySet()) {
      cached.put(block, file.readBlock(block));
    }
    // Roll the file back to read what is on the disk, and then forward again.
    undo(log);
    restoreSyncedBlocks(log.getFirst().sequence());
    failedSize = failedSize == null ? size() : failedSize;
    for (long block : cached.keySet()) {
      failedBlocks.putIfAbsent(block, Arrays.copyOf(file.readBlock(block), BLOCK_BYTES));
    }
    writeBlocksAndResize(cached, size);
    commitBefore(nextSequence);
  }

  // Power loss.

  /**
   * Undoes a random number of the newest changes and tears the oldest of those, or undoes all of
   * them if {@code losesAll} is set. Also reverts mapped pages, and blocks whose sync failed. The
   * log must not be used afterwards.
   */
  void losePower(RandomGenerator random, boolean losesAll, WritebackOrder order)
      throws IOException {
    if (tearsAtPowerLoss && canTearWrite(/* losesPower= */ true)) {
      log.getLast().tearInside(file, random, log.getLast().atomicBytes());
      restoreSyncedBlocks(log.getLast().sequence());
    } else {
      undoNewestChanges(random, losesAll, order);
    }
    if (mappedPages != null) {
      mappedPages.losePower(random, losesAll);
    }
    writeBlocksAndResize(failedBlocks, failedSize == null ? size() : failedSize);
  }

  private void undoNewestChanges(RandomGenerator random, boolean losesAll, WritebackOrder order)
      throws IOException {
    int survivingCount =
        log.isEmpty() || losesAll || random.nextBoolean() ? 0 : random.nextInt(log.size() + 1);
    List<UnsyncedWrite> lost = log.subList(survivingCount, log.size());
    if (!lost.isEmpty()) {
      Map<Long, byte[]> outOfOrderBlocks =
          order == WritebackOrder.ANY_ORDER && !losesAll ? pickBlocks(lost, random) : Map.of();
      undo(lost.subList(1, lost.size()));
      if (losesAll) {
        lost.getFirst().undo(file);
      } else {
        lost.getFirst().tear(file, random, lost.getFirst().atomicBytes());
      }
      restoreSyncedBlocks(lost.getFirst().sequence());
      writeBlocksAndResize(outOfOrderBlocks, size());
    }
  }

  /**
   * Returns the current contents of a random half of the blocks that {@code writes} overwrote.
   * After a truncation the file has new blocks, whose data cannot appear in the old ones.
   */
  private Map<Long, byte[]> pickBlocks(List<UnsyncedWrite> writes, RandomGenerator random)
      throws IOException {
    Map<Long, byte[]> blocks = new TreeMap<>();
    if (writes.stream().noneMatch(UnsyncedWrite::isTruncation)) {
      for (UnsyncedWrite write : writes) {
        long end = Math.min(write.to(), write.fileSizeBefore());
        for (long at = write.from(); at < end; at = alignDown(at) + BLOCK_BYTES) {
          blocks.put(at / BLOCK_BYTES, new byte[0]);
        }
      }
    }
    blocks.keySet().removeIf(unused -> random.nextBoolean());
    for (Map.Entry<Long, byte[]> block : blocks.entrySet()) {
      block.setValue(file.readBlock(block.getKey()));
    }
    return blocks;
  }

  private void undo(List<UnsyncedWrite> writes) throws IOException {
    for (UnsyncedWrite write : writes.reversed()) {
      write.undo(file);
    }
  }

  /** Rewrites the blocks that were synced after the change with number {@code oldestUndone}. */
  private void restoreSyncedBlocks(long oldestUndone) throws IOException {
    for (Map.Entry<Long, SyncedBlock> block : syncedBlocks.entrySet()) {
      if (block.getValue().mark > oldestUndone) {
        file.writeBlock(block.getKey(), block.getValue().bytes);
      }
    }
  }

  private void writeBlocksAndResize(Map<Long, byte[]> blocks, long newSizeBytes)
      throws IOException {
    for (Map.Entry<Long, byte[]> block : blocks.entrySet()) {
      file.writeBlock(block.getKey(), block.getValue());
    }
    if (size() != newSizeBytes) {
      file.setLength(newSizeBytes);
    }
  }

  /** Returns whether a power loss could undo nothing, and no mapping can change that. */
  boolean isClean() {
    return log.isEmpty() && mappedPages == null && failedBlocks.isEmpty() && failedSize == null;
  }

  DataFile file() {
    return file;
  }
}
