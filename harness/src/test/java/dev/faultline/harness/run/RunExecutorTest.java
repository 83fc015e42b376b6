package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.run.events.NemesisEvents;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunExecutorTest {

  @ParameterizedTest
  @CsvSource({"2, VALID", "30, UNKNOWN"})
  void aFaultLongAfterTheLastSuccessTestsNothing(long seconds, String verdict) {
    HistoryBuilder history = new HistoryBuilder();
    Event write = Event.invoke(0, "write", "k", Json.of(1));
    history.append(write);
    history.append(write.ok(Json.of(1)));
    Json.Obj fault = new Json.Obj(Map.of("id", Json.of("f1"), "fault", Json.of("partition")));
    history.append(NemesisEvents.event(TimeUnit.SECONDS.toNanos(seconds), "start", fault));
    history.append(NemesisEvents.event(TimeUnit.SECONDS.toNanos(seconds + 1), "stop", fault));

    assertThat(RunExecutor.servedDuringFaults(history.build()).word()).isEqualTo(verdict);
  }
}
