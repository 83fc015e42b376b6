package dev.faultline.harness.linux;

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

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What a machine tells of its files beside their contents: the same in each run of a seed, whoever
 * makes it, and whenever.
 *
 * <p>A real disk gives a file the real time when it is written to. We give it the time of the node
 * when a program looks, and write that to the disk. So a real time says that the file was written
 * to since the last look.
 */
final class FileMetadata {

  /** The user and the group that programs have, whoever has started them. */
  static final int UID = 1000;

  private static final int BLOCKS_PER_PAGE = 8;

  /** No node has such a late time by itself, and the real time is later. */
  private static final long HOST_TIME_THRESHOLD_NANOS =
      nanos(Instant.parse("2026-01-01T00:00:00Z"));

  /** The major number of a disk. */
  private static final int DISK_MAJOR = 8;

  /** A file as the kernel knows it. */
  private record Key(long device, long inode) {}

  /** What programs know a file by, and when one of them has seen it first. */
  private record Seen(long inode, long nanos) {}

  private final long createdNanos;
  private final int owner;

  /** The folders that it is in, which may have been made at the same moment. */
  private final Set<Key> ancestors = new LinkedHashSet<>();

  private final Map<Key, Seen> seen = new LinkedHashMap<>();
  private final Map<Long, Integer> devices = new LinkedHashMap<>();

  /** Late times that programs have given to files themselves. */
  private final Map<Key, Long> explicitMtimes = new LinkedHashMap<>();

  /** Makes one for the machine whose programs write to {@code folder}. */
  FileMetadata(Path directory) throws IOException {
    this.createdNanos =
        nanos(((FileTime) Files.getAttribute(directory, "creationTime")).toInstant());
    this.owner = (int) Files.getAttribute(directory, "unix:uid");
    for (Path each = directory.getParent(); each != null; each = each.getParent()) {
      ancestors.add(
          new Key(
              (long) Files.getAttribute(each, "unix:dev"),
              (long) Files.getAttribute(each, "unix:ino")));
    }
  }

  /** Gives what is in {@code folder} the permissions that most users give what they make. */
  static void normalizePermissions(Path directory) throws IOException {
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
  static void translateOwner(ByteBuffer statx) {
    statx.putInt(STX_UID, Credentials.hostUid(statx.getInt(STX_UID)));
    statx.putInt(STX_GID, Credentials.hostGid(statx.getInt(STX_GID)));
  }

  private static long nanos(Instant time) {
    return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
  }

  private static long nanos(ByteBuffer statx, int offset) {
    return TimeUnit.SECONDS.toNanos(statx.getLong(offset)) + statx.getInt(offset + Long.BYTES);
  }

  /** Returns in one number, as struct stat has it, the major and minor one at {@code at}. */
  private static long device(ByteBuffer statx, int offset) {
    long minor = statx.getInt(offset + Integer.BYTES);
    return (minor & 0xff) | ((long) statx.getInt(offset) << 8) | ((minor & ~0xffL) << 12);
  }

  private static Key key(ByteBuffer statx) {
    return new Key(device(statx, STX_DEV_MAJOR), statx.getLong(STX_INO));
  }

  /** Tells whether a program of this machine has made the file; {@code state} is its statx. */
  private boolean isCreatedByNode(ByteBuffer statx) {
    return nanos(statx, STX_BTIME) >= createdNanos && !ancestors.contains(key(statx));
  }

  /** Tells whether the file was written to since a program looked at it. */
  boolean hasHostMtime(ByteBuffer statx) {
    long nanos = nanos(statx, STX_MTIME);
    return isCreatedByNode(statx)
        && nanos >= HOST_TIME_THRESHOLD_NANOS
        && explicitMtimes.getOrDefault(key(statx), 0L) != nanos;
  }

  /** Notes that a program has given the file its time itself. */
  void recordExplicitMtime(ByteBuffer statx) {
    explicitMtimes.put(key(statx), nanos(statx, STX_MTIME));
  }

  /** Returns the number that programs know a file by. */
  long virtualInode(long onDevice, long inode, long nowNanos) {
    return seen(new Key(onDevice, inode), nowNanos).inode;
  }

  private Seen seen(Key key, long nowNanos) {
    return seen.computeIfAbsent(key, _ -> new Seen(seen.size() + 2L, nowNanos));
  }

  /**
   * Makes {@code state} what programs are told.
   *
   * @param nowNanos the time of the node
   */
  void virtualize(ByteBuffer statx, long nowNanos) {
    boolean isCreatedByNode = isCreatedByNode(statx);
    long nanos = hasHostMtime(statx) ? nowNanos : nanos(statx, STX_MTIME);
    int type = statx.getShort(STX_MODE) & S_IFMT;
    if (!isCreatedByNode && (type != S_IFREG || nanos >= createdNanos)) {
      nanos = 0; // Others write there, too, or the kernel.
    }
    Seen known = seen(key(statx), nanos);
    int minor = devices.computeIfAbsent(device(statx, STX_DEV_MAJOR), _ -> devices.size() + 1);
    if (isCreatedByNode || (owner != 0 && statx.getInt(STX_UID) == owner)) {
      statx.putInt(STX_UID, UID).putInt(STX_GID, UID);
    }
    if (type == S_IFDIR) {
      statx
          .putLong(STX_SIZE, PAGE_SIZE)
          .putInt(STX_NLINK, isCreatedByNode ? statx.getInt(STX_NLINK) : 2);
    }
    if (type == S_IFDIR
        || isCreatedByNode) { // How much a file takes depends on the disk, and on the moment.
      statx.putLong(STX_BLOCKS, Math.ceilDiv(statx.getLong(STX_SIZE), PAGE_SIZE) * BLOCKS_PER_PAGE);
    }
    statx
        .putLong(STX_INO, known.inode)
        .putInt(STX_DEV_MAJOR, DISK_MAJOR)
        .putInt(STX_DEV_MINOR, minor);
    statx.putLong(STX_MNT_ID, minor);
    for (int offset : new int[] {STX_ATIME, STX_MTIME, STX_CTIME}) {
      putTimestamp(statx, offset, nanos);
    }
    putTimestamp(statx, STX_BTIME, Math.min(known.nanos, nanos));
  }

  private static void putTimestamp(ByteBuffer statx, int offset, long nanos) {
    long second = TimeUnit.SECONDS.toNanos(1);
    statx.putLong(offset, Math.floorDiv(nanos, second));
    statx.putInt(offset + Long.BYTES, (int) Math.floorMod(nanos, second));
  }

  /** Returns as struct stat what {@code state} tells as struct statx. */
  static ByteBuffer toStat(ByteBuffer statx) {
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
