package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.fault.Variant.UpgradeShape;
import dev.faultline.nemeses.plan.UpgradePlan.Rollback;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UpgradePlanTest {
  private static final Duration TOTAL = Duration.ofSeconds(30);

  private static List<String> nodes(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> "n" + i).toList();
  }

  private static FaultPlan plan(int nodes, Rollback rollback, long seed) {
    return UpgradePlan.addTo(
        FaultPlan.EMPTY, nodes(nodes), rollback, TOTAL, new SplittableRandom(seed));
  }

  /** Returns the number of upgraded nodes after each step. */
  private static List<Integer> progress(FaultPlan plan) {
    Set<String> upgraded = new HashSet<>();
    List<Integer> counts = new ArrayList<>();
    Duration previous = Duration.ZERO;
    for (FaultStep step : plan.steps()) {
      Duration at = ((Trigger.At) step.trigger()).sinceStart();
      assertThat(at).isStrictlyBetween(previous, TOTAL);
      previous = at.plus(step.duration());
      String node = step.fault().nodes().getFirst();
      boolean isForward = step.fault().variant() == UpgradeShape.FORWARD;
      assertThat(isForward ? upgraded.add(node) : upgraded.remove(node)).isTrue();
      counts.add(upgraded.size());
    }
    return counts;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 9})
  void everyNodeHasItsTurn(int nodes) {
    for (long seed = 0; seed < 50; seed++) {
      assertThat(progress(plan(nodes, Rollback.NONE, seed))).hasSize(nodes).endsWith(nodes);
      assertThat(progress(plan(nodes, Rollback.MIXED, seed)))
          .contains(0)
          .containsOnlyOnce(nodes)
          .endsWith(nodes);
      assertThat(progress(plan(nodes, Rollback.FULL, seed)))
          .hasSize(2 * nodes)
          .contains(nodes)
          .endsWith(0);
    }
  }

  @Test
  void aSingleNodeCanBeUpgradedButIsNeverMixed() {
    assertThat(progress(plan(1, Rollback.FULL, 1))).containsExactly(1, 0);
    assertThatThrownBy(() -> plan(1, Rollback.MIXED, 1)).hasMessageContaining("at least two nodes");
  }

  @Test
  void survivesARoundTripThroughJson() {
    FaultPlan plan = plan(3, Rollback.MIXED, 7);
    assertThat(new PlanJson().read(new PlanJson().write(plan), "plan")).isEqualTo(plan);
  }
}
