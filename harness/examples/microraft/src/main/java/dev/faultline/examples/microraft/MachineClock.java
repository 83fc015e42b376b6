package dev.faultline.examples.microraft;

import dev.faultline.harness.system.SimulatedMachine;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * Adapts the simulated machine's clock to {@link Clock}. It starts in the year 2000 instead of at
 * the epoch, because MicroRaft treats time 0 as the distant past.
 */
final class MachineClock extends Clock {

  private static final Instant START = Instant.parse("2000-01-01T00:00:00Z");

  private final SimulatedMachine machine;

  MachineClock(SimulatedMachine machine) {
    this.machine = machine;
  }

  @Override
  public Instant instant() {
    return START.plusNanos(machine.nowNanos());
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    throw new UnsupportedOperationException("the simulated clock has no time zones");
  }
}
