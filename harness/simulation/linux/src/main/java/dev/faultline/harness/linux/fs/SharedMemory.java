package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Shm.IPC_CREAT;
import static dev.faultline.harness.linux.abi.Shm.IPC_EXCL;
import static dev.faultline.harness.linux.abi.Shm.IPC_PRIVATE;
import static dev.faultline.harness.linux.abi.Shm.IPC_RMID;
import static dev.faultline.harness.linux.abi.Shm.IPC_STAT;
import static dev.faultline.harness.linux.abi.Shm.SHM_ATIME;
import static dev.faultline.harness.linux.abi.Shm.SHM_DEST;
import static dev.faultline.harness.linux.abi.Shm.SHM_NATTCH;
import static dev.faultline.harness.linux.abi.Shm.SHM_PERM_MODE;
import static dev.faultline.harness.linux.abi.Shm.SHM_RDONLY;
import static dev.faultline.harness.linux.abi.Shm.SHM_SEGSZ;
import static dev.faultline.harness.linux.abi.Shm.SIZEOF_SHMID_DS;
import static dev.faultline.harness.linux.abi.Stat.S_IRUSR;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.StoppedThread;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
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
public final class SharedMemory implements AutoCloseable {

  /** A segment by its key, its id on the host, and the address at which this JVM attached it. */
  private record Segment(int key, long hostId, long size, long address) {}

  private final CLibrary library = new CLibrary();
  private final Map<Integer, Segment> segmentsByVirtualId = new LinkedHashMap<>();
  private int nextId;

  /** Implements shmget(2). Returns a virtual segment id or a negated errno. */
  public long shmget(StoppedThread call, int key, long size, int flags) {
    for (Map.Entry<Integer, Segment> each : segmentsByVirtualId.entrySet()) {
      if (key != IPC_PRIVATE && each.getValue().key == key) {
        return (flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0
            ? -Errno.EEXIST
            : size > each.getValue().size ? -Errno.EINVAL : each.getKey();
      }
    }
    if (key != IPC_PRIVATE && (flags & IPC_CREAT) == 0) {
      return -Errno.ENOENT;
    }
    long id = call.inject(SystemCall.SHMGET, IPC_PRIVATE, size, flags | IPC_CREAT | S_IRUSR);
    if (id < 0) {
      return id;
    }
    long address = library.call(SystemCall.SHMAT, id, 0, SHM_RDONLY);
    library.call(SystemCall.SHMCTL, id, IPC_RMID, 0);
    if (address < 0) {
      return address;
    }
    segmentsByVirtualId.put(nextId, new Segment(key, id, size, address));
    return nextId++;
  }

  /** Implements shmat(2). Returns the address or a negated errno. */
  public long shmat(StoppedThread call, int id, long address, long flags) {
    Segment segment = segmentsByVirtualId.get(id);
    return segment == null
        ? -Errno.EINVAL
        : call.inject(SystemCall.SHMAT, segment.hostId, address, flags);
  }

  /**
   * Implements shmctl(2). IPC_STAT hides the host's ids and timestamps, and reports {@code uid} and
   * {@code gid} as the owner and the creator.
   */
  public long shmctl(StoppedThread call, int id, int command, long buffer, int uid, int gid)
      throws BadAddressException {
    Segment segment = segmentsByVirtualId.get(id);
    if (segment == null) {
      return -Errno.EINVAL;
    }
    long result = call.inject(SystemCall.SHMCTL, segment.hostId, command, buffer);
    if (result == 0 && command == IPC_RMID) {
      segmentsByVirtualId.remove(id);
      detach(segment);
    } else if (result == 0 && command == IPC_STAT) {
      ByteBuffer state = Structs.read(call, buffer, SIZEOF_SHMID_DS);
      state.position(Integer.BYTES).putInt(uid).putInt(gid).putInt(uid).putInt(gid);
      state.putInt(0, segment.key).putLong(SHM_SEGSZ, segment.size);
      state.putInt(SHM_PERM_MODE, state.getInt(SHM_PERM_MODE) & ~SHM_DEST);
      state.putLong(SHM_NATTCH, state.getLong(SHM_NATTCH) - 1); // Do not count this JVM.
      for (int time = SHM_ATIME; time < SHM_NATTCH; time += Long.BYTES) {
        state.putLong(time, 0); // Clears the three timestamps, shm_cpid and shm_lpid.
      }
      Structs.write(call, buffer, state);
    }
    return result;
  }

  /** Discards all segments, as a power loss does. */
  @Override
  public void close() {
    segmentsByVirtualId.values().forEach(this::detach);
    segmentsByVirtualId.clear();
  }

  private void detach(Segment segment) {
    library.call(SystemCall.SHMDT, segment.address, 0, 0);
  }
}
