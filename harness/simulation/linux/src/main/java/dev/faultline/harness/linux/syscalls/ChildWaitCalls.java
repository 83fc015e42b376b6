package dev.faultline.harness.linux.syscalls;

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
import static dev.faultline.harness.linux.abi.Wait.P_PIDFD;
import static dev.faultline.harness.linux.abi.Wait.WCONTINUED;
import static dev.faultline.harness.linux.abi.Wait.WCOREFLAG;
import static dev.faultline.harness.linux.abi.Wait.WEXITED;
import static dev.faultline.harness.linux.abi.Wait.WNOHANG;
import static dev.faultline.harness.linux.abi.Wait.WNOWAIT;
import static dev.faultline.harness.linux.abi.Wait.WSTOPPED;
import static dev.faultline.harness.linux.abi.Wait.W_CONTINUED;
import static dev.faultline.harness.linux.abi.Wait.W_STOPPED;
import static dev.faultline.harness.linux.abi.Wait.__WALL;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.PidFd;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Handles wait4(2) and waitid(2), which wait for a child to exit, stop or continue. */
final class ChildWaitCalls implements SyscallHandler {

  private static final int ANY_CHANGE = WEXITED | WSTOPPED | WCONTINUED;

  @Override
  public long handle(Call call) throws BadAddressException {
    LinuxThread parent = (LinuxThread) call;
    return call.syscall() == WAIT4 ? wait4(parent, (int) call.argument(0)) : waitid(parent);
  }

  private static boolean isUnreapedChildWithId(
      LinuxProcess parent, LinuxProcess child, int idType, int id) {
    return child.isChildOf(parent)
        && !child.isReaped()
        && switch (idType) {
          case P_PID -> child.pid() == id;
          case P_PGID -> child.pgid() == id;
          default -> true;
        };
  }

  /**
   * Returns a matching child with a state change that {@code options} select. Returns null if no
   * child has one yet, and the parent's own process if no child matches at all (ECHILD).
   */
  private static @Nullable LinuxProcess findChanged(
      LinuxThread parent, int idType, int id, int options) {
    boolean hasChild = false;
    for (LinuxProcess each : parent.process().node().processes()) {
      if (isUnreapedChildWithId(parent.process(), each, idType, id)) {
        boolean exists = !each.hasExited() || isZombie(parent, each);
        boolean hasChanged =
            each.hasExited()
                ? (options & WEXITED) != 0
                : each.groupStop().unreportedStatus(options) != 0;
        if (exists && hasChanged) {
          return each;
        }
        hasChild |= exists;
      }
    }
    return hasChild ? null : parent.process();
  }

  /**
   * Returns whether the kernel still has an exited child as a zombie, and otherwise marks it as
   * reaped. The kernel reaps children at once if their parent ignores SIGCHLD.
   */
  private static boolean isZombie(LinuxThread parent, LinuxProcess child) {
    long scratch = parent.scratch(SIZEOF_SIGINFO);
    long found =
        parent.inject(
            WAITID, P_PID, child.hostPid(), scratch, WEXITED | WNOHANG | WNOWAIT | __WALL, 0);
    if (found < 0) {
      child.markReaped();
    }
    return found == 0;
  }

  private static int waitStatus(LinuxProcess child) {
    return child.hasExited() ? child.waitStatus() : child.groupStop().unreportedStatus(~0);
  }

  /** Reaps an exited child, or marks its stop or continuation as reported. */
  private static void consumeStatus(LinuxThread parent, LinuxProcess child) {
    if (child.hasExited()) {
      parent.inject(WAIT4, child.hostPid(), 0, WNOHANG | __WALL, 0);
      child.markReaped();
    } else {
      child.groupStop().markReported();
    }
  }

  /** Implements wait4(2). The resource usage is reported as zero. */
  private static long wait4(LinuxThread parent, int pid) throws BadAddressException {
    int idType = pid > 0 ? P_PID : pid == -1 ? P_ALL : P_PGID;
    int id = pid == 0 ? parent.process().pgid() : Math.abs(pid);
    int options = (int) parent.argument(2);
    LinuxProcess changed = findChanged(parent, idType, id, options | WEXITED);
    if (changed == null) {
      return (options & WNOHANG) != 0 ? 0 : WAIT;
    }
    if (changed == parent.process()) {
      return -Errno.ECHILD;
    }
    if (parent.argument(1) != 0) {
      Structs.writeInt(parent, parent.argument(1), waitStatus(changed));
    }
    if (parent.argument(3) != 0) {
      parent.write(parent.argument(3), new byte[SIZEOF_RUSAGE]);
    }
    consumeStatus(parent, changed);
    return changed.pid();
  }

  /** Implements waitid(2). */
  private static long waitid(LinuxThread parent) throws BadAddressException {
    int idType = (int) parent.argument(0);
    int options = (int) parent.argument(3);
    if (idType > P_PIDFD || (options & ANY_CHANGE) == 0) {
      return -Errno.EINVAL;
    }
    int id = (int) parent.argument(1);
    boolean isNonBlocking = false;
    if (idType == P_PIDFD) {
      // The descriptor may be closed while the call blocks.
      LinuxProcess child =
          parent.savedState() instanceof LinuxProcess saved ? saved : PidFd.process(parent, id);
      if (child == null) {
        return id < 0 ? -Errno.EINVAL : -Errno.EBADF;
      }
      parent.saveState(child);
      OpenDescriptor file = OpenDescriptor.find(parent, id);
      isNonBlocking = file != null && file.isNonBlocking();
      idType = P_PID;
      id = child.pid();
    }
    LinuxProcess changed = findChanged(parent, idType, id, options);
    if (changed == parent.process()) {
      return -Errno.ECHILD;
    }
    if (changed == null && (options & WNOHANG) == 0) {
      return isNonBlocking ? -Errno.EAGAIN : WAIT;
    }
    if (parent.argument(2) != 0) {
      ByteBuffer info = Structs.allocate(SIZEOF_SIGINFO);
      if (changed != null) {
        fillSiginfo(info, changed, waitStatus(changed));
      }
      Structs.write(parent, parent.argument(2), info);
    }
    if (changed != null && parent.argument(4) != 0) {
      parent.write(parent.argument(4), new byte[SIZEOF_RUSAGE]);
    }
    if (changed != null && (options & WNOWAIT) == 0) {
      consumeStatus(parent, changed);
    }
    return 0;
  }

  /** Converts a wait status to the {@code siginfo_t} that waitid(2) returns. */
  private static void fillSiginfo(ByteBuffer info, LinuxProcess child, int status) {
    int signal = status & 0x7f;
    int high = status >> Byte.SIZE & 0xff;
    info.putInt(SI_SIGNO, SIGCHLD)
        .putInt(SI_PID, child.pid())
        .putInt(SI_UID, child.credentials().user().real());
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
