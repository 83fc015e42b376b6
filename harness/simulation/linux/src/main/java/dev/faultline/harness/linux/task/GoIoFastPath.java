package dev.faultline.harness.linux.task;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLRDHUP;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.PipeEnd;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Lets a Go program read and write its most recently used non-blocking descriptors without a ptrace
 * stop.
 *
 * <p>Before a thread runs, the readable data is copied to the {@link SharedPage}. The code there
 * serves reads from that copy and queues writes. Both take effect at the thread's next stop. No
 * other thread runs in between, so the delay cannot be observed.
 */
public final class GoIoFastPath {

  private static final int MAX_CACHED_FDS = 16;

  /** The virtual time that page.s charges for a read or a write. */
  private static final long CALL_NANOS = 200;

  // Offsets and sizes in the node's data area. They must match page.s.
  private static final int ELAPSED_OFFSET = 0;
  private static final int QUEUE_LENGTH_OFFSET = 96;
  private static final int FD_TABLE_OFFSET = 3072;
  private static final int QUEUE_OFFSET = 1 << 15;
  private static final int QUEUE_BYTES = 1 << 15;
  private static final int MAX_QUEUED_WRITE_BYTES = 8192;

  /** The highest offset in the write queue at which another write may be appended. */
  private static final int MAX_QUEUE_START = 24_560;

  private static final int INPUT_OFFSET = 1 << 16;
  private static final int INPUT_BYTES = 1 << 12;

  // A table entry has four ints: the descriptor, readable bytes, read state and writability.
  private static final int LENGTH_FIELD = 1;
  private static final int STATE_FIELD = 2;
  private static final int ACCEPTS_WRITES_FIELD = 3;
  private static final int INTS_PER_ENTRY = 4;
  private static final int HAS_DATA = 0;
  private static final int IS_EMPTY = 1;
  private static final int WAS_READ = 2;

  /**
   * The read state of a descriptor whose data is not in the page, so that a read needs a system
   * call.
   */
  private static final int IS_UNKNOWN = 3;

  private static final int NO_FD = -1;
  private static final int[] EMPTY_TABLE = new int[MAX_CACHED_FDS * INTS_PER_ENTRY];
  private static final int CLOSED_EVENTS = POLLRDHUP | POLLHUP | POLLERR;

  static {
    Arrays.fill(EMPTY_TABLE, NO_FD);
  }

  /** Receives each queued write after it has been applied. */
  interface WriteListener {
    void onWrite(int fd, byte[] data);
  }

  /** A cached descriptor and the file that it referred to. */
  private record CachedFd(int fd, OpenDescriptor cachedDescriptor) {}

  private final FdTable files;
  private final Refusals refusals;

  /** The cached descriptors, least recently used first. */
  private final List<CachedFd> cachedFds = new ArrayList<>(MAX_CACHED_FDS + 1);

  /** The version of {@link #files} against which the cache was last validated. */
  private int seenVersion;

  /**
   * A heap copy of the page's descriptor table. It is copied in bulk, which costs about as much as
   * a single off-heap access.
   */
  private final int[] table = new int[MAX_CACHED_FDS * INTS_PER_ENTRY];

  /** The descriptors whose writes stop for {@link #queueTrappedWrite} instead of being queued. */
  private final List<Integer> trappedFds = new ArrayList<>();

  GoIoFastPath(FdTable files, Refusals refusals) {
    this.refusals = refusals;
    this.files = files;
  }

  /** Marks {@code fd} as most recently used. Only non-blocking emulated files are cached. */
  public void markUsed(int fd) {
    int last = cachedFds.size() - 1;
    if (last >= 0 && cachedFds.get(last).fd == fd && seenVersion == files.version()) {
      return;
    }
    for (int i = 0; i <= last; i++) {
      if (cachedFds.get(i).fd == fd) {
        cachedFds.remove(i);
        break;
      }
    }
    if (files.get(fd) instanceof OpenDescriptor file && file.isNonBlocking()) {
      cachedFds.add(new CachedFd(fd, file));
      if (cachedFds.size() > MAX_CACHED_FDS) {
        cachedFds.removeFirst();
      }
    }
  }

  /** Writes the state and readable data of the cached descriptors to {@code page}. */
  void publish(MemorySegment page) {
    trappedFds.clear();
    if (seenVersion != files.version()) {
      seenVersion = files.version();
      cachedFds.removeIf(each -> files.get(each.fd) != each.cachedDescriptor);
    }
    System.arraycopy(EMPTY_TABLE, 0, table, 0, table.length);
    for (int index = 0; index < cachedFds.size(); ) {
      CachedFd each = cachedFds.get(index);
      if (each.cachedDescriptor.isNonBlocking()) {
        Descriptor file = each.cachedDescriptor.descriptor();
        int entry = index * INTS_PER_ENTRY;
        table[entry] = each.fd;
        table[entry + STATE_FIELD] = publishInput(page, index, file);
        boolean acceptsWrites =
            file instanceof StreamSocket socket && socket.hasRoomFor(QUEUE_BYTES);
        table[entry + ACCEPTS_WRITES_FIELD] = acceptsWrites ? 1 : 0;
        index++;
      } else {
        cachedFds.remove(index);
      }
    }
    MemorySegment.copy(table, 0, page, JAVA_INT, FD_TABLE_OFFSET, table.length);
  }

  /** Copies a file's readable data to the page if possible, and returns the entry's read state. */
  private int publishInput(MemorySegment page, int index, Descriptor file) {
    int ready = file.readyEvents();
    if ((ready & (POLLIN | CLOSED_EVENTS)) == 0) {
      return IS_EMPTY;
    }
    int length = file.available();
    boolean isStreamOrPipe = file instanceof StreamSocket || file instanceof PipeEnd;
    if (!isStreamOrPipe || (ready & CLOSED_EVENTS) != 0 || length == 0 || length > INPUT_BYTES) {
      return IS_UNKNOWN;
    }
    file.peek(page.asSlice(INPUT_OFFSET + (long) index * INPUT_BYTES, length).asByteBuffer());
    table[index * INTS_PER_ENTRY + LENGTH_FIELD] = length;
    return HAS_DATA;
  }

  /**
   * Makes the writes that {@code page} would queue stop instead, until the next {@link #publish}.
   */
  void trapWrites(MemorySegment page) {
    for (int entry = 0; entry < table.length; entry += INTS_PER_ENTRY) {
      long flagOffset = FD_TABLE_OFFSET + (long) (entry + ACCEPTS_WRITES_FIELD) * Integer.BYTES;
      if (page.get(JAVA_INT, flagOffset) == 1) {
        page.set(JAVA_INT, flagOffset, 0);
        trappedFds.add(table[entry]);
      }
    }
  }

  /**
   * Does what page.s would have done with a write that has stopped because of {@link #trapWrites}.
   * Returns false if it would have made a real system call, and otherwise true: the caller must
   * then skip the call, and let it return {@code length}.
   */
  boolean queueTrappedWrite(MemorySegment page, Tracee tracee, int fd, long address, long length) {
    int offset = page.get(JAVA_INT, QUEUE_LENGTH_OFFSET);
    if (!trappedFds.contains(fd)
        || length < 1
        || length > MAX_QUEUED_WRITE_BYTES
        || offset > MAX_QUEUE_START) {
      return false;
    }
    byte[] data = new byte[(int) length];
    if (tracee.readSome(address, data) != length) {
      return false;
    }
    page.set(JAVA_INT, QUEUE_OFFSET + offset, fd);
    page.set(JAVA_INT, QUEUE_OFFSET + offset + Integer.BYTES, data.length);
    MemorySegment.copy(
        data, 0, page, JAVA_BYTE, QUEUE_OFFSET + offset + 2L * Integer.BYTES, data.length);
    page.set(JAVA_INT, QUEUE_LENGTH_OFFSET, offset + queuedBytes(data.length));
    page.set(JAVA_LONG, ELAPSED_OFFSET, page.get(JAVA_LONG, ELAPSED_OFFSET) + CALL_NANOS);
    return true;
  }

  /** Returns the size of a write in the queue, including its header and padding. */
  private static int queuedBytes(int length) {
    return (2 * Integer.BYTES + length + Long.BYTES - 1) & -Long.BYTES;
  }

  /** Empties the descriptor table in {@code page}, so that every read and write stops. */
  void clear(MemorySegment page) {
    trappedFds.clear();
    MemorySegment.copy(EMPTY_TABLE, 0, page, JAVA_INT, FD_TABLE_OFFSET, EMPTY_TABLE.length);
  }

  /** Applies the reads and writes that the program made through {@code page} to the files. */
  void apply(MemorySegment page, WriteListener listener) {
    MemorySegment.copy(page, JAVA_INT, FD_TABLE_OFFSET, table, 0, table.length);
    for (int entry = 0; entry < table.length; entry += INTS_PER_ENTRY) {
      if (table[entry] != NO_FD && table[entry + STATE_FIELD] == WAS_READ) {
        page.set(
            JAVA_INT, FD_TABLE_OFFSET + (long) (entry + STATE_FIELD) * Integer.BYTES, IS_EMPTY);
        Descriptor file = cachedDescriptor(table[entry]);
        file.read(ByteBuffer.allocate(table[entry + LENGTH_FIELD]));
        if (file instanceof StreamSocket) {
          refusals.countNetworkRead();
        }
      }
    }
    int end = page.get(JAVA_INT, QUEUE_LENGTH_OFFSET);
    if (end == 0) {
      return;
    }
    page.set(JAVA_INT, QUEUE_LENGTH_OFFSET, 0);
    for (int offset = 0; offset < end; ) {
      int fd = page.get(JAVA_INT, QUEUE_OFFSET + offset);
      int length = page.get(JAVA_INT, QUEUE_OFFSET + offset + Integer.BYTES);
      byte[] data =
          page.asSlice(QUEUE_OFFSET + offset + 2L * Integer.BYTES, length).toArray(JAVA_BYTE);
      cachedDescriptor(fd).write(ByteBuffer.wrap(data));
      listener.onWrite(fd, data);
      offset += queuedBytes(length);
    }
  }

  private Descriptor cachedDescriptor(int fd) {
    for (CachedFd each : cachedFds) {
      if (each.fd == fd) {
        return each.cachedDescriptor.descriptor();
      }
    }
    throw new IllegalStateException(
        "file descriptor " + fd + " is not among the cached ones: " + cachedFds);
  }
}
