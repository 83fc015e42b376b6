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
  static final int USER = 1000;

  private static final int BLOCKS_OF_PAGE = 8;

  /** No node has such a late time by itself, and the real time is later. */
  private static final long REAL_NANOS = nanos(Instant.parse("2026-01-01T00:00:00Z"));

  /** The major number of a disk. */
  private static final int DISK = 8;

  /** A file as the kernel knows it. */
  private record Key(long device, long number) {}

  /** What programs know a file by, and when one of them has seen it first. */
  private record Seen(long number, long nanos) {}

  private final long bornNanos;
  private final int owner;

  /** The folders that it is in, which may have been made at the same moment. */
  private final Set<Key> around = new LinkedHashSet<>();

  private final Map<Key, Seen> seen = new LinkedHashMap<>();
  private final Map<Long, Integer> devices = new LinkedHashMap<>();

  /** Late times that programs have given to files themselves. */
  private final Map<Key, Long> given = new LinkedHashMap<>();

  /** Makes one for the machine whose programs write to {@code folder}. */
  FileMetadata(Path folder) throws IOException {
    this.bornNanos = nanos(((FileTime) Files.getAttribute(folder, "creationTime")).toInstant());
    this.owner = (int) Files.getAttribute(folder, "unix:uid");
    for (Path each = folder.getParent(); each != null; each = each.getParent()) {
      around.add(
          new Key(
              (long) Files.getAttribute(each, "unix:dev"),
              (long) Files.getAttribute(each, "unix:ino")));
    }
  }

  /** Gives what is in {@code folder} the permissions that most users give what they make. */
  static void permitAsUsual(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path each : (Iterable<Path>) all::iterator) {
        if (!Files.isSymbolicLink(each)) {
          String permissions = Files.isExecutable(each) ? "rwxr-xr-x" : "rw-r--r--";
          Files.setPosixFilePermissions(each, PosixFilePermissions.fromString(permissions));
        }
      }
    }
  }

  /** Replaces the owner and the group in a statx from a user namespace with the host's ids. */
  static void translateOwner(ByteBuffer state) {
    state.putInt(STX_UID, Credentials.hostUid(state.getInt(STX_UID)));
    state.putInt(STX_GID, Credentials.hostGid(state.getInt(STX_GID)));
  }

  private static long nanos(Instant time) {
    return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
  }

  private static long nanos(ByteBuffer state, int at) {
    return TimeUnit.SECONDS.toNanos(state.getLong(at)) + state.getInt(at + Long.BYTES);
  }

  /** Returns in one number, as struct stat has it, the major and minor one at {@code at}. */
  private static long device(ByteBuffer state, int at) {
    long minor = state.getInt(at + Integer.BYTES);
    return (minor & 0xff) | ((long) state.getInt(at) << 8) | ((minor & ~0xffL) << 12);
  }

  private static Key key(ByteBuffer state) {
    return new Key(device(state, STX_DEV_MAJOR), state.getLong(STX_INO));
  }

  /** Tells whether a program of this machine has made the file; {@code state} is its statx. */
  private boolean isOwn(ByteBuffer state) {
    return nanos(state, STX_BTIME) >= bornNanos && !around.contains(key(state));
  }

  /** Tells whether the file was written to since a program looked at it. */
  boolean isWritten(ByteBuffer state) {
    long nanos = nanos(state, STX_MTIME);
    return isOwn(state) && nanos >= REAL_NANOS && given.getOrDefault(key(state), 0L) != nanos;
  }

  /** Notes that a program has given the file its time itself. */
  void noteGiven(ByteBuffer state) {
    given.put(key(state), nanos(state, STX_MTIME));
  }

  /** Returns the number that programs know a file by. */
  long number(long onDevice, long number, long nowNanos) {
    return seen(new Key(onDevice, number), nowNanos).number;
  }

  private Seen seen(Key key, long nowNanos) {
    return seen.computeIfAbsent(key, _ -> new Seen(seen.size() + 2L, nowNanos));
  }

  /**
   * Makes {@code state} what programs are told.
   *
   * @param nowNanos the time of the node
   */
  void correct(ByteBuffer state, long nowNanos) {
    boolean isOwn = isOwn(state);
    long nanos = isWritten(state) ? nowNanos : nanos(state, STX_MTIME);
    int kind = state.getShort(STX_MODE) & S_IFMT;
    if (!isOwn && (kind != S_IFREG || nanos >= bornNanos)) {
      nanos = 0; // Others write there, too, or the kernel.
    }
    Seen known = seen(key(state), nanos);
    int place = devices.computeIfAbsent(device(state, STX_DEV_MAJOR), _ -> devices.size() + 1);
    if (isOwn || (owner != 0 && state.getInt(STX_UID) == owner)) {
      state.putInt(STX_UID, USER).putInt(STX_GID, USER);
    }
    if (kind == S_IFDIR) {
      state.putLong(STX_SIZE, PAGE_SIZE).putInt(STX_NLINK, isOwn ? state.getInt(STX_NLINK) : 2);
    }
    if (kind == S_IFDIR || isOwn) { // How much a file takes depends on the disk, and on the moment.
      state.putLong(STX_BLOCKS, Math.ceilDiv(state.getLong(STX_SIZE), PAGE_SIZE) * BLOCKS_OF_PAGE);
    }
    state.putLong(STX_INO, known.number).putInt(STX_DEV_MAJOR, DISK).putInt(STX_DEV_MINOR, place);
    state.putLong(STX_MNT_ID, place);
    for (int at : new int[] {STX_ATIME, STX_MTIME, STX_CTIME}) {
      put(state, at, nanos);
    }
    put(state, STX_BTIME, Math.min(known.nanos, nanos));
  }

  private static void put(ByteBuffer state, int at, long nanos) {
    long second = TimeUnit.SECONDS.toNanos(1);
    state.putLong(at, Math.floorDiv(nanos, second));
    state.putInt(at + Long.BYTES, (int) Math.floorMod(nanos, second));
  }

  /** Returns as struct stat what {@code state} tells as struct statx. */
  static ByteBuffer plain(ByteBuffer state) {
    ByteBuffer plain = Structs.room(SIZEOF_STAT);
    plain
        .putLong(device(state, STX_DEV_MAJOR))
        .putLong(state.getLong(STX_INO))
        .putLong(state.getInt(STX_NLINK));
    plain.putInt(Short.toUnsignedInt(state.getShort(STX_MODE)));
    plain.putInt(state.getInt(STX_UID)).putInt(state.getInt(STX_GID)).putInt(0);
    plain.putLong(device(state, STX_RDEV_MAJOR));
    plain
        .putLong(state.getLong(STX_SIZE))
        .putLong(state.getInt(STX_BLKSIZE))
        .putLong(state.getLong(STX_BLOCKS));
    for (int at : new int[] {STX_ATIME, STX_MTIME, STX_CTIME}) {
      plain.putLong(state.getLong(at)).putLong(state.getInt(at + Long.BYTES));
    }
    return plain;
  }
}
