package dev.faultline.harness.disk;

import com.google.common.collect.Range;
import com.sun.jna.LastErrorException;
import com.sun.jna.Memory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the kernel's FUSE requests for a node's disk. Messages are laid out as in {@code
 * linux/fuse.h}, protocol version 7.31. Unknown requests fail with ENOSYS, for which the kernel and
 * programs have fallbacks.
 *
 * <p>A single thread handles all requests, except that delayed syncs complete later on another
 * thread.
 */
final class FuseServer implements Runnable {

  private static final int LOOKUP = 1;
  private static final int FORGET = 2;
  private static final int GETATTR = 3;
  private static final int SETATTR = 4;
  private static final int READLINK = 5;
  private static final int SYMLINK = 6;
  private static final int MKNOD = 8;
  private static final int MKDIR = 9;
  private static final int UNLINK = 10;
  private static final int RMDIR = 11;
  private static final int RENAME = 12;
  private static final int LINK = 13;
  private static final int OPEN = 14;
  private static final int READ = 15;
  private static final int WRITE = 16;
  private static final int STATFS = 17;
  private static final int RELEASE = 18;
  private static final int FSYNC = 20;
  private static final int FLUSH = 25;
  private static final int INIT = 26;
  private static final int OPENDIR = 27;
  private static final int READDIR = 28;
  private static final int RELEASEDIR = 29;
  private static final int FSYNCDIR = 30;
  private static final int CREATE = 35;
  private static final int INTERRUPT = 36;
  private static final int DESTROY = 38;
  private static final int BATCH_FORGET = 42;
  private static final int FALLOCATE = 43;

  private static final int MAX_WRITE = 128 * 1024;
  private static final int BUFFER_BYTES = MAX_WRITE + 4096;

  /**
   * The limit and the congestion threshold for asynchronous requests. With the default of 9, a sync
   * that writes back several files skips the rest, which may include the canary.
   */
  private static final short MAX_BACKGROUND = Short.MAX_VALUE;

  private static final int BLOCK_BYTES = 4096;
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /** Byte offsets of the fields in a request. */
  private static final int OPCODE_OFFSET = 4;

  private static final int UNIQUE_OFFSET = 8;
  private static final int NODE_ID_OFFSET = 16;
  private static final int UID_OFFSET = 24;
  private static final int PID_OFFSET = 32;
  private static final int BODY_OFFSET = 40;

  private static final DiskFiles.Attributes CANARY_ATTRIBUTES =
      new DiskFiles.Attributes(0100600, BLOCK_BYTES, FileTime.fromMillis(0));

  private static final int OUT_HEADER_BYTES = 16;

  /** The position of {@code fuse_fsync_in.fsync_flags}, after the header and the file handle. */
  private static final int FSYNC_FLAGS_OFFSET = 48;

  private static final int FSYNC_FDATASYNC = 1;
  private static final int FATTR_MODE = 1;
  private static final int FATTR_SIZE = 1 << 3;
  private static final int FATTR_MTIME = 1 << 5;
  private static final int FALLOC_FL_KEEP_SIZE = 1;
  private static final int FALLOC_FL_PUNCH_HOLE = 2;

  private static final int O_DSYNC = 0x1000;

  /** A thread, which is 0 if it is in another PID namespace, and the file that it uses. */
  private record Writer(int thread, long nodeId) {
    static Writer of(ByteBuffer request) {
      return new Writer(request.getInt(PID_OFFSET), request.getLong(NODE_ID_OFFSET));
    }
  }

  /**
   * What each write with O_DSYNC has covered. The kernel follows it with an FSYNC without a range.
   */
  private final Map<Writer, Range<Long>> synchronousWrites = new HashMap<>();

  private final FuseMount mount;
  private final DiskFiles files;
  private final SyncDetector syncs;
  private final FileStore backingFileStore;
  private final Map<Long, List<String>> listingsByHandle = new HashMap<>();
  private long lastDirectoryHandle;

  FuseServer(FuseMount mount, DiskFiles files, SyncDetector syncs) throws IOException {
    this.mount = mount;
    this.syncs = syncs;
    this.files = files;
    this.backingFileStore = Files.getFileStore(files.fileByNodeId(DiskFiles.ROOT_ID).path());
  }

  @Override
  public void run() {
    try (Memory request = new Memory(BUFFER_BYTES);
        Memory reply = new Memory(BUFFER_BYTES)) {
      ByteBuffer in = request.getByteBuffer(0, BUFFER_BYTES).order(ByteOrder.nativeOrder());
      ByteBuffer out = reply.getByteBuffer(0, BUFFER_BYTES).order(ByteOrder.nativeOrder());
      for (int length; (length = mount.receive(request, BUFFER_BYTES)) >= 0; ) {
        in.clear().limit(length);
        out.clear().position(OUT_HEADER_BYTES);
        switch (in.getInt(OPCODE_OFFSET)) {
          case FORGET, BATCH_FORGET, INTERRUPT -> {} // These requests take no reply.
          case FSYNC, FSYNCDIR ->
              syncAndReplyAfterDelay(
                  in.getLong(NODE_ID_OFFSET),
                  in.getLong(UNIQUE_OFFSET),
                  synchronousWrites.remove(Writer.of(in)),
                  (in.getInt(FSYNC_FLAGS_OFFSET) & FSYNC_FDATASYNC) != 0);
          default -> {
            int error = perform(() -> dispatch(in, out));
            sendReply(
                reply,
                error == 0 ? out.position() : OUT_HEADER_BYTES,
                error,
                in.getLong(UNIQUE_OFFSET));
          }
        }
      }
    } finally {
      mount.closeDevice(); // Even after an error here, so that no node hangs forever.
    }
  }

  private void syncAndReplyAfterDelay(
      long nodeId, long requestId, @Nullable Range<Long> range, boolean isDataOnly) {
    Duration delay = files.state().syncDelay();
    Runnable sync =
        () -> {
          int error = perform(() -> files.sync(files.fileByNodeId(nodeId), range, isDataOnly));
          try (Memory reply = new Memory(OUT_HEADER_BYTES)) {
            sendReply(reply, OUT_HEADER_BYTES, error, requestId);
          }
        };
    if (delay.isZero()) {
      sync.run();
    } else {
      CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS).execute(sync);
    }
  }

  private interface Operation {
    void run() throws IOException;
  }

  /**
   * Runs {@code operation} under the disk's lock. Returns 0 on success, or the errno of the
   * failure.
   */
  private int perform(Operation operation) {
    synchronized (files) {
      try {
        operation.run();
        return 0;
      } catch (IOException | RuntimeException e) {
        return ErrorNumber.of(e);
      }
    }
  }

  private void sendReply(Memory reply, int length, int errno, long requestId) {
    reply.setInt(0, length);
    reply.setInt(4, -errno);
    reply.setLong(8, requestId);
    mount.send(reply, length);
  }

  private void dispatch(ByteBuffer in, ByteBuffer out) throws IOException {
    int opcode = in.getInt(OPCODE_OFFSET);
    if (opcode == INIT) {
      handleInit(in, out);
      return;
    }
    if (SyncDetector.isCanary(in.getLong(NODE_ID_OFFSET))) {
      dispatchForCanary(in, out);
      return;
    }
    DiskFile file =
        files.fileByNodeId(
            opcode == STATFS || opcode == DESTROY ? DiskFiles.ROOT_ID : in.getLong(NODE_ID_OFFSET));
    in.position(BODY_OFFSET);
    switch (opcode) {
      case LOOKUP -> lookUp(in, out, file, readString(in));
      case GETATTR -> putAttributes(in, out.putLong(0).putLong(0), file);
      case SETATTR -> {
        setattr(file, in);
        putAttributes(in, out.putLong(0).putLong(0), file);
      }
      case MKDIR -> {
        int mode = in.getInt(BODY_OFFSET);
        putEntry(
            in, out, files.createDirectory(file, readString(in.position(BODY_OFFSET + 8)), mode));
      }
      case CREATE -> {
        int mode = in.getInt(BODY_OFFSET + 4);
        DiskFile created = files.create(file, readString(in.position(BODY_OFFSET + 16)), mode);
        created.openHandle();
        putEntry(in, out, created);
        out.putLong(0).putLong(0);
      }
      case MKNOD -> {
        int mode = in.getInt(BODY_OFFSET);
        putEntry(in, out, files.create(file, readString(in.position(BODY_OFFSET + 16)), mode));
      }
      case SYMLINK -> putEntry(in, out, files.createSymlink(file, readString(in), readString(in)));
      case READLINK -> out.put(bytes(Files.readSymbolicLink(file.path()).toString()));
      case LINK -> {
        DiskFile linked = files.fileByNodeId(in.getLong());
        files.link(linked, file, readString(in));
        putEntry(in, out, linked);
      }
      case UNLINK, RMDIR -> files.delete(file, readString(in));
      case RENAME ->
          files.rename(file, files.fileByNodeId(in.getLong()), readString(in), readString(in));
      case OPEN -> {
        file.openHandle();
        out.putLong(0).putLong(0);
      }
      case RELEASE -> files.releaseHandle(file);
      case READ -> {
        out.limit(OUT_HEADER_BYTES + Math.min(in.getInt(BODY_OFFSET + 16), MAX_WRITE));
        file.read(out, in.getLong(BODY_OFFSET + 8));
      }
      case WRITE -> {
        int length = in.getInt(BODY_OFFSET + 16);
        long position = in.getLong(BODY_OFFSET + 8);
        files.write(file, in.position(BODY_OFFSET + 40), position);
        if ((in.getInt(BODY_OFFSET + 32) & O_DSYNC) != 0 && Writer.of(in).thread() != 0) {
          synchronousWrites.merge(
              Writer.of(in), Range.closed(position, position + length), Range::span);
        }
        out.putInt(length).putInt(0);
      }
      case FALLOCATE -> {
        long from = in.getLong(BODY_OFFSET + 8);
        long length = in.getLong(BODY_OFFSET + 16);
        switch (in.getInt(BODY_OFFSET + 24)) {
          case 0 -> files.allocate(file, from + length);
          case FALLOC_FL_KEEP_SIZE -> files.allocate(file, 0);
          case FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE -> files.punchHole(file, from, length);
          default -> throw new LastErrorException(ErrorNumber.EOPNOTSUPP);
        }
      }
      case STATFS -> {
        long free = files.state().full() ? 0 : backingFileStore.getUsableSpace() / BLOCK_BYTES;
        out.putLong(backingFileStore.getTotalSpace() / BLOCK_BYTES).putLong(free).putLong(free);
        out.putLong(1 << 30).putLong(1 << 30).putInt(BLOCK_BYTES).putInt(255).putInt(BLOCK_BYTES);
        out.put(new byte[28]);
      }
      case OPENDIR -> {
        listingsByHandle.put(++lastDirectoryHandle, DiskFiles.list(file));
        out.putLong(lastDirectoryHandle).putLong(0);
      }
      case READDIR -> readdir(in, out);
      case RELEASEDIR -> listingsByHandle.remove(in.getLong());
      case FLUSH, DESTROY -> {}
      default -> throw new UnsupportedOperationException("request " + opcode);
    }
  }

  private void lookUp(ByteBuffer in, ByteBuffer out, DiskFile directory, String name)
      throws IOException {
    OptionalLong canary = SyncDetector.nodeIdOf(name);
    if (canary.isPresent()) {
      out.putLong(canary.getAsLong()).put(new byte[32]);
      putAttributes(in, out, canary.getAsLong(), CANARY_ATTRIBUTES, 1);
    } else {
      putEntry(in, out, files.find(directory, name));
    }
  }

  /** A canary has no backing file, and no fault affects it. */
  private void dispatchForCanary(ByteBuffer in, ByteBuffer out) throws IOException {
    long nodeId = in.getLong(NODE_ID_OFFSET);
    switch (in.getInt(OPCODE_OFFSET)) {
      case GETATTR -> putAttributes(in, out.putLong(0).putLong(0), nodeId, CANARY_ATTRIBUTES, 1);
      case OPEN -> out.putLong(0).putLong(0);
      case READ -> out.put(new byte[BLOCK_BYTES]);
      case WRITE -> {
        syncs.onWriteback(nodeId);
        out.putInt(in.getInt(BODY_OFFSET + 16)).putInt(0);
      }
      case FLUSH, RELEASE -> {}
      // ENOSYS would disable the request for all files.
      default -> throw new LastErrorException(ErrorNumber.EOPNOTSUPP);
    }
  }

  private static void handleInit(ByteBuffer in, ByteBuffer out) {
    int readAhead = in.getInt(BODY_OFFSET + 8);
    int bigWrites = 1 << 5;
    out.putInt(7).putInt(31).putInt(readAhead).putInt(bigWrites);
    out.putShort(MAX_BACKGROUND).putShort(MAX_BACKGROUND).putInt(MAX_WRITE).putInt(1);
    out.put(new byte[36]);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Reads a NUL-terminated string. */
  private static String readString(ByteBuffer in) {
    int start = in.position();
    while (in.get() != 0) {}
    byte[] bytes = new byte[in.position() - 1 - start];
    in.get(start, bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private void setattr(DiskFile file, ByteBuffer in) throws IOException {
    int valid = in.getInt(BODY_OFFSET);
    if ((valid & FATTR_SIZE) != 0) {
      files.resize(file, in.getLong(BODY_OFFSET + 16));
    }
    if ((valid & FATTR_MODE) != 0) {
      DiskFiles.setMode(file, in.getInt(BODY_OFFSET + 68));
    }
    if ((valid & FATTR_MTIME) != 0) {
      Instant modifiedTime =
          Instant.ofEpochSecond(in.getLong(BODY_OFFSET + 40), in.getInt(BODY_OFFSET + 60));
      DiskFiles.setModifiedTime(file, FileTime.from(modifiedTime));
    }
  }

  /**
   * Writes a {@code fuse_entry_out} with zero cache timeouts. The kernel must not cache entries or
   * attributes, because a simulated power loss can roll them back.
   */
  private void putEntry(ByteBuffer in, ByteBuffer out, DiskFile file) throws IOException {
    out.putLong(file.id);
    out.put(new byte[32]);
    putAttributes(in, out, file);
  }

  private void putAttributes(ByteBuffer in, ByteBuffer out, DiskFile file) throws IOException {
    putAttributes(in, out, file.id, files.attributes(file), file.linkCount());
  }

  /**
   * Writes a {@code fuse_attr}. The requesting user is reported as the owner of every file, so that
   * a node can run as any user.
   */
  private static void putAttributes(
      ByteBuffer in, ByteBuffer out, long nodeId, DiskFiles.Attributes attributes, int linkCount) {
    long modifiedNanos = attributes.modifiedTime().to(TimeUnit.NANOSECONDS);
    long seconds = Math.floorDiv(modifiedNanos, NANOS_PER_SECOND);
    int nanos = (int) Math.floorMod(modifiedNanos, NANOS_PER_SECOND);
    out.putLong(nodeId)
        .putLong(attributes.sizeBytes())
        .putLong(Math.ceilDiv(attributes.sizeBytes(), 512));
    out.putLong(seconds).putLong(seconds).putLong(seconds);
    out.putInt(nanos).putInt(nanos).putInt(nanos);
    out.putInt(attributes.mode()).putInt(linkCount);
    out.putInt(in.getInt(UID_OFFSET)).putInt(in.getInt(UID_OFFSET + 4));
    out.putInt(0).putInt(BLOCK_BYTES).putInt(0);
  }

  private void readdir(ByteBuffer in, ByteBuffer out) {
    List<String> names = listingsByHandle.getOrDefault(in.getLong(BODY_OFFSET), List.of());
    int maxBytes = Math.min(in.getInt(BODY_OFFSET + 16), MAX_WRITE);
    for (int i = (int) in.getLong(BODY_OFFSET + 8); i < names.size(); i++) {
      byte[] name = bytes(names.get(i));
      int padding = -name.length & 7;
      if (out.position() - OUT_HEADER_BYTES + 24 + name.length + padding > maxBytes) {
        return;
      }
      out.putLong(1).putLong(i + 1).putInt(name.length).putInt(0).put(name);
      out.put(new byte[padding]);
    }
  }
}
