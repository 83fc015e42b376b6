package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Signal.SIGALRM;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_NONE;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_NOTIFY;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_NOTIFY_THREAD_ID;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_SIGNO;
import static dev.faultline.harness.linux.abi.Signal.SIGEV_THREAD_ID;
import static dev.faultline.harness.linux.abi.Signal.SIGRTMAX;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGEVENT;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Time.CLOCK_MONOTONIC;
import static dev.faultline.harness.linux.abi.Time.ITIMER_PROF;
import static dev.faultline.harness.linux.abi.Time.ITIMER_REAL;
import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMESPEC;
import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMEVAL;
import static dev.faultline.harness.linux.abi.Time.TIMER_ABSTIME;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Timers that send a signal; see setitimer(2) and timer_create(2). */
final class SignalTimers implements SyscallHandler {

  /** The number of the one that setitimer(2) sets. */
  private static final int ALARM_CLOCK = -1;

  private final Scheduler scheduler;
  private final Signals signals;

  SignalTimers(Scheduler scheduler, Signals signals) {
    this.scheduler = scheduler;
    this.signals = signals;
  }

  void addTo(SyscallTable table) {
    table.put(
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

  /** A timer of a process. */
  final class Timer {

    private final LinuxProcess process;
    private final int clock;
    private final int signal;
    private final @Nullable LinuxThread thread;
    private long dueNanos;
    private long everyNanos;
    private Scheduler.@Nullable Timer next;

    /**
     * Makes one that is not set.
     *
     * @param signal 0 for none
     * @param thread the one that gets the signal; null if any can
     */
    Timer(LinuxProcess process, int clock, int signal, @Nullable LinuxThread thread) {
      this.process = process;
      this.clock = clock;
      this.signal = signal;
      this.thread = thread;
    }

    /** Sets it to ring at a time of its clock; at 0 never. */
    void set(long atNanos, long everyNanos) {
      if (next != null) {
        next.cancel();
        next = null;
      }
      this.dueNanos = atNanos;
      this.everyNanos = everyNanos;
      if (atNanos != 0) {
        long now = scheduler.nowNanos();
        next = scheduler.at(process.clock().when(clock, atNanos, now), this::ring);
      }
    }

    private void ring() {
      if (process.isGone()) {
        return;
      }
      set(everyNanos == 0 ? 0 : dueNanos + everyNanos, everyNanos);
      if (signal != 0) {
        signals.ring(process, thread, signal);
      }
    }

    /** Returns in how many nanoseconds it rings; 0 for never. */
    long leftNanos() {
      return dueNanos == 0 ? 0 : Math.max(1, dueNanos - nowOf(process, clock));
    }
  }

  private long nowOf(LinuxProcess process, int clock) {
    return process.clock().at(clock, scheduler.nowNanos());
  }

  private static NavigableMap<Integer, Timer> timers(Call call) {
    return call.process().timers();
  }

  private Timer alarm(Call call) {
    return timers(call)
        .computeIfAbsent(
            ALARM_CLOCK, _ -> new Timer(call.process(), CLOCK_MONOTONIC, SIGALRM, null));
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    int first = (int) call.argument(0);
    long second = call.argument(1);
    return switch (call.kind()) {
      case ALARM -> alarm(call, first);
      case SETITIMER -> {
        if (first < 0 || first > ITIMER_PROF) {
          yield -Errno.EINVAL;
        }
        if (first
            != ITIMER_REAL) { // They count processor time, of which no more is told than must be.
          yield 0;
        }
        long every = second == 0 ? 0 : TimeStructs.readValue(call, second);
        long in = second == 0 ? 0 : TimeStructs.readValue(call, second + SIZEOF_TIMEVAL);
        if (every < 0 || in < 0) {
          yield -Errno.EINVAL;
        }
        Timer alarm = alarm(call);
        tellValue(call, call.argument(2), alarm);
        alarm.set(in == 0 ? 0 : nowOf(call.process(), CLOCK_MONOTONIC) + in, every);
        yield 0;
      }
      case GETITIMER -> {
        tellValue(call, second, first == ITIMER_REAL ? alarm(call) : null);
        yield 0;
      }
      case TIMER_CREATE -> create(call, first, second, call.argument(2));
      default -> {
        Timer timer = first < 0 ? null : timers(call).get(first);
        yield timer == null ? -Errno.EINVAL : change(call, timer, first);
      }
    };
  }

  private long alarm(Call call, int seconds) {
    Timer alarm = alarm(call);
    long left = alarm.leftNanos();
    long now = nowOf(call.process(), CLOCK_MONOTONIC);
    alarm.set(seconds == 0 ? 0 : now + seconds * 1_000_000_000L, 0);
    return (left + 999_999_999) / 1_000_000_000;
  }

  private static void tellValue(Call call, long address, @Nullable Timer timer)
      throws BadAddressException {
    if (address != 0) {
      TimeStructs.writeValue(call, address, timer == null ? 0 : timer.everyNanos);
      TimeStructs.writeValue(call, address + SIZEOF_TIMEVAL, timer == null ? 0 : timer.leftNanos());
    }
  }

  private long create(Call call, int clock, long eventAt, long numberAt)
      throws BadAddressException {
    int signal = SIGALRM;
    LinuxThread thread = null;
    if (eventAt != 0) {
      ByteBuffer event =
          ByteBuffer.wrap(call.read(eventAt, SIZEOF_SIGEVENT)).order(ByteOrder.LITTLE_ENDIAN);
      int way = event.getInt(SIGEV_NOTIFY);
      signal = way == SIGEV_NONE ? 0 : event.getInt(SIGEV_SIGNO);
      thread =
          way == SIGEV_THREAD_ID
              ? call.process().home().thread(event.getInt(SIGEV_NOTIFY_THREAD_ID))
              : null;
      if (signal < 0 || signal > SIGRTMAX || (way == SIGEV_THREAD_ID && thread == null)) {
        return -Errno.EINVAL;
      }
    }
    int number = timers(call).isEmpty() ? 0 : Math.max(0, timers(call).lastKey() + 1);
    timers(call).put(number, new Timer(call.process(), clock, signal, thread));
    Structs.writeInt(call, numberAt, number);
    return 0;
  }

  private long change(Call call, Timer timer, int number) throws BadAddressException {
    switch (call.kind()) {
      case TIMER_SETTIME -> {
        long every = TimeStructs.readSpec(call, call.argument(2));
        long when = TimeStructs.readSpec(call, call.argument(2) + SIZEOF_TIMESPEC);
        if (every < 0 || when < 0) {
          return -Errno.EINVAL;
        }
        tellSpec(call, call.argument(3), timer);
        boolean isAbsolute = (call.argument(1) & TIMER_ABSTIME) != 0;
        long from = isAbsolute ? 0 : nowOf(call.process(), timer.clock);
        timer.set(when == 0 ? 0 : from + when, every);
      }
      case TIMER_GETTIME -> tellSpec(call, call.argument(1), timer);
      case TIMER_DELETE -> {
        timer.set(0, 0);
        timers(call).remove(number);
      }
      default -> {
        // None has rung more often than it was heard.
      }
    }
    return 0;
  }

  private static void tellSpec(Call call, long address, Timer timer) throws BadAddressException {
    if (address != 0) {
      TimeStructs.writeSpec(call, address, timer.everyNanos);
      TimeStructs.writeSpec(call, address + SIZEOF_TIMESPEC, timer.leftNanos());
    }
  }
}
