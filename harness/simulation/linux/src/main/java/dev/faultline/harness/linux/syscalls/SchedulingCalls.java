package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Sched.SCHED_BATCH;
import static dev.faultline.harness.linux.abi.Sched.SCHED_FIFO;
import static dev.faultline.harness.linux.abi.Sched.SCHED_IDLE;
import static dev.faultline.harness.linux.abi.Sched.SCHED_OTHER;
import static dev.faultline.harness.linux.abi.Sched.SCHED_RESET_ON_FORK;
import static dev.faultline.harness.linux.abi.Sched.SCHED_RR;
import static dev.faultline.harness.linux.abi.SystemCall.GETPRIORITY;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_GETAFFINITY;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_GETPARAM;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_GETSCHEDULER;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_GET_PRIORITY_MAX;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_GET_PRIORITY_MIN;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_RR_GET_INTERVAL;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_SETAFFINITY;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_SETPARAM;
import static dev.faultline.harness.linux.abi.SystemCall.SCHED_SETSCHEDULER;
import static dev.faultline.harness.linux.abi.SystemCall.SETPRIORITY;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles priorities, policies and CPU affinity on a machine with one CPU. They are not inherited,
 * and do not affect the schedule, since Linux promises nothing for ordinary policies. See sched(7).
 */
final class SchedulingCalls implements SyscallHandler {

  private static final int PRIO_PROCESS = 0;
  private static final int PRIO_USER = 2;
  private static final int MAX_NICE = 19;
  private static final int MAX_REAL_TIME_PRIORITY = 99;
  private static final long TIME_SLICE_NANOS = 4_000_000;

  private final Map<LinuxThread, Integer> niceValues = new WeakHashMap<>();
  private final Map<LinuxThread, Integer> policies = new WeakHashMap<>();

  void registerIn(SyscallTable table) {
    table.register(
        this,
        SCHED_GETAFFINITY,
        SCHED_SETAFFINITY,
        SCHED_GETSCHEDULER,
        SCHED_SETSCHEDULER,
        SCHED_GETPARAM,
        SCHED_SETPARAM,
        SCHED_RR_GET_INTERVAL);
    table.register(call -> priorityBound((int) call.argument(0), 1), SCHED_GET_PRIORITY_MIN);
    table.register(
        call -> priorityBound((int) call.argument(0), MAX_REAL_TIME_PRIORITY),
        SCHED_GET_PRIORITY_MAX);
    table.register(this::getOrSetPriority, GETPRIORITY, SETPRIORITY);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    int id = (int) call.argument(0);
    LinuxThread thread = threadOrCaller(call, id);
    if (thread == null) {
      return id < 0 && call.syscall() != SCHED_GETAFFINITY && call.syscall() != SCHED_SETAFFINITY
          ? -Errno.EINVAL
          : -Errno.ESRCH;
    }
    int policy = policies.getOrDefault(thread, SCHED_OTHER);
    return switch (call.syscall()) {
      case SCHED_GETAFFINITY -> {
        call.write(call.argument(2), new byte[] {1, 0, 0, 0, 0, 0, 0, 0});
        yield Long.BYTES;
      }
      case SCHED_SETAFFINITY -> (call.read(call.argument(2), 1)[0] & 1) == 0 ? -Errno.EINVAL : 0;
      case SCHED_GETSCHEDULER -> policy;
      case SCHED_SETSCHEDULER ->
          setPolicy(thread, (int) call.argument(1), Structs.readInt(call, call.argument(2)));
      case SCHED_SETPARAM -> setPolicy(thread, policy, Structs.readInt(call, call.argument(1)));
      case SCHED_GETPARAM -> {
        Structs.writeInt(call, call.argument(1), 0);
        yield 0;
      }
      default -> {
        call.write(call.argument(1), TimeStructs.timespec(TIME_SLICE_NANOS));
        yield 0;
      }
    };
  }

  private static @Nullable LinuxThread threadOrCaller(Call call, int tidOrZero) {
    return tidOrZero == 0 ? (LinuxThread) call : call.process().node().thread(tidOrZero);
  }

  /** Returns {@code realTimeBound} for a real-time policy, 0 for others, and -EINVAL if unknown. */
  private static int priorityBound(int policy, int realTimeBound) {
    return switch (policy) {
      case SCHED_FIFO, SCHED_RR -> realTimeBound;
      case SCHED_OTHER, SCHED_BATCH, SCHED_IDLE -> 0;
      default -> -Errno.EINVAL;
    };
  }

  /** Stores an ordinary policy, and reports a real-time one as ignored. Returns 0 or -EINVAL. */
  private long setPolicy(LinuxThread thread, int policy, int priority) {
    int maxPriority = priorityBound(policy & ~SCHED_RESET_ON_FORK, MAX_REAL_TIME_PRIORITY);
    if (maxPriority < 0 || priority > maxPriority || priority < Math.min(1, maxPriority)) {
      return -Errno.EINVAL;
    }
    if (priority > 0) {
      thread.process().node().reportIgnored("real-time scheduling");
    } else {
      policies.put(thread, policy);
    }
    return 0;
  }

  /** Implements getpriority(2) and setpriority(2). A group or a user stands for the caller. */
  private long getOrSetPriority(Call call) {
    int which = (int) call.argument(0);
    if (which < PRIO_PROCESS || which > PRIO_USER) {
      return -Errno.EINVAL;
    }
    LinuxThread thread = threadOrCaller(call, which == PRIO_PROCESS ? (int) call.argument(1) : 0);
    if (thread == null) {
      return -Errno.ESRCH;
    }
    if (call.syscall() == GETPRIORITY) {
      // The raw call avoids negative results.
      return MAX_NICE + 1L - niceValues.getOrDefault(thread, 0);
    }
    int nice = (int) call.argument(2);
    niceValues.put(thread, Math.clamp(nice, -MAX_NICE - 1, MAX_NICE));
    return 0;
  }
}
