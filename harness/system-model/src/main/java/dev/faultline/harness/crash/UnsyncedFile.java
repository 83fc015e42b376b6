package dev.faultline.harness.crash;

import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static dev.faultline.harness.crash.DataFile.alignDown;
import static dev.faultline.harness.crash.DataFile.alignUp;

import com.google.common.math.LongMath;
import dev.faultline.checkers.faults.FileSystemType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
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

  /** Stands for a change that does not exist, and is newer than all others. */
  static final long NONE = Long.MAX_VALUE;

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
  private final Journal journal;

  /** The numbers of the writes into holes or preallocated blocks, which change metadata too. */
  private final NavigableSet<Long> allocatingWrites = new TreeSet<>();

  /** The resizes before this mark are durable, although older writes are not. */
  private long syncedResizeMark;

  /** The mark of the latest sync of a directory in which the file had a new name. */
  private long directorySyncMark;

  /** The number of the latest rename with which this file replaced another, or -1. */
  private long replacementSequence = -1;

  // A summary of the log, which every system call on a file may ask for.
  private long oldestWrite = NONE;

  private long oldestAppend = NONE;
  private long newestResize = -1;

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

  /** Whether {@link #MAX_LOG_BYTES} has made changes durable since the last sync. */
  private boolean hasExceededLimit;

  UnsyncedFile(DataFile file, Journal journal) {
    this.journal = journal;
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
      save(position, end(position, length), UnsyncedWrite.Kind.WRITE);
    }
  }

  /** Saves the range that changes when the file is truncated or extended to {@code size} bytes. */
  void beforeResize(long size, UnsyncedWrite.Kind kind) throws IOException {
    if (size >= 0 && size < MAX_OFFSET) {
      save(Math.min(size, file.length()), Math.max(size, file.length()), kind);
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
  private void save(long from, long to, UnsyncedWrite.Kind kind) throws IOException {
    // The change dirties whole blocks, so the next sync writes those again that failed before.
    Map<Long, byte[]> dirtied = failedBlocks.subMap(from / BLOCK_BYTES, alignUp(to) / BLOCK_BYTES);
    for (Map.Entry<Long, byte[]> block : dirtied.entrySet()) {
      long start = block.getKey() * BLOCK_BYTES;
      List<UnsyncedWrite.Extent> older = List.of(new UnsyncedWrite.Extent(start, block.getValue()));
      appendToUndoLog(
          new UnsyncedWrite(
              journal.append(),
              start,
              start + BLOCK_BYTES,
              UnsyncedWrite.Kind.WRITE,
              size(),
              older));
    }
    dirtied.clear();
    UnsyncedWrite write = UnsyncedWrite.save(journal.append(), file, from, to, kind, MAX_LOG_BYTES);
    if (write != null) {
      appendToUndoLog(write);
      if (write.mayAllocate(file)) {
        allocatingWrites.add(write.sequence());
      }
    } else {
      hasExceededLimit = true;
      commitBefore(journal.mark());
      if (kind == UnsyncedWrite.Kind.RESIZE && mappedPages != null) {
        mappedPages.truncate(from);
      }
    }
    while (!log.isEmpty() && logBytes + (long) syncedBlocks.size() * BLOCK_BYTES > MAX_LOG_BYTES) {
      hasExceededLimit = true;
      commitBefore(log.get(log.size() / 2).sequence() + 1);
    }
  }

  private void appendToUndoLog(UnsyncedWrite write) {
    log.add(write);
    summarize(write);
  }

  private void summarize(UnsyncedWrite change) {
    logBytes += change.memoryBytes();
    if (change.isMetadata()) {
      newestResize = change.sequence();
    } else {
      oldestWrite = Math.min(oldestWrite, change.sequence());
      oldestAppend = Math.min(oldestAppend, change.changesSize() ? change.sequence() : NONE);
    }
  }

  private void summarizeLog() {
    logBytes = 0;
    oldestWrite = NONE;
    oldestAppend = NONE;
    newestResize = -1;
    log.forEach(this::summarize);
  }

  /** Notes that the rename with this number has replaced another file with this one. */
  void noteReplacement(long sequence) {
    replacementSequence = sequence;
  }

  /** Notes that a range is about to get a shared, writable memory mapping. */
  void beforeMap(long position, long length) throws IOException {
    if (position >= 0 && position < MAX_OFFSET && length > 0) {
      commitSyncedResizes();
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

  /**
   * Commits the journal up to the latest change of the size or blocks of a range, before {@code
   * mark}.
   */
  void commitSize(long mark, long from, long to) {
    for (UnsyncedWrite change : log.reversed()) {
      if (change.sequence() < mark
          && change.changesSize()
          && change.to() <= alignUp(change.fileSizeBefore())) {
        // ext4 records an append within the last block at once, so a sync of any range commits it.
        journal.commit(FileSystemType.EXT4, change.sequence() + 1);
      }
      if (change.sequence() < mark
          && (change.isMetadata()
              || ((change.changesSize() || allocates(change))
                  && change.from() < to
                  && change.to() > from))) {
        journal.commit(change.sequence() + 1);
        return;
      }
    }
  }

  /** Commits the changes before position {@code mark}, and the current contents of all mappings. */
  void sync(long mark) throws IOException {
    commitBefore(mark);
    hasExceededLimit = false;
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
    syncedResizeMark = journal.mark();
    if (mappedPages != null) {
      commitSyncedResizes();
    }
    while (!log.isEmpty() && log.getFirst().leavesNoDataOutside(start, end)) {
      commitBefore(log.getFirst().sequence() + 1);
    }
    if (areAllUnsyncedWritesWithin(start, end)) {
      commitBefore(journal.mark());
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

  /** Also commits the writes before them, because a snapshot of mappings has only one size. */
  private void commitSyncedResizes() {
    for (UnsyncedWrite change : log.reversed()) {
      if (change.isResize() && change.sequence() < syncedResizeMark) {
        commitBefore(change.sequence() + 1);
        return;
      }
    }
  }

  /** Moves the changed blocks of a range out of the undo log, into {@link #syncedBlocks}. */
  private void saveSyncedBlocks(long start, long end) throws IOException {
    Set<Long> blocks =
        new TreeSet<>(syncedBlocks.subMap(start / BLOCK_BYTES, end / BLOCK_BYTES).keySet());
    long limit = Math.min(end, size());
    for (UnsyncedWrite write : log) {
      long last = mappedPages != null && write.reachesEnd() ? limit : Math.min(limit, write.to());
      for (long at = Math.max(start, alignDown(startOfUndo(write))); at < last; at += BLOCK_BYTES) {
        blocks.add(at / BLOCK_BYTES);
      }
    }
    for (long block : blocks) {
      syncedBlocks.put(block, new SyncedBlock(journal.mark(), file.readBlock(block)));
    }
    log.removeIf(write -> isWithin(write, start, end) && !write.isMetadata());
    summarizeLog();
  }

  /** Undoing a write beyond the end also drops the gap before it, which a mapping may have used. */
  private long startOfUndo(UnsyncedWrite write) {
    return mappedPages == null ? write.from() : Math.min(write.from(), write.fileSizeBefore());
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
      if (mappedPages != null && write.isTruncation()) {
        mappedPages.truncate(write.from());
      }
    }
    log.subList(0, count).clear();
    summarizeLog();
    long oldest = log.isEmpty() ? journal.mark() : log.getFirst().sequence();
    syncedBlocks.values().removeIf(block -> block.mark <= oldest);
    allocatingWrites.headSet(oldest).clear();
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
      long start = startOfUndo(write);
      if (end - start > 2 * MAX_LOG_BYTES) {
        return; // Too large to copy. The changes stay dirty.
      }
      for (long block = start / BLOCK_BYTES; block * BLOCK_BYTES < end; block++) {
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
    for (UnsyncedWrite write : log.reversed()) {
      write.undo(file);
    }
    restoreSyncedBlocks(log.getFirst().sequence(), Long.MAX_VALUE);
    failedSize = failedSize == null ? size() : failedSize;
    for (long block : cached.keySet()) {
      failedBlocks.putIfAbsent(block, Arrays.copyOf(file.readBlock(block), BLOCK_BYTES));
    }
    file.writeBlocksAndResize(cached, size);
    commitBefore(journal.mark());
  }

  // Power loss.

  /** Returns the changes, the oldest first. The caller must not modify the list. */
  List<UnsyncedWrite> log() {
    return log;
  }

  boolean allocates(UnsyncedWrite write) {
    return allocatingWrites.contains(write.sequence());
  }

  boolean hasExceededLimit() {
    return hasExceededLimit;
  }

  long syncedResizeMark() {
    return syncedResizeMark;
  }

  void noteDirectorySync(long mark) {
    directorySyncMark = Math.max(directorySyncMark, mark);
  }

  /**
   * Returns the mark up to which btrfs may have logged this file without committing anything else.
   * It does so at the sync of a range, and at that of a directory in which the file is new.
   */
  long loggedMark() {
    return Math.max(syncedResizeMark, directorySyncMark);
  }

  long replacementSequence() {
    return replacementSequence;
  }

  /** Returns the number of the oldest change to data that can be lost, or {@link #NONE}. */
  long oldestWrite() {
    return mappedPages != null || !failedBlocks.isEmpty() ? 0 : oldestWrite;
  }

  /** Returns the number of the oldest unsynced write that extended the file, or {@link #NONE}. */
  long oldestAppend() {
    return oldestAppend;
  }

  /** Returns the number of the newest truncation or allocation that can be lost, or -1. */
  long newestResize() {
    return newestResize < syncedResizeMark ? -1 : newestResize;
  }

  /** Returns whether the latest change to the whole disk is an unsynced write to this file. */
  boolean hasLatestChange() {
    return !log.isEmpty()
        && !log.getLast().isMetadata()
        && log.getLast().sequence() == journal.mark() - 1;
  }

  /** Returns whether {@link #tearWrite} has left a tear to the coming power loss. */
  boolean tearsAtPowerLoss() throws IOException {
    return tearsAtPowerLoss && canTearWrite(/* losesPower= */ true);
  }

  /** Rewrites the blocks that were synced between two changes, which are given by number. */
  void restoreSyncedBlocks(long after, long before) throws IOException {
    for (Map.Entry<Long, SyncedBlock> block : syncedBlocks.entrySet()) {
      if (block.getValue().mark > after && block.getValue().mark <= before) {
        file.writeBlock(block.getKey(), block.getValue().bytes);
      }
    }
  }

  /** Returns the end of the last block that was synced on its own, or 0. */
  long syncedBlocksEnd() {
    Map.Entry<Long, SyncedBlock> last = syncedBlocks.lastEntry();
    return last == null ? 0 : last.getKey() * BLOCK_BYTES + last.getValue().bytes.length;
  }

  /** Reverts all modified pages of mappings, or a random half. Returns whether there were any. */
  boolean loseMappedPages(RandomGenerator random, boolean losesAll) throws IOException {
    return mappedPages != null && mappedPages.losePower(random, losesAll);
  }

  /** Reverts the blocks whose sync failed. Returns whether there were any. */
  boolean loseFailedWrites() throws IOException {
    file.writeBlocksAndResize(failedBlocks, failedSize == null ? size() : failedSize);
    return !failedBlocks.isEmpty();
  }

  /** Returns whether a power loss could undo nothing, and no mapping can change that. */
  boolean isClean() {
    return log.isEmpty() && mappedPages == null && failedBlocks.isEmpty() && failedSize == null;
  }

  DataFile file() {
    return file;
  }
}
