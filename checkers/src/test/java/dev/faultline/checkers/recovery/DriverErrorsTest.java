package dev.faultline.checkers.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.EventType;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DriverErrorsTest {

  @ParameterizedTest
  @CsvSource({
    "timeout timeout, false",
    "timeout driver-timeout timeout, false",
    "driver-timeout driver-timeout ok timeout, false",
    "driver-timeout driver-timeout timeout, true",
    "driver-timeout not-sent not-sent, true",
    "timeout not-sent not-sent, false"
  })
  void aStallIsExcusedOnlyIfMostAttemptsWaitedInTheDriver(String codes, boolean isExcused) {
    DriverErrors stalls = new DriverErrors();
    for (String code : codes.split(" ", -1)) {
      stalls.observe(
          0, code.equals("ok") ? ok("n1") : new Reply("n1", EventType.FAIL, code, code), false);
      stalls.observe(0, ok("n1"), true);
      stalls.observe(0, ok("n2"), false);
    }

    assertThat(stalls.excuse(List.of("n1", "n2")).isPresent()).isEqualTo(isExcused);
    assertThat(stalls.excuse(List.of("n2"))).isEmpty();
  }

  private static Reply ok(String node) {
    return Reply.of(node, EventType.OK, null);
  }
}
