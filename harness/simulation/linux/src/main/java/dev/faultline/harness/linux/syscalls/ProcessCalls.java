package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.O_NONBLOCK;
import static dev.faultline.harness.linux.abi.Signal.SIGKILL;
import static dev.faultline.harness.linux.abi.Signal.SIGRTMAX;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGINFO;
import static dev.faultline.harness.linux.abi.Signal.SI_SIGNO;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.SystemCall.PIDFD_OPEN;
import static dev.faultline.harness.linux.abi.SystemCall.PIDFD_SEND_SIGNAL;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.CloneArgs;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.PidFd;
import dev.faultline.harness.linux.task.ProcPath;
import dev.faultline.harness.linux.task.ProcessLifecycle;
import dev.faultline.harness.linux.task.SignalInfo;
import dev.faultline.harness.linux.task.Signals;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles the calls for process creation, ids, groups and sessions, and for sending and awaiting
 * signals.
 */
record ProcessCalls(ProcessLifecycle lifecycle) implements SyscallHandler {

  void registerIn(SyscallTable table) {
    // An untraced child would be neither scheduled nor killed with its node.
    table.register(
        call -> CloneArgs.of((LinuxThread) call).isUntraced() ? -Errno.EPERM : PASS_THROUGH,
        CLONE,
        CLONE3);
    table.register(call -> PASS_THROUGH, FORK, VFORK, EXIT, EXIT_GROUP);
    table.register(new ExecCalls(), EXECVE, EXECVEAT);
    table.register(
        this,
        GETPID,
        GETTID,
        GETPPID,
        GETPGRP,
        GETPGID,
        SETPGID,
        GETSID,
        SETSID,
        SET_TID_ADDRESS,
        KILL,
        TKILL,
        TGKILL,
        PIDFD_OPEN,
        PIDFD_SEND_SIGNAL,
        RT_SIGQUEUEINFO,
        RT_TGSIGQUEUEINFO,
        RT_SIGSUSPEND,
        RT_SIGTIMEDWAIT,
        PAUSE);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    LinuxThread thread = (LinuxThread) call;
    LinuxProcess process = thread.process();
    int arg0 = (int) call.argument(0);
    int arg1 = (int) call.argument(1);
    return switch (call.syscall()) {
      case GETPID -> process.pid();
      case GETTID -> thread.tid();
      case GETPPID -> process.parentPid();
      case GETPGRP -> process.pgid();
      case GETPGID, GETSID -> getpgidOrGetsid(call, process, arg0);
      case SETPGID -> setpgid(process, arg0, arg1);
      case SETSID -> setsid(process);
      case SET_TID_ADDRESS -> setTidAddress(thread);
      case KILL -> kill(process, arg0, SignalInfo.toProcess(arg1, process.pid()));
      case TKILL ->
          tgkill(process, process.node().thread(arg0), SignalInfo.toThread(arg1, process.pid()));
      case TGKILL ->
          tgkill(
              process,
              process.node().thread(arg1),
              SignalInfo.toThread((int) call.argument(2), process.pid()));
      case RT_SIGQUEUEINFO ->
          kill(
              process,
              arg0,
              SignalInfo.withValue(
                  arg1, process.pid(), call.read(call.argument(2), SIZEOF_SIGINFO)));
      case RT_TGSIGQUEUEINFO ->
          tgkill(
              process,
              process.node().thread(arg1),
              SignalInfo.withValue(
                  (int) call.argument(2),
                  process.pid(),
                  call.read(call.argument(3), SIZEOF_SIGINFO)));
      case PIDFD_OPEN -> pidfdOpen(call, arg0, arg1);
      case PIDFD_SEND_SIGNAL -> pidfdSendSignal(call, arg0, arg1);
      case RT_SIGSUSPEND -> rtSigsuspend(thread);
      case RT_SIGTIMEDWAIT -> rtSigtimedwait(thread);
      case PAUSE -> WAIT;
      default -> -Errno.ENOSYS;
    };
  }

  /** Implements getpgid(2) and getsid(2). */
  private static long getpgidOrGetsid(Call call, LinuxProcess process, int pid) {
    LinuxProcess target = pid == 0 ? process : process.node().process(pid);
    return target == null ? -Errno.ESRCH : call.syscall() == GETSID ? target.sid() : target.pgid();
  }

  /** Implements setpgid(2), without its permission checks. */
  private static long setpgid(LinuxProcess process, int pid, int pgid) {
    LinuxProcess target = pid == 0 ? process : process.node().process(pid);
    if (target == null) {
      return -Errno.ESRCH;
    }
    target.setPgid(pgid == 0 ? target.pid() : pgid);
    return 0;
  }

  /** Implements setsid(2). */
  private static long setsid(LinuxProcess process) {
    if (process.pgid() == process.pid()) {
      return -Errno.EPERM;
    }
    process.startSession();
    return process.pid();
  }

  /** Implements set_tid_address(2). */
  private static long setTidAddress(LinuxThread thread) {
    thread.setClearChildTid(thread.argument(0));
    return thread.tid();
  }

  /**
   * Implements sigsuspend(2). The kernel runs the call once a signal outside the mask is pending.
   */
  private static long rtSigsuspend(LinuxThread thread) throws BadAddressException {
    long mask = Structs.readLong(thread, thread.argument(0));
    if ((Signals.pendingNotIgnored(thread) & ~mask) == 0) {
      return WAIT;
    }
    // It returns at once, and leaves the mask in place until the handler has run.
    long result = thread.inject(RT_SIGSUSPEND, thread.arguments());
    return result == -Errno.EINVAL ? result : -Errno.EINTR;
  }

  // Signals.

  /** Implements kill(2) and rt_sigqueueinfo(2). Only processes of the same node are visible. */
  private long kill(LinuxProcess sender, int pid, SignalInfo info) {
    int signal = info.signal();
    if (signal < 0 || signal > SIGRTMAX) {
      return -Errno.EINVAL;
    }
    long error = -Errno.ESRCH;
    for (LinuxProcess each : List.copyOf(sender.node().processes())) {
      boolean isTarget =
          pid > 0
              ? each.pid() == sender.node().resolvePid(pid)
              : pid == -1
                  ? each != sender && !sender.node().isMainProcess(each)
                  : each.pgid() == (pid == 0 ? sender.pgid() : -pid);
      if (!isTarget || each.isReaped()) {
        continue;
      }
      if (!sender.credentials().maySignal(each.credentials())) {
        error = error == 0 ? 0 : -Errno.EPERM;
      } else {
        error = 0;
        if (signal == SIGKILL && !each.isInit()) {
          lifecycle.kill(each);
        } else if (signal != 0 && !each.hasExited()) {
          lifecycle.signals().send(each, info);
        }
      }
    }
    return error == 0 ? resultAfterSending(sender) : error;
  }

  /** Implements pidfd_open(2). The process may be a zombie. */
  private static long pidfdOpen(Call call, int pid, int flags) {
    if (pid <= 0 || (flags & ~O_NONBLOCK) != 0) {
      return -Errno.EINVAL;
    }
    for (LinuxProcess each : call.process().node().processes()) {
      if (each.pid() == pid && !each.isReaped()) {
        return PidFd.open(call, each, flags);
      }
    }
    return -Errno.ESRCH;
  }

  /** Implements pidfd_send_signal(2). */
  private long pidfdSendSignal(Call call, int fd, int signal) throws BadAddressException {
    LinuxProcess sender = call.process();
    LinuxProcess target = PidFd.process(call, fd);
    if (target == null) { // An open /proc/PID directory is accepted too.
      ProcPath directory = ProcPath.of(call, fd, ProcPath.directory(call, fd));
      if (directory != null && directory.thread() == null && directory.subpath().isEmpty()) {
        target = directory.process();
      }
    }
    if (target == null || (int) call.argument(3) != 0) {
      return target == null ? -Errno.EBADF : -Errno.EINVAL;
    }
    long info = call.argument(2);
    return kill(
        sender,
        target.pid(),
        info == 0
            ? SignalInfo.toProcess(signal, sender.pid())
            : SignalInfo.withValue(signal, sender.pid(), call.read(info, SIZEOF_SIGINFO)));
  }

  /** Implements tkill(2), tgkill(2) and rt_tgsigqueueinfo(2). */
  private long tgkill(LinuxProcess sender, @Nullable LinuxThread thread, SignalInfo info) {
    int signal = info.signal();
    if (signal < 0 || signal > SIGRTMAX) {
      return -Errno.EINVAL;
    }
    if (thread == null) {
      return -Errno.ESRCH;
    }
    if (signal == SIGKILL && !thread.process().isInit()) {
      lifecycle.kill(thread.process());
    } else if (signal != 0) {
      lifecycle.signals().send(thread, info);
    }
    return resultAfterSending(sender);
  }

  /** Returns success, as a yield if the sender has just stopped itself. */
  private static long resultAfterSending(LinuxProcess sender) {
    return sender.groupStop().isStopped() ? YIELD : 0;
  }

  /** Implements sigtimedwait(2). */
  private static long rtSigtimedwait(LinuxThread thread) throws BadAddressException {
    ByteBuffer info = Signals.dequeue(thread, Structs.readLong(thread, thread.argument(0)));
    if (info != null) {
      if (thread.argument(1) != 0) {
        Structs.write(thread, thread.argument(1), info);
      }
      return info.getInt(SI_SIGNO);
    }
    if (thread.isTimedOut()) {
      return -Errno.EAGAIN;
    }
    long timeoutAddress = thread.argument(2);
    if (!thread.isRetry() && timeoutAddress != 0) {
      long nanos = TimeStructs.readTimespec(thread, timeoutAddress);
      if (nanos <= 0) {
        return nanos == 0 ? -Errno.EAGAIN : -Errno.EINVAL;
      }
      thread.setTimeout(nanos);
    }
    return WAIT;
  }
}
