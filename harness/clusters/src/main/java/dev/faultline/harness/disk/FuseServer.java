package dev.faultline.harness.disk;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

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
  private static final int BLOCK_BYTES = 4096;
  private static final long NANOS = 1_000_000_000;

  /** Byte offsets of the fields in a request. */
  private static final int OPCODE = 4;

  private static final int UNIQUE = 8;
  private static final int FILE = 16;
  private static final int USER = 24;
  private static final int BODY = 40;

  private static final int OUT_HEADER_BYTES = 16;
  private static final int FATTR_MODE = 1;
  private static final int FATTR_SIZE = 1 << 3;
  private static final int FATTR_MTIME = 1 << 5;
  private static final int FALLOC_FL_KEEP_SIZE = 1;
  private static final int FALLOC_FL_PUNCH_HOLE = 2;

  private final FuseMount mount;
  private final DiskFiles files;
  private final FileStore store;
  private final Map<Long, List<String>> listings = new HashMap<>();
  private long lastListing;

  FuseServer(FuseMount mount, DiskFiles files) throws IOException {
    this.mount = mount;
    this.files = files;
    this.store = Files.getFileStore(files.file(DiskFiles.ROOT).path());
  }

  @Override
  public void run() {
    try (Memory request = new Memory(BUFFER_BYTES);
        Memory answer = new Memory(BUFFER_BYTES)) {
      ByteBuffer in = request.getByteBuffer(0, BUFFER_BYTES).order(ByteOrder.nativeOrder());
      ByteBuffer out = answer.getByteBuffer(0, BUFFER_BYTES).order(ByteOrder.nativeOrder());
      for (int length; (length = mount.receive(request, BUFFER_BYTES)) >= 0; ) {
        in.clear().limit(length);
        out.clear().position(OUT_HEADER_BYTES);
        switch (in.getInt(OPCODE)) {
          case FORGET, BATCH_FORGET, INTERRUPT -> {} // These requests take no reply.
          case FSYNC, FSYNCDIR -> sync(in.getLong(FILE), in.getLong(UNIQUE));
          default -> {
            int error = perform(() -> answer(in, out));
            send(answer, error == 0 ? out.position() : OUT_HEADER_BYTES, error, in.getLong(UNIQUE));
          }
        }
      }
    } finally {
      mount.abandon(); // Even after an error here, so that no node hangs forever.
    }
  }

  private void sync(long file, long unique) {
    Duration delay = files.state().syncDelay();
    Runnable sync =
        () -> {
          int error = perform(() -> files.sync(files.file(file)));
          try (Memory answer = new Memory(OUT_HEADER_BYTES)) {
            send(answer, OUT_HEADER_BYTES, error, unique);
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

  private void send(Memory answer, int length, int error, long unique) {
    answer.setInt(0, length);
    answer.setInt(4, -error);
    answer.setLong(8, unique);
    mount.send(answer, length);
  }

  private void answer(ByteBuffer in, ByteBuffer out) throws IOException {
    int opcode = in.getInt(OPCODE);
    if (opcode == INIT) {
      init(in, out);
      return;
    }
    DiskFile file =
        files.file(opcode == STATFS || opcode == DESTROY ? DiskFiles.ROOT : in.getLong(FILE));
    in.position(BODY);
    switch (opcode) {
      case LOOKUP -> putEntry(in, out, files.find(file, text(in)));
      case GETATTR -> putAttributes(in, out.putLong(0).putLong(0), file);
      case SETATTR -> {
        setattr(file, in);
        putAttributes(in, out.putLong(0).putLong(0), file);
      }
      case MKDIR -> {
        int mode = in.getInt(BODY);
        putEntry(in, out, files.createDirectory(file, text(in.position(BODY + 8)), mode));
      }
      case CREATE -> {
        int mode = in.getInt(BODY + 4);
        DiskFile created = files.create(file, text(in.position(BODY + 16)), mode);
        created.open();
        putEntry(in, out, created);
        out.putLong(0).putLong(0);
      }
      case MKNOD -> {
        int mode = in.getInt(BODY);
        putEntry(in, out, files.create(file, text(in.position(BODY + 16)), mode));
      }
      case SYMLINK -> putEntry(in, out, files.createLink(file, text(in), text(in)));
      case READLINK -> out.put(bytes(Files.readSymbolicLink(file.path()).toString()));
      case LINK -> {
        DiskFile linked = files.file(in.getLong());
        files.link(linked, file, text(in));
        putEntry(in, out, linked);
      }
      case UNLINK, RMDIR -> files.delete(file, text(in));
      case RENAME -> files.rename(file, files.file(in.getLong()), text(in), text(in));
      case OPEN -> {
        file.open();
        out.putLong(0).putLong(0);
      }
      case RELEASE -> files.release(file);
      case READ -> {
        out.limit(OUT_HEADER_BYTES + Math.min(in.getInt(BODY + 16), MAX_WRITE));
        file.read(out, in.getLong(BODY + 8));
      }
      case WRITE -> {
        int length = in.getInt(BODY + 16);
        files.write(file, in.position(BODY + 40), in.getLong(BODY + 8));
        out.putInt(length).putInt(0);
      }
      case FALLOCATE -> {
        long from = in.getLong(BODY + 8);
        long length = in.getLong(BODY + 16);
        switch (in.getInt(BODY + 24)) {
          case 0 -> files.reserve(file, from + length);
          case FALLOC_FL_KEEP_SIZE -> files.reserve(file, 0);
          case FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE -> files.punch(file, from, length);
          default -> throw new LastErrorException(ErrorNumber.EOPNOTSUPP);
        }
      }
      case STATFS -> {
        long free = files.state().full() ? 0 : store.getUsableSpace() / BLOCK_BYTES;
        out.putLong(store.getTotalSpace() / BLOCK_BYTES).putLong(free).putLong(free);
        out.putLong(1 << 30).putLong(1 << 30).putInt(BLOCK_BYTES).putInt(255).putInt(BLOCK_BYTES);
        out.put(new byte[28]);
      }
      case OPENDIR -> {
        listings.put(++lastListing, DiskFiles.list(file));
        out.putLong(lastListing).putLong(0);
      }
      case READDIR -> readdir(in, out);
      case RELEASEDIR -> listings.remove(in.getLong());
      case FLUSH, DESTROY -> {}
      default -> throw new UnsupportedOperationException("request " + opcode);
    }
  }

  private static void init(ByteBuffer in, ByteBuffer out) {
    int readAhead = in.getInt(BODY + 8);
    int bigWrites = 1 << 5;
    out.putInt(7).putInt(31).putInt(readAhead).putInt(bigWrites);
    out.putShort((short) 0).putShort((short) 0).putInt(MAX_WRITE).putInt(1);
    out.put(new byte[36]);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Reads a NUL-terminated string. */
  private static String text(ByteBuffer in) {
    int start = in.position();
    while (in.get() != 0) {}
    byte[] bytes = new byte[in.position() - 1 - start];
    in.get(start, bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private void setattr(DiskFile file, ByteBuffer in) throws IOException {
    int valid = in.getInt(BODY);
    if ((valid & FATTR_SIZE) != 0) {
      files.resize(file, in.getLong(BODY + 16));
    }
    if ((valid & FATTR_MODE) != 0) {
      DiskFiles.setMode(file, in.getInt(BODY + 68));
    }
    if ((valid & FATTR_MTIME) != 0) {
      Instant changed = Instant.ofEpochSecond(in.getLong(BODY + 40), in.getInt(BODY + 60));
      DiskFiles.setModifiedTime(file, FileTime.from(changed));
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

  /**
   * Writes a {@code fuse_attr}. The requesting user is reported as the owner of every file, so that
   * a node can run as any user.
   */
  private void putAttributes(ByteBuffer in, ByteBuffer out, DiskFile file) throws IOException {
    DiskFiles.Attributes known = files.attributes(file);
    long changedNanos = known.changed().to(TimeUnit.NANOSECONDS);
    long seconds = Math.floorDiv(changedNanos, NANOS);
    int nanos = (int) Math.floorMod(changedNanos, NANOS);
    out.putLong(file.id).putLong(known.sizeBytes()).putLong(Math.ceilDiv(known.sizeBytes(), 512));
    out.putLong(seconds).putLong(seconds).putLong(seconds);
    out.putInt(nanos).putInt(nanos).putInt(nanos);
    out.putInt(known.mode()).putInt(file.links());
    out.putInt(in.getInt(USER)).putInt(in.getInt(USER + 4));
    out.putInt(0).putInt(BLOCK_BYTES).putInt(0);
  }

  private void readdir(ByteBuffer in, ByteBuffer out) {
    List<String> names = listings.getOrDefault(in.getLong(BODY), List.of());
    int maxBytes = Math.min(in.getInt(BODY + 16), MAX_WRITE);
    for (int i = (int) in.getLong(BODY + 8); i < names.size(); i++) {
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
