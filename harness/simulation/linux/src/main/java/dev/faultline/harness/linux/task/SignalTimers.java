package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Signal.SIGALRM;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_NONE;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_NOTIFY;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_NOTIFY_THREAD_ID;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_SIGNO;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_THREAD_ID;
import static dev.faultline.harness.linux.abi.Signal.SIGPROF;
import static dev.faultline.harness.linux.abi.Signal.SIGRTMAX;
import static dev.faultline.harness.linux.abi.Signal.SIGVTALRM;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGEVENT;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Time.CLOCK_MONOTONIC;
import static dev.faultline.harness.linux.abi.Time.ITIMER_PROF;
import static dev.faultline.harness.linux.abi.Time.ITIMER_REAL;
import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMESPEC;
import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMEVAL;
import static dev.faultline.harness.linux.abi.Time.TIMER_ABSTIME;

import dev.faultline.harness.linux.abi.Time;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Handles the timers that expire with a signal: alarm(2), setitimer(2) and timer_create(2). */
public record SignalTimers(Scheduler scheduler, Signals signals) implements SyscallHandler {

  /** The key of the ITIMER_REAL timer among a process's timers. */
  private static final int REAL_TIMER_ID = -1;

  public void registerIn(SyscallTable table) {
    table.register(
        this,
        ALARM,
        SETITIMER,
        GETITIMER,
        TIMER_CREATE,
        TIMER_SETTIME,
        TIMER_GETTIME,
        TIMER_GETOVERRUN,
        TIMER_DELETE);
  }

  /** A one-shot or periodic timer of a process. */
  final class Timer {

    private final LinuxProcess process;
    private final int createdClockId;

    /** The clock that measures the current setting. */
    private int clockId;

    private long overruns;
    private final int signal;
    private final @Nullable LinuxThread thread;
    private long dueNanos;
    private long intervalNanos;
    private Scheduler.@Nullable Timer next;

    /**
     * Creates a disarmed timer.
     *
     * @param signal the signal to send, or 0 for none
     * @param thread the thread to signal, or null to signal the process
     */
    Timer(LinuxProcess process, int clockId, int signal, @Nullable LinuxThread thread) {
      this.process = process;
      this.createdClockId = clockId;
      this.clockId = clockId;
      this.signal = signal;
      this.thread = thread;
    }

    /** Arms the timer for an absolute time on its clock, or disarms it if {@code atNanos} is 0. */
    void set(long atNanos, long intervalNanos) {
      if (next != null) {
        next.cancel();
        next = null;
      }
      this.dueNanos = atNanos;
      this.intervalNanos = intervalNanos;
      if (atNanos != 0) {
        next = process.clock().schedule(scheduler, clockId, atNanos, this::expire);
      }
    }

    private void expire() {
      if (process.hasExited()) {
        return;
      }
      // Periods that the clock has skipped count as overruns, not as separate signals.
      overruns =
          intervalNanos == 0
              ? 0
              : Math.max(0, readClockNanos(process, clockId) - dueNanos) / intervalNanos;
      set(intervalNanos == 0 ? 0 : dueNanos + (overruns + 1) * intervalNanos, intervalNanos);
      if (signal != 0) {
        signals.sendFromTimer(process, thread, signal);
      }
    }

    /** Returns the time until the next expiration, or 0 if the timer is disarmed. */
    long remainingNanos() {
      return dueNanos == 0 ? 0 : Math.max(1, dueNanos - readClockNanos(process, clockId));
    }
  }

  private long readClockNanos(LinuxProcess process, int clockId) {
    return process.clock().read(clockId, scheduler.nowNanos());
  }

  private static NavigableMap<Integer, Timer> timers(Call call) {
    return call.process().timers();
  }

  private Timer getOrCreateItimerReal(Call call) {
    return timers(call)
        .computeIfAbsent(
            REAL_TIMER_ID, _ -> new Timer(call.process(), CLOCK_MONOTONIC, SIGALRM, null));
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    int arg0 = (int) call.argument(0);
    long arg1 = call.argument(1);
    return switch (call.syscall()) {
      case ALARM -> alarm(call, arg0);
      case SETITIMER -> setitimer(call, arg0, arg1);
      case GETITIMER -> getitimer(call, arg0, arg1);
      case TIMER_CREATE -> timerCreate(call, arg0, arg1, call.argument(2));
      default -> {
        Timer timer = arg0 < 0 ? null : timers(call).get(arg0);
        yield timer == null ? -Errno.EINVAL : handleTimerCall(call, timer, arg0);
      }
    };
  }

  /** Implements setitimer(2). */
  private long setitimer(Call call, int which, long address) throws BadAddressException {
    if (which < 0 || which > ITIMER_PROF) {
      return -Errno.EINVAL;
    }

    long interval = address == 0 ? 0 : TimeStructs.readTimeval(call, address);
    long initial = address == 0 ? 0 : TimeStructs.readTimeval(call, address + SIZEOF_TIMEVAL);
    if (interval < 0 || initial < 0) {
      return -Errno.EINVAL;
    }
    if (call.argument(2) != 0) {
      getitimer(call, which, call.argument(2));
    }
    LinuxProcess process = call.process();
    if (which == ITIMER_REAL) {
      getOrCreateItimerReal(call)
          .set(initial == 0 ? 0 : readClockNanos(process, CLOCK_MONOTONIC) + initial, interval);
    } else {
      int signal = which == ITIMER_PROF ? SIGPROF : SIGVTALRM;
      process
          .cpuTimers()
          .put(which, new CpuTimer(initial, interval, () -> sendLater(process, signal)));
    }
    return 0;
  }

  /** Sends a signal from a separate task, because a thread is in the middle of its turn. */
  private void sendLater(LinuxProcess process, int signal) {
    scheduler.after(
        0,
        () -> {
          if (!process.hasExited()) {
            signals.sendFromTimer(process, null, signal);
          }
        });
  }

  /** Implements getitimer(2). */
  private long getitimer(Call call, int which, long address) throws BadAddressException {
    if (which < 0 || which > ITIMER_PROF) {
      return -Errno.EINVAL;
    }
    CpuTimer cpuTimer = call.process().cpuTimers().get(which);
    if (which == ITIMER_REAL) {
      Timer alarm = getOrCreateItimerReal(call);
      writeItimerval(call, address, alarm.intervalNanos, alarm.remainingNanos());
    } else if (cpuTimer != null) {
      writeItimerval(call, address, cpuTimer.intervalNanos(), cpuTimer.remainingNanos());
    } else {
      writeItimerval(call, address, 0, 0);
    }
    return 0;
  }

  /** Implements alarm(2). Returns the seconds left of the previous alarm, rounded up. */
  private long alarm(Call call, int seconds) {
    Timer alarm = getOrCreateItimerReal(call);
    long remainingNanos = alarm.remainingNanos();
    long now = readClockNanos(call.process(), CLOCK_MONOTONIC);
    alarm.set(seconds == 0 ? 0 : now + seconds * 1_000_000_000L, 0);
    return (remainingNanos + 999_999_999) / 1_000_000_000;
  }

  private static void writeItimerval(
      Call call, long address, long intervalNanos, long remainingNanos) throws BadAddressException {
    TimeStructs.writeTimeval(call, address, intervalNanos);
    // A timer with less than a microsecond left must not appear to be disarmed.
    TimeStructs.writeTimeval(
        call, address + SIZEOF_TIMEVAL, remainingNanos == 0 ? 0 : Math.max(remainingNanos, 1_000));
  }

  /** Implements timer_create(2). */
  private long timerCreate(Call call, int clockId, long eventAddress, long idAddress)
      throws BadAddressException {
    int signal = SIGALRM;
    LinuxThread thread = null;
    if (eventAddress != 0) {
      ByteBuffer event = Structs.of(call.read(eventAddress, SIZEOF_SIGEVENT));
      int notification = event.getInt(SIGEV_NOTIFY);
      signal = notification == SIGEV_NONE ? 0 : event.getInt(SIGEV_SIGNO);
      thread =
          notification == SIGEV_THREAD_ID
              ? call.process().node().thread(event.getInt(SIGEV_NOTIFY_THREAD_ID))
              : null;
      if (signal < 0 || signal > SIGRTMAX || (notification == SIGEV_THREAD_ID && thread == null)) {
        return -Errno.EINVAL;
      }
    }
    int id = timers(call).isEmpty() ? 0 : Math.max(0, timers(call).lastKey() + 1);
    timers(call).put(id, new Timer(call.process(), clockId, signal, thread));
    Structs.writeInt(call, idAddress, id);
    return 0;
  }

  /** Implements timer_settime(2), timer_gettime(2), timer_delete(2) and timer_getoverrun(2). */
  private long handleTimerCall(Call call, Timer timer, int id) throws BadAddressException {
    switch (call.syscall()) {
      case TIMER_SETTIME -> {
        long interval = TimeStructs.readTimespec(call, call.argument(2));
        long initial = TimeStructs.readTimespec(call, call.argument(2) + SIZEOF_TIMESPEC);
        if (interval < 0 || initial < 0) {
          return -Errno.EINVAL;
        }
        writeItimerspec(call, call.argument(3), timer);
        boolean isAbsolute = (call.argument(1) & TIMER_ABSTIME) != 0;
        timer.clockId = Time.timerClock(timer.createdClockId, isAbsolute);
        long from = isAbsolute ? 0 : readClockNanos(call.process(), timer.clockId);
        timer.set(initial == 0 ? 0 : from + initial, interval);
      }
      case TIMER_GETTIME -> writeItimerspec(call, call.argument(1), timer);
      case TIMER_DELETE -> {
        timer.set(0, 0);
        timers(call).remove(id);
      }
      default -> {
        return Math.min(timer.overruns, Integer.MAX_VALUE);
      }
    }
    return 0;
  }

  private static void writeItimerspec(Call call, long address, Timer timer)
      throws BadAddressException {
    if (address != 0) {
      TimeStructs.writeTimespec(call, address, timer.intervalNanos);
      TimeStructs.writeTimespec(call, address + SIZEOF_TIMESPEC, timer.remainingNanos());
    }
  }
}
