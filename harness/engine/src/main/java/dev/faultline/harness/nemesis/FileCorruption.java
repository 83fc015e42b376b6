package dev.faultline.harness.nemesis;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.SparseFiles;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Damages one regular file below a node's data directory. The same files and random numbers give
 * the same damage.
 *
 * <p>Nothing outside the directory is read or changed. Symbolic links are not followed, mounts are
 * not entered, and files with several hard links are left out, since one may lie outside.
 *
 * <p>Many systems preallocate their logs, and damage to the unused part would test nothing. A file
 * is therefore taken to end at its last nonzero byte.
 */
final class FileCorruption implements Corruption {
  private static final int MAX_FLIPS = 8;
  private static final int BLOCK_BYTES = 64 * 1024;
  private static final int SECTOR_BYTES = 512;

  /** The most that a truncation removes if it imitates the loss of the last few writes. */
  private static final int MAX_TAIL_BYTES = 4096;

  /** The memory for old copies. Files that do not fit are never restored. */
  private static final long MAX_BACKUP_BYTES = 64L << 20;

  /** A data file. All bytes from {@code usedBytes} on are zero. */
  private record DataFile(String name, Path path, long sizeBytes, long usedBytes) {}

  /** An old copy of a file, without its trailing zeros. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Backup(byte[] contents, long sizeBytes) {}

  private final CorruptionShape shape;
  private final Predicate<String> fileFilter;
  private final RandomGenerator random;
  private final Map<String, Backup> backups = new HashMap<>();

  /**
   * Creates one injection.
   *
   * @param fileFilter selects the files that may be damaged, by their relative paths
   */
  FileCorruption(CorruptionShape shape, Predicate<String> fileFilter, RandomGenerator random) {
    this.shape = shape;
    this.fileFilter = fileFilter;
    this.random = random;
  }

  @Override
  public boolean includes(String file) {
    return fileFilter.test(file);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public synchronized void backUp(Path directory) throws IOException {
    long freeBytes = MAX_BACKUP_BYTES;
    for (DataFile file : list(directory)) {
      if (file.usedBytes() <= freeBytes) {
        try (FileChannel channel = FileChannel.open(file.path(), READ, NOFOLLOW_LINKS)) {
          backups.put(
              file.name(), new Backup(read(channel, 0, (int) file.usedBytes()), file.sizeBytes()));
          freeBytes -= file.usedBytes();
        } catch (NoSuchFileException _) {
          // The running node has just removed it.
        }
      }
    }
  }

  @Override
  public synchronized Optional<Damage> apply(Path directory) throws IOException {
    List<DataFile> candidates = new ArrayList<>();
    for (DataFile file : list(directory)) {
      if (file.usedBytes() > 0
          && Files.isWritable(file.path())
          && (shape != CorruptionShape.RESTORE || changedRange(file).isPresent())) {
        candidates.add(file);
      }
    }
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    DataFile file = choose(candidates);
    try (FileChannel channel = FileChannel.open(file.path(), READ, WRITE, NOFOLLOW_LINKS)) {
      return Optional.of(
          switch (shape) {
            case BIT_FLIP -> flipBits(file, channel);
            case TRUNCATE -> truncate(file, channel);
            case RESTORE -> restoreOldCopy(file, channel);
          });
    } finally {
      backups.clear();
    }
  }

  /** Chooses by size, as a failing disk would, or else uniformly, to reach small metadata files. */
  private DataFile choose(List<DataFile> candidates) {
    if (random.nextBoolean()) {
      long position = random.nextLong(candidates.stream().mapToLong(DataFile::usedBytes).sum());
      for (DataFile file : candidates) {
        position -= file.usedBytes();
        if (position < 0) {
          return file;
        }
      }
    }
    return candidates.get(random.nextInt(candidates.size()));
  }

  private Damage flipBits(DataFile file, FileChannel channel) throws IOException {
    int count = random.nextBoolean() ? 1 : random.nextInt(2, MAX_FLIPS + 1);
    SortedSet<Long> offsets = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      offsets.add(offsetInUse(file, channel));
    }
    for (long offset : offsets) {
      byte[] singleByte = read(channel, offset, 1);
      singleByte[0] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      write(channel, offset, singleByte);
    }
    return Damage.ofFlippedBits(file.name(), List.copyOf(offsets));
  }

  /** Returns a random offset, moved forward past sectors that contain only zeros. */
  private long offsetInUse(DataFile file, FileChannel channel) throws IOException {
    long offset = random.nextLong(file.usedBytes());
    while (lengthWithoutTrailingZeros(read(channel, offset - offset % SECTOR_BYTES, SECTOR_BYTES))
            == 0
        && offset < file.usedBytes() - 1) {
      offset = Math.min(offset + SECTOR_BYTES, file.usedBytes() - 1);
    }
    return offset;
  }

  private Damage truncate(DataFile file, FileChannel channel) throws IOException {
    long maxLostBytes =
        random.nextBoolean() ? file.usedBytes() : Math.min(file.usedBytes(), MAX_TAIL_BYTES);
    long sizeBytes = file.usedBytes() - 1 - random.nextLong(maxLostBytes);
    channel.truncate(sizeBytes);
    return new Damage(
        file.name(),
        List.of(new Damage.Range(sizeBytes, file.sizeBytes() - sizeBytes)),
        "truncated %s to %s bytes, of %s in use"
            .formatted(file.name(), sizeBytes, file.usedBytes()));
  }

  private Damage restoreOldCopy(DataFile file, FileChannel channel) throws IOException {
    Damage.Range changed = changedRange(file).orElseThrow();
    Backup old = Objects.requireNonNull(backups.get(file.name()));
    channel.truncate(0);
    write(channel, 0, old.contents());
    if (old.sizeBytes() > old.contents().length) {
      write(channel, old.sizeBytes() - 1, new byte[1]);
    }
    return new Damage(
        file.name(),
        List.of(changed),
        "restored an old copy of %s, which differs from byte %s to %s"
            .formatted(file.name(), changed.offset(), changed.offset() + changed.length() - 1));
  }

  /** Returns the smallest range that contains all differences between a file and its backup. */
  private Optional<Damage.Range> changedRange(DataFile file) throws IOException {
    Backup old = backups.get(file.name());
    if (old == null) {
      return Optional.empty();
    }
    byte[] current;
    try (FileChannel channel = FileChannel.open(file.path(), READ, NOFOLLOW_LINKS)) {
      current = read(channel, 0, old.contents().length);
    }
    int first = Arrays.mismatch(current, old.contents());
    long end = file.usedBytes();
    if (end <= current.length) {
      end = current.length;
      while (end > 0 && current[(int) end - 1] == old.contents()[(int) end - 1]) {
        end--;
      }
    }
    long offset = first < 0 ? current.length : first;
    return end > offset ? Optional.of(new Damage.Range(offset, end - offset)) : Optional.empty();
  }

  /** Returns the files that may be damaged, ordered by name. */
  private List<DataFile> list(Path directory) throws IOException {
    List<DataFile> found = new ArrayList<>();
    if (Files.isDirectory(directory, NOFOLLOW_LINKS)) {
      collectDamageableFiles(
          directory, directory, Files.getAttribute(directory, "unix:dev"), found);
    }
    found.sort(Comparator.comparing(DataFile::name));
    return found;
  }

  private void collectDamageableFiles(
      Path root, Path path, Object rootDeviceId, List<DataFile> found) throws IOException {
    try {
      Map<String, Object> stat =
          Files.readAttributes(path, "unix:dev,nlink,isDirectory,isRegularFile", NOFOLLOW_LINKS);
      String name = root.relativize(path).toString();
      if (Boolean.TRUE.equals(stat.get("isDirectory")) && rootDeviceId.equals(stat.get("dev"))) {
        for (Path entry : MoreFiles.listFiles(path)) {
          collectDamageableFiles(root, entry, rootDeviceId, found);
        }
      } else if (Boolean.TRUE.equals(stat.get("isRegularFile"))
          && Objects.equals(stat.get("nlink"), 1)
          && includes(name)) {
        try (FileChannel channel = FileChannel.open(path, READ, NOFOLLOW_LINKS)) {
          long sizeBytes = channel.size();
          long usedBytes = usedBytes(channel, Math.min(sizeBytes, SparseFiles.endOfData(path)));
          found.add(new DataFile(name, path, sizeBytes, usedBytes));
        }
      }
    } catch (NoSuchFileException | AccessDeniedException _) {
      // A running node has just removed it, or it belongs to another user.
    }
  }

  /** Returns the offset after the last nonzero byte among the first {@code sizeBytes}. */
  private static long usedBytes(FileChannel channel, long sizeBytes) throws IOException {
    for (long end = sizeBytes; end > 0; end -= BLOCK_BYTES) {
      long start = Math.max(0, end - BLOCK_BYTES);
      int used = lengthWithoutTrailingZeros(read(channel, start, (int) (end - start)));
      if (used > 0) {
        return start + used;
      }
    }
    return 0;
  }

  private static int lengthWithoutTrailingZeros(byte[] bytes) {
    int length = Arrays.equals(bytes, new byte[bytes.length]) ? 0 : bytes.length;
    while (length > 0 && bytes[length - 1] == 0) {
      length--;
    }
    return length;
  }

  /** Reads a range. The part beyond the end of the file is zero. */
  private static byte[] read(FileChannel channel, long offset, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    int count = 0;
    while (buffer.hasRemaining() && count >= 0) {
      count = channel.read(buffer, offset + buffer.position());
    }
    return buffer.array();
  }

  private static void write(FileChannel channel, long offset, byte[] bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      channel.write(buffer, offset + buffer.position());
    }
  }
}
