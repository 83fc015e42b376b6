package dev.faultline.nemeses.plan;

import static dev.faultline.nemeses.fault.StandardFault.DISCONNECT;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction.Fragment;
import dev.faultline.nemeses.fault.FaultAction.SkewClock;
import dev.faultline.nemeses.fault.FaultAction.Throttle;
import dev.faultline.nemeses.fault.FaultGenerator;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.OfferedFault;
import dev.faultline.nemeses.fault.Reach;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.fault.Variant;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.Target;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class PlanJsonTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");
  private static final SupportedFaults ANY =
      new SupportedFaults(5, EnumSet.allOf(Capability.class));
  private final PlanJson json = new PlanJson();

  @Test
  void everyDrawnPlanIsReadBackAsItself() {
    for (long seed = 0; seed < 50; seed++) {
      FaultPlan plan =
          PlanGenerator.generate(
                  new SplittableRandom(seed),
                  new PlanGenerator.Settings(
                      NODES,
                      ANY,
                      Stream.of(
                              "partition,kill,pause,slow,lossy,reset,bandwidth,slice,disconnect,clock,lost-reply,failed-call,slow-call,call-crash"
                                  .split(","))
                          .map(FaultSpec::parse)
                          .toList(),
                      Duration.ofSeconds(5),
                      Duration.ofSeconds(3),
                      Duration.ofSeconds(60),
                      false))
              .plan();
      assertThat(json.read(json.write(plan), "plan.json")).isEqualTo(plan);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FAILPOINT")
  void everyVariantOfAKindIsReadBackAsItself(StandardFault kind) {
    FaultGenerator generator = new FaultGenerator(new SplittableRandom(1), NODES, ANY);
    for (Variant variant : kind.variants()) {
      Fault fault = generator.generate(new FaultSpec(kind, variant));
      FaultPlan plan =
          new FaultPlan(
              List.of(
                  new FaultStep("a", new Trigger.At(Duration.ZERO), Duration.ofSeconds(1), fault)));

      assertThat(fault.kind()).isEqualTo(kind);
      assertThat(json.read(json.write(plan), "plan.json")).isEqualTo(plan);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "pieceBytes": "8"           | plan.json:2:1:
          "pieceBytes": 9999999999    | plan.json:2:1:
          "latency": []               | plan.json:2:1:
          "latency": "-1s"            | '-1s' is not a duration
          "rate": 2                   | 'rate' does not apply to kill:all
          "latencyy": null            | unknown key 'latencyy'
          "parameters": {}            | unknown key 'parameters'
          """)
  void aMalformedParameterIsRejected(String member, String message) {
    String text =
        "{'version': 1, 'steps': [{'id': 'a', 'at': '1s', 'for': '1s', 'fault': 'kill:all',\n"
                .replace('\'', '"')
            + member
            + "}]}";

    assertThatThrownBy(() -> json.read(text, "plan.json"))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining(message);
  }

  @Test
  void everyTriggerIsReadBackAsItself() {
    Fault fault = new Fault(KILL, Target.LEADER, List.of());
    FaultPlan plan =
        new FaultPlan(
            List.of(
                    new Trigger.At(Duration.ofMillis(1500)),
                    new Trigger.After(new Trigger.LeaderChanged(), Duration.ofMillis(2)),
                    new Trigger.After(new Trigger.FaultStarted("s0"), Duration.ZERO),
                    new Trigger.After(new Trigger.FaultStopped("s0"), Duration.ofSeconds(1)),
                    new Trigger.After(new Trigger.NodeRestarted("n2"), Duration.ofNanos(1234)),
                    new Trigger.After(new Trigger.NodeRestarted(null), Duration.ZERO))
                .stream()
                .map(trigger -> new FaultStep("s", trigger, Duration.ofSeconds(1), fault))
                .toList());
    assertThat(json.read(json.write(plan), "plan.json")).isEqualTo(plan);
  }

  @Test
  void aCallFaultWithoutItsNumberIsACustomFaultOrAMistake() {
    FaultPlan plan =
        json.read(
            "{\"version\": 1, \"steps\": [{\"id\": \"a\", \"at\": \"1s\", \"for\": \"1s\", \"fault\": \"lost-reply:all\"}]}",
            "plan.json");
    CustomFault namesake = new CustomFault("lost-reply");
    SupportedFaults withCustom =
        new SupportedFaults(
            5,
            EnumSet.allOf(Capability.class),
            List.of(new OfferedFault(namesake, "", Reach.NODES, false, Optional.empty())));

    plan.check(NODES, withCustom);
    assertThat(withCustom.resolve(FaultSpec.parse("lost-reply:one")).kind()).isEqualTo(namesake);
    assertThatThrownBy(() -> plan.check(NODES, ANY)).hasMessageContaining("'exchange' is missing");
  }

  @Test
  void readsWhatPeopleWrite() {
    FaultPlan plan =
        json.read(
            """
            {"version": 1,
             "steps": [
               {"id": "f1", "at": "12s", "for": "1.5s",
                "fault": "partition:majorities-ring", "nodes": ["n3", "n1", "n5", "n2", "n4"]},
               {"id": "f2", "after": {"event": "leader-changed", "delay": "2ms"}, "for": "3s",
                "fault": "pause:leader"},
               {"id": "f3", "at": "20s", "for": "3s",
                "fault": "bandwidth:one", "nodes": ["n2"], "bytesPerSecond": 16000},
               {"id": "f4", "at": "24s", "for": "3s",
                "fault": "slice:leader", "pieceBytes": 64, "pieceDelay": "2ms"},
               {"id": "f5", "at": "28s", "for": "3s", "fault": "disconnect:one", "nodes": ["n4"]},
               {"id": "f6", "at": "32s", "for": "3s", "fault": "clock:jump", "nodes": ["n4", "n1"],
                "ahead": "-90s", "period": "50ms"},
               {"id": "f7", "at": "36s", "for": "3s", "fault": "clock:rate", "nodes": ["n1"],
                "rate": 1.5}]}
            """,
            "plan.json");
    plan.check(NODES, ANY);
    assertThat(plan.steps())
        .extracting(FaultStep::duration)
        .startsWith(Duration.ofMillis(1500), Duration.ofSeconds(3));
    assertThat(plan.steps().subList(2, 7))
        .extracting(FaultStep::fault)
        .containsExactly(
            new Fault(new Throttle(16_000), Target.ONE, List.of("n2"), ""),
            new Fault(new Fragment(64, Duration.ofMillis(2)), Target.LEADER, List.of(), ""),
            new Fault(DISCONNECT, Target.ONE, List.of("n4")),
            new Fault(
                new SkewClock(
                    ClockShape.JUMP,
                    ClockState.jumping(Duration.ofSeconds(-90), Duration.ofMillis(50))),
                ClockShape.JUMP,
                List.of("n4", "n1"),
                ""),
            new Fault(
                new SkewClock(ClockShape.RATE, ClockState.runningAt(1.5)),
                ClockShape.RATE,
                List.of("n1"),
                ""));
  }

  @Test
  void anUnknownKeyIsNamedWithItsPlaceAndTheNearestOne() {
    assertThatThrownBy(() ->
            json.read(
                "{\"version\": 1,\n \"steps\": [\n  {\"id\": \"f1\", \"att\": \"3s\"}]}",
                "plan.json"))
        .isInstanceOf(PlanException.class)
        .hasMessageStartingWith("plan.json:3:")
        .hasMessageEndingWith("unknown key 'att'; did you mean 'at'?");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "`` | plan.json",
        "null | version",
        "[] | plan.json:1:",
        "{\"version\":1,\"steps\":[} | plan.json:1:",
        "{\"version\":2,\"steps\":[]} | \"version\": 1",
        "{\"version\":1,\"steps\":[null]} | step 1 is null",
        "{\"version\":1,\"steps\":[{}]} | 'id' is missing",
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\"kill:one\",\"nodes\":[\"n1\"],\"for\":\"1s\"}]}"
            + " | either 'at' or 'after'",
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\"kill\",\"at\":\"1s\",\"for\":\"1s\"}]}"
            + " | an exact fault variant",
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\"kill:all\",\"at\":\"soon\",\"for\":\"1s\"}]}"
            + " | 'soon' is not a duration",
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\"kill:all\",\"at\":\"1s\",\"for\":\"1s\",\"latency\":\"1s\"}]}"
            + " | 'latency' does not apply to kill:all",
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\"slow:all\",\"at\":\"1s\",\"for\":\"1s\"}]}"
            + " | latency must be greater than zero",
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\"bandwidth:all\",\"at\":\"1s\",\"for\":\"1s\",\"bytesPerSecond\":10}]}"
            + " | bytesPerSecond must be between 1000 and 5000000",
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\"slice:all\",\"at\":\"1s\",\"for\":\"1s\",\"pieceBytes\":10,\"pieceDelay\":\"3s\"}]}"
            + " | pieceDelay in microseconds must be between 100 and 100000",
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\"slow:all\",\"at\":\"1s\",\"for\":\"1s\",\"latency\":\"1s\",\"pieceBytes\":10}]}"
            + " | 'pieceBytes' does not apply to slow:all",
        "{\"version\":1,\"version\":1,\"steps\":[]} | plan.json:1:",
        "{\"version\":1,\"steps\":[]} x | plan.json:1:"
      })
  void garbageIsRefusedWithAReason(String text, String reason) {
    assertThatThrownBy(() -> json.read(text, "plan.json"))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "kill:one | \"nodes\":[\"n9\"], | step a: kill:one names node 'n9'",
        "kill:one | \"nodes\":[\"n1\",\"n2\"], | requires 1 nodes",
        "kill:minority | \"nodes\":[\"n1\",\"n2\",\"n3\"], | requires 1 to 2 nodes",
        "partition:bridge | \"nodes\":[\"n1\",\"n1\",\"n3\",\"n4\",\"n5\"], | names node 'n1'"
            + " twice",
        "partition:halves | `` | requires 2 nodes"
      })
  void aPlanThatDoesNotSuitTheClusterIsRefused(String fault, String nodes, String reason) {
    String text =
        "{\"version\":1,\"steps\":[{\"id\":\"a\",\"fault\":\""
            + fault
            + "\","
            + nodes
            + "\"at\":\"1s\",\"for\":\"1s\"}]}";
    FaultPlan plan = json.read(text, "plan.json");
    assertThatThrownBy(() -> plan.check(NODES, ANY))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void aStepThatWaitsForAMissingStepIsRejected() {
    Fault fault = new Fault(KILL, Target.ALL, List.of());
    Trigger trigger = new Trigger.After(new Trigger.FaultStopped("f2"), Duration.ZERO);
    FaultPlan plan =
        new FaultPlan(List.of(new FaultStep("f1", trigger, Duration.ofSeconds(1), fault)));
    assertThatThrownBy(() -> plan.check(NODES, new SupportedFaults(5, Set.of(Capability.KILL))))
        .hasMessage("step f1: it waits for step 'f2', which does not exist; did you mean 'f1'?");
    assertThatThrownBy(() -> plan.check(NODES, new SupportedFaults(5, Set.of())))
        .hasMessageContaining("kill:all needs a cluster that can kill and restart nodes");
  }
}
