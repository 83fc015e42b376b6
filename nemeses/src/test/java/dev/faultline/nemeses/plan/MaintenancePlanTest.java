package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.OfferedFault;
import dev.faultline.nemeses.fault.Reach;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MaintenancePlanTest {

  private static final int SEEDS = 50;
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final SupportedFaults SUPPORTED =
      new SupportedFaults(
          NODES.size(),
          EnumSet.allOf(Capability.class),
          Stream.of("compact", "backup")
              .map(name ->
                  new OfferedFault(new CustomFault(name), "", Reach.NODE, false, Optional.empty()))
              .toList());

  /** Returns the steps that are added to a valid plan of {@code fault}. */
  private static List<FaultStep> added(String fault, int seed, UnaryOperator<FaultPlan> change) {
    PlanGenerator.Settings settings =
        new PlanGenerator.Settings(
            NODES,
            SUPPORTED,
            List.of(FaultSpec.parse(fault)),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(10),
            false);
    FaultPlan faults =
        change.apply(PlanGenerator.generate(new SplittableRandom(seed), settings).plan());
    FaultPlan all =
        MaintenancePlan.addTo(
            faults,
            List.of(FaultSpec.parse("compact"), FaultSpec.parse("backup")),
            settings,
            new SplittableRandom(seed));
    all.check(NODES, SUPPORTED);
    assertThat(all.steps()).startsWith(faults.steps().toArray(FaultStep[]::new));
    assertThat(all.kinds()).contains(new CustomFault("compact"), new CustomFault("backup"));
    return all.steps().subList(faults.steps().size(), all.steps().size());
  }

  @ParameterizedTest
  @CsvSource({"kill, kill:one", "disk:lost-writes, disk:lost-writes", "disk, disk:lost-writes"})
  void aRequestedCrashCloselyFollowsOperationsOnTheirNode(String requested, String expected) {
    int crashes = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      List<FaultStep> steps = added(requested, seed, plan -> plan);
      for (int i = 0; i < steps.size(); i++) {
        if (steps.get(i).fault().kind() instanceof StandardFault) {
          crashes++;
          FaultStep operation = steps.get(i - 1);
          assertThat(steps.get(i).fault().name()).isEqualTo(expected);
          assertThat(steps.get(i).fault().nodes()).isEqualTo(operation.fault().nodes());
          assertThat(startMillis(steps.get(i)) - startMillis(operation)).isBetween(1L, 250L);
        }
      }
    }
    assertThat(crashes).isGreaterThan(SEEDS);
  }

  private static long startMillis(FaultStep step) {
    return ((Trigger.At) step.trigger()).sinceStart().toMillis();
  }

  @ParameterizedTest
  @CsvSource({"pause", "kill:leader", "disk:slow"})
  void noCrashIsAddedThatWasNotRequested(String requested) {
    for (int seed = 0; seed < SEEDS; seed++) {
      assertThat(added(requested, seed, plan -> plan))
          .allMatch(step -> step.fault().kind() instanceof CustomFault);
    }
  }

  @Test
  void operationsRunWhileANodeThatHasFallenFarBehindInstallsItsSnapshot() {
    List<FaultStep> steps =
        added("partition:isolate-one", 1, plan -> plan.withEnd(new EndCondition.Writes(100)));
    assertThat(steps).allMatch(step -> step.until().isEmpty());
    List<FaultStep> afterHealing = triggeredBy(new Trigger.FaultStopped("f1"), steps);
    assertThat(afterHealing)
        .extracting(step -> step.fault().name())
        .containsExactly("failpoint:stall");

    FaultStep snapshotStall = afterHealing.getFirst();
    List<FaultStep> overlapping = triggeredBy(new Trigger.FaultStarted(snapshotStall.id()), steps);
    assertThat(overlapping)
        .allMatch(step -> step.fault().nodes().equals(snapshotStall.fault().nodes()))
        .extracting(step -> step.fault().name())
        .containsExactly("failpoint:stall", "compact:one", "backup:one");
    assertThat(overlapping.getFirst().duration()).isGreaterThan(snapshotStall.duration());
  }

  private static List<FaultStep> triggeredBy(Trigger.Event event, List<FaultStep> steps) {
    return steps.stream()
        .filter(
            step -> step.trigger() instanceof Trigger.After after && after.event().equals(event))
        .toList();
  }
}
