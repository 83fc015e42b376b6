package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import org.junit.jupiter.api.Test;

class TimeScaleTest {

  @Test
  void digitsWithALeadingZeroAreNotATime() {
    assertThat(TimeScale.toNanos(Json.of("01234"), false)).isEmpty();
    assertThat(TimeScale.toNanos(Json.of("1234"), false)).hasValue(1234);
    assertThat(TimeScale.toNanos(Json.of("0.5"), true)).hasValue(500_000_000);
  }
}
