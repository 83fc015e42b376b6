package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Resource.SIZEOF_RUSAGE;
import static dev.faultline.harness.linux.abi.Signal.CLD_CONTINUED;
import static dev.faultline.harness.linux.abi.Signal.CLD_DUMPED;
import static dev.faultline.harness.linux.abi.Signal.CLD_EXITED;
import static dev.faultline.harness.linux.abi.Signal.CLD_KILLED;
import static dev.faultline.harness.linux.abi.Signal.CLD_STOPPED;
import static dev.faultline.harness.linux.abi.Signal.SIGCHLD;
import static dev.faultline.harness.linux.abi.Signal.SIGCONT;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGINFO;
import static dev.faultline.harness.linux.abi.Signal.SI_CODE;
import static dev.faultline.harness.linux.abi.Signal.SI_PID;
import static dev.faultline.harness.linux.abi.Signal.SI_SIGNO;
import static dev.faultline.harness.linux.abi.Signal.SI_STATUS;
import static dev.faultline.harness.linux.abi.Signal.SI_UID;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Wait.P_ALL;
import static dev.faultline.harness.linux.abi.Wait.P_PGID;
import static dev.faultline.harness.linux.abi.Wait.P_PID;
import static dev.faultline.harness.linux.abi.Wait.WCONTINUED;
import static dev.faultline.harness.linux.abi.Wait.WCOREFLAG;
import static dev.faultline.harness.linux.abi.Wait.WEXITED;
import static dev.faultline.harness.linux.abi.Wait.WNOHANG;
import static dev.faultline.harness.linux.abi.Wait.WNOWAIT;
import static dev.faultline.harness.linux.abi.Wait.WSTOPPED;
import static dev.faultline.harness.linux.abi.Wait.W_CONTINUED;
import static dev.faultline.harness.linux.abi.Wait.W_STOPPED;
import static dev.faultline.harness.linux.abi.Wait.__WALL;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Answers calls by which processes wait for their children to end, to be stopped or to go on. */
final class ChildWaitCalls implements SyscallHandler {

  private static final int ANY_CHANGE = WEXITED | WSTOPPED | WCONTINUED;

  @Override
  public long answer(Call call) throws BadAddressException {
    LinuxThread parent = (LinuxThread) call;
    return call.kind() == WAIT4 ? await(parent, (int) call.argument(0)) : await(parent);
  }

  private static boolean isMeant(LinuxProcess parent, LinuxProcess child, int kind, int number) {
    return child.isChildOf(parent)
        && !child.isCollected()
        && switch (kind) {
          case P_PID -> child.number() == number;
          case P_PGID -> child.group() == number;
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
        boolean isNews = each.isGone() ? (options & WEXITED) != 0 : each.stop().news(options) != 0;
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
    long room = parent.room(SIZEOF_SIGINFO);
    long found =
        parent.ask(
            WAITID, P_PID, child.kernelNumber(), room, WEXITED | WNOHANG | WNOWAIT | __WALL, 0);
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
      parent.ask(WAIT4, child.kernelNumber(), 0, WNOHANG | __WALL, 0);
      child.collect();
    } else {
      child.stop().told();
    }
  }

  /** wait4(2). */
  private static long await(LinuxThread parent, int which) throws BadAddressException {
    int kind = which > 0 ? P_PID : which == -1 ? P_ALL : P_PGID;
    int number = which == 0 ? parent.process().group() : Math.abs(which);
    int options = (int) parent.argument(2);
    LinuxProcess changed = findChanged(parent, kind, number, options | WEXITED);
    if (changed == null) {
      return (options & WNOHANG) != 0 ? 0 : WAIT;
    }
    if (changed == parent.process()) {
      return -Errno.ECHILD;
    }
    if (parent.argument(1) != 0) {
      Structs.writeInt(parent, parent.argument(1), status(changed));
    }
    if (parent.argument(3) != 0) {
      parent.write(parent.argument(3), new byte[SIZEOF_RUSAGE]);
    }
    told(parent, changed);
    return changed.number();
  }

  /** waitid(2). */
  private static long await(LinuxThread parent) throws BadAddressException {
    int kind = (int) parent.argument(0);
    int options = (int) parent.argument(3);
    if (kind > P_PGID || (options & ANY_CHANGE) == 0) {
      return -Errno.EINVAL;
    }
    LinuxProcess changed = findChanged(parent, kind, (int) parent.argument(1), options);
    if (changed == parent.process()) {
      return -Errno.ECHILD;
    }
    if (changed == null && (options & WNOHANG) == 0) {
      return WAIT;
    }
    if (parent.argument(2) != 0) {
      ByteBuffer info = Structs.room(SIZEOF_SIGINFO);
      if (changed != null) {
        tell(info, changed.number(), status(changed));
      }
      Structs.write(parent, parent.argument(2), info);
    }
    if (changed != null && (options & WNOWAIT) == 0) {
      told(parent, changed);
    }
    return 0;
  }

  /** Fills a {@code struct siginfo} with what wait4(2) tells by one number. */
  private static void tell(ByteBuffer info, int child, int status) {
    int signal = status & 0x7f;
    int high = status >> Byte.SIZE & 0xff;
    info.putInt(SI_SIGNO, SIGCHLD).putInt(SI_PID, child).putInt(SI_UID, FileMetadata.USER);
    if (status == W_CONTINUED) {
      info.putInt(SI_CODE, CLD_CONTINUED).putInt(SI_STATUS, SIGCONT);
    } else if (signal == 0 || signal == W_STOPPED) {
      info.putInt(SI_CODE, signal == 0 ? CLD_EXITED : CLD_STOPPED).putInt(SI_STATUS, high);
    } else {
      info.putInt(SI_CODE, (status & WCOREFLAG) == 0 ? CLD_KILLED : CLD_DUMPED)
          .putInt(SI_STATUS, signal);
    }
  }
}
