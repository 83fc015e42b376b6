package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Sem.GETALL;
import static dev.faultline.harness.linux.abi.Sem.GETNCNT;
import static dev.faultline.harness.linux.abi.Sem.GETVAL;
import static dev.faultline.harness.linux.abi.Sem.GETZCNT;
import static dev.faultline.harness.linux.abi.Sem.IPC_SET;
import static dev.faultline.harness.linux.abi.Sem.SEMMSL;
import static dev.faultline.harness.linux.abi.Sem.SEMOPM;
import static dev.faultline.harness.linux.abi.Sem.SEMVMX;
import static dev.faultline.harness.linux.abi.Sem.SEM_NSEMS;
import static dev.faultline.harness.linux.abi.Sem.SEM_OTIME;
import static dev.faultline.harness.linux.abi.Sem.SEM_PERM_MODE;
import static dev.faultline.harness.linux.abi.Sem.SETALL;
import static dev.faultline.harness.linux.abi.Sem.SETVAL;
import static dev.faultline.harness.linux.abi.Sem.SIZEOF_SEMBUF;
import static dev.faultline.harness.linux.abi.Sem.SIZEOF_SEMID_DS;
import static dev.faultline.harness.linux.abi.Shm.IPC_CREAT;
import static dev.faultline.harness.linux.abi.Shm.IPC_EXCL;
import static dev.faultline.harness.linux.abi.Shm.IPC_PRIVATE;
import static dev.faultline.harness.linux.abi.Shm.IPC_RMID;
import static dev.faultline.harness.linux.abi.Shm.IPC_STAT;
import static dev.faultline.harness.linux.abi.SystemCall.SEMCTL;
import static dev.faultline.harness.linux.abi.SystemCall.SEMGET;
import static dev.faultline.harness.linux.abi.SystemCall.SEMOP;
import static dev.faultline.harness.linux.abi.SystemCall.SEMTIMEDOP;

import dev.faultline.harness.linux.abi.Sem;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.fs.SemaphoreSet;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Handles the System V semaphore calls. Permissions are not checked. See sysvipc(7).
 *
 * @param now supplies the simulation time
 */
record SemaphoreCalls(LongSupplier now) implements SyscallHandler {

  private static final int PERMISSION_MASK = 0777;

  void registerIn(SyscallTable table) {
    table.register(this, SEMGET, SEMOP, SEMTIMEDOP, SEMCTL);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    if (call.savedState() instanceof SemaphoreSet.Request request) {
      return !request.isBlocked() ? request.result() : call.isTimedOut() ? -Errno.EAGAIN : WAIT;
    }
    LinuxDisk disk = call.process().node().disk();
    int keyOrId = (int) call.argument(0);
    if (call.syscall() == SEMGET) {
      return semget(disk, keyOrId, (int) call.argument(1), (int) call.argument(2));
    }
    SemaphoreSet set = disk.semaphores().get(keyOrId);
    if (set == null) {
      return -Errno.EINVAL;
    }
    if (call.syscall() != SEMCTL) {
      return semtimedop(call, set);
    }
    if ((int) call.argument(2) == IPC_RMID) {
      disk.semaphores().remove(keyOrId);
      set.remove();
      return 0;
    }
    return semctl(call, set, (int) call.argument(1), (int) call.argument(2), call.argument(3));
  }

  /** Implements semget(2). */
  private static long semget(LinuxDisk disk, int key, int size, int flags) {
    if (size < 0 || size > SEMMSL) {
      return -Errno.EINVAL;
    }
    for (Map.Entry<Integer, SemaphoreSet> each : disk.semaphores().entrySet()) {
      if (key != IPC_PRIVATE && each.getValue().key() == key) {
        return (flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0
            ? -Errno.EEXIST
            : size > each.getValue().size() ? -Errno.EINVAL : each.getKey();
      }
    }
    if (key != IPC_PRIVATE && (flags & IPC_CREAT) == 0) {
      return -Errno.ENOENT;
    }
    return size == 0
        ? -Errno.EINVAL
        : disk.addSemaphores(new SemaphoreSet(key, size, flags & PERMISSION_MASK));
  }

  /** Implements semop(2) and semtimedop(2). */
  private long semtimedop(Call call, SemaphoreSet set) throws BadAddressException {
    long count = Integer.toUnsignedLong((int) call.argument(2));
    if (count == 0 || count > SEMOPM) {
      return count == 0 ? -Errno.EINVAL : -Errno.E2BIG;
    }
    boolean hasTimeout = call.syscall() == SEMTIMEDOP && call.argument(3) != 0;
    long timeoutNanos = hasTimeout ? TimeStructs.readTimespec(call, call.argument(3)) : 0;
    if (timeoutNanos < 0) {
      return -Errno.EINVAL;
    }
    ByteBuffer data = Structs.read(call, call.argument(1), (int) count * SIZEOF_SEMBUF);
    List<SemaphoreSet.Operation> operations = new ArrayList<>();
    while (data.hasRemaining()) {
      operations.add(new SemaphoreSet.Operation(data.getChar(), data.getShort(), data.getShort()));
    }
    if (operations.stream().anyMatch(each -> each.index() >= set.size())) {
      return -Errno.EFBIG;
    }
    SemaphoreSet.Request request =
        new SemaphoreSet.Request(operations, call.process().pid(), call::wake);
    set.submit(request);
    call.onCompletion(() -> {
      set.cancel(request);
      if (!request.isBlocked() && request.result() == 0) {
        set.setOperationSeconds(
            TimeUnit.NANOSECONDS.toSeconds(call.process().clock().realtime(now.getAsLong())));
      }
    });
    if (!request.isBlocked()) {
      return request.result();
    }
    call.saveState(request);
    if (hasTimeout) {
      call.setTimeout(timeoutNanos);
    }
    return WAIT;
  }

  /** Implements semctl(2), except for IPC_RMID. */
  private static long semctl(Call call, SemaphoreSet set, int index, int command, long argument)
      throws BadAddressException {
    boolean isValid = index >= 0 && index < set.size();
    return switch (command) {
      case GETVAL -> isValid ? set.value(index) : -Errno.EINVAL;
      case Sem.GETPID -> isValid ? set.lastPid(index) : -Errno.EINVAL;
      case GETNCNT, GETZCNT -> isValid ? set.waiters(index, command == GETZCNT) : -Errno.EINVAL;
      case SETVAL -> isValid ? setValues(call, set, index, (int) argument) : -Errno.EINVAL;
      case GETALL -> {
        ByteBuffer values = Structs.allocate(set.size() * Short.BYTES);
        IntStream.range(0, set.size()).forEach(i -> values.putShort((short) set.value(i)));
        Structs.write(call, argument, values);
        yield 0;
      }
      case SETALL -> {
        ByteBuffer values = Structs.read(call, argument, set.size() * Short.BYTES);
        yield setValues(call, set, 0, values.asCharBuffer().chars().toArray());
      }
      case IPC_STAT -> {
        Structs.write(call, argument, stat(call, set));
        yield 0;
      }
      case IPC_SET -> {
        set.setMode(Structs.readInt(call, argument + SEM_PERM_MODE) & PERMISSION_MASK);
        yield 0;
      }
      default -> call.refuse("semctl command " + command, Errno.EINVAL);
    };
  }

  /** Implements SETVAL and SETALL. Returns 0, or -ERANGE if a value is out of range. */
  private static long setValues(Call call, SemaphoreSet set, int firstIndex, int... values) {
    if (Arrays.stream(values).anyMatch(value -> value < 0 || value > SEMVMX)) {
      return -Errno.ERANGE;
    }
    set.setValues(firstIndex, values, call.process().pid());
    return 0;
  }

  /** Returns a {@code struct semid_ds}, without the time of the last change. */
  private static ByteBuffer stat(Call call, SemaphoreSet set) {
    ByteBuffer stat = Structs.allocate(SIZEOF_SEMID_DS).putInt(set.key());
    while (stat.position() < SEM_PERM_MODE) {
      // The caller counts as both the owner and the creator.
      stat.putInt(call.credentials().user().effective())
          .putInt(call.credentials().group().effective());
    }
    return stat.putInt(set.mode())
        .putLong(SEM_OTIME, set.operationSeconds())
        .putLong(SEM_NSEMS, set.size());
  }
}
