package dev.faultline.harness.crash;

import static dev.faultline.checkers.faults.FileSystemType.BTRFS;
import static dev.faultline.checkers.faults.FileSystemType.EXT4;
import static dev.faultline.checkers.faults.FileSystemType.XFS;
import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static dev.faultline.harness.crash.DataFile.alignDown;
import static dev.faultline.harness.crash.DataFile.alignUp;

import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.FileSystemType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * What a power loss leaves of the unsynced changes to one file. The kernel writes each block back
 * on its own, and the size separately, so an outcome has three parts:
 *
 * <ol>
 *   <li>The oldest changes survive completely.
 *   <li>Of the next changes, the new sizes survive. Where their data does not, there are zeros.
 *   <li>Some ranges survive as they were after a later change.
 * </ol>
 */
final class FileOutcome {

  /** Ranges are held in memory while the file is rolled back. */
  private static final int MAX_RANGES = 4096;

  /** A range that survives as it was after the change at {@code index}. */
  private record Range(int index, long from, long to) {}

  /** What a surviving truncation fails to discard, so that it reappears if the file has grown. */
  private enum Stale {
    NOTHING,
    /** The zeros for the rest of the last block are written back like any other data. */
    LAST_BLOCK,
    /** btrfs can log a file's size without its extents. */
    EVERYTHING
  }

  final UnsyncedFile file;
  private final List<UnsyncedWrite> log;
  private final long currentSize;

  /** How many changes survive completely. */
  private int completeCount;

  /** How many changes leave their size. */
  private int sizeCount;

  /** The resulting size. It may include a part of the change at {@link #sizeCount}. */
  private long size;

  /** In the order of their changes. */
  private final List<Range> ranges = new ArrayList<>();

  private boolean isTorn;
  private Stale stale = Stale.NOTHING;

  /** Creates the outcome that keeps only the resizes that syncs or {@code mark} have committed. */
  FileOutcome(UnsyncedFile file, long mark) throws IOException {
    this.file = file;
    this.log = file.log();
    this.currentSize = file.size();
    long committed = Math.max(mark, file.syncedResizeMark());
    for (int i = 0; i < log.size() && log.get(i).sequence() < committed; i++) {
      sizeCount = log.get(i).isMetadata() ? i + 1 : sizeCount;
    }
    keepSizes(sizeCount);
    while (completeCount < sizeCount && log.get(completeCount).isMetadata()) {
      completeCount++;
    }
  }

  private long sizeBefore(int index) {
    return index < log.size() ? log.get(index).fileSizeBefore() : currentSize;
  }

  /** Returns where a change has ended, which is earlier than announced if an append was short. */
  private long endOf(int index) {
    UnsyncedWrite change = log.get(index);
    return Math.min(change.to(), Math.max(change.fileSizeBefore(), sizeBefore(index + 1)));
  }

  // Choosing the outcome.

  private void keepSizes(int count) {
    sizeCount = count;
    size = sizeBefore(count);
  }

  FileOutcome keepAllSizes() {
    keepSizes(log.size());
    return this;
  }

  FileOutcome keepAll() {
    completeCount = log.size();
    return keepAllSizes();
  }

  /** Keeps the blocks of the latest change, and all sizes if it needs them. */
  void keepLastWrite() {
    int last = log.size() - 1;
    if (endOf(last) > size) {
      keepAllSizes();
    }
    ranges.add(new Range(last, alignDown(log.getLast().from()), alignUp(endOf(last))));
  }

  /** Keeps all but the end of the latest write, which must cross a boundary of {@code unit}. */
  void tearLastWrite(RandomGenerator random, int unitBytes) {
    completeCount = log.size() - 1;
    keepSizes(completeCount);
    keepUnits(1 + random.nextLong(innerBoundaries(completeCount, unitBytes)), unitBytes);
  }

  private long innerBoundaries(int index, int unitBytes) {
    return Math.max(0, (endOf(index) - 1) / unitBytes - log.get(index).from() / unitBytes);
  }

  private void keepUnits(long count, int unitBytes) {
    long from = log.get(completeCount).from();
    long boundary = (from / unitBytes + count) * unitBytes;
    ranges.add(new Range(completeCount, from, boundary));
    size = Math.max(size, boundary);
    isTorn = true;
  }

  /**
   * Keeps a random prefix of the changes, and perhaps tears the next.
   *
   * @param mark how far the metadata is committed
   * @param overwritesInPlace whether later data can reach the disk without that
   */
  void keepPrefix(RandomGenerator random, long mark, boolean overwritesInPlace) {
    int limit = limit(mark, overwritesInPlace);
    keepSizes(random.nextBoolean() ? sizeCount : random.nextInt(sizeCount, limit + 1));
    completeCount = sizeCount;
    if (completeCount < limit && !log.get(completeCount).isResize()) {
      int unitBytes = overwritesInPlace ? log.get(completeCount).atomicBytes() : BLOCK_BYTES;
      long count = random.nextLong(innerBoundaries(completeCount, unitBytes) + 1);
      if (count > 0) {
        keepUnits(count, unitBytes);
      }
    }
  }

  /** Like {@link #keepPrefix}, but the size and, if {@code reorders}, each block may be ahead. */
  void keepScattered(
      RandomGenerator random, long mark, boolean overwritesInPlace, boolean reorders) {
    int limit = limit(mark, overwritesInPlace);
    keepSizes(random.nextBoolean() ? limit : random.nextInt(sizeCount, limit + 1));
    if (log.subList(0, sizeCount).stream().anyMatch(UnsyncedWrite::isTruncation)
        && random.nextInt(4) == 0) {
      stale = overwritesInPlace || random.nextBoolean() ? Stale.LAST_BLOCK : Stale.EVERYTHING;
      completeCount = 0;
    }
    completeCount = random.nextInt(completeCount, sizeCount + 1);
    long boundaries = (sizeBefore(sizeCount + 1) - 1) / BLOCK_BYTES - size / BLOCK_BYTES;
    if (sizeCount < limit && boundaries > 0 && random.nextBoolean()) {
      size = alignDown(size) + random.nextLong(1, boundaries + 1) * BLOCK_BYTES;
    }
    if (!reorders || random.nextInt(3) == 0) {
      return;
    }
    for (int i = completeCount; i < (overwritesInPlace ? log.size() : limit); i++) {
      UnsyncedWrite change = log.get(i);
      // A truncation zeroes the rest of its last block.
      long end = change.isMetadata() ? alignUp(change.from()) : endOf(i);
      for (long at = alignDown(change.from());
          at < end && ranges.size() < MAX_RANGES;
          at += BLOCK_BYTES) {
        if (random.nextBoolean() && at < (i < sizeCount ? sizeBefore(i + 1) : reachableEnd(i))) {
          ranges.add(new Range(i, at, at + BLOCK_BYTES));
        }
      }
    }
  }

  /** Returns the index of the first change that cannot survive if the metadata ends at a mark. */
  private int limit(long mark, boolean overwritesInPlace) {
    int index = sizeCount;
    while (index < log.size()
        && (log.get(index).sequence() < Math.max(mark, file.loggedMark())
            || (overwritesInPlace && !log.get(index).changesSize()))) {
      index++;
    }
    return index;
  }

  /** After a truncation that is lost, writes go to new blocks, which the file does not have. */
  private long reachableEnd(int index) {
    long end = size;
    for (int i = sizeCount; i <= index; i++) {
      end = log.get(i).isTruncation() ? Math.min(end, alignUp(log.get(i).from())) : end;
    }
    return end;
  }

  // Describing the outcome.

  /** Returns the number of the newest change whose size survives, or -1. */
  long newestSize() {
    int count = size > sizeBefore(sizeCount) ? sizeCount + 1 : sizeCount;
    for (UnsyncedWrite change : log.subList(0, count).reversed()) {
      if (change.changesSize()) {
        return change.sequence();
      }
    }
    return -1;
  }

  /** Returns the number of the newest change of which any data survives, or -1. */
  long newestData() {
    int index = ranges.isEmpty() ? completeCount - 1 : ranges.getLast().index;
    return index < 0 ? -1 : log.get(index).sequence();
  }

  /** Returns the number of the newest write that survives in newly allocated blocks, or -1. */
  long newestAllocation() {
    return IntStream.concat(
            IntStream.range(0, completeCount), ranges.stream().mapToInt(Range::index))
        .mapToObj(log::get)
        .filter(file::allocates)
        .mapToLong(UnsyncedWrite::sequence)
        .max()
        .orElse(-1);
  }

  /** Returns the oldest truncation or allocation that is lost. */
  Optional<UnsyncedWrite> lostResize() {
    return log.stream().skip(sizeCount).filter(UnsyncedWrite::isMetadata).findFirst();
  }

  /**
   * Returns how the file's data is damaged, and removes the file systems that cannot do that.
   *
   * @param keepsRename whether the rename at {@link UnsyncedFile#replacementSequence} survives
   */
  Optional<DiskLoss.Kind> damage(Set<FileSystemType> fileSystems, boolean keepsRename) {
    if (hasStaleData()) {
      fileSystems.removeAll(stale == Stale.EVERYTHING ? List.of(EXT4, XFS) : List.of(EXT4));
      return Optional.of(DiskLoss.Kind.TRUNCATED_DATA);
    }
    if (log.stream().skip(completeCount).allMatch(UnsyncedWrite::isMetadata)) {
      return Optional.empty();
    }
    for (UnsyncedWrite change : log.subList(sizeCount, log.size())) {
      if (keepsRename
          && change.to() > alignUp(change.fileSizeBefore())
          && change.sequence() < file.replacementSequence()) {
        fileSystems.remove(EXT4); // With auto_da_alloc, the rename has allocated the blocks.
      }
    }
    if (ranges.stream().anyMatch(range -> range.to % BLOCK_BYTES != 0)) {
      fileSystems.remove(BTRFS); // It never overwrites a block in place.
    }
    if (endsInZeros()) {
      fileSystems.remove(XFS); // It records a size only when the write that reaches it is done.
      return Optional.of(DiskLoss.Kind.ZEROS);
    }
    if (isTorn) {
      return Optional.of(DiskLoss.Kind.TORN_WRITE);
    }
    boolean hasGap = !ranges.isEmpty() && newestData() >= 0 && !keepsOnlyFirstLostWrite();
    return Optional.of(hasGap ? DiskLoss.Kind.OLDER_WRITES : DiskLoss.Kind.WRITES);
  }

  private boolean hasStaleData() {
    return stale != Stale.NOTHING
        && log.subList(completeCount, sizeCount).stream()
            .anyMatch(change -> change.isTruncation() && change.from() < size);
  }

  private boolean keepsOnlyFirstLostWrite() {
    return ranges.size() == 1
        && ranges.getFirst().index == completeCount
        && ranges.getFirst().from <= log.get(completeCount).from();
  }

  /** Returns whether the last byte was appended by a write, but has not reached the disk. */
  private boolean endsInZeros() {
    long sequence = newestSize();
    for (int i = completeCount; i < log.size(); i++) {
      UnsyncedWrite append = log.get(i);
      if (append.sequence() == sequence && !append.isMetadata() && append.from() < size) {
        int index = i;
        return ranges.stream()
            .noneMatch(range -> range.index >= index && range.from < size && range.to >= size);
      }
    }
    return false;
  }

  // Applying the outcome.

  /** Rolls the file back to the complete changes, and then forward over the rest that survives. */
  void apply() throws IOException {
    DataFile data = file.file();
    boolean hasStaleData = hasStaleData();
    Deque<byte[]> contents = new ArrayDeque<>();
    int next = ranges.size();
    for (int i = log.size() - 1; i >= completeCount; i--) {
      for (; next > 0 && ranges.get(next - 1).index == i; next--) {
        Range range = ranges.get(next - 1);
        int length = Math.toIntExact(range.to - range.from);
        contents.push(Arrays.copyOf(data.readAt(range.from, length), length));
      }
      log.get(i).undo(data);
    }
    for (int i = completeCount; i < log.size(); i++) {
      if (i < sizeCount && log.get(i).changesSize()) {
        long newSize = sizeBefore(i + 1);
        long kept =
            switch (hasStaleData ? stale : Stale.NOTHING) {
              case NOTHING -> newSize;
              case LAST_BLOCK -> alignUp(newSize);
              case EVERYTHING -> Long.MAX_VALUE;
            };
        data.setLength(Math.max(newSize, Math.min(kept, data.length())));
      } else if (i == sizeCount && size > sizeBefore(i)) {
        data.setLength(Math.max(size, data.length()));
      }
      for (; next < ranges.size() && ranges.get(next).index == i; next++) {
        long from = ranges.get(next).from;
        byte[] bytes = contents.pop();
        long end = i < sizeCount ? data.length() : reachableEnd(i);
        data.seek(from);
        data.write(bytes, 0, Math.clamp(end - from, 0, bytes.length));
      }
      file.restoreSyncedBlocks(
          log.get(i).sequence(), i + 1 < log.size() ? log.get(i + 1).sequence() : Long.MAX_VALUE);
    }
    if (hasStaleData) {
      data.setLength(Math.max(size, Math.min(data.length(), file.syncedBlocksEnd())));
    }
  }
}
