package dev.faultline.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimesTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0 ms",
    "3, 3 ns",
    "40_000, 40 µs",
    "400_000, 0.4 ms",
    "5_000_000, 5 ms",
    "9_940_000, 9.9 ms",
    "9_960_000, 10 ms",
    "14_400_000, 14 ms",
    "999_400_000, 999 ms",
    "999_600_000, 1.0 s",
    "9_940_000_000, 9.9 s",
    "59_400_000_000, 59 s",
    "59_600_000_000, 1 min",
    "61_000_000_000, 1 min 1 s",
    "8_220_000_000_000, 2 h 17 min"
  })
  void formatsADurationInAUnitThatSuitsIt(String nanos, String text) {
    assertThat(Times.duration(Long.parseLong(nanos.replace("_", "")))).isEqualTo(text);
  }
}
