package dev.faultline.harness.linux.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.abi.Time;
import dev.faultline.harness.simulation.programs.ProgramCluster;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The values by which programs recognize a restart or a reboot: the boot id, the boot time, the
 * uptime and the start times of processes.
 *
 * <p>In a container, where pids repeat after a restart, the times agree with the node's clocks. For
 * programs of the host they do not, because that would change the histories of stored runs.
 */
public final class MachineBoot {
  /**
   * When a thread was created.
   *
   * @param ticks clock ticks since the boot, as in proc_pid_stat(5)
   * @param realtimeNanos the node's CLOCK_REALTIME
   */
  public record StartTime(long ticks, long realtimeNanos) {}

  private static final long HOST_PROGRAM_START_TICKS = 100;

  /**
   * Each boot starts its container at an uptime that is this much lower than the previous one. The
   * uptime thus goes backwards without coming near zero, and process 1 gets another start time.
   */
  private static final long UPTIME_STEP_NANOS = Duration.ofSeconds(7).toNanos();

  private static final int UPTIME_STEPS = 128;

  private final String node;
  private final LinuxClock clock;
  private final LongSupplier now;
  private final boolean isContainer;

  private int rebootCount;
  private boolean isPoweredOff;

  /** The simulation time at which the uptime was zero. */
  private long bootNanos;

  private long lastStartTicks = HOST_PROGRAM_START_TICKS - 1;

  /** Exceeds the start times of earlier incarnations, even after a restart within one tick. */
  private long minStartTicks = HOST_PROGRAM_START_TICKS;

  /** Creates the state of a machine's first boot. {@code now} supplies the simulation time. */
  public MachineBoot(String node, LinuxClock clock, LongSupplier now, boolean isContainer) {
    this.node = node;
    this.clock = clock;
    this.now = now;
    this.isContainer = isContainer;
    this.bootNanos = now.getAsLong() - clock.monotonic(now.getAsLong());
  }

  LinuxClock clock() {
    return clock;
  }

  /** Makes the next start a reboot. */
  public void powerOff() {
    isPoweredOff = true;
  }

  /** Must be called before each start of the machine's program. */
  public void prepareStart() {
    if (isPoweredOff) {
      isPoweredOff = false;
      rebootCount++;
      if (isContainer) {
        long uptimeNanos =
            LinuxClock.INITIAL_UPTIME_NANOS - (rebootCount % UPTIME_STEPS) * UPTIME_STEP_NANOS;
        clock.resetMonotonic(uptimeNanos, now.getAsLong());
        bootNanos = now.getAsLong() - uptimeNanos;
        lastStartTicks = 0;
      }
    }
    minStartTicks = lastStartTicks + 1;
  }

  /** Returns the start time of a thread that is being created. */
  StartTime newStartTime() {
    lastStartTicks = isContainer ? uptimeTicks() : minStartTicks;
    return new StartTime(lastStartTicks, clock.realtime(now.getAsLong()));
  }

  /** Returns the {@code boot_id} of random(4). */
  public UUID id() {
    return UUID.nameUUIDFromBytes(
        (rebootCount == 0 ? node : node + ", reboot " + rebootCount).getBytes(UTF_8));
  }

  /** Returns the clock ticks since the boot. */
  public long uptimeTicks() {
    return isContainer
        ? Math.max(clock.monotonic(now.getAsLong()) / Time.TICK_NANOS, minStartTicks)
        : TimeUnit.NANOSECONDS.toSeconds(LinuxClock.INITIAL_UPTIME_NANOS + now.getAsLong())
            * Time.USER_HZ;
  }

  /**
   * Returns the {@code btime} of proc_stat(5). It must not follow the drift of the monotonic clock,
   * since programs would then take a live process for another one with the same pid.
   */
  public long bootEpochSeconds() {
    return isContainer
        ? TimeUnit.NANOSECONDS.toSeconds(
            clock.realtime(now.getAsLong()) - (now.getAsLong() - bootNanos))
        : ProgramCluster.EPOCH.minusNanos(LinuxClock.INITIAL_UPTIME_NANOS).getEpochSecond();
  }
}
