package dev.faultline.harness.linux;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.time.Duration;

/**
 * Has programs wait for locks of files. The kernel keeps the locks and is asked from time to time:
 * it would stop everything if a thread waited there.
 */
final class LockCalls implements SyscallHandler {

  /** Commands of fcntl(2) that wait; the number below each is the same without waiting. */
  static final int LOCK_AND_WAIT = 7;

  static final int LOCK_FILE_AND_WAIT = 38;

  /** Commands that ask who has a lock. */
  static final int ASK = 5;

  static final int ASK_FILE = 36;

  /** Where struct flock has the process. */
  private static final int OWNER_AT = 24;

  /** A flag of flock(2). */
  private static final int AT_ONCE = 4;

  private static final long ASKED_AGAIN_NANOS = Duration.ofMillis(1).toNanos();

  private final Scheduler scheduler;

  LockCalls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    int command = (int) call.argument(1);
    if (call.kind() == SystemCall.FCNTL && (command == ASK || command == ASK_FILE)) {
      return askForOwner(call, command);
    }
    boolean isWaiting =
        call.kind() == SystemCall.FLOCK
            ? (command & AT_ONCE) == 0
            : command == LOCK_AND_WAIT || command == LOCK_FILE_AND_WAIT;
    if (!isWaiting) {
      return KERNEL;
    }
    int atOnce = call.kind() == SystemCall.FLOCK ? command | AT_ONCE : command - 1;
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
    long at = call.argument(2) + OWNER_AT;
    if (result == 0 && Structs.readInt(call, at) > 0) {
      Structs.writeInt(call, at, call.process().home().numberOf(Structs.readInt(call, at)));
    }
    return result;
  }
}
