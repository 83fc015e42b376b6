package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.UnsyncedWrite;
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
 * A file that was written to and perhaps not synced: what stood there before. It is kept open, so
 * that it can be renamed and deleted meanwhile.
 *
 * <p>A sync that fails is none for what was written before it, and neither is the next one: Linux
 * takes those blocks for written, and writes them only once they have changed again.
 */
final class UnsyncedFile {

  private static final int BLOCK_BYTES = 4096;

  /**
   * Memory through which the file can be written without a call.
   *
   * @param synced what stood there when it was synced last
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Mapping(long position, byte[] synced) {}

  private final RandomAccessFile file;
  private final List<UnsyncedWrite> changes = new ArrayList<>();

  /** How many changes are durable, so that they are not in the list any more. */
  private long durable;

  private final List<Mapping> mappings = new ArrayList<>();

  /** What the disk has in place of blocks whose sync has failed, by their numbers; whole blocks. */
  private final Map<Long, byte[]> failedBlocks = new LinkedHashMap<>();

  /** How long the file is on the disk after a sync that failed; null if none did. */
  private @Nullable Long failedSize;

  /** Opens the file that {@code path} leads to now. */
  UnsyncedFile(Path path) throws IOException {
    this.file = new RandomAccessFile(path.toFile(), "rw");
  }

  long size() throws IOException {
    return file.length();
  }

  /** Notes what {@code length} bytes at {@code position} are about to replace. */
  void beforeWrite(long position, long length) throws IOException {
    long from = position;
    long to = position + length;
    for (long block = from / BLOCK_BYTES;
        !failedBlocks.isEmpty() && block * BLOCK_BYTES < to;
        block++) {
      byte[] older = failedBlocks.remove(block);
      if (older != null) { // The whole block is written with this one.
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

  /** Notes that the program can write to this range from now on without a call. */
  void addMapping(long position, long length) throws IOException {
    mappings.add(new Mapping(position, readExisting(position, length)));
  }

  private byte[] readExisting(long position, long length) throws IOException {
    return read(position, (int) Math.max(0, Math.min(length, size() - position)));
  }

  /** Returns a mark for {@link #markDurable}: what was written by now. */
  long mark() {
    return durable + changes.size();
  }

  /** Notes that all before {@code mark} is durable. */
  void markDurable(long mark) throws IOException {
    dropOldest((int) Math.max(0, mark - durable)); // Another sync may have ended meanwhile.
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

  /** Notes that a sync has failed. */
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
   * Takes back what chance wants of that was not synced: the youngest changes, or a part of one.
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

  /** Each page that was written through memory is on the disk or not, in any order. */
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

  /** Tells whether there is nothing that could be taken back, now or later. */
  boolean isClean() {
    return changes.isEmpty() && mappings.isEmpty() && failedBlocks.isEmpty() && failedSize == null;
  }

  void close() throws IOException {
    file.close();
  }
}
