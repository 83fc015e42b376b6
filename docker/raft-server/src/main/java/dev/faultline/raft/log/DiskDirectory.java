package dev.faultline.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A log directory in the real file system, locked against use by other servers. */
public final class DiskDirectory implements LogDirectory {

  private static final Logger LOG = LoggerFactory.getLogger(DiskDirectory.class);

  private static final int PREALLOCATION_BYTES = 64 << 10;

  @FunctionalInterface
  interface DirectorySyncer {

    /**
     * Syncs a directory. A created or renamed file is guaranteed to survive a crash only after this
     * call.
     */
    void sync(Path directory) throws IOException;
  }

  private final Path path;

  /**
   * Holds the lock that excludes a second server. The operating system releases it when the process
   * exits.
   */
  private final FileChannel lock;

  private LongConsumer syncNanosRecorder = _ -> {};
  private Duration syncDelay = Duration.ZERO;

  private DiskDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  public static DiskDirectory open(Path path) throws IOException {
    return open(path, DiskDirectory::syncDirectory);
  }

  static DiskDirectory open(Path path, DirectorySyncer syncer) throws IOException {
    try {
      create(path.toAbsolutePath(), syncer);
      return new DiskDirectory(path, lock(path));
    } catch (StorageException e) {
      throw e;
    } catch (AccessDeniedException e) {
      throw new StorageException(
          "the data directory %s cannot be used: permission denied for %s"
              .formatted(path, e.getFile()),
          e);
    } catch (FileAlreadyExistsException e) {
      throw new StorageException(
          "the data directory %s cannot be made: %s is a file".formatted(path, e.getFile()), e);
    } catch (IOException e) {
      throw new StorageException(
          "the data directory %s cannot be used: %s".formatted(path, e.getMessage()), e);
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
    } catch (OverlappingFileLockException _) {
      // This JVM holds the lock, which is the same error for the caller.
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
    channel.close();
    throw new StorageException(
        "the data directory %s is in use by another server; stop that one, or give this one a directory of its own"
            .formatted(directory));
  }

  /** Reports the duration of each later file sync to {@code timer}, in nanoseconds. */
  public DiskDirectory withSyncTimer(LongConsumer timer) {
    syncNanosRecorder = timer;
    return this;
  }

  @Override
  public LogDirectory withSyncListener(Runnable listener) {
    return withSyncTimer(_ -> listener.run());
  }

  public DiskDirectory withSyncDelay(Duration delay) {
    syncDelay = delay;
    return this;
  }

  /**
   * Durably creates {@code directory} and its parents. Every level is synced, because an earlier
   * start may have created it and crashed before syncing it. A failure to sync an existing level is
   * ignored, because this server cannot have created a directory that it may not open.
   */
  private static void create(Path directory, DirectorySyncer syncer) throws IOException {
    Path existing = directory;
    while (existing != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    Files.createDirectories(directory);
    Path level = directory;
    for (Path parent = level.getParent(); parent != null; parent = level.getParent()) {
      if (existing != null && existing.startsWith(level)) {
        trySync(parent, syncer);
      } else {
        syncer.sync(parent);
      }
      level = parent;
    }
  }

  private static void trySync(Path directory, DirectorySyncer syncer) {
    try {
      syncer.sync(directory);
    } catch (IOException e) {
      LOG.debug("{} is not synced: {}", directory, e.toString());
    }
  }

  private static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public List<String> fileNames() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Override
  public LogFile create(String name) throws IOException {
    return open(
        name,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE);
  }

  @Override
  public LogFile open(String name) throws IOException {
    return open(name, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  private LogFile open(String name, OpenOption... options) throws IOException {
    return new DiskFile(FileChannel.open(path.resolve(name), options));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(path.resolve(from), path.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(path.resolve(name));
  }

  @Override
  public void sync() throws IOException {
    syncDirectory(path);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  private final class DiskFile implements LogFile {

    private final FileChannel channel;

    DiskFile(FileChannel channel) {
      this.channel = channel;
    }

    @Override
    public long sizeBytes() throws IOException {
      return channel.size();
    }

    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
      return channel.read(target, offset);
    }

    /** Returns a direct buffer, because the JDK copies a heap buffer before each write. */
    @Override
    public ByteBuffer allocateBuffer(int capacityBytes) {
      return ByteBuffer.allocateDirect(capacityBytes);
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      long next = offset;
      while (source.hasRemaining()) {
        next += channel.write(source, next);
      }
    }

    /**
     * Preallocates zeros, because a sync after a change of file size must also write that metadata.
     */
    @Override
    public long preallocate(long offset) throws IOException {
      write(ByteBuffer.allocate(PREALLOCATION_BYTES), offset);
      return offset + PREALLOCATION_BYTES;
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      channel.truncate(sizeBytes);
    }

    /** Syncs the data and only the metadata needed to read it back, such as the file size. */
    @Override
    public void sync() throws IOException {
      long startNanos = System.nanoTime();
      channel.force(false);
      if (syncDelay.isPositive()) {
        try {
          Thread.sleep(syncDelay);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw new ClosedByInterruptException(); // As an interrupted sync would.
        }
      }
      syncNanosRecorder.accept(System.nanoTime() - startNanos);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
