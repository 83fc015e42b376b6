package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Signal.SIGKILL;
import static dev.faultline.harness.linux.abi.Signal.SIGRTMAX;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGINFO;
import static dev.faultline.harness.linux.abi.Signal.SI_SIGNO;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers calls by which processes make, find and signal one another. */
final class ProcessCalls implements SyscallHandler {

  /** What is the parent of those that have none. */
  private static final int INIT = 1;

  private final ProcessLifecycle lives;

  ProcessCalls(ProcessLifecycle lives) {
    this.lives = lives;
  }

  void addTo(SyscallTable table) {
    // An untraced child would be neither scheduled nor killed with its node.
    table.put(
        call -> CloneArgs.of((LinuxThread) call).isUntraced() ? -Errno.EPERM : KERNEL,
        CLONE,
        CLONE3);
    table.put(call -> KERNEL, FORK, VFORK, EXECVE, EXECVEAT, EXIT, EXIT_GROUP);
    table.put(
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
        RT_SIGQUEUEINFO,
        RT_TGSIGQUEUEINFO,
        RT_SIGSUSPEND,
        RT_SIGTIMEDWAIT,
        PAUSE);
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    LinuxThread thread = (LinuxThread) call;
    LinuxProcess process = thread.process();
    int first = (int) call.argument(0);
    int second = (int) call.argument(1);
    return switch (call.kind()) {
      case GETPID -> process.number();
      case GETTID -> thread.number();
      case GETPPID -> process.parent() == null ? INIT : process.parent().number();
      case GETPGRP -> process.group();
      case GETPGID, GETSID -> {
        LinuxProcess asked = first == 0 ? process : process.home().process(first);
        yield asked == null
            ? -Errno.ESRCH
            : call.kind() == GETSID ? asked.session() : asked.group();
      }
      case SETPGID -> {
        LinuxProcess changed = first == 0 ? process : process.home().process(first);
        if (changed == null) {
          yield -Errno.ESRCH;
        }
        changed.setGroup(second == 0 ? changed.number() : second);
        yield 0;
      }
      case SETSID -> {
        if (process.group() == process.number()) {
          yield -Errno.EPERM;
        }
        process.beginSession();
        yield process.number();
      }
      case SET_TID_ADDRESS -> {
        thread.setClearedAtEnd(call.argument(0));
        yield thread.number();
      }
      case KILL -> kill(process, first, SignalInfo.toProcess(second, process.number()));
      case TKILL ->
          kill(
              process, process.home().thread(first), SignalInfo.toThread(second, process.number()));
      case TGKILL ->
          kill(
              process,
              process.home().thread(second),
              SignalInfo.toThread((int) call.argument(2), process.number()));
      case RT_SIGQUEUEINFO ->
          kill(
              process,
              first,
              SignalInfo.withValue(
                  second, process.number(), call.read(call.argument(2), SIZEOF_SIGINFO)));
      case RT_TGSIGQUEUEINFO ->
          kill(
              process,
              process.home().thread(second),
              SignalInfo.withValue(
                  (int) call.argument(2),
                  process.number(),
                  call.read(call.argument(3), SIZEOF_SIGINFO)));
      case RT_SIGSUSPEND -> {
        long mask = number(call, call.argument(0));
        yield (Signals.pending(thread) & ~mask) == 0 ? WAIT : KERNEL;
      }
      case RT_SIGTIMEDWAIT -> awaitSignal(thread);
      case PAUSE -> WAIT;
      default -> -Errno.ENOSYS;
    };
  }

  private static long number(Call call, long address) throws BadAddressException {
    return ByteBuffer.wrap(call.read(address, Long.BYTES)).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  // Signals.

  private long kill(LinuxProcess sender, int number, SignalInfo sent) {
    int signal = sent.signal();
    if (signal < 0 || signal > SIGRTMAX) {
      return -Errno.EINVAL;
    }
    boolean isFound = false;
    for (LinuxProcess each : List.copyOf(sender.home().processes())) {
      boolean isMeant =
          number > 0
              ? each.number() == number
              : number == -1
                  ? each != sender && !sender.home().isFirst(each)
                  : each.group() == (number == 0 ? sender.group() : -number);
      if (isMeant && !each.isCollected()) {
        isFound = true;
        if (signal == SIGKILL) {
          lives.kill(each);
        } else if (signal != 0 && !each.isGone()) {
          lives.signals().send(each, sent);
        }
      }
    }
    return isFound ? sent(sender) : -Errno.ESRCH;
  }

  private long kill(LinuxProcess sender, @Nullable LinuxThread thread, SignalInfo sent) {
    int signal = sent.signal();
    if (signal < 0 || signal > SIGRTMAX) {
      return -Errno.EINVAL;
    }
    if (thread == null) {
      return -Errno.ESRCH;
    }
    if (signal == SIGKILL) {
      lives.kill(thread.process());
    } else if (signal != 0) {
      lives.signals().send(thread, sent);
    }
    return sent(sender);
  }

  /** Returns the answer to one that has sent a signal, which may have stopped itself with that. */
  private static long sent(LinuxProcess sender) {
    return sender.stop().isStopped() ? YIELD : 0;
  }

  /** Takes a signal that is there; else waits for one. */
  private static long awaitSignal(LinuxThread thread) throws BadAddressException {
    ByteBuffer info = Signals.take(thread, number(thread, thread.argument(0)));
    if (info != null) {
      if (thread.argument(1) != 0) {
        Structs.write(thread, thread.argument(1), info);
      }
      return info.getInt(SI_SIGNO);
    }
    if (thread.isLate()) {
      return -Errno.EAGAIN;
    }
    long limit = thread.argument(2);
    if (!thread.hasWaited() && limit != 0) {
      long nanos = TimeStructs.readSpec(thread, limit);
      if (nanos <= 0) {
        return nanos == 0 ? -Errno.EAGAIN : -Errno.EINVAL;
      }
      thread.waitFor(nanos);
    }
    return WAIT;
  }
}
