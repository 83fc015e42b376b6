package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultDescriptionTest {

  @ParameterizedTest
  @CsvSource({
    "1, kill, 1 kill",
    "3, slow, 3 slow links",
    "2, rolling-restart, 2 rolling-restarts",
    "2, crowd.Crowd, 2 Crowds"
  })
  void faultsAreCounted(long number, String kind, String told) {
    assertThat(FaultDescription.formatCount(number, kind)).isEqualTo(told);
  }
}
