package dev.faultline.harness.disk;

import com.google.common.collect.Range;
import com.google.common.io.MoreFiles;
import com.sun.jna.LastErrorException;
import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.crash.DataFile;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The files of one node's disk, backed by a real directory, and the disk's current faults. Every
 * change is reported to a {@link CrashModel}. A sync is not forwarded to the host's disk, because
 * the data must survive only a crash of the node, not of the host.
 *
 * <p>Threads that serve FUSE requests must hold this object's monitor. The methods that the harness
 * calls acquire it themselves.
 */
final class DiskFiles {

  /**
   * Name of the file that the harness writes to probe the disk. It is hidden from directory
   * listings.
   */
  static final String PROBE_FILE_NAME = ".faultline-probe";

  static final long ROOT_ID = 1;

  private static final String MODE_ATTRIBUTE = "unix:mode";

  /** The mode reported for a file that is unlinked but still open. */
  private static final int DELETED_FILE_MODE = 0100600;

  private static final int S_IFREG = 0100000;
  private static final int S_IFMT = 0170000;
  private static final int ZERO_CHUNK_BYTES = 1 << 16;

  private final Map<Long, DiskFile> filesByNodeId = new HashMap<>();

  /** The files that have a name, by the inode number of their backing file. */
  private final Map<Long, DiskFile> filesByInode = new HashMap<>();

  /**
   * The stat(2) file types of sockets and FIFOs, by inode number. An entry outlives its file,
   * because a power loss can undo the removal.
   */
  private final Map<Long, Integer> specialTypes = new HashMap<>();

  private final CrashModel model;

  /** Tracks the probe file alone, so that syncing it commits none of the node's changes. */
  private final CrashModel probeModel;

  /** Whether the node has not started since the disk was mounted or erased. */
  private boolean isBeingSetUp = true;

  private long lastNodeId = ROOT_ID;
  private DiskState state = DiskState.HEALTHY;

  /**
   * When the node's current incarnation last received an injected error; holds null if it never
   * has.
   */
  private AtomicReference<Long> lastErrorNanos = new AtomicReference<>();

  private final RandomGenerator random;

  /**
   * Creates a disk backed by {@code directory}. {@code random} determines which unsynced writes
   * survive a power loss.
   */
  DiskFiles(Path directory, RandomGenerator random) throws IOException {
    this.random = random;
    this.model = new CrashModel(directory, CrashRules.standard(), DataFile::new);
    this.probeModel = new CrashModel(directory, CrashRules.standard(), DataFile::new);
    Path root = model.directory();
    filesByNodeId.put(ROOT_ID, new DiskFile(ROOT_ID, inodeAt(root), null, root.toString()));
  }

  private static long inodeAt(Path path) throws IOException {
    return (long) Files.getAttribute(path, "unix:ino", LinkOption.NOFOLLOW_LINKS);
  }

  private static boolean hasSameInodeAsPath(DiskFile file, Path path) throws IOException {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS) && inodeAt(path) == file.inode;
  }

  private CrashModel crashModelOf(DiskFile file) {
    return file.name().equals(PROBE_FILE_NAME) ? probeModel : model;
  }

  synchronized DiskState state() {
    return state;
  }

  synchronized void setState(DiskState next) {
    state = next;
  }

  /**
   * Returns whether the node received an injected error within the last {@code nanos} nanoseconds.
   */
  synchronized boolean hasReturnedErrorWithin(long nanos) {
    Long last = lastErrorNanos.get();
    return last != null && System.nanoTime() - last < nanos;
  }

  /**
   * Starts a new incarnation of the node. The returned supplier reports whether that incarnation
   * has received an injected error. The files that the harness has set up become durable.
   */
  synchronized BooleanSupplier beginIncarnation() throws IOException {
    if (isBeingSetUp) {
      model.syncAll();
      isBeingSetUp = false;
    }
    AtomicReference<Long> errorNanos = new AtomicReference<>();
    lastErrorNanos = errorNanos;
    return () -> errorNanos.get() != null;
  }

  /** Makes all changes durable, as syncfs(2) does. */
  synchronized void syncAll() throws IOException {
    model.keepAll("the node or its host called sync or syncfs, or the kernel wrote back all pages");
  }

  /** Returns the backing directory, to which injected faults do not apply. */
  Path directory() {
    return model.directory();
  }

  /** Damages a file in the backing directory, so that no power loss undoes it. */
  synchronized Optional<Damage> corrupt(Corruption corruption) throws IOException {
    model.forgetAll();
    return corruption.apply(directory());
  }

  /** Makes the erasure of the disk durable, so that no power loss brings the old files back. */
  synchronized void onErased() throws IOException {
    model.syncAll();
    specialTypes.clear();
    isBeingSetUp = true;
  }

  DiskFile fileByNodeId(long id) throws NoSuchFileException {
    DiskFile file = filesByNodeId.get(id);
    if (file == null) {
      throw new NoSuchFileException("file " + id);
    }
    return file;
  }

  /**
   * The attributes of a file.
   *
   * @param mode the file type and permissions, as in stat(2)
   */
  record Attributes(int mode, long sizeBytes, FileTime modifiedTime) {}

  Attributes attributes(DiskFile file) throws IOException {
    if (file.isDeleted()) {
      return new Attributes(DELETED_FILE_MODE, file.size(), FileTime.fromMillis(0));
    }
    Path path = file.path();
    BasicFileAttributes basic =
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    int mode = (int) Files.getAttribute(path, MODE_ATTRIBUTE, LinkOption.NOFOLLOW_LINKS);
    mode = (mode & ~S_IFMT) | specialTypes.getOrDefault(file.inode, mode & S_IFMT);
    return new Attributes(mode, basic.size(), basic.lastModifiedTime());
  }

  static void setMode(DiskFile file, int mode) throws IOException {
    Files.setAttribute(file.path(), MODE_ATTRIBUTE, mode & 07777);
  }

  static void setModifiedTime(DiskFile file, FileTime modifiedTime) throws IOException {
    Files.getFileAttributeView(file.path(), BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setTimes(modifiedTime, null, null);
  }

  /** Looks up {@code name} in {@code directory}. */
  DiskFile find(DiskFile directory, String name) throws IOException {
    DiskFile cached = directory.children.get(name);
    if (cached != null) {
      return cached;
    }
    if (!Files.exists(directory.path().resolve(name), LinkOption.NOFOLLOW_LINKS)) {
      throw new NoSuchFileException(name);
    }
    long inode = inodeAt(directory.path().resolve(name));
    DiskFile file = filesByInode.get(inode);
    if (file == null || !hasSameInodeAsPath(file, file.path())) {
      file = new DiskFile(++lastNodeId, inode, directory, name);
      filesByNodeId.put(file.id, file);
      filesByInode.put(inode, file);
    } else {
      file.link(directory, name);
    }
    directory.children.put(name, file);
    return file;
  }

  /** Announces the creation of an entry, and returns its path in the backing directory. */
  private Path beforeCreate(DiskFile directory, String name) throws IOException {
    requireSpace(name);
    Path path = directory.path().resolve(name);
    if (!name.equals(PROBE_FILE_NAME)) {
      model.beforeCreate(path);
    }
    return path;
  }

  /** Registers a file that has just been created, whose inode number may have been used before. */
  private DiskFile registerCreated(DiskFile directory, String name) throws IOException {
    long inode = inodeAt(directory.path().resolve(name));
    filesByInode.remove(inode);
    specialTypes.remove(inode);
    directory.children.remove(name);
    return find(directory, name);
  }

  /**
   * Creates a regular file, a socket or a FIFO. The kernel implements the latter two, so the
   * backing directory has only a regular file as a placeholder.
   *
   * @param mode the file type and permissions, as in stat(2)
   */
  DiskFile create(DiskFile directory, String name, int mode) throws IOException {
    Files.createFile(beforeCreate(directory, name));
    DiskFile file = registerCreated(directory, name);
    if ((mode & S_IFMT) != S_IFREG && (mode & S_IFMT) != 0) {
      specialTypes.put(file.inode, mode & S_IFMT);
    }
    setMode(file, mode);
    return file;
  }

  DiskFile createSymlink(DiskFile directory, String name, String target) throws IOException {
    Files.createSymbolicLink(beforeCreate(directory, name), Path.of(target));
    return registerCreated(directory, name);
  }

  /** Creates a hard link to {@code file}. */
  void link(DiskFile file, DiskFile directory, String name) throws IOException {
    Files.createLink(beforeCreate(directory, name), file.path());
    file.link(directory, name);
    directory.children.put(name, file);
  }

  DiskFile createDirectory(DiskFile parent, String name, int mode) throws IOException {
    Files.createDirectory(beforeCreate(parent, name));
    DiskFile directory = registerCreated(parent, name);
    setMode(directory, mode);
    return directory;
  }

  void delete(DiskFile directory, String name) throws IOException {
    Path path = directory.path().resolve(name);
    model.beforeRemove(path);
    Files.delete(path);
    onUnlinked(directory.children.remove(name), directory, name);
  }

  /**
   * Records the removal of a directory entry. A file without links is kept until it is closed. Its
   * data counts as durable from now on, so that the model does not hold on to its space.
   */
  private void onUnlinked(@Nullable DiskFile file, DiskFile directory, String name)
      throws IOException {
    if (file != null && !file.unlink(directory, name)) {
      file.markDeleted();
      filesByInode.remove(file.inode);
      crashModelOf(file).forget(file.inode);
      if (!file.isOpen()) {
        filesByNodeId.remove(file.id);
      }
    }
  }

  void releaseHandle(DiskFile file) throws IOException {
    file.releaseHandle();
    if (file.isDeleted() && !file.isOpen()) {
      filesByNodeId.remove(file.id);
    }
  }

  void rename(DiskFile oldDirectory, DiskFile newDirectory, String name, String newName)
      throws IOException {
    DiskFile file = find(oldDirectory, name);
    Path target = newDirectory.path().resolve(newName);
    model.beforeRename(oldDirectory.path().resolve(name), target);
    Files.move(oldDirectory.path().resolve(name), target, StandardCopyOption.ATOMIC_MOVE);
    if (file == newDirectory.children.get(newName)) {
      return; // Hard links to the same file: both remain. See rename(2).
    }
    oldDirectory.children.remove(name);
    onUnlinked(newDirectory.children.put(newName, file), newDirectory, newName);
    file.rename(oldDirectory, name, newDirectory, newName);
  }

  static List<String> list(DiskFile directory) throws IOException {
    return MoreFiles.listFiles(directory.path()).stream()
        .map(entry -> entry.getFileName().toString())
        .filter(name -> !name.equals(PROBE_FILE_NAME))
        .sorted()
        .toList();
  }

  void write(DiskFile file, ByteBuffer data, long position) throws IOException {
    requireSpace(file.name());
    if (!file.isDeleted()) {
      crashModelOf(file).beforeWrite(file.path(), position, data.remaining());
    }
    file.write(data, position);
  }

  void resize(DiskFile file, long newSizeBytes) throws IOException {
    if (!file.isDeleted()) {
      crashModelOf(file).beforeResize(file.path(), newSizeBytes);
    }
    file.resize(newSizeBytes);
  }

  /** Extends the file to at least {@code bytes}, as fallocate(2) does. */
  void allocate(DiskFile file, long bytes) throws IOException {
    requireSpace(file.name());
    if (bytes > file.size()) {
      resize(file, bytes);
    }
  }

  /** Emulates hole punching by writing zeros. The backing file keeps its blocks. */
  void punchHole(DiskFile file, long position, long length) throws IOException {
    long end = Math.min(position + length, file.size());
    for (long offset = position; offset < end; offset += ZERO_CHUNK_BYTES) {
      write(file, ByteBuffer.allocate((int) Math.min(ZERO_CHUNK_BYTES, end - offset)), offset);
    }
  }

  /** Syncs a file, or only {@code range} of it unless that is null. */
  void sync(DiskFile file, @Nullable Range<Long> range, boolean isDataOnly) throws IOException {
    CrashModel.Sync sync =
        range == null
            ? crashModelOf(file).beginSync(file.path(), file.inode, isDataOnly)
            : model.beginRangeSync(
                file.path(),
                file.inode,
                range.lowerEndpoint(),
                range.upperEndpoint() - range.lowerEndpoint(),
                isDataOnly);
    if (state.failing()) {
      // Only the caller gets the error, so the data must stay dirty for any other descriptor.
      if (!file.hasMultipleOpenHandles()) {
        crashModelOf(file).fail(sync);
      }
      throw recordInjectedError(file.name(), ErrorNumber.EIO);
    }
    crashModelOf(file).complete(sync);
  }

  /**
   * Throws ENOSPC if the disk is full. A full disk rejects even writes that overwrite existing
   * data.
   */
  private void requireSpace(String fileName) {
    if (state.full()) {
      throw recordInjectedError(fileName, ErrorNumber.ENOSPC);
    }
  }

  private LastErrorException recordInjectedError(String fileName, int errno) {
    if (!fileName.equals(PROBE_FILE_NAME)) {
      lastErrorNanos.set(System.nanoTime());
    }
    return new LastErrorException(errno);
  }

  /** Keeps the node's files as they are, and deletes those of the harness. */
  synchronized void close() throws IOException {
    model.close();
    probeModel.close();
    Files.deleteIfExists(fileByNodeId(ROOT_ID).path().resolve(PROBE_FILE_NAME));
  }

  /**
   * Simulates a power loss. With equal probability, it discards all unsynced writes or a random
   * part. The probe file always loses all, because it is used to verify the fault.
   */
  synchronized List<DiskLoss> losePower() throws IOException {
    List<DiskLoss> losses = model.losePower(random, /* losesAll= */ !random.nextBoolean());
    probeModel.losePower(random, /* losesAll= */ true);
    evictStaleEntries(fileByNodeId(ROOT_ID));
    return losses;
  }

  /** See {@link CrashModel#takeKeptWrites}. */
  synchronized List<String> takeKeptWrites() {
    return model.takeKeptWrites();
  }

  /**
   * Forgets the cached entries below {@code directory} that a power loss has changed. The kernel
   * caches none, so it looks the restored ones up again.
   */
  private void evictStaleEntries(DiskFile directory) throws IOException {
    for (String name : List.copyOf(directory.children.keySet())) {
      DiskFile child = Objects.requireNonNull(directory.children.get(name));
      Path path = directory.path().resolve(name);
      if (directory.isDeleted() || !hasSameInodeAsPath(child, path)) {
        onUnlinked(directory.children.remove(name), directory, name);
      }
      evictStaleEntries(child);
    }
  }
}
