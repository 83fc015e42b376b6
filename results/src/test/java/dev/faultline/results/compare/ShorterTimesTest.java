package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.compare.Conclusion.RecoveryTimeSignificance;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShorterTimesTest {

  private static final TimeSpread FAST = times(0, 10, 20, 30, 40);
  private static final TimeSpread SLOW = times(0, 50, 60, 70, 80);

  private final RecoveryTimeSignificance test = new RecoveryTimeSignificance(1, 5);

  private static TimeSpread times(int never, long... nanos) {
    return TimeSpread.of(LongStream.of(nanos).boxed().toList(), never);
  }

  @Test
  void aSignificantSeparationMakesAWinner() {
    assertThat(test.isShorter(FAST, SLOW)).isTrue();
    assertThat(test.isShorter(SLOW, FAST)).isFalse();
  }

  @Test
  void rangesThatMeetMakeNone() {
    assertThat(test.isShorter(times(0, 10, 20, 30, 50), SLOW)).isFalse();
  }

  @Test
  void tooFewOccasionsMakeNone() {
    assertThat(test.isShorter(times(0, 10), times(0, 9_000))).isFalse();
    // Three and three that are alike separate in 1 case of 10.
    assertThat(test.isShorter(times(0, 10, 11, 12), times(0, 9_000, 9_001, 9_002))).isFalse();
  }

  @Test
  void moreQuestionsNeedMoreEvidence() {
    assertThat(new RecoveryTimeSignificance(2, 5).isShorter(FAST, SLOW)).isFalse();
  }

  @Test
  void aDifferenceBelowTheResolutionIsIgnored() {
    TimeSpread fast = times(0, 10, 10, 10, 10);
    TimeSpread slow = times(0, 14, 14, 14, 14);
    assertThat(test.isShorter(fast, slow)).isFalse();
    assertThat(new RecoveryTimeSignificance(1, 3).isShorter(fast, slow)).isTrue();
  }

  @Test
  void aSystemThatNeverCameBackDoesNotWin() {
    TimeSpread slow = times(0, 50, 60, 70, 80, 90);
    TimeSpread never = times(5);
    assertThat(test.isShorter(times(1, 10, 11, 12, 13, 14), slow)).isFalse();
    assertThat(test.isShorter(slow, never)).isTrue();
    assertThat(test.isShorter(never, times(4))).isFalse();
  }

  /** Two systems that are alike: a winner may come up as rarely as promised. */
  @Test
  void aWinnerAmongEqualsIsRare() {
    Random random = new Random(7);
    int winners = 0;
    for (int trial = 0; trial < 4_000; trial++) {
      TimeSpread[] systems = new TimeSpread[2];
      for (int i = 0; i < 2; i++) {
        systems[i] =
            times(0, IntStream.range(0, 4).mapToLong(_ -> random.nextInt(1_000_000)).toArray());
      }
      winners += test.isShorter(systems[0], systems[1]) ? 1 : 0;
      winners += test.isShorter(systems[1], systems[0]) ? 1 : 0;
    }
    // 2 of C(8, 4) = 70 arrangements: 114 of 4,000 expected.
    assertThat(winners).isBetween(60, 200);
  }
}
