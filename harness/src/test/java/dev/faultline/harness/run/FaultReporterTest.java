package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FaultReporterTest {

  private final List<Event> history = new ArrayList<>();
  private final List<String> ledger = new ArrayList<>();
  private final List<String> screen = new ArrayList<>();
  private final FaultReporter reporter =
      new FaultReporter(
          new VirtualScheduler(),
          history::add,
          ledger::add,
          screen::add,
          FaultReporter.Listener.NONE,
          Roles.single(List.of("n1", "n2", "n3")));

  private static FaultRecord isolatedLeader(Effect effect, String detail) {
    Fault fault = new Fault(StandardFault.PARTITION, PartitionShape.ISOLATE_LEADER, List.of());
    return new FaultRecord("f1", fault, List.of("n3"), effect, detail);
  }

  @Test
  void theHistoryHasTheKindAndTheVariantApart() {
    reporter.started(isolatedLeader(Effect.PENDING, "leader n3 of term 7"));

    assertThat(history)
        .extracting(Event::f, Event::value)
        .containsExactly(
            tuple(
                "start",
                new Json.Obj(
                    Map.of(
                        "id", Json.of("f1"),
                        "fault", Json.of("partition"),
                        "targets", new Json.Array(List.of(Json.of("n3"))),
                        "effect", Json.of("pending"),
                        "detail", Json.of("isolate-leader n3"),
                        "seen", Json.of("leader n3 of term 7")))));
  }

  @Test
  void theLedgerListsActiveFaults() {
    reporter.started(isolatedLeader(Effect.PENDING, ""));
    reporter.healed("f1");
    reporter.started(isolatedLeader(Effect.SKIPPED, "no leader was found"));
    assertThat(ledger).hasSize(2).first().asString().startsWith("fault ").contains("f1", "n3");
  }

  @Test
  void peopleReadTheNameThatTheyWroteAndAReasonOnlyWhereSomethingWentWrong() {
    reporter.started(isolatedLeader(Effect.PENDING, ""));
    assertThat(reporter.active()).isEqualTo("partition:isolate-leader n3");
    reporter.stopped(isolatedLeader(Effect.EFFECTIVE, "seen by 4 probes"));
    assertThat(reporter.active()).isEmpty();
    reporter.stopped(isolatedLeader(Effect.SKIPPED, "no leader was found"));
    reporter.trouble("f1: n3: kill failed");

    assertThat(screen)
        .containsExactly(
            "fault injected: partition:isolate-leader n3",
            "fault healed: partition:isolate-leader n3",
            "fault ended: partition:isolate-leader n3, skipped (no leader was found)",
            "fault f1: n3: kill failed");
  }
}
