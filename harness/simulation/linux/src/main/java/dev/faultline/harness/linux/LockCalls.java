package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.F_GETLK;
import static dev.faultline.harness.linux.abi.Fcntl.F_OFD_GETLK;
import static dev.faultline.harness.linux.abi.Fcntl.F_OFD_SETLKW;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETLKW;
import static dev.faultline.harness.linux.abi.Fcntl.LOCK_NB;
import static dev.faultline.harness.linux.abi.Fcntl.L_PID;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.time.Duration;

/**
 * Has programs wait for locks of files. The kernel keeps the locks and is asked from time to time:
 * it would stop everything if a thread waited there.
 */
final class LockCalls implements SyscallHandler {

  private static final long ASKED_AGAIN_NANOS = Duration.ofMillis(1).toNanos();

  private final Scheduler scheduler;

  LockCalls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    int command = (int) call.argument(1);
    if (call.kind() == SystemCall.FCNTL && (command == F_GETLK || command == F_OFD_GETLK)) {
      return askForOwner(call, command);
    }
    boolean isWaiting =
        call.kind() == SystemCall.FLOCK
            ? (command & LOCK_NB) == 0
            : command == F_SETLKW || command == F_OFD_SETLKW;
    if (!isWaiting) {
      return KERNEL;
    }
    int atOnce = call.kind() == SystemCall.FLOCK ? command | LOCK_NB : command - 1;
    long answer = call.ask(call.kind(), call.argument(0), atOnce, call.argument(2));
    if (answer != -Errno.EAGAIN) {
      return answer;
    }
    scheduler.after(ASKED_AGAIN_NANOS, call::again);
    return WAIT;
  }

  /** The kernel knows processes by other numbers. */
  private static long askForOwner(Call call, int command) throws BadAddressException {
    long result = call.ask(SystemCall.FCNTL, call.argument(0), command, call.argument(2));
    long at = call.argument(2) + L_PID;
    if (result == 0 && Structs.readInt(call, at) > 0) {
      Structs.writeInt(call, at, call.process().home().numberOf(Structs.readInt(call, at)));
    }
    return result;
  }
}
