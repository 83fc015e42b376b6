package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.simulation.TraceEvent.ByteRange;
import dev.faultline.harness.simulation.TraceEvent.FileLoss;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The contents of the regular files below a directory at one moment. Comparing the snapshots before
 * and after a power loss shows exactly what it discarded, including stores to memory mappings.
 */
final class DirectorySnapshot {

  private static final int BLOCK_BYTES = 4096;
  private static final byte[] ZEROS = new byte[BLOCK_BYTES];

  /** Larger files are skipped. They are preallocated, and reading them would take too long. */
  private static final long MAX_FILE_BYTES = 1L << 31;

  /** Differences that are closer than this form one range, since some bytes match by chance. */
  private static final int MAX_GAP_BYTES = 64;

  private static final int SAMPLE_BYTES = 160;

  /**
   * The contents of a file.
   *
   * @param size its size, or -1 if it does not exist
   * @param blocks the blocks that are not all zeros, by offset, padded to {@link #BLOCK_BYTES}
   */
  private record Contents(long size, SortedMap<Long, byte[]> blocks) {

    static final Contents ABSENT = new Contents(-1, new TreeMap<>());

    byte[] block(long offset) {
      return blocks.getOrDefault(offset, ZEROS);
    }
  }

  private final DiskMount mount;
  private final SortedMap<String, Contents> files = new TreeMap<>();

  DirectorySnapshot(DiskMount mount) throws IOException {
    this.mount = mount;
    Path directory = mount.changedFiles();
    for (Path file : FileTree.walk(directory)) {
      Path relative = directory.relativize(file);
      if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
          && !mount.root().resolve(relative).startsWith(mount.backups())
          && Files.isReadable(file)
          && Files.size(file) <= MAX_FILE_BYTES) {
        files.put(mount.name().resolve(relative).toString(), read(file));
      }
    }
  }

  DiskMount mount() {
    return mount;
  }

  private static Contents read(Path file) throws IOException {
    SortedMap<Long, byte[]> blocks = new TreeMap<>();
    byte[] buffer = new byte[64 * BLOCK_BYTES];
    long size = 0;
    try (InputStream in = Files.newInputStream(file)) {
      for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; size += count) {
        Arrays.fill(buffer, count, buffer.length, (byte) 0);
        for (int position = 0; position < count; position += BLOCK_BYTES) {
          if (!Arrays.equals(buffer, position, position + BLOCK_BYTES, ZEROS, 0, BLOCK_BYTES)) {
            blocks.put(
                size + position, Arrays.copyOfRange(buffer, position, position + BLOCK_BYTES));
          }
        }
      }
    }
    return new Contents(size, blocks);
  }

  /** Returns the files that differ in the later snapshot {@code after}, sorted by name. */
  List<FileLoss> lossesIn(DirectorySnapshot after) {
    SortedSet<String> names = new TreeSet<>(files.keySet());
    names.addAll(after.files.keySet());
    List<FileLoss> losses = new ArrayList<>();
    for (String name : names) {
      Contents written = files.getOrDefault(name, Contents.ABSENT);
      Contents surviving = after.files.getOrDefault(name, Contents.ABSENT);
      List<ByteRange> ranges = lostRanges(written, surviving);
      if (written.size != surviving.size || !ranges.isEmpty()) {
        byte[] sample =
            ranges.isEmpty() ? new byte[0] : firstBytesOfRange(written, ranges.getFirst());
        losses.add(new FileLoss(name, written.size, surviving.size, ranges, sample));
      }
    }
    return losses;
  }

  private static List<ByteRange> lostRanges(Contents written, Contents surviving) {
    long commonSize = Math.max(0, Math.min(written.size, surviving.size));
    SortedSet<Long> offsets = new TreeSet<>(written.blocks.keySet());
    offsets.addAll(surviving.blocks.keySet());
    List<ByteRange> ranges = new ArrayList<>();
    for (long offset : offsets.headSet(commonSize)) {
      byte[] before = written.block(offset);
      byte[] after = surviving.block(offset);
      for (int i = Arrays.mismatch(before, after); i >= 0 && i < BLOCK_BYTES; i++) {
        if (before[i] != after[i] && offset + i < commonSize) {
          addOrExtendRange(ranges, offset + i, offset + i + 1);
        }
      }
    }
    if (written.size > commonSize) {
      addOrExtendRange(ranges, commonSize, written.size);
    }
    return ranges;
  }

  private static void addOrExtendRange(List<ByteRange> ranges, long from, long to) {
    boolean extendsLast = !ranges.isEmpty() && from - ranges.getLast().to() < MAX_GAP_BYTES;
    ranges.add(new ByteRange(extendsLast ? ranges.removeLast().from() : from, to));
  }

  private static byte[] firstBytesOfRange(Contents contents, ByteRange range) {
    byte[] sample = new byte[(int) Math.min(SAMPLE_BYTES, range.to() - range.from())];
    for (int i = 0; i < sample.length; i++) {
      long position = range.from() + i;
      sample[i] = contents.block(position - position % BLOCK_BYTES)[(int) (position % BLOCK_BYTES)];
    }
    return sample;
  }

  /** Gives the file {@code name} the contents that it has in this snapshot, or removes it. */
  void restore(String name) throws IOException {
    Path directory = mount.root();
    Path file = directory.resolve(mount.name().relativize(Path.of(name)));
    for (Path each = file; !each.equals(directory); each = each.resolveSibling("")) {
      if (Files.isSymbolicLink(each)) {
        return; // The power loss restored a link, which may lead out of the directory.
      }
    }
    Contents contents = files.get(name);
    if (contents == null) {
      Files.deleteIfExists(file);
      return;
    }
    Files.createDirectories(file.resolveSibling(""));
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.setLength(0);
      for (Map.Entry<Long, byte[]> block : contents.blocks.entrySet()) {
        out.seek(block.getKey());
        out.write(block.getValue());
      }
      out.setLength(contents.size);
    }
  }
}
