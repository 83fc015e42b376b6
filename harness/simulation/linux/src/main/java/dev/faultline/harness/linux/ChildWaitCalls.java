package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Answers calls by which processes wait for their children to end, to be stopped or to go on. */
final class ChildWaitCalls implements SyscallHandler {

  // sys/wait.h: options, and whose changes are waited for.
  private static final int DO_NOT_WAIT = 1;
  private static final int ENDED = 4;
  private static final int ANY_CHANGE = 14;
  private static final int DO_NOT_COLLECT = 0x1000000;
  private static final int ANY_KIND = 0x40000000;
  private static final int ALL = 0;
  private static final int ONE = 1;
  private static final int GROUP = 2;

  private static final int INFO_BYTES = 128;
  private static final int USAGE_BYTES = 144;

  @Override
  public long answer(Call call) throws BadAddressException {
    LinuxThread parent = (LinuxThread) call;
    return call.kind() == WAIT4 ? await(parent, (int) call.argument(0)) : await(parent);
  }

  private static boolean isMeant(LinuxProcess parent, LinuxProcess child, int kind, int number) {
    return child.isChildOf(parent)
        && !child.isCollected()
        && switch (kind) {
          case ONE -> child.number() == number;
          case GROUP -> child.group() == number;
          default -> true;
        };
  }

  /**
   * Returns a child that has ended, or that was stopped or went on if {@code options} ask for that;
   * null if there is none, {@code parent} if there is no child.
   */
  private static @Nullable LinuxProcess findChanged(
      LinuxThread parent, int kind, int number, int options) {
    boolean isAny = false;
    for (LinuxProcess each : parent.process().home().processes()) {
      if (isMeant(parent.process(), each, kind, number)) {
        boolean isThere = !each.isGone() || isInKernel(parent, each);
        boolean isNews = each.isGone() ? (options & ENDED) != 0 : each.stop().news(options) != 0;
        if (isThere && isNews) {
          return each;
        }
        isAny |= isThere;
      }
    }
    return isAny ? null : parent.process();
  }

  /** The kernel forgets children at once if their parent ignores their signals. */
  private static boolean isInKernel(LinuxThread parent, LinuxProcess child) {
    long room = parent.room(INFO_BYTES);
    long found =
        parent.ask(
            WAITID,
            ONE,
            child.kernelNumber(),
            room,
            ENDED | DO_NOT_WAIT | DO_NOT_COLLECT | ANY_KIND,
            0);
    if (found < 0) {
      child.collect();
    }
    return found == 0;
  }

  private static int status(LinuxProcess child) {
    return child.isGone() ? child.status() : child.stop().news(~0);
  }

  /** Notes that the parent knows of what has become of a child. */
  private static void told(LinuxThread parent, LinuxProcess child) {
    if (child.isGone()) {
      parent.ask(WAIT4, child.kernelNumber(), 0, DO_NOT_WAIT | ANY_KIND, 0);
      child.collect();
    } else {
      child.stop().told();
    }
  }

  /** wait4(2). */
  private static long await(LinuxThread parent, int which) throws BadAddressException {
    int kind = which > 0 ? ONE : which == -1 ? ALL : GROUP;
    int number = which == 0 ? parent.process().group() : Math.abs(which);
    int options = (int) parent.argument(2);
    LinuxProcess changed = findChanged(parent, kind, number, options | ENDED);
    if (changed == null) {
      return (options & DO_NOT_WAIT) != 0 ? 0 : WAIT;
    }
    if (changed == parent.process()) {
      return -Errno.ECHILD;
    }
    if (parent.argument(1) != 0) {
      Structs.writeInt(parent, parent.argument(1), status(changed));
    }
    if (parent.argument(3) != 0) {
      parent.write(parent.argument(3), new byte[USAGE_BYTES]);
    }
    told(parent, changed);
    return changed.number();
  }

  /** waitid(2). */
  private static long await(LinuxThread parent) throws BadAddressException {
    int kind = (int) parent.argument(0);
    int options = (int) parent.argument(3);
    if (kind > GROUP || (options & ANY_CHANGE) == 0) {
      return -Errno.EINVAL;
    }
    LinuxProcess changed = findChanged(parent, kind, (int) parent.argument(1), options);
    if (changed == parent.process()) {
      return -Errno.ECHILD;
    }
    if (changed == null && (options & DO_NOT_WAIT) == 0) {
      return WAIT;
    }
    if (parent.argument(2) != 0) {
      ByteBuffer info = Structs.room(INFO_BYTES);
      if (changed != null) {
        tell(info, changed.number(), status(changed));
      }
      Structs.write(parent, parent.argument(2), info);
    }
    if (changed != null && (options & DO_NOT_COLLECT) == 0) {
      told(parent, changed);
    }
    return 0;
  }

  /** Fills a {@code struct siginfo} with what wait4(2) tells by one number. */
  private static void tell(ByteBuffer info, int child, int status) {
    int signal = status & 0x7f;
    int high = status >> Byte.SIZE & 0xff;
    info.putInt(0, Signals.CHILD).putInt(16, child).putInt(20, FileMetadata.USER);
    if (status == GroupStop.CONTINUED) {
      info.putInt(8, 6).putInt(24, Signals.CONTINUE);
    } else if (signal == 0 || signal == GroupStop.STOPPED) {
      info.putInt(8, signal == 0 ? 1 : 5).putInt(24, high);
    } else {
      info.putInt(8, (status & 0x80) == 0 ? 2 : 3).putInt(24, signal);
    }
  }
}
