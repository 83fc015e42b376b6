package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HumanDurationTest {

  @Test
  void everyDurationIsReadBackExactly() {
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      long nanos = random.nextLong(Long.MAX_VALUE) >> random.nextInt(Long.SIZE);
      Duration duration = Duration.ofNanos(nanos - nanos % (long) Math.pow(1_000, i % 4));
      assertThat(HumanDuration.parse(HumanDuration.format(duration))).isEqualTo(duration);
    }
  }

  @Test
  void longNumbersBecomeFractionalSeconds() {
    assertThat(HumanDuration.format(Duration.ofMillis(1_500))).isEqualTo("1500ms");
    assertThat(HumanDuration.format(Duration.ofNanos(1_234_567_891))).isEqualTo("1.234567891s");
    assertThat(HumanDuration.parse("1234567891ns")).hasNanos(1_234_567_891);
  }
}
