package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Sem.IPC_NOWAIT;
import static dev.faultline.harness.linux.abi.Sem.SEMVMX;
import static dev.faultline.harness.linux.abi.Sem.SEM_UNDO;

import dev.faultline.harness.simulation.kernel.Errno;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A set of System V semaphores, with its blocked operations. As in the kernel, whoever changes a
 * value also completes the operations that can then proceed. See semop(2).
 */
public final class SemaphoreSet {

  /** One {@code struct sembuf}. A {@code change} of 0 waits until the value is zero. */
  public record Operation(int index, int change, int flags) {}

  /** The operations of one semop(2), which take effect together. */
  public static final class Request {
    private final List<Operation> operations;
    private final int pid;
    private final Runnable onDone;
    private @Nullable Operation blockingOperation;
    private int result;

    /** Creates a request. {@code onDone} runs when it is done after it has been blocked. */
    public Request(List<Operation> operations, int pid, Runnable onDone) {
      this.operations = operations;
      this.pid = pid;
      this.onDone = onDone;
    }

    public boolean isBlocked() {
      return blockingOperation != null;
    }

    /** Returns 0 or a negated errno, once the request is not blocked. */
    public int result() {
      return result;
    }
  }

  private final int key;
  private final int[] values;
  private final int[] lastPids;

  /** The adjustments to apply when a process exits, by its pid. See SEM_UNDO. */
  private final Map<Integer, int[]> adjustments = new LinkedHashMap<>();

  private final List<Request> blocked = new ArrayList<>();
  private int mode;
  private long operationSeconds;

  public SemaphoreSet(int key, int size, int mode) {
    this.key = key;
    this.values = new int[size];
    this.lastPids = new int[size];
    this.mode = mode;
  }

  public int key() {
    return key;
  }

  public int size() {
    return values.length;
  }

  public int mode() {
    return mode;
  }

  public void setMode(int mode) {
    this.mode = mode;
  }

  /** Returns the wall-clock time of the last semop(2), or 0. Programs wait for it to be set. */
  public long operationSeconds() {
    return operationSeconds;
  }

  public void setOperationSeconds(long seconds) {
    operationSeconds = seconds;
  }

  public int value(int index) {
    return values[index];
  }

  public int lastPid(int index) {
    return lastPids[index];
  }

  /** Returns how many requests wait for a semaphore to become zero, or else to increase. */
  public long waiters(int index, boolean forZero) {
    return blocked.stream()
        .map(request -> Objects.requireNonNull(request.blockingOperation))
        .filter(operation -> operation.index == index && (operation.change == 0) == forZero)
        .count();
  }

  /** Sets the values from index {@code first} on, and clears their adjustments. */
  public void setValues(int first, int[] newValues, int pid) {
    int end = first + newValues.length;
    System.arraycopy(newValues, 0, values, first, newValues.length);
    Arrays.fill(lastPids, first, end, pid);
    adjustments.values().forEach(each -> Arrays.fill(each, first, end, 0));
    retryBlocked();
  }

  /** Performs a request, or queues it until it can be performed. */
  public void submit(Request request) {
    attempt(request);
    if (request.isBlocked()) {
      blocked.add(request);
    } else {
      retryBlocked();
    }
  }

  /** Removes a request from the queue, if it is there. */
  public void cancel(Request request) {
    blocked.remove(request);
  }

  /** Applies all operations of a request, or applies none and marks it as blocked or failed. */
  private void attempt(Request request) {
    int[] next = values.clone();
    request.blockingOperation = null;
    for (Operation each : request.operations) {
      int value = next[each.index] + each.change;
      if (each.change == 0 ? value != 0 : value < 0) {
        if ((each.flags & IPC_NOWAIT) == 0) {
          request.blockingOperation = each;
        } else {
          request.result = -Errno.EAGAIN;
        }
        return;
      }
      if (value > SEMVMX) {
        request.result = -Errno.ERANGE;
        return;
      }
      next[each.index] = value;
    }
    for (Operation each : request.operations) {
      values[each.index] = next[each.index];
      lastPids[each.index] = request.pid;
      if ((each.flags & SEM_UNDO) != 0) {
        adjustments.computeIfAbsent(request.pid, _ -> new int[size()])[each.index] -= each.change;
      }
    }
  }

  /**
   * Completes blocked requests until none can proceed. Those that only wait for zero come first.
   */
  private void retryBlocked() {
    blocked.sort(
        Comparator.comparing(
            request -> request.operations.stream().anyMatch(each -> each.change != 0)));
    for (int i = 0; i < blocked.size(); ) {
      attempt(blocked.get(i));
      if (blocked.get(i).isBlocked()) {
        i++;
      } else {
        blocked.remove(i).onDone.run();
        i = 0;
      }
    }
  }

  /** Reverts the operations that a process, which has exited, made with SEM_UNDO. */
  public void undo(int pid) {
    int[] adjustment = adjustments.remove(pid);
    if (adjustment != null) {
      for (int i = 0; i < values.length; i++) {
        values[i] = Math.clamp(values[i] + (long) adjustment[i], 0, SEMVMX);
        lastPids[i] = adjustment[i] == 0 ? lastPids[i] : pid;
      }
      retryBlocked();
    }
  }

  /** Fails all blocked requests, because the set is being removed. */
  public void remove() {
    for (Request each : blocked) {
      each.blockingOperation = null;
      each.result = -Errno.EIDRM;
      each.onDone.run();
    }
    blocked.clear();
  }
}
