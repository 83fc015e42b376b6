package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Poll.POLLERR;
import static dev.faultline.harness.linux.abi.Poll.POLLHUP;
import static dev.faultline.harness.linux.abi.Poll.POLLIN;
import static dev.faultline.harness.linux.abi.Poll.POLLRDHUP;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.PipeEnd;
import dev.faultline.harness.unmodified.descriptors.StreamSocket;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The files that a Go program has used last. It reads and writes them without a stop: the code that
 * it has in {@link SharedPage} knows what there is to read, and keeps what is written until the
 * program stops next. Nobody else runs until then, so nobody can tell the difference.
 */
final class GoIoFastPath {

  private static final int MAX_FDS = 16;

  // Where the page has them; see page.s.
  private static final int QUEUED = 96;
  private static final int FILES = 3072;
  private static final int QUEUE = 1 << 15;
  private static final int QUEUE_BYTES = 1 << 15;
  private static final int INPUT = 1 << 16;
  private static final int INPUT_BYTES = 1 << 12;

  // What the page says of a file: its number, how much there is to read, and these.
  private static final int LENGTH = 1;
  private static final int STATE = 2;
  private static final int ACCEPTS_WRITES = 3;
  private static final int ENTRY = 4;
  private static final int HAS_DATA = 0;
  private static final int IS_EMPTY = 1;
  private static final int WAS_READ = 2;
  private static final int IS_UNKNOWN = 3;

  private static final int NONE = -1;
  private static final int[] NO_FILES = new int[MAX_FDS * ENTRY];
  private static final int CLOSED_EVENTS = POLLRDHUP | POLLHUP | POLLERR;

  static {
    Arrays.fill(NO_FILES, NONE);
  }

  /** Hears of what was written. */
  interface Writes {
    void written(int fd, byte[] data);
  }

  /** A file by one of its numbers. */
  private record Used(int number, OpenDescriptor file) {}

  private final FdTable files;

  /** The one that was used last at the end. */
  private final List<Used> used = new ArrayList<>(MAX_FDS + 1);

  /** The state of {@link #files} when it was looked last whether numbers mean what they did. */
  private int seenVersion;

  /**
   * What the page says of all files. It is copied as a whole: each access to memory that is not the
   * JVM's costs about as much.
   */
  private final int[] table = new int[MAX_FDS * ENTRY];

  GoIoFastPath(FdTable files) {
    this.files = files;
  }

  /** Notes that the program uses a file, and will most likely do so again. */
  void use(int fd) {
    int last = used.size() - 1;
    if (last >= 0 && used.get(last).number == fd && seenVersion == files.version()) {
      return;
    }
    for (int i = 0; i <= last; i++) {
      if (used.get(i).number == fd) {
        used.remove(i);
        break;
      }
    }
    if (files.get(fd) instanceof OpenDescriptor file && file.isNonBlocking()) {
      used.add(new Used(fd, file));
      if (used.size() > MAX_FDS) {
        used.removeFirst();
      }
    }
  }

  /** Tells {@code page} what is known when the program goes on. */
  void publish(MemorySegment page) {
    if (seenVersion != files.version()) {
      seenVersion = files.version();
      used.removeIf(each -> files.get(each.number) != each.file);
    }
    System.arraycopy(NO_FILES, 0, table, 0, table.length);
    for (int index = 0; index < used.size(); ) {
      Used each = used.get(index);
      if (each.file.isNonBlocking()) {
        Descriptor file = each.file.descriptor();
        int entry = index * ENTRY;
        table[entry] = each.number;
        table[entry + STATE] = state(page, index, file);
        boolean acceptsWrites = file instanceof StreamSocket socket && socket.takes(QUEUE_BYTES);
        table[entry + ACCEPTS_WRITES] = acceptsWrites ? 1 : 0;
        index++;
      } else {
        used.remove(index);
      }
    }
    MemorySegment.copy(table, 0, page, JAVA_INT, FILES, table.length);
  }

  private int state(MemorySegment page, int index, Descriptor file) {
    int ready = file.ready();
    if ((ready & (POLLIN | CLOSED_EVENTS)) == 0) {
      return IS_EMPTY;
    }
    int length = file.available();
    boolean isKnown = file instanceof StreamSocket || file instanceof PipeEnd;
    if (!isKnown || (ready & CLOSED_EVENTS) != 0 || length == 0 || length > INPUT_BYTES) {
      return IS_UNKNOWN;
    }
    file.peek(page.asSlice(INPUT + (long) index * INPUT_BYTES, length).asByteBuffer());
    table[index * ENTRY + LENGTH] = length;
    return HAS_DATA;
  }

  /** Forgets what {@code page} was told, as for another program. */
  static void clear(MemorySegment page) {
    MemorySegment.copy(NO_FILES, 0, page, JAVA_INT, FILES, NO_FILES.length);
  }

  /** Does what the program has done without a stop. */
  void apply(MemorySegment page, Writes writes) {
    MemorySegment.copy(page, JAVA_INT, FILES, table, 0, table.length);
    for (int entry = 0; entry < table.length; entry += ENTRY) {
      if (table[entry] != NONE && table[entry + STATE] == WAS_READ) {
        page.set(JAVA_INT, FILES + (long) (entry + STATE) * Integer.BYTES, IS_EMPTY);
        file(table[entry]).read(ByteBuffer.allocate(table[entry + LENGTH]));
      }
    }
    int end = page.get(JAVA_INT, QUEUED);
    if (end == 0) {
      return;
    }
    page.set(JAVA_INT, QUEUED, 0);
    for (int at = 0; at < end; ) {
      int fd = page.get(JAVA_INT, QUEUE + at);
      int length = page.get(JAVA_INT, QUEUE + at + Integer.BYTES);
      byte[] data = page.asSlice(QUEUE + at + 2L * Integer.BYTES, length).toArray(JAVA_BYTE);
      file(fd).write(ByteBuffer.wrap(data));
      writes.written(fd, data);
      at += (2 * Integer.BYTES + length + Long.BYTES - 1) & -Long.BYTES;
    }
  }

  private Descriptor file(int fd) {
    for (Used each : used) {
      if (each.number == fd) {
        return each.file.descriptor();
      }
    }
    throw new IllegalStateException(
        "file descriptor " + fd + " is not among the cached ones: " + used);
  }
}
