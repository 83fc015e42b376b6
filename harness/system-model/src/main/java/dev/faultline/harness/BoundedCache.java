package dev.faultline.harness;

import com.google.common.base.Preconditions;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.common.math.LongMath;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cache of directories that several processes share. When it exceeds its size, the least recently
 * used entries are deleted, except for those that a running process has acquired. Thread-safe.
 *
 * <p>Processes coordinate through record locks on one file, which the kernel releases if a process
 * is killed. Byte 0 admits one {@link Update} at a time. Each key has another byte, which its users
 * lock shared, and which must be locked exclusively to delete the entry.
 *
 * @param directory the parent of the entries
 * @param keyPattern matches the names of the entries; other files are left alone
 */
public record BoundedCache(Path directory, long maxBytes, Pattern keyPattern) {
  private static final int BLOCK_BYTES = 4096;
  private static final Pattern CHECKSUM = Pattern.compile("[0-9a-f]{32,64}");
  private static final int POSITION_DIGITS = 15;
  private static final long UPDATE_POSITION = 0;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Never closed: closing any descriptor of a file releases all of the process's locks on it. */
  private static final Map<Path, FileChannel> LOCK_FILES = new HashMap<>();

  /** The shared locks of this process, by entry. */
  private static final Map<Path, FileLock> ACQUIRED = new HashMap<>();

  /** Creates a cache whose keys are hexadecimal checksums. */
  public BoundedCache(Path directory, long maxBytes) {
    this(directory, maxBytes, CHECKSUM);
  }

  /** Tests whether an entry still has all of its files. */
  @FunctionalInterface
  public interface Validator {
    boolean isIntact(Path entry) throws IOException;
  }

  /**
   * Returns the entry {@code key}, and protects it from deletion until this process exits. Returns
   * empty if it is missing or damaged.
   *
   * @param validator is not asked about an entry that this process has already acquired
   */
  public Optional<Path> acquire(String key, Validator validator) throws IOException {
    Preconditions.checkArgument(keyPattern.matcher(key).matches(), "invalid key: %s", key);
    if (!Files.isDirectory(directory.resolve(key))) {
      return Optional.empty();
    }
    Path entry = directory.toRealPath().resolve(key);
    synchronized (ACQUIRED) {
      if (ACQUIRED.containsKey(entry)) {
        return Optional.of(entry);
      }
      FileLock lock = tryLock(positionOf(key), /* isShared= */ true);
      if (lock == null) {
        return Optional.empty(); // It is being deleted.
      }
      try {
        if (!Files.isDirectory(entry) || !validator.isIntact(entry)) {
          return Optional.empty();
        }
        Files.setLastModifiedTime(entry, FileTime.from(Instant.now()));
        ACQUIRED.put(entry, lock);
        return Optional.of(entry);
      } finally {
        if (!ACQUIRED.containsKey(entry)) {
          lock.release();
        }
      }
    }
  }

  /** Returns whether the entry exists, and acquires it, unless the cache is read-only. */
  public boolean tryUse(String key) {
    try {
      return acquire(key, _ -> true).isPresent();
    } catch (IOException _) {
      return Files.isDirectory(directory.resolve(key));
    }
  }

  /** Moves {@code content} into the cache unless the entry exists, and acquires the entry. */
  public void addIfAbsent(String key, Path content) throws IOException {
    try (Update update = beginUpdate(() -> {})) {
      if (!tryUse(key)) {
        update.add(key, content);
      }
    } catch (IOException _) {
      // Locking or eviction is impossible, as in a cache that is shared with another user.
      if (!Files.isDirectory(directory.resolve(key))) {
        Files.move(content, directory.resolve(key), StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  /** Returns the keys of the present entries. */
  public List<String> keys() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    return MoreFiles.listFiles(directory).stream()
        .map(entry -> String.valueOf(entry.getFileName()))
        .filter(keyPattern.asMatchPredicate())
        .toList();
  }

  /** Waits until no other update is in progress, and calls {@code onWait} once if one is. */
  public Update beginUpdate(Runnable onWait) throws IOException {
    Files.createDirectories(directory);
    FileLock lock = tryLock(UPDATE_POSITION, /* isShared= */ false);
    if (lock == null) {
      onWait.run();
    }
    // An interrupt during a blocking lock() would close the channel, and so release every lock.
    while (lock == null) {
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for " + directory);
      }
      lock = tryLock(UPDATE_POSITION, /* isShared= */ false);
    }
    return new Update(lock);
  }

  /** The exclusive right to add and delete entries. Not thread-safe. */
  public final class Update implements Closeable {
    private final FileLock lock;
    private final Path staging = directory.resolve(".staging");

    private Update(FileLock lock) {
      this.lock = lock;
    }

    /** Creates a directory that is deleted after this update, or the next if this one is killed. */
    public Path createTemporaryDirectory() throws IOException {
      return Files.createTempDirectory(Files.createDirectories(staging), "");
    }

    /**
     * Moves {@code content} into the cache, acquires it, and evicts other entries as necessary.
     *
     * @param content within a temporary directory; it replaces a damaged entry
     */
    public Path add(String key, Path content) throws IOException {
      Path entry = directory.resolve(key);
      if (Files.exists(entry) && !tryEvict(key)) {
        throw new IOException(entry + " is damaged, and another process is using it");
      }
      Files.move(content, entry, StandardCopyOption.ATOMIC_MOVE);
      Path added =
          acquire(key, _ -> true).orElseThrow(() -> new IOException("cannot lock " + entry));
      evictLeastRecentlyUsed();
      return added;
    }

    private void evictLeastRecentlyUsed() throws IOException {
      record Usage(String key, FileTime time, long bytes) {}
      List<Usage> entries = new ArrayList<>();
      for (String key : keys()) {
        Path entry = directory.resolve(key);
        entries.add(new Usage(key, Files.getLastModifiedTime(entry), diskBytes(entry)));
      }
      entries.sort(Comparator.comparing(Usage::time));
      long totalBytes = entries.stream().mapToLong(Usage::bytes).sum();
      for (Usage entry : entries) {
        if (totalBytes > maxBytes && tryEvict(entry.key())) {
          totalBytes -= entry.bytes();
        }
      }
    }

    /** Renames the entry, so that no process can find it half deleted. */
    private boolean tryEvict(String key) throws IOException {
      try (FileLock exclusive = tryLock(positionOf(key), /* isShared= */ false)) {
        if (exclusive != null) {
          Files.move(directory.resolve(key), createTemporaryDirectory().resolve(key));
        }
        return exclusive != null;
      }
    }

    @Override
    public void close() throws IOException {
      try (lock) {
        FileTree.delete(staging);
      }
    }
  }

  /** Estimates the disk space of a file with {@code sizeBytes}. Even an empty one has a cost. */
  public static long diskBytes(long sizeBytes) {
    return LongMath.saturatedAdd(sizeBytes, BLOCK_BYTES);
  }

  /** Estimates the disk space of a tree. The content of hard links counts once. */
  public static long diskBytes(Path root) throws IOException {
    Set<Object> seen = new HashSet<>();
    long bytes = 0;
    for (Path file : FileTree.walk(root)) {
      BasicFileAttributes attributes =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      boolean hasContent =
          attributes.isRegularFile()
              && seen.add(Objects.requireNonNullElse(attributes.fileKey(), file));
      bytes += diskBytes(hasContent ? attributes.size() : 0);
    }
    return bytes;
  }

  private static long positionOf(String key) {
    String checksum =
        CHECKSUM.matcher(key).matches() ? key : Hashing.sha256().hashUnencodedChars(key).toString();
    return UPDATE_POSITION + 1 + Long.parseLong(checksum.substring(0, POSITION_DIGITS), 16);
  }

  /** Returns null if this or another process holds a conflicting lock. */
  private @Nullable FileLock tryLock(long position, boolean isShared) throws IOException {
    Path file = directory.toRealPath().resolve(".lock");
    synchronized (LOCK_FILES) {
      FileChannel channel = LOCK_FILES.get(file);
      if (channel == null) {
        channel =
            FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        LOCK_FILES.put(file, channel);
      }
      try {
        return channel.tryLock(position, 1, isShared);
      } catch (OverlappingFileLockException _) {
        return null;
      }
    }
  }
}
