package dev.faultline.checkers.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A search is stopped when its budget is spent, and is told which part of it. */
class BudgetMeterTest {

  private static final long LATER = System.nanoTime() + Duration.ofHours(1).toNanos();

  @Test
  void countsConfigurations() {
    BudgetMeter meter = new BudgetMeter(new Limits(LATER, 1_000), 0);
    for (int i = 0; i < 40; i++) {
      meter.tick();
    }
    assertThat(meter.visitedConfigurationCount()).isEqualTo(40);
  }

  @Test
  void stopsWhenTimeIsUp() {
    BudgetMeter meter = new BudgetMeter(new Limits(System.nanoTime(), 1_000), 0);
    assertThatThrownBy(meter::tick).isInstanceOf(BudgetExceededException.class);
    assertThat(meter.outOfMemory()).isFalse();
  }

  @Test
  void looksAtTheBudgetEverySixteenConfigurations() {
    AtomicLong bytes = new AtomicLong();
    BudgetMeter meter = new BudgetMeter(new Limits(LATER, 1_000), 0);
    meter.trackMemory(bytes::get);
    meter.tick();
    bytes.set(10_000);
    for (int i = 0; i < 15; i++) {
      meter.tick();
    }
    assertThatThrownBy(meter::tick).isInstanceOf(BudgetExceededException.class);
    assertThat(meter.outOfMemory()).isTrue();
  }

  @Test
  void aGrowingTableMayTakeHalfOfTheRemainingMemory() {
    assertThat(isWithin(300, 350)).isTrue();
    assertThat(isWithin(300, 351)).isFalse();
  }

  @Test
  void remembersTheMostThatWasTaken() {
    AtomicLong bytes = new AtomicLong(70);
    BudgetMeter meter = new BudgetMeter(new Limits(LATER, 1_000), 100);
    meter.trackMemory(bytes::get);
    meter.trackMemory(() -> 5);
    meter.tick();
    bytes.set(10);
    assertThat(meter.peakBytes()).isEqualTo(175);
    bytes.set(400);
    assertThat(meter.peakBytes()).isEqualTo(505);
  }

  private static boolean isWithin(long fixed, long growing) {
    BudgetMeter meter = new BudgetMeter(new Limits(LATER, 1_000), fixed);
    meter.trackMemory(() -> growing);
    try {
      meter.tick();
    } catch (BudgetExceededException _) {
      return false;
    }
    return !meter.outOfMemory();
  }
}
