package dev.faultline.harness.linux.task;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.StoppedThread;
import org.jspecify.annotations.Nullable;

/**
 * A system call in progress. The calling thread stays stopped until the call completes. Except for
 * {@link #wake}, these methods may only be used while a {@link SyscallHandler} handles the call.
 */
public interface Call extends StoppedThread {

  /** Returns which system call this is. */
  SystemCall syscall();

  /** Returns the argument register with index 0 to 5. Cast it for an {@code int} argument. */
  long argument(int index);

  /** Returns all six argument registers. */
  default long[] arguments() {
    long[] arguments = new long[6];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = argument(i);
    }
    return arguments;
  }

  /** Returns the calling process. */
  LinuxProcess process();

  /** Returns the calling thread's user, groups and capabilities. */
  ThreadCredentials credentials();

  /**
   * Reports that the simulator lacks the feature {@code feature}, and returns the negated {@code
   * errno}.
   */
  default long refuse(String feature, int errno) {
    process().reportUnsupported(feature);
    return -errno;
  }

  // Blocking: a handler returns SyscallHandler.WAIT, and runs again after wake().

  /** Returns whether the call has already blocked, so that the handler is running again. */
  boolean isRetry();

  /**
   * Wakes the call at the given simulation time. Ignored on a retry, or if a deadline is already
   * set.
   */
  void setDeadline(long trueTimeNanos);

  /**
   * Like {@link #setDeadline}, for a time on the node's CLOCK_REALTIME, which may be set meanwhile.
   */
  void setRealtimeDeadline(long timeNanos);

  /** Like {@link #setDeadline}, for a duration on the node's monotonic clock. */
  void setTimeout(long nanos);

  /** Returns whether the deadline has passed. */
  boolean isTimedOut();

  /**
   * Schedules a retry of the handler. Any scheduler task may call this, any number of times. It has
   * no effect unless the call is blocked.
   */
  void wake();

  /** Returns the object last passed to {@link #saveState} during this call, or null. */
  @Nullable Object savedState();

  /** Stores handler state for retries. It is discarded when the call ends. */
  void saveState(Object state);

  /** Sets the byte count that the call returns, instead of EINTR, if a signal interrupts it. */
  void setPartialResult(long byteCount);

  /**
   * Lets only a fatal signal end the call's wait. Other signals stay pending until the call
   * returns.
   */
  void setUninterruptible();

  /**
   * Delivers a pending signal that the thread normally blocks but the call's temporary mask allows,
   * as in ppoll(2).
   *
   * @return whether there was such a signal, in which case the call must fail with EINTR
   */
  boolean deliverUnmaskedSignal() throws BadAddressException;

  /** Sends a kernel-generated signal, such as SIGPIPE, to the calling thread. */
  void raise(int signal);

  /**
   * Runs {@code task} once when the call completes, is interrupted by a signal, or ends with its
   * thread. Handlers use this to unregister whatever would call {@link #wake}.
   */
  void onCompletion(Runnable task);
}
