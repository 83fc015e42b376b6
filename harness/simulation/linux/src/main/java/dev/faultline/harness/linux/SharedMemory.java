package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The System V shared memory segments of one machine. They survive a restart of its program, but
 * not a power loss.
 *
 * <p>The host's segments are created without a key, so a node finds only its own. This JVM attaches
 * each one and marks it for removal at once. Linux still lets programs attach it, and destroys it
 * when the last process detaches, even if Faultline is killed. See shmop(2), NOTES.
 */
final class SharedMemory implements AutoCloseable {

  // sys/ipc.h and sys/shm.h.
  private static final int FOR_ONE = 0;
  private static final int CREATE = 01000;
  private static final int EXCLUSIVE = 02000;
  private static final int REMOVE = 0;
  private static final int STATE = 2;
  private static final int SHM_RDONLY = 010000;
  private static final int SHM_DEST = 01000;
  private static final int S_IRUSR = 0400;

  // Of struct shmid_ds.
  private static final int STATE_BYTES = 112;
  private static final int MODE = 20;
  private static final int SIZE = 48;
  private static final int TIMES = 56;
  private static final int ATTACHED = 88;

  /** A segment by its key, its id on the host, and the address at which this JVM attached it. */
  private record Segment(int key, long kernelNumber, long size, long address) {}

  private final CLibrary library = new CLibrary();
  private final Map<Integer, Segment> segments = new LinkedHashMap<>();
  private int made;

  /** Finds or makes a part of memory, and returns its number or a negative error. */
  long get(Call call, int key, long size, int flags) {
    for (Map.Entry<Integer, Segment> each : segments.entrySet()) {
      if (key != FOR_ONE && each.getValue().key == key) {
        return (flags & CREATE) != 0 && (flags & EXCLUSIVE) != 0
            ? -Errno.EEXIST
            : size > each.getValue().size ? -Errno.EINVAL : each.getKey();
      }
    }
    if (key != FOR_ONE && (flags & CREATE) == 0) {
      return -Errno.ENOENT;
    }
    long number = call.ask(SystemCall.SHMGET, FOR_ONE, size, flags | CREATE | S_IRUSR);
    if (number < 0) {
      return number;
    }
    long address = library.call(SystemCall.SHMAT, number, 0, SHM_RDONLY);
    library.call(SystemCall.SHMCTL, number, REMOVE, 0);
    if (address < 0) {
      return address;
    }
    segments.put(made, new Segment(key, number, size, address));
    return made++;
  }

  /** Maps a part of memory, and returns where, or a negative error. */
  long attach(Call call, int number, long address, long flags) {
    Segment segment = segments.get(number);
    return segment == null
        ? -Errno.EINVAL
        : call.ask(SystemCall.SHMAT, segment.kernelNumber, address, flags);
  }

  /** Tells of a part of memory, changes or removes it. */
  long control(Call call, int number, int command, long at) throws BadAddressException {
    Segment segment = segments.get(number);
    if (segment == null) {
      return -Errno.EINVAL;
    }
    long result = call.ask(SystemCall.SHMCTL, segment.kernelNumber, command, at);
    if (result == 0 && command == REMOVE) {
      segments.remove(number);
      detach(segment);
    } else if (result == 0 && command == STATE) {
      ByteBuffer state = Structs.read(call, at, STATE_BYTES);
      for (int user = 1; user <= 4; user++) {
        state.putInt(user * Integer.BYTES, FileMetadata.USER);
      }
      state.putInt(0, segment.key).putLong(SIZE, segment.size);
      state.putInt(MODE, state.getInt(MODE) & ~SHM_DEST);
      state.putLong(ATTACHED, state.getLong(ATTACHED) - 1); // Without this JVM.
      for (int time = TIMES; time < ATTACHED; time += Long.BYTES) {
        state.putLong(time, 0); // And who has used it.
      }
      Structs.write(call, at, state);
    }
    return result;
  }

  /** Forgets all of it, as a machine does that loses its power. */
  @Override
  public void close() {
    segments.values().forEach(this::detach);
    segments.clear();
  }

  private void detach(Segment segment) {
    library.call(SystemCall.SHMDT, segment.address, 0, 0);
  }
}
