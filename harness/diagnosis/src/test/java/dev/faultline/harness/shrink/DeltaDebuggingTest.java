package dev.faultline.harness.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What is left of a list when everything has gone that is not needed. */
class DeltaDebuggingTest {

  private static final List<Integer> MANY = IntStream.range(0, 100).boxed().toList();

  private final List<List<Integer>> tried = new ArrayList<>();

  @Test
  void elementsThatAreNeededTogetherAreAllThatIsLeft() throws Exception {
    assertThat(smallest(MANY, Set.of(3, 42, 97))).containsExactly(3, 42, 97);
  }

  @Test
  void oneElementAmongManyTakesFewTrials() throws Exception {
    assertThat(smallest(MANY, Set.of(42))).containsExactly(42);
    assertThat(tried).hasSizeLessThan(20);
  }

  @Test
  void nothingIsLeftWhereNothingIsNeeded() throws Exception {
    assertThat(smallest(MANY, Set.of())).isEmpty();
    assertThat(tried).hasSize(1);
  }

  @Test
  void aListOfWhichAllIsNeededStaysAsItIs() throws Exception {
    List<Integer> few = List.of(1, 2, 3, 4, 5);
    assertThat(smallest(few, Set.copyOf(few))).isEqualTo(few);
  }

  @Test
  void theResultIsOneMinimalButNeedNotBeTheSmallest() throws Exception {
    // Two ways to the same thing: a pair on the left, or a single one on the right.
    List<Integer> left =
        ShrinkSearch.minimize(MANY, part -> part.containsAll(List.of(10, 20)) || part.contains(90));
    assertThat(left).isIn(List.of(10, 20), List.of(90));
  }

  private List<Integer> smallest(List<Integer> all, Set<Integer> needed) throws Exception {
    return ShrinkSearch.minimize(
        all,
        part -> {
          tried.add(part);
          return part.containsAll(needed);
        });
  }
}
