package dev.faultline.harness.disk;

import com.sun.jna.LastErrorException;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one node's disk, backed by a real directory, and the disk's current faults. A sync
 * is not forwarded to the host's disk, because the data must survive only a crash of the node, not
 * of the host.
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

  /** A generator that always returns zero, so that no unsynced block survives. */
  private static final RandomGenerator NOTHING = () -> 0;

  private static final String MODE = "unix:mode";

  /** The mode reported for a file that is unlinked but still open. */
  private static final int DELETED = 0100600;

  private static final int REGULAR = 0100000;
  private static final int TYPE = 0170000;
  private static final int ZEROS_AT_ONCE = 1 << 16;

  private final Map<Long, DiskFile> files = new HashMap<>();
  private long lastId = ROOT;
  private DiskState state = DiskState.GOOD;

  /**
   * When the node's current incarnation last received an injected error; holds null if it never
   * has.
   */
  private AtomicReference<Long> refusedNanos = new AtomicReference<>();

  private final RandomGenerator random;

  /**
   * Creates a disk backed by {@code directory}. {@code random} determines which unsynced writes
   * survive a power loss.
   */
  DiskFiles(Path directory, RandomGenerator random) {
    this.random = random;
    files.put(ROOT, new DiskFile(ROOT, null, directory.toString()));
  }

  synchronized DiskState state() {
    return state;
  }

  synchronized void become(DiskState next) {
    state = next;
  }

  /**
   * Returns whether the node received an injected error within the last {@code nanos} nanoseconds.
   */
  synchronized boolean hasRefusedWithin(long nanos) {
    Long last = refusedNanos.get();
    return last != null && System.nanoTime() - last < nanos;
  }

  /**
   * Starts a new incarnation of the node. The returned supplier reports whether that incarnation
   * has received an injected error.
   */
  synchronized BooleanSupplier beginLife() {
    AtomicReference<Long> inThisLife = new AtomicReference<>();
    refusedNanos = inThisLife;
    return () -> inThisLife.get() != null;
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
    if (file.special() != 0) {
      mode = (mode & ~TYPE) | file.special();
    }
    return new Attributes(mode, basic.size(), basic.lastModifiedTime());
  }

  static void setMode(DiskFile file, int mode) throws IOException {
    Files.setAttribute(file.path(), MODE, mode & 07777);
  }

  static void setChanged(DiskFile file, FileTime changed) throws IOException {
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
    return add(directory, name);
  }

  private DiskFile add(DiskFile directory, String name) {
    DiskFile file = new DiskFile(++lastId, directory, name);
    files.put(file.id, file);
    directory.children.put(name, file);
    return file;
  }

  /**
   * Creates a regular file, a socket or a FIFO. The kernel implements the latter two, so the
   * backing directory has only a regular file as a placeholder.
   *
   * @param mode the file type and permissions, as in stat(2)
   */
  DiskFile create(DiskFile directory, String name, int mode) throws IOException {
    requireRoom(name);
    Files.createFile(directory.path().resolve(name));
    DiskFile file = add(directory, name);
    file.becomeSpecial((mode & TYPE) == REGULAR ? 0 : mode & TYPE);
    setMode(file, mode);
    return file;
  }

  DiskFile createLink(DiskFile directory, String name, String target) throws IOException {
    requireRoom(name);
    Files.createSymbolicLink(directory.path().resolve(name), Path.of(target));
    return add(directory, name);
  }

  /** Creates a hard link to {@code file}. */
  void link(DiskFile file, DiskFile directory, String name) throws IOException {
    requireRoom(name);
    Files.createLink(directory.path().resolve(name), file.path());
    file.link(directory, name);
    directory.children.put(name, file);
  }

  DiskFile createDirectory(DiskFile parent, String name, int mode) throws IOException {
    requireRoom(name);
    Files.createDirectory(parent.path().resolve(name));
    DiskFile directory = add(parent, name);
    setMode(directory, mode);
    return directory;
  }

  void delete(DiskFile directory, String name) throws IOException {
    Files.delete(directory.path().resolve(name));
    forget(directory.children.remove(name), directory, name);
  }

  /** Records the removal of a directory entry. A file without links is kept until it is closed. */
  private void forget(@Nullable DiskFile file, DiskFile directory, String name) {
    if (file != null && !file.unlink(directory, name)) {
      file.delete();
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
    requireRoom(file.name());
    file.write(data, position);
  }

  /** Extends the file to at least {@code bytes}, as fallocate(2) does. */
  void reserve(DiskFile file, long bytes) throws IOException {
    requireRoom(file.name());
    if (bytes > file.size()) {
      file.resize(bytes);
    }
  }

  /** Emulates hole punching by writing zeros. The backing file keeps its blocks. */
  void punch(DiskFile file, long position, long length) throws IOException {
    long end = Math.min(position + length, file.size());
    for (long at = position; at < end; at += ZEROS_AT_ONCE) {
      write(file, ByteBuffer.allocate((int) Math.min(ZEROS_AT_ONCE, end - at)), at);
    }
  }

  void sync(DiskFile file) {
    if (state.failing()) {
      file.failToSync();
      throw refusal(file.name(), ErrorNumber.INPUT_OUTPUT);
    }
    file.sync();
  }

  /**
   * Throws ENOSPC if the disk is full. A full disk rejects even writes that overwrite existing
   * data.
   */
  private void requireRoom(String name) {
    if (state.full()) {
      throw refusal(name, ErrorNumber.NO_SPACE);
    }
  }

  private LastErrorException refusal(String name, int why) {
    if (!name.equals(PROBE)) {
      refusedNanos.set(System.nanoTime());
    }
    return new LastErrorException(why);
  }

  synchronized void deleteProbe() throws IOException {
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
    RandomGenerator kept = random.nextBoolean() ? random : NOTHING;
    for (DiskFile file : files.values()) {
      if (!file.isDeleted()) {
        file.loseUnsynced(file.name().equals(PROBE) ? NOTHING : kept);
      }
    }
  }
}
