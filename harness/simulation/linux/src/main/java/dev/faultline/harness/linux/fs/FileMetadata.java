package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STAT;
import static dev.faultline.harness.linux.abi.Stat.STX_ATIME;
import static dev.faultline.harness.linux.abi.Stat.STX_BLKSIZE;
import static dev.faultline.harness.linux.abi.Stat.STX_BLOCKS;
import static dev.faultline.harness.linux.abi.Stat.STX_BTIME;
import static dev.faultline.harness.linux.abi.Stat.STX_CTIME;
import static dev.faultline.harness.linux.abi.Stat.STX_DEV_MAJOR;
import static dev.faultline.harness.linux.abi.Stat.STX_DEV_MINOR;
import static dev.faultline.harness.linux.abi.Stat.STX_GID;
import static dev.faultline.harness.linux.abi.Stat.STX_INO;
import static dev.faultline.harness.linux.abi.Stat.STX_MNT_ID;
import static dev.faultline.harness.linux.abi.Stat.STX_MODE;
import static dev.faultline.harness.linux.abi.Stat.STX_MTIME;
import static dev.faultline.harness.linux.abi.Stat.STX_NLINK;
import static dev.faultline.harness.linux.abi.Stat.STX_RDEV_MAJOR;
import static dev.faultline.harness.linux.abi.Stat.STX_SIZE;
import static dev.faultline.harness.linux.abi.Stat.STX_UID;
import static dev.faultline.harness.linux.abi.Stat.S_IFDIR;
import static dev.faultline.harness.linux.abi.Stat.S_IFMT;
import static dev.faultline.harness.linux.abi.Stat.S_IFREG;

import dev.faultline.harness.linux.trace.Structs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the metadata of real files deterministic: inode and device numbers, owners, block counts
 * and timestamps do not depend on the host, the user or the date.
 *
 * <p>The kernel stamps a modified file with the host's time. When a program next calls stat(2),
 * that mtime is replaced with the node's time, on disk as well. An mtime from the host's clock
 * therefore means that the file has changed since the last stat.
 */
public final class FileMetadata {

  /**
   * The user and group id that programs outside containers see, whichever user started Faultline.
   */
  public static final int UID = 1000;

  private static final int BLOCKS_PER_PAGE = 8;

  /** Timestamps from here on come from the host's clock. Node clocks normally stay earlier. */
  private static final long HOST_TIME_THRESHOLD_NANOS =
      nanos(Instant.parse("2026-01-01T00:00:00Z"));

  /** The major device number reported for all files. */
  static final int DISK_MAJOR = 8;

  /** The host's identity of a file. */
  private record Key(long device, long inode) {}

  /** A file's virtual inode number, and its timestamp when a program first saw it. */
  private record VirtualInode(long inode, long firstSeenNanos) {}

  /**
   * The host's devices of a container's writable layer and volumes, and when the layer was created.
   */
  private record Layer(long device, long volumeDevice, long createdNanos) {}

  private @Nullable Layer layer;
  private final long dataDirectoryCreatedNanos;
  private final int dataDirectoryOwnerUid;

  /** The parents of the data directory, whose creation time may equal its own. */
  private final Set<Key> ancestors = new LinkedHashSet<>();

  private final Map<Key, VirtualInode> virtualInodes = new LinkedHashMap<>();
  private final Map<Long, Integer> virtualMinorsByHostDevice = new LinkedHashMap<>();
  private long lastInode = 1;
  private int lastMinor;

  /** The mtimes that programs set explicitly, which must not be mistaken for host time. */
  private final Map<Key, Long> explicitMtimes = new LinkedHashMap<>();

  /** The atimes that programs set explicitly. Any other file's atime equals its mtime. */
  private final Map<Key, Long> explicitAtimes = new LinkedHashMap<>();

  /** Creates the metadata for the machine whose data directory is {@code directory}. */
  FileMetadata(Path directory) throws IOException {
    this.dataDirectoryCreatedNanos =
        nanos(((FileTime) Files.getAttribute(directory, "creationTime")).toInstant());
    this.dataDirectoryOwnerUid = (int) Files.getAttribute(directory, "unix:uid");
    for (Path each = directory.getParent(); each != null; each = each.getParent()) {
      ancestors.add(
          new Key(
              (long) Files.getAttribute(each, "unix:dev"),
              (long) Files.getAttribute(each, "unix:ino")));
    }
  }

  /**
   * Notes that the machine has a new container. The kernel may reuse the previous one's device
   * number.
   */
  void setLayer(WritableLayer next) throws IOException {
    if (layer != null) {
      long previous = layer.device;
      for (Map<Key, ?> each : List.of(virtualInodes, explicitMtimes, explicitAtimes)) {
        each.keySet().removeIf(key -> key.device == previous);
      }
      virtualMinorsByHostDevice.remove(previous);
    }
    layer =
        new Layer(
            (long) Files.getAttribute(next.root(), "unix:dev"),
            (long) Files.getAttribute(next.upper(), "unix:dev"),
            nanos(next.creationTime()));
  }

  /** Sets all permissions below {@code directory} to 755 or 644, as with umask 022. */
  public static void normalizePermissions(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path each : (Iterable<Path>) all::iterator) {
        if (!Files.isSymbolicLink(each)) {
          String permissions = Files.isExecutable(each) ? "rwxr-xr-x" : "rw-r--r--";
          Files.setPosixFilePermissions(each, PosixFilePermissions.fromString(permissions));
        }
      }
    }
  }

  /** Replaces the owner and the group in a statx from a user namespace with the host's ids. */
  public static void translateOwner(ByteBuffer statx) {
    statx.putInt(STX_UID, Credentials.hostUid(statx.getInt(STX_UID)));
    statx.putInt(STX_GID, Credentials.hostGid(statx.getInt(STX_GID)));
  }

  /**
   * Makes a file belong to the simulated user and predate the node, regardless of its owner on the
   * host.
   */
  public static void markAsProjectFile(ByteBuffer statx) {
    statx.putInt(STX_UID, UID).putInt(STX_GID, UID);
    putTimestamp(statx, STX_BTIME, 0);
  }

  private static long nanos(Instant time) {
    return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
  }

  private static long nanos(ByteBuffer statx, int offset) {
    return TimeUnit.SECONDS.toNanos(statx.getLong(offset)) + statx.getInt(offset + Long.BYTES);
  }

  /**
   * Combines the major and minor number at {@code offset} into a {@code dev_t}, like makedev(3).
   */
  private static long device(ByteBuffer statx, int offset) {
    long minor = statx.getInt(offset + Integer.BYTES);
    return (minor & 0xff) | ((long) statx.getInt(offset) << 8) | ((minor & ~0xffL) << 12);
  }

  /** Returns whether {@code statx}, as the kernel has filled it, is that of {@code hostFile}. */
  public static boolean describes(ByteBuffer statx, Path hostFile) {
    try {
      return statx.getLong(STX_INO) == (long) Files.getAttribute(hostFile, "unix:ino")
          && device(statx, STX_DEV_MAJOR) == (long) Files.getAttribute(hostFile, "unix:dev");
    } catch (IOException _) {
      return false;
    }
  }

  private static Key key(ByteBuffer statx) {
    return new Key(device(statx, STX_DEV_MAJOR), statx.getLong(STX_INO));
  }

  /** Returns whether the file was created after the data directory, and so counts as the node's. */
  private boolean isCreatedByNode(ByteBuffer statx) {
    long device = device(statx, STX_DEV_MAJOR);
    if (layer != null && (device == layer.device || device == layer.volumeDevice)) {
      // An image may have been unpacked later, and a shared volume created earlier.
      return device == layer.volumeDevice || nanos(statx, STX_BTIME) >= layer.createdNanos;
    }
    return nanos(statx, STX_BTIME) >= dataDirectoryCreatedNanos && !ancestors.contains(key(statx));
  }

  /** Returns whether the file has been modified since a program last read its metadata. */
  public boolean hasHostMtime(ByteBuffer statx) {
    long nanos = nanos(statx, STX_MTIME);
    return isCreatedByNode(statx)
        && nanos >= HOST_TIME_THRESHOLD_NANOS
        && explicitMtimes.getOrDefault(key(statx), 0L) != nanos;
  }

  /** Remembers the file's current mtime as one that a program set with utimensat(2). */
  public void recordExplicitMtime(ByteBuffer statx) {
    explicitMtimes.put(key(statx), nanos(statx, STX_MTIME));
  }

  /** Remembers the file's current atime if a program has chosen it, and otherwise forgets it. */
  public void recordAtime(ByteBuffer statx, boolean isExplicit) {
    if (isExplicit) {
      explicitAtimes.put(key(statx), nanos(statx, STX_ATIME));
    } else {
      explicitAtimes.remove(key(statx));
    }
  }

  /** Returns a file's virtual inode number. Numbers are assigned in the order of first use. */
  public long virtualInode(long onDevice, long inode, long nowNanos) {
    return lookUpOrAssign(new Key(onDevice, inode), nowNanos).inode;
  }

  /** Returns the minor device number that programs see for the root of their container. */
  int layerMinor() {
    return virtualMinor(Objects.requireNonNull(layer).device);
  }

  /** Returns the minor device number that programs see for the volumes of their container. */
  int volumeMinor() {
    return virtualMinor(Objects.requireNonNull(layer).volumeDevice);
  }

  private int virtualMinor(long hostDevice) {
    return virtualMinorsByHostDevice.computeIfAbsent(hostDevice, _ -> ++lastMinor);
  }

  private VirtualInode lookUpOrAssign(Key key, long nowNanos) {
    return virtualInodes.computeIfAbsent(key, _ -> new VirtualInode(++lastInode, nowNanos));
  }

  /**
   * Rewrites the kernel's {@code struct statx} in place with the values that programs see.
   *
   * @param nowNanos the node's CLOCK_REALTIME
   */
  public void virtualize(ByteBuffer statx, long nowNanos) {
    boolean isCreatedByNode = isCreatedByNode(statx);
    long nanos = hasHostMtime(statx) ? nowNanos : nanos(statx, STX_MTIME);
    int type = statx.getShort(STX_MODE) & S_IFMT;
    if (!isCreatedByNode && (type != S_IFREG || nanos >= dataDirectoryCreatedNanos)) {
      nanos = 0; // The kernel or other host processes may change this timestamp.
    }
    if (hasHostMtime(statx)) {
      explicitAtimes.remove(key(statx));
    }
    long atimeNanos = explicitAtimes.getOrDefault(key(statx), nanos);
    VirtualInode known = lookUpOrAssign(key(statx), nanos);
    int minor = virtualMinor(device(statx, STX_DEV_MAJOR));
    if (isCreatedByNode
        || (dataDirectoryOwnerUid != 0 && statx.getInt(STX_UID) == dataDirectoryOwnerUid)) {
      statx.putInt(STX_UID, UID).putInt(STX_GID, UID);
    }
    if (type == S_IFDIR) {
      statx
          .putLong(STX_SIZE, PAGE_SIZE)
          .putInt(STX_NLINK, isCreatedByNode ? statx.getInt(STX_NLINK) : 2);
    }
    if (layer != null) {
      statx.putInt(STX_BLKSIZE, PAGE_SIZE);
    }
    if (type == S_IFDIR
        || layer != null
        || isCreatedByNode) { // The real block count depends on the file system and on writeback.
      statx.putLong(STX_BLOCKS, Math.ceilDiv(statx.getLong(STX_SIZE), PAGE_SIZE) * BLOCKS_PER_PAGE);
    }
    statx
        .putLong(STX_INO, known.inode)
        .putInt(STX_DEV_MAJOR, DISK_MAJOR)
        .putInt(STX_DEV_MINOR, minor);
    statx.putLong(STX_MNT_ID, minor);
    putTimestamp(statx, STX_ATIME, atimeNanos);
    putTimestamp(statx, STX_MTIME, nanos);
    putTimestamp(statx, STX_CTIME, nanos);
    putTimestamp(statx, STX_BTIME, Math.min(known.firstSeenNanos, nanos));
  }

  /** Sets the access, modification and change time in a {@code struct statx}. */
  public static void setTimes(ByteBuffer statx, long nanos) {
    for (int offset : new int[] {STX_ATIME, STX_MTIME, STX_CTIME}) {
      putTimestamp(statx, offset, nanos);
    }
  }

  private static void putTimestamp(ByteBuffer statx, int offset, long nanos) {
    long second = TimeUnit.SECONDS.toNanos(1);
    statx.putLong(offset, Math.floorDiv(nanos, second));
    statx.putInt(offset + Long.BYTES, (int) Math.floorMod(nanos, second));
  }

  /** Converts a {@code struct statx} to a {@code struct stat}. */
  public static ByteBuffer toStat(ByteBuffer statx) {
    ByteBuffer stat = Structs.allocate(SIZEOF_STAT);
    stat.putLong(device(statx, STX_DEV_MAJOR))
        .putLong(statx.getLong(STX_INO))
        .putLong(statx.getInt(STX_NLINK));
    stat.putInt(Short.toUnsignedInt(statx.getShort(STX_MODE)));
    stat.putInt(statx.getInt(STX_UID)).putInt(statx.getInt(STX_GID)).putInt(0);
    stat.putLong(device(statx, STX_RDEV_MAJOR));
    stat.putLong(statx.getLong(STX_SIZE))
        .putLong(statx.getInt(STX_BLKSIZE))
        .putLong(statx.getLong(STX_BLOCKS));
    for (int offset : new int[] {STX_ATIME, STX_MTIME, STX_CTIME}) {
      stat.putLong(statx.getLong(offset)).putLong(statx.getInt(offset + Long.BYTES));
    }
    return stat;
  }
}
