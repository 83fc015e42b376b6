package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.Seed;
import dev.faultline.harness.loop.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class BranchTest {

  private static final Seed FIRST = new Seed(7);
  private static final Branch EARLY = new Branch(Duration.ofSeconds(2), new Seed(8));
  private static final Branch LATE = new Branch(Duration.ofSeconds(4), new Seed(9));

  /** All kinds of numbers that a simulated world draws. */
  private static List<Number> draw(RandomGenerator random) {
    return List.of(
        random.nextLong(),
        random.nextInt(10),
        random.nextLong(1_000_000_007),
        random.nextLong(-5, 6),
        random.nextDouble(),
        random.nextBoolean() ? 1 : 0,
        random.nextInt());
  }

  private static List<List<Number>> course(List<Branch> branches) {
    VirtualScheduler scheduler = new VirtualScheduler();
    RandomGenerator random = Branch.reseedingRandom(scheduler, FIRST.random(), branches);
    List<List<Number>> drawn = new ArrayList<>();
    for (int second = 0; second < 6; second++) {
      drawn.add(draw(random));
      scheduler.runFor(Duration.ofSeconds(1));
    }
    return drawn;
  }

  @Test
  void chanceIsTheSameUpToABranchAndFollowsOtherBitsFromThenOn() {
    List<List<Number>> plain = course(List.of());
    List<List<Number>> once = course(List.of(EARLY));
    List<List<Number>> twice = course(List.of(LATE, EARLY));
    assertThat(once.subList(0, 2)).isEqualTo(plain.subList(0, 2));
    assertThat(once.get(2)).isEqualTo(draw(EARLY.seed().random()));
    assertThat(twice.subList(0, 4)).isEqualTo(once.subList(0, 4));
    assertThat(twice.get(4)).isEqualTo(draw(LATE.seed().random()));
    assertThat(course(List.of(EARLY, LATE))).isEqualTo(twice);
  }

  @Test
  void aBranchIsReadAsItIsWritten() {
    Branch branch = new Branch(Duration.ofMillis(6250), new Seed(-3));
    assertThat(branch).hasToString("6250ms@0xfffffffffffffffd");
    assertThat(Branch.parse(branch.toString())).isEqualTo(branch);
    assertThatThrownBy(() -> Branch.parse("6250ms"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'6250ms' is not a valid branch; use a time and a seed");
  }
}
