package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.F_GETLK;
import static dev.faultline.harness.linux.abi.Fcntl.F_OFD_GETLK;
import static dev.faultline.harness.linux.abi.Fcntl.F_OFD_SETLKW;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETLKW;
import static dev.faultline.harness.linux.abi.Fcntl.LOCK_NB;
import static dev.faultline.harness.linux.abi.Fcntl.L_PID;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Errno;
import java.time.Duration;

/**
 * Handles flock(2) and the record locks of fcntl(2) on real files.
 *
 * <p>The kernel holds the locks, but a thread that blocked there would halt the simulation. A
 * blocking request is therefore retried as a non-blocking one every virtual millisecond. F_SETLK
 * and F_OFD_SETLK are each one less than their blocking command.
 */
record LockCalls(Scheduler scheduler) implements SyscallHandler {

  private static final long RETRY_NANOS = Duration.ofMillis(1).toNanos();

  @Override
  public long handle(Call call) throws BadAddressException {
    int command = (int) call.argument(1);
    if (call.syscall() == SystemCall.FCNTL && (command == F_GETLK || command == F_OFD_GETLK)) {
      return fcntlGetlk(call, command);
    }
    boolean isBlocking =
        call.syscall() == SystemCall.FLOCK
            ? (command & LOCK_NB) == 0
            : command == F_SETLKW || command == F_OFD_SETLKW;
    if (!isBlocking) {
      return PASS_THROUGH;
    }
    int nonBlocking = call.syscall() == SystemCall.FLOCK ? command | LOCK_NB : command - 1;
    long result = call.inject(call.syscall(), call.argument(0), nonBlocking, call.argument(2));
    if (result != -Errno.EAGAIN) {
      return result;
    }
    scheduler.after(RETRY_NANOS, call::wake);
    return WAIT;
  }

  /** Implements F_GETLK and F_OFD_GETLK, translating the holder's pid to a virtual one. */
  private static long fcntlGetlk(Call call, int command) throws BadAddressException {
    long result = call.inject(SystemCall.FCNTL, call.argument(0), command, call.argument(2));
    long pidAddress = call.argument(2) + L_PID;
    if (result == 0 && Structs.readInt(call, pidAddress) > 0) {
      Structs.writeInt(
          call, pidAddress, call.process().node().virtualPid(Structs.readInt(call, pidAddress)));
    }
    return result;
  }
}
