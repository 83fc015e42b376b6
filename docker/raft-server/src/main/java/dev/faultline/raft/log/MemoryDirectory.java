package dev.faultline.raft.log;

import com.google.common.collect.Maps;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory log directory that simulates a slow disk. Synced data becomes durable only at the
 * next {@link #completeSyncs}, and a crash before that tears the write at a random point. The
 * directory holds at most {@value #MAX_FILES} files, of which {@value #MAX_OPEN_FILES} can be open
 * at once. A log needs only a few, so a leak fails as it would on a real machine, but sooner.
 */
public final class MemoryDirectory implements LogDirectory {

  private static final int MAX_FILES = 10_000;
  private static final int MAX_OPEN_FILES = 100;
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  private final Path path;
  private Map<String, Content> filesByName = new TreeMap<>();
  private Map<String, Content> durableEntries = new TreeMap<>();
  private final List<Content> filesWithPendingSync = new ArrayList<>();
  private boolean directorySyncPending;
  private @Nullable String writeError;
  private @Nullable String syncError;
  private int syncCount;
  private Runnable onSync = () -> {};
  private @Nullable Consumer<String> onChange;

  /**
   * The directory entries after each unsynced change, in order. Recorded only while a change
   * listener is set.
   */
  private final List<Map<String, Content>> unsyncedListings = new ArrayList<>();

  /** The open files. A crash closes all of them. */
  private Set<OpenFile> open = new HashSet<>(); // Never iterated, so its order is irrelevant.

  private @Nullable Content damagedFile;
  private int damagedOffset;
  private int damagedBitMask;

  public MemoryDirectory(String name) {
    path = Path.of(name);
  }

  /** Makes later writes fail with the message {@code error}, or succeed again if it is null. */
  public void failWrites(@Nullable String error) {
    writeError = error;
  }

  /** Makes later file syncs fail with the message {@code error}, or succeed again if it is null. */
  public void failSyncs(@Nullable String error) {
    syncError = error;
  }

  public int syncCount() {
    return syncCount;
  }

  @Override
  public LogDirectory withSyncListener(Runnable listener) {
    onSync = listener;
    return this;
  }

  /**
   * Sets a listener that is called after each change to a file or directory entry, with a
   * description of the change. The listener may throw to simulate a power failure at that point.
   * While it is set, a sync takes effect without waiting for {@link #completeSyncs}, and a crash
   * keeps a prefix of the unsynced directory changes.
   *
   * @param listener the listener, or null to remove it
   */
  public void setChangeListener(@Nullable Consumer<String> listener) {
    onChange = listener;
  }

  private void onEntryChanged(String kind, String name) {
    if (onChange != null) {
      unsyncedListings.add(new TreeMap<>(filesByName));
      notifyChange(kind, name);
    }
  }

  private void notifyChange(String kind, String name) {
    if (onChange != null) {
      onChange.accept(kind + " " + NUMBER.matcher(name).replaceAll("#"));
    }
  }

  public void completeSyncs() {
    filesWithPendingSync.forEach(Content::makeDurable);
    filesWithPendingSync.clear();
    if (directorySyncPending) {
      persistEntries();
    }
  }

  private void persistEntries() {
    durableEntries = new TreeMap<>(filesByName);
    directorySyncPending = false;
    unsyncedListings.clear();
  }

  /** Discards all contents, as if the disk were replaced. No file may be open. */
  public void erase() {
    filesByName = new TreeMap<>();
    persistEntries();
    filesWithPendingSync.clear();
    damagedFile = null;
  }

  /**
   * Simulates a crash, which discards everything that is not durable except a random prefix of the
   * pending writes to each file.
   */
  public void crash(RandomGenerator random) {
    open = new HashSet<>();
    filesWithPendingSync.clear();
    int survivors = unsyncedListings.isEmpty() ? 0 : random.nextInt(unsyncedListings.size() + 1);
    filesByName =
        survivors == 0 ? new TreeMap<>(durableEntries) : unsyncedListings.get(survivors - 1);
    persistEntries();
    filesByName.values().forEach(content -> content.crash(random));
  }

  /**
   * Flips one bit of durable data, which {@link #repair} restores. The bit is always followed by a
   * later durable write, so that a reader can distinguish the corruption from a torn write. Does
   * nothing if there is no such bit.
   *
   * @param files selects the files that may be damaged, by name
   */
  public Optional<FlippedBit> damage(RandomGenerator random, Predicate<String> files) {
    for (Map.Entry<String, Content> file : filesByName.entrySet()) {
      Content content = file.getValue();
      if (damagedFile == null && content.corruptibleBytes > 0 && files.test(file.getKey())) {
        damagedFile = content;
        damagedOffset = random.nextInt(content.corruptibleBytes);
        damagedBitMask = 1 << random.nextInt(Byte.SIZE);
        content.flip(damagedOffset, damagedBitMask);
        return Optional.of(new FlippedBit(file.getKey(), damagedOffset));
      }
    }
    return Optional.empty();
  }

  /** The location of the byte in which {@link #damage} flipped a bit. */
  public record FlippedBit(String file, long offset) {}

  /** Returns whether a file that still exists has a flipped bit. */
  public boolean isDamaged() {
    return damagedFile != null && filesByName.containsValue(damagedFile);
  }

  public void repair() {
    if (damagedFile != null) {
      damagedFile.flip(damagedOffset, damagedBitMask);
      damagedFile = null;
    }
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public List<String> fileNames() {
    return List.copyOf(filesByName.keySet());
  }

  /** Returns the size of each file in bytes, keyed by name. */
  public Map<String, Integer> sizes() {
    return new TreeMap<>(Maps.transformValues(filesByName, content -> content.size));
  }

  @Override
  public LogFile create(String name) throws IOException {
    if (filesByName.size() >= MAX_FILES) {
      throw new IOException("No space left on device: it holds " + filesByName.size() + " files");
    }
    Content content = new Content();
    filesByName.put(name, content);
    onEntryChanged("create", name);
    return newHandle(name, content);
  }

  private LogFile newHandle(String name, Content content) throws IOException {
    if (open.size() >= MAX_OPEN_FILES) {
      throw new IOException("Too many open files: " + open.size());
    }
    OpenFile file = new OpenFile(name, content);
    open.add(file);
    return file;
  }

  @Override
  public LogFile open(String name) throws IOException {
    return newHandle(name, content(name));
  }

  private Content content(String name) throws FileNotFoundException {
    Content content = filesByName.get(name);
    if (content == null) {
      throw new FileNotFoundException(name);
    }
    return content;
  }

  @Override
  public void rename(String from, String to) throws FileNotFoundException {
    filesByName.put(to, content(from));
    filesByName.remove(from);
    onEntryChanged("rename to", to);
  }

  @Override
  public void delete(String name) {
    if (filesByName.remove(name) != null) {
      onEntryChanged("delete", name);
    }
  }

  @Override
  public void sync() {
    directorySyncPending = true;
    if (onChange != null) {
      persistEntries();
    }
  }

  @Override
  public void close() {}

  private static final class Content {

    private byte[] bytes = new byte[0];
    private int size;
    private int durableSize;

    /** A copy of the durable contents if some of them have been overwritten, otherwise null. */
    private byte @Nullable [] durable;

    /** The first offset at which the contents may differ from the durable contents. */
    private int changedFrom;

    /**
     * The offset of the last write that became durable in full. Corruption before it is detectable.
     */
    private int corruptibleBytes;

    void write(ByteBuffer source, int offset) {
      int length = source.remaining();
      if (offset < durableSize && durable == null) {
        durable = Arrays.copyOf(bytes, durableSize);
      }
      if (offset + length > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(offset + length, 2 * bytes.length));
      }
      source.get(bytes, offset, length);
      size = Math.max(size, offset + length);
      changedFrom = Math.min(changedFrom, offset);
    }

    void truncate(int newSize) {
      size = Math.min(size, newSize);
      changedFrom = Math.min(changedFrom, size);
      corruptibleBytes = 0; // The last write may have been truncated away.
    }

    void flip(int offset, int bitMask) {
      bytes[offset] ^= (byte) bitMask;
      if (durable != null) {
        durable[offset] ^= (byte) bitMask;
      }
    }

    void makeDurable() {
      if (size > changedFrom) {
        corruptibleBytes = changedFrom;
      }
      durable = null;
      durableSize = size;
      changedFrom = size;
    }

    void crash(RandomGenerator random) {
      int survivingBytes = changedFrom + random.nextInt(size - changedFrom + 1);
      if (survivingBytes > durableSize) {
        int previousCorruptibleBytes =
            corruptibleBytes; // A torn write does not advance corruptibleBytes.
        size = survivingBytes;
        makeDurable();
        corruptibleBytes = previousCorruptibleBytes;
      }
      if (durable != null) {
        System.arraycopy(durable, 0, bytes, 0, durableSize);
        durable = null;
      }
      size = durableSize;
      changedFrom = size;
    }
  }

  private final class OpenFile implements LogFile {

    private final String name;
    private final Content content;

    OpenFile(String name, Content content) {
      this.name = name;
      this.content = content;
    }

    @Override
    public long sizeBytes() {
      return content.size;
    }

    @Override
    public int read(ByteBuffer target, long offset) {
      int length = Math.min(target.remaining(), content.size - (int) offset);
      if (length <= 0) {
        return -1;
      }
      target.put(content.bytes, (int) offset, length);
      return length;
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      if (writeError != null) {
        throw new IOException(writeError);
      }
      content.write(source, (int) offset);
      notifyChange("write", name);
    }

    @Override
    public void truncate(long sizeBytes) {
      content.truncate((int) sizeBytes);
    }

    @Override
    public void sync() throws IOException {
      syncCount++;
      if (syncError != null) {
        throw new IOException(syncError);
      }
      filesWithPendingSync.add(content);
      if (onChange != null) {
        content.makeDurable();
      }
      onSync.run();
    }

    @Override
    public void close() {
      open.remove(this);
    }
  }
}
