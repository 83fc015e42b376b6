package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.nemeses.plan.EndCondition;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Faults that last until a condition holds. */
class ConditionWaitTest extends PlansOnACluster {

  private static void acknowledge(PlanRunner runner, int writes) {
    for (int i = 0; i < writes; i++) {
      runner.writeAcknowledged();
    }
  }

  @Test
  void aFaultEndsAfterTheWritesThatFollowItsStart() {
    PlanRunner runner = runner(at("f1", 1, 60, kill("n1")).withEnd(new EndCondition.Writes(10)));
    runner.begin();
    acknowledge(runner, 50);
    loop.runFor(Duration.ofSeconds(2));
    acknowledge(runner, 9);
    loop.runFor(Duration.ofSeconds(2));
    assertThat(runner.missingWrites()).isEqualTo(1);
    assertThat(runner.activeTargets()).containsExactly("n1");

    acknowledge(runner, 1);
    loop.runFor(Duration.ofSeconds(1));
    assertThat(runner.activeTargets()).isEmpty();
    assertThat(runner.records().getFirst().effect()).isEqualTo(Effect.EFFECTIVE);
    assertThat(runner.records().getFirst().detail()).endsWith("it lasted for 10 writes");
  }

  @Test
  void theDurationLimitsTheWait() {
    PlanRunner runner = runner(at("f1", 1, 3, kill("n1")).withEnd(new EndCondition.Writes(10)));
    assertThat(result(runner).getFirst().detail()).endsWith("it ended after only 0 of 10 writes");
    assertThat(story).anyMatch(line -> line.matches("40\\d\\d stop f1 .*"));
    assertThat(runner.missingWrites()).isZero();
  }

  @Test
  void aFaultEndsWhenAnotherNodeIsLeader() {
    cluster.lead("n1", 1);
    PlanRunner runner =
        runner(at("f1", 1, 60, isolate("n1")).withEnd(new EndCondition.OtherLeader()));
    runner.begin();
    loop.runFor(Duration.ofSeconds(10));
    assertThat(runner.activeTargets()).containsExactly("n1");

    cluster.lead("n2", 2);
    loop.runFor(Duration.ofSeconds(3));
    assertThat(runner.activeTargets()).isEmpty();
    assertThat(runner.records().getFirst().detail()).endsWith("until another node was leader");
  }
}
