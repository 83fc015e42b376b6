package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DriverStallsTest {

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
    DriverStalls stalls = new DriverStalls();
    for (String code : codes.split(" ", -1)) {
      stalls.observe(
          "n1",
          false,
          code.equals("ok")
              ? new Outcome.Ok(Json.NULL, null)
              : new Outcome.Fail(new OperationError(code, code, true)));
      stalls.observe("n1", true, new Outcome.Ok(Json.NULL, null));
      stalls.observe("n2", false, new Outcome.Ok(Json.NULL, null));
    }

    assertThat(stalls.excuse(List.of("n1", "n2")).isPresent()).isEqualTo(isExcused);
    assertThat(stalls.excuse(List.of("n2"))).isEmpty();
  }
}
