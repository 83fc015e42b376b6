package dev.faultline.harness.disk;

import com.sun.jna.LastErrorException;
import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.crash.DataFile;
import dev.faultline.harness.crash.WritebackOrder;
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
import java.util.stream.Stream;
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
  static final String PROBE = ".faultline-probe";

  static final long ROOT = 1;

  private static final String MODE = "unix:mode";

  /** The mode reported for a file that is unlinked but still open. */
  private static final int DELETED = 0100600;

  private static final int REGULAR = 0100000;
  private static final int TYPE = 0170000;
  private static final int ZEROS_AT_ONCE = 1 << 16;

  private final Map<Long, DiskFile> files = new HashMap<>();

  /** The files that have a name, by the inode number of their backing file. */
  private final Map<Long, DiskFile> linked = new HashMap<>();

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

  private long lastId = ROOT;
  private DiskState state = DiskState.GOOD;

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
    this.model = new CrashModel(directory, WritebackOrder.ANY_ORDER, DataFile::new);
    this.probeModel = new CrashModel(directory, WritebackOrder.IN_ORDER, DataFile::new);
    Path root = model.directory();
    files.put(ROOT, new DiskFile(ROOT, inodeAt(root), null, root.toString()));
  }

  private static long inodeAt(Path path) throws IOException {
    return (long) Files.getAttribute(path, "unix:ino", LinkOption.NOFOLLOW_LINKS);
  }

  private static boolean isAt(DiskFile file, Path path) throws IOException {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS) && inodeAt(path) == file.inode;
  }

  private CrashModel modelOf(DiskFile file) {
    return file.name().equals(PROBE) ? probeModel : model;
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
    AtomicReference<Long> ofIncarnation = new AtomicReference<>();
    lastErrorNanos = ofIncarnation;
    return () -> ofIncarnation.get() != null;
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

  DiskFile file(long id) throws NoSuchFileException {
    DiskFile file = files.get(id);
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
  record Attributes(int mode, long sizeBytes, FileTime changed) {}

  Attributes attributes(DiskFile file) throws IOException {
    if (file.isDeleted()) {
      return new Attributes(DELETED, file.size(), FileTime.fromMillis(0));
    }
    Path path = file.path();
    BasicFileAttributes basic =
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    int mode = (int) Files.getAttribute(path, MODE, LinkOption.NOFOLLOW_LINKS);
    mode = (mode & ~TYPE) | specialTypes.getOrDefault(file.inode, mode & TYPE);
    return new Attributes(mode, basic.size(), basic.lastModifiedTime());
  }

  static void setMode(DiskFile file, int mode) throws IOException {
    Files.setAttribute(file.path(), MODE, mode & 07777);
  }

  static void setModifiedTime(DiskFile file, FileTime changed) throws IOException {
    Files.getFileAttributeView(file.path(), BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setTimes(changed, null, null);
  }

  /** Looks up {@code name} in {@code directory}. */
  DiskFile find(DiskFile directory, String name) throws IOException {
    DiskFile known = directory.children.get(name);
    if (known != null) {
      return known;
    }
    if (!Files.exists(directory.path().resolve(name), LinkOption.NOFOLLOW_LINKS)) {
      throw new NoSuchFileException(name);
    }
    long inode = inodeAt(directory.path().resolve(name));
    DiskFile file = linked.get(inode);
    if (file == null || !isAt(file, file.path())) {
      file = new DiskFile(++lastId, inode, directory, name);
      files.put(file.id, file);
      linked.put(inode, file);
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
    if (!name.equals(PROBE)) {
      model.beforeCreate(path);
    }
    return path;
  }

  /** Registers a file that has just been created, whose inode number may have been used before. */
  private DiskFile created(DiskFile directory, String name) throws IOException {
    long inode = inodeAt(directory.path().resolve(name));
    linked.remove(inode);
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
    DiskFile file = created(directory, name);
    if ((mode & TYPE) != REGULAR && (mode & TYPE) != 0) {
      specialTypes.put(file.inode, mode & TYPE);
    }
    setMode(file, mode);
    return file;
  }

  DiskFile createLink(DiskFile directory, String name, String target) throws IOException {
    Files.createSymbolicLink(beforeCreate(directory, name), Path.of(target));
    return created(directory, name);
  }

  /** Creates a hard link to {@code file}. */
  void link(DiskFile file, DiskFile directory, String name) throws IOException {
    Files.createLink(beforeCreate(directory, name), file.path());
    file.link(directory, name);
    directory.children.put(name, file);
  }

  DiskFile createDirectory(DiskFile parent, String name, int mode) throws IOException {
    Files.createDirectory(beforeCreate(parent, name));
    DiskFile directory = created(parent, name);
    setMode(directory, mode);
    return directory;
  }

  void delete(DiskFile directory, String name) throws IOException {
    Path path = directory.path().resolve(name);
    model.beforeRemove(path);
    Files.delete(path);
    forget(directory.children.remove(name), directory, name);
  }

  /**
   * Records the removal of a directory entry. A file without links is kept until it is closed. Its
   * data counts as durable from now on, so that the model does not hold on to its space.
   */
  private void forget(@Nullable DiskFile file, DiskFile directory, String name) throws IOException {
    if (file != null && !file.unlink(directory, name)) {
      file.delete();
      linked.remove(file.inode);
      modelOf(file).forget(file.inode);
      if (!file.isOpen()) {
        files.remove(file.id);
      }
    }
  }

  void release(DiskFile file) throws IOException {
    file.release();
    if (file.isDeleted() && !file.isOpen()) {
      files.remove(file.id);
    }
  }

  void rename(DiskFile from, DiskFile to, String name, String newName) throws IOException {
    DiskFile file = find(from, name);
    Path target = to.path().resolve(newName);
    model.beforeRename(from.path().resolve(name), target);
    Files.move(from.path().resolve(name), target, StandardCopyOption.ATOMIC_MOVE);
    if (file == to.children.get(newName)) {
      return; // Hard links to the same file: both remain. See rename(2).
    }
    from.children.remove(name);
    forget(to.children.put(newName, file), to, newName);
    file.rename(from, name, to, newName);
  }

  static List<String> list(DiskFile directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory.path())) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> !name.equals(PROBE))
          .sorted()
          .toList();
    }
  }

  void write(DiskFile file, ByteBuffer data, long position) throws IOException {
    requireSpace(file.name());
    if (!file.isDeleted()) {
      modelOf(file).beforeWrite(file.path(), position, data.remaining());
    }
    file.write(data, position);
  }

  void resize(DiskFile file, long bytes) throws IOException {
    if (!file.isDeleted()) {
      modelOf(file).beforeResize(file.path(), bytes);
    }
    file.resize(bytes);
  }

  /** Extends the file to at least {@code bytes}, as fallocate(2) does. */
  void reserve(DiskFile file, long bytes) throws IOException {
    requireSpace(file.name());
    if (bytes > file.size()) {
      resize(file, bytes);
    }
  }

  /** Emulates hole punching by writing zeros. The backing file keeps its blocks. */
  void punch(DiskFile file, long position, long length) throws IOException {
    long end = Math.min(position + length, file.size());
    for (long at = position; at < end; at += ZEROS_AT_ONCE) {
      write(file, ByteBuffer.allocate((int) Math.min(ZEROS_AT_ONCE, end - at)), at);
    }
  }

  void sync(DiskFile file) throws IOException {
    CrashModel.Sync sync = modelOf(file).beginSync(file.path(), file.inode);
    if (state.failing()) {
      modelOf(file).fail(sync);
      throw injectedError(file.name(), ErrorNumber.EIO);
    }
    modelOf(file).complete(sync);
  }

  /**
   * Throws ENOSPC if the disk is full. A full disk rejects even writes that overwrite existing
   * data.
   */
  private void requireSpace(String name) {
    if (state.full()) {
      throw injectedError(name, ErrorNumber.ENOSPC);
    }
  }

  private LastErrorException injectedError(String name, int errno) {
    if (!name.equals(PROBE)) {
      lastErrorNanos.set(System.nanoTime());
    }
    return new LastErrorException(errno);
  }

  /** Keeps the node's files as they are, and deletes those of the harness. */
  synchronized void close() throws IOException {
    model.close();
    probeModel.close();
    Files.deleteIfExists(file(ROOT).path().resolve(PROBE));
  }

  /**
   * Simulates a power loss if the disk is set to lose unsynced writes. With equal probability, it
   * discards all of them or a random part. The probe file always loses all, because it is used to
   * verify the fault.
   */
  synchronized void nodeIsGone() throws IOException {
    if (!state.forgetful()) {
      return;
    }
    model.losePower(random, /* losesAll= */ !random.nextBoolean());
    probeModel.losePower(random, /* losesAll= */ true);
    forgetUndoneNames(file(ROOT));
  }

  /**
   * Forgets the cached entries below {@code directory} that a power loss has changed. The kernel
   * caches none, so it looks the restored ones up again.
   */
  private void forgetUndoneNames(DiskFile directory) throws IOException {
    for (String name : List.copyOf(directory.children.keySet())) {
      DiskFile child = Objects.requireNonNull(directory.children.get(name));
      Path path = directory.path().resolve(name);
      if (directory.isDeleted() || !isAt(child, path)) {
        forget(directory.children.remove(name), directory, name);
      }
      forgetUndoneNames(child);
    }
  }
}
