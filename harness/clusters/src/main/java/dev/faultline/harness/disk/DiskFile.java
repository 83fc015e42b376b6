package dev.faultline.harness.disk;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A file or directory on a node's disk, with an undo log of its unsynced writes: the previous size,
 * and the previous content of overwritten blocks. Directory changes and truncations are durable
 * immediately.
 *
 * <p>After a failed sync, the preceding writes are not durable, and a later successful sync does
 * not make them so. This matches Linux, which marks those pages clean and writes them only if they
 * are modified again.
 */
final class DiskFile {

  private static final int BLOCK_BYTES = 4096;
  private static final long ALL = -1;
  private static final byte[] NOTHING = {};

  final long id;
  final Map<String, DiskFile> children = new TreeMap<>();

  /** The directory entries that refer to this file, one per hard link; never empty. */
  private final List<Name> names = new ArrayList<>();

  /**
   * The stat(2) file type if this is a socket or a FIFO; 0 for a regular file, directory or
   * symbolic link.
   */
  private int special;

  private boolean deleted;

  private @Nullable FileChannel channel;
  private int opens;
  private long durableBytes = ALL;

  /** The durable content of the dirty blocks, which the next sync writes, by block number. */
  private final NavigableMap<Long, byte[]> before = new TreeMap<>();

  /**
   * The durable content of blocks whose sync failed. No sync writes them until they are modified
   * again.
   */
  private final NavigableMap<Long, byte[]> lost = new TreeMap<>();

  /** A directory entry. The root has no parent, and its text is the full path. */
  private record Name(@Nullable DiskFile parent, String text) {
    Path path() {
      return parent == null ? Path.of(text) : parent.path().resolve(text);
    }
  }

  /**
   * Creates the record for the file {@code name} in {@code parent}. For the root, {@code parent} is
   * null and {@code name} is the full path.
   */
  DiskFile(long id, @Nullable DiskFile parent, String name) {
    this.id = id;
    names.add(new Name(parent, name));
  }

  Path path() {
    return names.getFirst().path();
  }

  String name() {
    return names.getFirst().text();
  }

  void becomeSpecial(int type) {
    special = type;
  }

  int special() {
    return special;
  }

  int links() {
    return deleted ? 0 : names.size();
  }

  void link(DiskFile directory, String name) {
    names.add(new Name(directory, name));
  }

  /** Removes a hard link. Returns false, and keeps the entry, if it is the last one. */
  boolean unlink(DiskFile directory, String name) {
    return names.size() > 1 && names.remove(new Name(directory, name));
  }

  void rename(DiskFile from, String name, DiskFile to, String newName) {
    names.set(names.indexOf(new Name(from, name)), new Name(to, newName));
  }

  /** Marks the file as having no links left. Its content remains accessible while it is open. */
  void delete() {
    deleted = true;
  }

  boolean isDeleted() {
    return deleted;
  }

  boolean isOpen() {
    return opens > 0;
  }

  void open() throws IOException {
    channel();
    opens++;
  }

  void release() throws IOException {
    opens--;
    closeUnlessOpen();
  }

  private FileChannel channel() throws IOException {
    if (channel == null) {
      try {
        channel = FileChannel.open(path(), READ, WRITE);
      } catch (AccessDeniedException unused) {
        channel = FileChannel.open(path(), READ);
      }
    }
    return channel;
  }

  private void closeUnlessOpen() throws IOException {
    if (opens <= 0 && channel != null) {
      channel.close();
      channel = null;
    }
  }

  long size() throws IOException {
    return channel().size();
  }

  void read(ByteBuffer into, long position) throws IOException {
    long at = position;
    for (int read; into.hasRemaining() && (read = channel().read(into, at)) > 0; ) {
      at += read;
    }
  }

  void write(ByteBuffer data, long position) throws IOException {
    remember(position, position + data.remaining());
    writeThrough(data, position);
  }

  private void writeThrough(ByteBuffer data, long position) throws IOException {
    for (long at = position; data.hasRemaining(); ) {
      at += channel().write(data, at);
    }
  }

  private void remember(long from, long to) throws IOException {
    if (durableBytes == ALL) {
      durableBytes = size();
    }
    for (long block = from / BLOCK_BYTES; block * BLOCK_BYTES < to; block++) {
      if (!before.containsKey(block)) {
        byte[] older = lost.remove(block);
        before.put(block, older == null ? onDisk(block) : older);
      }
    }
  }

  private byte[] onDisk(long block) throws IOException {
    long start = block * BLOCK_BYTES;
    if (start >= durableBytes) {
      return NOTHING;
    }
    ByteBuffer content = ByteBuffer.allocate((int) Math.min(BLOCK_BYTES, durableBytes - start));
    read(content, start);
    return content.array();
  }

  void resize(long bytes) throws IOException {
    long size = size();
    if (bytes > size) {
      write(ByteBuffer.allocate(1), bytes - 1);
    } else if (bytes < size) {
      channel().truncate(bytes);
      durableBytes = Math.min(durableBytes, bytes); // ALL is negative, so it is preserved.
      cutOff(before, bytes);
      cutOff(lost, bytes);
    }
    closeUnlessOpen();
  }

  private static void cutOff(NavigableMap<Long, byte[]> blocks, long bytes) {
    long last = bytes / BLOCK_BYTES;
    blocks.tailMap(last, false).clear();
    blocks.computeIfPresent(
        last,
        (unused, old) -> Arrays.copyOf(old, Math.min(old.length, (int) (bytes % BLOCK_BYTES))));
  }

  void sync() {
    durableBytes = ALL;
    before.clear();
  }

  void failToSync() {
    lost.putAll(before);
    before.clear();
  }

  /**
   * Simulates a power loss by undoing unsynced writes, except for blocks that {@code kept} picks at
   * random as already written back: any subset of the overwritten blocks, and a prefix of the
   * appended ones. This matches Linux, which persists a file's new size only together with the
   * data.
   */
  void loseUnsynced(RandomGenerator kept) throws IOException {
    if (durableBytes == ALL && lost.isEmpty()) {
      return;
    }
    long size = size();
    if (durableBytes != ALL) {
      long oldBlocks = durableBytes / BLOCK_BYTES;
      long newBlocks = Math.ceilDiv(size, BLOCK_BYTES) - oldBlocks;
      long blocks = oldBlocks + kept.nextLong(newBlocks + 1);
      size = Math.clamp(blocks * BLOCK_BYTES, durableBytes, size);
      before.keySet().removeIf(block -> block < oldBlocks ? kept.nextBoolean() : block < blocks);
      lost.putAll(before);
    }
    for (Map.Entry<Long, byte[]> block : lost.entrySet()) {
      byte[] whole = Arrays.copyOf(block.getValue(), BLOCK_BYTES);
      writeThrough(ByteBuffer.wrap(whole), block.getKey() * BLOCK_BYTES);
    }
    channel().truncate(size);
    lost.clear();
    sync();
    closeUnlessOpen();
  }
}
