package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CoveragePointsTest {

  private static final long SECOND = 1_000_000_000L;

  private final CoveragePoints moments = new CoveragePoints();

  @Test
  void countsEachMoment() {
    moments.recordHit("a", 0);
    moments.recordHit("b", 0);
    moments.recordHit("a", SECOND);
    assertThat(moments.counts()).isEqualTo(Map.of("a", 2L, "b", 1L));
  }

  @Test
  void oneThatFollowsAnotherWithinASecondIsACombination() {
    moments.recordHit("a", 0);
    moments.recordHit("b", SECOND + 1);
    assertThat(moments.pairFirstSeenNanos()).isEmpty();
    moments.recordHit("c", 2 * SECOND);
    moments.recordHit("b", 2 * SECOND + 5);
    assertThat(moments.pairFirstSeenNanos())
        .isEqualTo(Map.of("b, then c", 2 * SECOND, "c, then b", 2 * SECOND + 5));
  }

  @Test
  void recordsWhenACombinationFirstOccurred() {
    moments.recordHit("a", 0);
    moments.recordHit("b", 3);
    moments.recordHit("a", 10 * SECOND);
    moments.recordHit("b", 10 * SECOND);
    assertThat(moments.pairFirstSeenNanos()).isEqualTo(Map.of("a, then b", 3L));
  }

  @Test
  void aHundredKindsStayDistinct() {
    for (int kind = 0; kind < 100; kind++) {
      moments.recordHit("m" + kind, kind);
    }
    moments.recordHit("m99", SECOND / 2);
    assertThat(moments.pairFirstSeenNanos())
        .hasSize(100 * 99 / 2 + 1)
        .containsEntry("m98, then m99", 99L)
        .containsEntry("m99, then m99", SECOND / 2);
  }
}
