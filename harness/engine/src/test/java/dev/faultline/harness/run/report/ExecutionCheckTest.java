package dev.faultline.harness.run.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.run.events.RunEvent.PhaseBegan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExecutionCheckTest {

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

    assertThat(ExecutionCheck.serviceDuringFaults(history.build()).verdict().word())
        .isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({
    "UNDECIDED, false, false",
    "UNDECIDED, true, true",
    "UNREADABLE, true, false",
    "UNAVAILABLE, true, false",
    "PENDING, true, false",
    "FAULT, false, true"
  })
  void aBusyMachineExcusesACheckerButNotTheSystem(
      Cause cause, boolean isBusy, boolean isReplaceable) {
    CheckResult result =
        Property.withCause(new CheckOutcome(List.of(), "", "unclear").toResult("model", 0), cause);
    List<CheckResult> all =
        new ExecutionCheck(Optional.empty(), isBusy, List.of())
            .complete(List.of(result), new HistoryBuilder().build());
    assertThat(RunProperties.of(all).isReplaceable()).isEqualTo(isReplaceable);
  }

  @Test
  void aRunThatWasKilledDuringItsFinalReadsIsUnfinished() {
    HistoryBuilder history = new HistoryBuilder();
    List.of(Phase.MAIN, Phase.HEAL, Phase.RECOVERED, Phase.FINAL)
        .forEach(phase -> history.append(NemesisEvents.of(0, new PhaseBegan(phase))));
    assertThat(
            RunProperties.of(ExecutionCheck.OF_HISTORY.complete(List.of(), history.build()))
                .notShown())
        .map(Property::cause)
        .containsExactly(Cause.UNFINISHED);
  }
}
