package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClockTest {
  private static final long MILLIS = 1_000_000;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1234                      | 1234000000
          0.5                       | 500000
          1000,25                   | 1000250000
          0,125                     | 125000
          1,000.25                  | 1000250000
          1,000,000                 | 1000000000000
          1.5e3                     | 1500000000
          1970-01-01T00:00:01.5Z    | 1500000000
          1970-01-01 01:00:02+01:00 | 2000000000
          1970-01-01 00:00:02,147   | 2147000000
          """)
  void readsTimesAsPeopleWriteThem(String text, long nanos) {
    assertThat(new Clock(MILLIS).parse(Json.of(text), "start")).isEqualTo(nanos);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1,250", "NaN", "soon", "2026-13-01T00:00:00Z", "9999999999999999999"})
  void namesATimeThatIsAmbiguousOrMalformed(String text) {
    assertThatThrownBy(() -> new Clock(MILLIS).parse(Json.of(text), "start"))
        .hasMessage("start is \"" + text + "\"");
  }

  @Test
  void aFractionShowsThatTheUnitIsNotNanoseconds() {
    assertThatThrownBy(() -> new Clock(1).parse(Json.of("0.25"), "start"))
        .isInstanceOfSatisfying(
            IllegalHistoryException.class, e -> assertThat(e.remedy()).contains("check the unit"));
  }
}
