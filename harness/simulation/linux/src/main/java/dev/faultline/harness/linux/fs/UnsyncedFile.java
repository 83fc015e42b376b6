package dev.faultline.harness.linux.fs;

import dev.faultline.harness.simulation.programs.UnsyncedWrite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The undo log of one file: the old contents of each range that was written but not yet synced. The
 * file is kept open, so the log survives a rename or an unlink.
 *
 * <p>Data whose fsync(2) failed is not made durable by the next fsync either. Linux marks such
 * pages clean, and writes them back only after they are modified again.
 */
public final class UnsyncedFile {

  private static final int BLOCK_BYTES = 4096;

  /**
   * A shared, writable memory mapping, through which the file can change without a system call.
   *
   * @param synced the contents of the mapped range at the last sync, or when it was mapped
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Mapping(long position, byte[] synced) {}

  private final RandomAccessFile file;
  private final List<UnsyncedWrite> changes = new ArrayList<>();

  /** The number of changes that have already left the log. */
  private long durable;

  private final List<Mapping> mappings = new ArrayList<>();

  /** The on-disk contents of each block whose sync failed, by block number. */
  private final Map<Long, byte[]> failedBlocks = new LinkedHashMap<>();

  /** The on-disk size after a failed sync, or null if no sync has failed since the last success. */
  private @Nullable Long failedSize;

  /** Opens the file at {@code path} with an empty log. */
  UnsyncedFile(Path path) throws IOException {
    this.file = new RandomAccessFile(path.toFile(), "rw");
  }

  public long size() throws IOException {
    return file.length();
  }

  /** Saves the range that a write is about to overwrite. */
  public void beforeWrite(long position, long length) throws IOException {
    long from = position;
    long to = position + length;
    for (long block = from / BLOCK_BYTES;
        !failedBlocks.isEmpty() && block * BLOCK_BYTES < to;
        block++) {
      byte[] older = failedBlocks.remove(block);
      if (older != null) { // The write dirties the whole block again.
        changes.add(new UnsyncedWrite(block * BLOCK_BYTES, older, size(), false));
      }
    }
    byte[] before = read(from, (int) Math.max(0, Math.min(length, size() - from)));
    changes.add(UnsyncedWrite.of(from, before, size()));
  }

  private byte[] read(long position, int length) throws IOException {
    byte[] data = new byte[length];
    if (length > 0) {
      file.seek(position);
      file.readFully(data);
    }
    return data;
  }

  /** Takes a snapshot of a range that the program has mapped for writing. */
  public void addMapping(long position, long length) throws IOException {
    mappings.add(new Mapping(position, readExisting(position, length)));
  }

  private byte[] readExisting(long position, long length) throws IOException {
    return read(position, (int) Math.max(0, Math.min(length, size() - position)));
  }

  /** Returns the position of the end of the log, for {@link #markDurable}. */
  long mark() {
    return durable + changes.size();
  }

  /** Commits the writes before position {@code mark}, and the current contents of all mappings. */
  void markDurable(long mark) throws IOException {
    dropOldest((int) Math.max(0, mark - durable)); // A later sync may have finished first.
    failedSize = null;
    for (int i = 0; i < mappings.size(); i++) {
      Mapping old = mappings.get(i);
      mappings.set(i, new Mapping(old.position, readExisting(old.position, old.synced.length)));
    }
  }

  private void dropOldest(int oldest) {
    changes.subList(0, oldest).clear();
    durable += oldest;
  }

  /**
   * Handles a failed sync. Reads still return the new data, but a power loss restores the old
   * contents of the affected blocks, even after later syncs.
   */
  void onSyncFailure() throws IOException {
    if (changes.isEmpty()) {
      return;
    }
    if (failedSize == null) {
      failedSize = changes.getFirst().sizeBefore();
    }
    Map<Long, byte[]> now = new LinkedHashMap<>();
    for (UnsyncedWrite change : changes) {
      long end =
          change.isToEnd()
              ? Math.max(size(), change.sizeBefore())
              : change.position() + change.before().length;
      for (long block = change.position() / BLOCK_BYTES; block * BLOCK_BYTES < end; block++) {
        now.putIfAbsent(block, readExisting(block * BLOCK_BYTES, BLOCK_BYTES));
      }
    }
    long size = size();
    undo(changes);
    for (long block : now.keySet()) {
      byte[] older = Arrays.copyOf(readExisting(block * BLOCK_BYTES, BLOCK_BYTES), BLOCK_BYTES);
      failedBlocks.putIfAbsent(block, older);
    }
    for (Map.Entry<Long, byte[]> block : now.entrySet()) {
      file.seek(block.getKey() * BLOCK_BYTES);
      file.write(block.getValue());
    }
    file.setLength(size);
    dropOldest(changes.size());
  }

  /**
   * Undoes a random number of the newest writes and tears the oldest of those, or undoes all of
   * them if {@code losesAll} is set. Also reverts mapped pages, and blocks whose sync failed.
   */
  void losePower(RandomGenerator random, boolean losesAll) throws IOException {
    if (!changes.isEmpty()) {
      int kept = losesAll || random.nextBoolean() ? 0 : random.nextInt(changes.size() + 1);
      boolean tears = !losesAll && kept < changes.size();
      undo(changes.subList(tears ? kept + 1 : kept, changes.size()));
      if (tears) {
        changes.get(kept).tear(file, random);
      }
      dropOldest(changes.size());
    }
    for (Mapping mapping : mappings) {
      loseMappedPages(mapping, random, losesAll);
    }
    mappings.clear();
    long size = size();
    for (Map.Entry<Long, byte[]> block : failedBlocks.entrySet()) {
      file.seek(block.getKey() * BLOCK_BYTES);
      file.write(block.getValue());
    }
    file.setLength(failedSize == null ? size : failedSize);
    failedBlocks.clear();
    failedSize = null;
  }

  private void undo(List<UnsyncedWrite> some) throws IOException {
    for (UnsyncedWrite change : some.reversed()) {
      change.takeBack(file);
    }
  }

  /**
   * Reverts each modified page of a mapping independently, with a probability of one half or
   * always.
   */
  private void loseMappedPages(Mapping mapping, RandomGenerator random, boolean losesAll)
      throws IOException {
    for (int from = 0; from < mapping.synced.length; from += BLOCK_BYTES) {
      int to = Math.min(from + BLOCK_BYTES, mapping.synced.length);
      byte[] now = readExisting(mapping.position + from, to - from);
      if (!Arrays.equals(now, 0, now.length, mapping.synced, from, to)
          && (losesAll || random.nextBoolean())) {
        file.seek(mapping.position + from);
        file.write(mapping.synced, from, Math.min(to - from, now.length));
      }
    }
  }

  /** Returns whether a power loss could undo nothing, and no mapping can change that. */
  boolean isClean() {
    return changes.isEmpty() && mappings.isEmpty() && failedBlocks.isEmpty() && failedSize == null;
  }

  void close() throws IOException {
    file.close();
  }
}
