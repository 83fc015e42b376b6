package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SequencePlanTest {
  private static FaultPlan generate(int nodes, int seed, boolean mayLosePower) {
    SequencePlan.Settings settings =
        new SequencePlan.Settings(
            nodes,
            Duration.ofMillis(500),
            Duration.ofSeconds(100),
            mayLosePower,
            Optional.of(new EndCondition.Writes(50)),
            Duration.ofSeconds(2));
    SequencePlan.Generated generated =
        SequencePlan.generate(
            List.of(FaultSequence.values()), List.of(), settings, new SplittableRandom(seed));
    assertThat(generated.omitted()).isEmpty();
    return new FaultPlan(generated.steps());
  }

  private static void check(FaultPlan plan, int nodes) {
    plan.check(
        IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList(),
        new SupportedFaults(nodes, EnumSet.allOf(Capability.class)));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  @Tag("nightly")
  void plansAreValidSurviveJsonAndStayValidWithoutAStep(int nodes) {
    PlanJson json = new PlanJson();
    for (int seed = 0; seed < 25; seed++) {
      FaultPlan plan = generate(nodes, seed, true);
      check(plan, nodes);
      assertThat(json.read(json.write(plan), "plan")).isEqualTo(plan);
      check(plan.withoutSteps(List.of(plan.steps().get(seed % plan.steps().size()).id())), nodes);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void followUpsAreValidAndDisappearWithTheirFailpoint(int nodes) {
    for (int seed = 0; seed < 60; seed++) {
      FollowUp followUp = List.of(FollowUp.values()).get(seed % FollowUp.values().length);
      FailpointText failpoint = FailpointText.parse("crash after rename then " + followUp.label());
      List<FaultStep> steps =
          new ArrayList<>(
              followUp.stepsAfter("p", nodes, Duration.ofSeconds(1), new SplittableRandom(seed)));
      steps.addFirst(failpoint.toStep("p", Roles.single(List.of("n1"))));

      assertThat(FailpointText.parse(failpoint.toString()).followUp()).contains(followUp);
      check(new FaultPlan(steps), nodes);
      assertThat(steps).hasSizeGreaterThan(1);
      assertThat(new FaultPlan(steps).withoutSteps(List.of("p")).steps()).isEmpty();
    }
  }

  @Test
  void powerIsCutOnlyIfThatIsAllowed() {
    for (int seed = 0; seed < 25; seed++) {
      assertThat(generate(3, seed, false).steps())
          .map(step -> step.fault().name())
          .doesNotContain("disk:lost-writes", "failpoint:power-loss");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'at': '1s', 'nodes': ['@event'] | @event needs a protocol event",
        "'after': {'event': 'elected'}, 'nodes': ['@peer'] | @peer needs an event between two nodes",
        "'at': '1s', 'nodes': ['@b'] | step 'b', which does not exist",
        "'at': '1s', 'nodes': ['n1'], 'until': 'b started' | step 'b', which does not exist",
        "'at': '1s', 'nodes': ['n1'], 'hold': true | 'hold' does not apply",
        "'after': {'event': 'node-restarted', 'within': '1s'}, 'nodes': ['n1'] | 'within' does not apply"
      })
  void aStepThatCouldNotTakeEffectIsRejected(String keys, String message) {
    String text =
        "{'version': 1, 'steps': [{'id': 'a', 'for': '1s', 'fault': 'kill:one', " + keys + "}]}";
    assertThatThrownBy(() -> check(new PlanJson().read(text.replace('\'', '"'), "plan"), 3))
        .hasMessageContaining(message);
  }
}
