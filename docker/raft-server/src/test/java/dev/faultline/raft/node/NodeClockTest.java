package dev.faultline.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeClockTest {

  private long systemNanos = 1_000;
  private final NodeClock clock = new NodeClock(() -> systemNanos);

  @Test
  void followsTheSystemClockUntilAFaultIsSet() {
    assertThat(clock.nanoTime()).isEqualTo(1_000);
    systemNanos += 500;
    assertThat(clock.nanoTime()).isEqualTo(1_500);
    assertThat(clock.nanosUntil(1_700)).isEqualTo(200);
    assertThat(clock.nanosUntil(1_400)).isZero();
  }

  @Test
  void goesOnFromWhereItWasAtEveryRate() {
    clock.setRate(2);
    systemNanos += 100;
    assertThat(clock.nanoTime()).isEqualTo(1_200);
    clock.setRate(0.5);
    assertThat(clock.nanoTime()).isEqualTo(1_200);
    assertThat(clock.nanosUntil(1_250)).isEqualTo(100);
    systemNanos += 100;
    assertThat(clock.nanoTime()).isEqualTo(1_250);
    clock.setRate(1);
    systemNanos += 100;
    assertThat(clock.nanoTime()).isEqualTo(1_350);
  }
}
