package dev.faultline.harness.run.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.faultline.checkers.faults.FaultAttributes;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.run.events.RunEvent.Notice;
import dev.faultline.harness.run.replay.Divergence;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultGenerator;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FailpointText;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FaultReporterTest {

  private static final Roles ROLES = Roles.single(List.of("n1", "n2", "n3", "n4", "n5"));

  private final List<Event> history = new ArrayList<>();
  private final List<String> ledger = new ArrayList<>();
  private final List<String> screen = new ArrayList<>();
  private final RunLog log = new RunLog(new VirtualScheduler(), history::add);
  private final FaultReporter reporter =
      new FaultReporter(log, ledger::add, ROLES, Optional.empty());

  @BeforeEach
  void showNotices() {
    log.on(Notice.class, notice -> screen.add(notice.message()));
  }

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
                        "id",
                        Json.of("f1"),
                        "fault",
                        Json.of("partition"),
                        "targets",
                        new Json.Array(List.of(Json.of("n3"))),
                        "effect",
                        Json.of("pending"),
                        "detail",
                        Json.of("isolate-leader n3"),
                        "variant",
                        Json.of("isolate-leader"),
                        "seen",
                        Json.of("leader n3 of term 7")))));
  }

  @Test
  void theHistoryAndTheScreenHaveTheSameObservation() {
    reporter.stopped(isolatedLeader(Effect.SKIPPED, "other faults masked its effect"));

    assertThat(((Json.Obj) history.getFirst().value()).members())
        .containsEntry("seen", Json.of("other faults masked its effect"));
    assertThat(screen).singleElement().asString().endsWith("(other faults masked its effect)");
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
    assertThat(log.state().activeFaults()).containsExactly("partition:isolate-leader n3");
    reporter.stopped(isolatedLeader(Effect.EFFECTIVE, "seen by 4 probes"));
    assertThat(log.state().activeFaults()).isEmpty();
    reporter.stopped(isolatedLeader(Effect.SKIPPED, "no leader was found"));
    reporter.reportProblem("f1: n3: kill failed");

    assertThat(screen)
        .containsExactly(
            "fault injected: partition:isolate-leader n3",
            "fault healed: partition:isolate-leader n3",
            "fault ended: partition:isolate-leader n3, skipped (no leader was found)",
            "fault f1: n3: kill failed");
  }

  static Stream<Fault> releasedVariants() {
    EnumSet<StandardFault> released =
        EnumSet.range(StandardFault.PARTITION, StandardFault.FAILPOINT);
    FaultGenerator generator =
        new FaultGenerator(
            new SplittableRandom(1),
            ROLES.nodes(),
            new SupportedFaults(ROLES, EnumSet.allOf(Capability.class), List.of()));
    return Stream.concat(
        Stream.concat(FaultSpec.names().stream(), Stream.of("slow:n1-n2"))
            .map(FaultSpec::parse)
            .filter(spec -> released.contains(spec.kind()))
            .map(generator::generate),
        Stream.of("crash", "power-loss", "error", "stall")
            .map(action ->
                FailpointText.parse(action + " before fsync:db call 2")
                    .toStep("f1", ROLES)
                    .fault()));
  }

  @ParameterizedTest
  @MethodSource("releasedVariants")
  void eventsOfEarlierReleasesHaveTheSameMeaning(Fault fault) {
    reporter.stopped(new FaultRecord("f1", fault, List.of("n1"), Effect.EFFECTIVE, "seen"));
    Event current = history.getFirst();
    Map<String, Json> members = new HashMap<>(((Json.Obj) current.value()).members());
    members.keySet().retainAll(List.of("id", "fault", "targets", "effect", "detail", "seen"));
    Json.Obj value = new Json.Obj(members);
    Event earlier = NemesisEvents.event(current.timeNanos(), "stop", value);
    Event different =
        NemesisEvents.event(current.timeNanos(), "stop", value.with("id", Json.of("f2")));

    assertThat(attributes(earlier)).isEqualTo(attributes(current));
    HistoryBuilder builder = new HistoryBuilder();
    builder.append(earlier);
    History stored = builder.build();
    assertThat(Divergence.of(stored, List.of(current))).isEmpty();
    assertThat(Divergence.of(stored, List.of(different))).isPresent();
  }

  @Test
  void aCustomFaultDoesNotInheritThePropertiesOfABuiltInOneWithItsName() {
    Fault fault = new Fault(new CustomFault("upgrade"), Target.ONE, List.of("n1"));
    reporter.stopped(new FaultRecord("f1", fault, fault.nodes(), Effect.EFFECTIVE, ""));
    assertThat(attributes(history.getFirst()).members()).containsOnlyKeys("variant", "custom");
  }

  private static FaultAttributes attributes(Event event) {
    HistoryBuilder builder = new HistoryBuilder();
    builder.append(event);
    return FaultWindows.of(builder.build()).windows().getFirst().attributes();
  }
}
