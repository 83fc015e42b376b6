package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TimeSpreadTest {

  @Test
  void aRangeOmitsItsUnitOnlyIfBothEndsHaveThatOfTheMedian() {
    assertThat(millis(34, 50, 900)).hasToString("50 ms (34–900, n=3)");
    assertThat(millis(34, 778, 1_500)).hasToString("778 ms (34 ms–1.5 s, n=3)");
    assertThat(millis(570, 1_100, 1_700)).hasToString("1.1 s (570 ms–1.7 s, n=3)");
    assertThat(millis(34)).hasToString("34 ms (n=1)");
  }

  private static TimeSpread millis(long... times) {
    return TimeSpread.of(LongStream.of(times).mapToObj(time -> time * 1_000_000).toList(), 0);
  }
}
